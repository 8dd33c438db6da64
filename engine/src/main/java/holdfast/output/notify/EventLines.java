package holdfast.output.notify;

import holdfast.audit.result.Causes;
import holdfast.audit.result.Finding;
import holdfast.audit.result.MessageParts;
import holdfast.audit.result.Run;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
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
record EventLines(List<Event> events, Map<Event, Event> causes, TextFormat format) {

    private static final int MAX_LINES = 100;

    /** If more checks than this have events, only changes and the worst events have a message. */
    private static final int MANY_CHECKS = 20;

    private static final int ALWAYS_EXPLAINED = 5;

    /** The length to which lines are cut before any is left out. */
    private static final int CUT_LINE = 300;

    /** The room for a line that counts what is left out. */
    static final int COUNT_LINE = 30;

    /** Finds the events that follow from an unreachable member, or from a failure that began or ended with them. */
    static Map<Event, Event> causes(List<Event> events, Run run) {
        Map<AlertCondition.Scope, List<Event>> bySubject =
                events.stream().collect(Collectors.groupingBy(Event::subject));
        Map<String, Event> lost = new LinkedHashMap<>();
        events.stream()
                .filter(event ->
                        event.kind() == AlertCondition.Kind.LOST && event.change() == Notification.Change.BEGAN)
                .forEach(event -> lost.put(event.subject().name(), event));
        Map<Event, Event> causes = new HashMap<>();
        bySubject.forEach((subject, own) -> {
            List<Finding> findings = AlertCondition.findings(run, subject).toList();
            List<String> hosts = run.clusters().stream()
                    .filter(cluster -> !lost.isEmpty()
                            && AlertCondition.subject(cluster, run).equals(subject))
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
                && event.kind() == AlertCondition.Kind.FAILING
                && Causes.isCausedBy(event.check(), cause.check())
                && (event.change() == Notification.Change.ENDED
                        || finding.flatMap(one -> Causes.causeOf(one, findings)).isPresent());
    }

    /** Returns the lines, worst first, in at most this many characters. The changes below an event get the room that events leave. */
    String text(int limit) {
        boolean isShort = events.stream().map(Event::check).distinct().count() > MANY_CHECKS;
        Map<List<?>, List<Event>> groups = events.stream()
                .collect(Collectors.groupingBy(
                        event -> List.of(key(root(event), isShort), root(event).news()),
                        LinkedHashMap::new,
                        Collectors.toList()));
        List<List<Event>> shown = groups.values().stream().limit(MAX_LINES).toList();
        int room = limit - COUNT_LINE;
        List<String> all = new ArrayList<>();
        for (List<Event> same : shown) {
            all.add("- " + line(same, isShort && all.size() >= ALWAYS_EXPLAINED));
        }
        List<String> lines = all.stream().map(format::quote).toList();
        if (length(lines) > room) {
            lines = first(
                    all.stream()
                            .map(line -> format.quote(Clean.line(line, CUT_LINE)))
                            .toList(),
                    room);
        }
        room -= length(lines);
        StringBuilder text = new StringBuilder();
        int left = events.size();
        for (int i = 0; i < lines.size(); i++) {
            String below = changesOf(root(shown.get(i).getFirst()), room);
            text.append(lines.get(i)).append('\n').append(below);
            room -= below.length();
            left -= shown.get(i).size();
        }
        return text + (left == 0 ? "" : "- and %d more\n".formatted(left));
    }

    private String changesOf(Event event, int room) {
        List<String> all = event.news().lines(format == TextFormat.PLAIN && event.isWorse()).stream()
                .map(line -> "    " + format.quote(Clean.line(line, TextSize.SENTENCE)))
                .toList();
        List<String> lines = first(all, room - COUNT_LINE);
        if (!lines.isEmpty() && lines.size() < all.size()) {
            lines.add("    and " + Plural.count(all.size() - lines.size(), "more line"));
        }
        return lines.stream().map(line -> line + "\n").collect(Collectors.joining());
    }

    private static List<String> first(List<String> lines, int room) {
        List<String> kept = new ArrayList<>(lines);
        while (!kept.isEmpty() && length(kept) > room) {
            kept.removeLast();
        }
        return kept;
    }

    private static int length(List<String> lines) {
        return lines.stream().mapToInt(line -> line.length() + 1).sum();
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
                isShort ? "" : MessageParts.withoutAge(event.message()));
    }

    private String line(List<Event> same, boolean isShort) {
        Event event = root(same.getFirst());
        List<String> names = same.stream()
                .map(one -> root(one).subject().displayName())
                .distinct()
                .toList();
        List<String> consequences = same.stream()
                .filter(causes::containsKey)
                .map(one -> "%s (%s)".formatted(Clean.line(one.check(), TextSize.NAME), one.description()))
                .distinct()
                .toList();
        boolean isExample = same.stream().anyMatch(one -> !key(root(one), false).equals(key(event, false)));
        String message = event.news().isEmpty() ? event.message() : event.news().firstLine();
        boolean isComplete =
                event.change() == Notification.Change.CHANGED || !event.news().isEmpty();
        String relation = event.isWorse() ? "; also causes: " : "; for the same reason: ";
        return "%s%s: %s%s%s%s"
                .formatted(
                        severity(event),
                        Clean.line(Plural.list(names, isShort ? 3 : 12), TextSize.SENTENCE),
                        event.description(),
                        event.check().isEmpty() ? "" : ": " + Clean.line(event.check(), TextSize.NAME),
                        (isShort && !isComplete) || message.isEmpty()
                                ? ""
                                : (isExample
                                                ? ": on %s: ".formatted(Clean.line(names.getFirst(), TextSize.NAME))
                                                : ": ")
                                        + Clean.line(message, isComplete ? TextSize.MESSAGE : TextSize.VALUE),
                        consequences.isEmpty() ? "" : relation + Plural.list(consequences, 12));
    }

    static String severity(Event event) {
        return event.severity()
                .filter(severity -> event.isWorse())
                .map(severity -> severity.label().toUpperCase(Locale.ROOT) + " ")
                .orElse("");
    }
}
