package holdfast.output.notify;

import holdfast.audit.result.Causes;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Run;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.output.notify.Notification.Event;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The events of a notice as lines of text, with one line for each cause.
 *
 * @param causes for each event that another one explains, that event
 */
record EventLines(List<Event> events, Map<Event, Event> causes) {

    private static final int MAX_LINES = 40;

    /** If more checks than this have events, there are fewer lines, and only changes have a message. */
    private static final int MANY_CHECKS = 20;

    private static final int MAX_SHORT_LINES = 15;

    /** Finds the events that follow from an unreachable member, or from a failure that began or ended with them. */
    static Map<Event, Event> causes(List<Event> events, Run run) {
        Map<Condition.Scope, List<Event>> bySubject = events.stream().collect(Collectors.groupingBy(Event::subject));
        Map<String, Event> lost = new LinkedHashMap<>();
        events.stream()
                .filter(event -> event.kind() == Condition.Kind.LOST && event.change() == Notification.Change.BEGAN)
                .forEach(event -> lost.put(event.subject().name(), event));
        Map<Event, Event> causes = new HashMap<>();
        bySubject.forEach((subject, own) -> {
            List<Finding> findings = Condition.findings(run, subject).toList();
            List<String> hosts = run.clusters().stream()
                    .filter(cluster ->
                            !lost.isEmpty() && Condition.subject(cluster, run).equals(subject))
                    .flatMap(cluster -> cluster.members().stream())
                    .toList();
            for (Event event : own) {
                Optional<Finding> finding = findings.stream()
                        .filter(one -> one.check().equals(event.check()) && event.change() != Notification.Change.ENDED)
                        .findFirst();
                finding.filter(one -> subject.scope().equals("cluster"))
                        .flatMap(one -> Causes.absentMember(one, hosts, lost.keySet()))
                        .map(lost::get)
                        .or(() -> own.stream()
                                .filter(other -> explains(other, event, finding, findings))
                                .findFirst())
                        .ifPresent(cause -> causes.put(event, cause));
            }
        });
        return causes;
    }

    /** A failure that has ended has no finding that could confirm its cause. */
    private static boolean explains(Event cause, Event event, Optional<Finding> finding, List<Finding> findings) {
        return cause.isLike(event)
                && event.kind() == Condition.Kind.FAILING
                && Causes.isCausedBy(event.check(), cause.check())
                && (event.change() == Notification.Change.ENDED
                        || finding.flatMap(one -> Causes.causeOf(one, findings)).isPresent());
    }

    List<String> lines() {
        boolean isShort = events.stream().map(Event::check).distinct().count() > MANY_CHECKS;
        Map<List<?>, List<Event>> groups = events.stream()
                .collect(Collectors.groupingBy(
                        event -> key(root(event), isShort), LinkedHashMap::new, Collectors.toList()));
        List<String> lines = new ArrayList<>();
        int listed = 0;
        for (List<Event> same : groups.values().stream()
                .limit(isShort ? MAX_SHORT_LINES : MAX_LINES)
                .toList()) {
            lines.add(line(same, isShort));
            listed += same.size();
        }
        if (listed < events.size()) {
            lines.add("and %d more".formatted(events.size() - listed));
        }
        return lines;
    }

    Event root(Event event) {
        Event cause = causes.get(event);
        return cause == null ? event : root(cause);
    }

    private static List<?> key(Event event, boolean isShort) {
        return List.of(
                event.check(),
                event.description(),
                event.severity(),
                isShort ? "" : event.message().replaceFirst(" \\([^()]*as of [^)]*\\)$", ""));
    }

    private String line(List<Event> same, boolean isShort) {
        Event event = root(same.getFirst());
        List<String> names = same.stream()
                .map(one -> root(one).subject().displayName())
                .distinct()
                .toList();
        List<String> consequences = same.stream()
                .filter(causes::containsKey)
                .map(one -> "%s (%s)".formatted(Clean.line(one.check(), 80), one.description()))
                .distinct()
                .toList();
        boolean isExample = same.stream().anyMatch(one -> !key(root(one), false).equals(key(event, false)));
        return "%s%s: %s%s%s%s"
                .formatted(
                        severity(event),
                        Clean.line(Plural.list(names, isShort ? 3 : 12), 400),
                        event.description(),
                        event.check().isEmpty() ? "" : ": " + Clean.line(event.check(), 80),
                        (isShort && event.change() != Notification.Change.CHANGED)
                                        || event.message().isEmpty()
                                ? ""
                                : (isExample ? ": on %s: ".formatted(Clean.line(names.getFirst(), 80)) : ": ")
                                        + Clean.line(
                                                event.message(),
                                                event.change() == Notification.Change.CHANGED ? 900 : 300),
                        consequences.isEmpty() ? "" : "; also causes: " + Plural.list(consequences, 12));
    }

    static String severity(Event event) {
        return event.severity()
                .filter(severity -> event.isWorse())
                .map(severity -> severity.label().toUpperCase(Locale.ROOT) + " ")
                .orElse("");
    }
}
