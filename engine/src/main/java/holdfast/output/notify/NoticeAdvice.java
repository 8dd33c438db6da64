package holdfast.output.notify;

import holdfast.audit.result.Run;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.output.notify.Notification.Event;
import holdfast.remote.remedy.Advice;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What to do about some checks of a notice. It needs no history, because the reader may use another machine.
 *
 * @param places the nodes or clusters that have this advice
 * @param steps empty if {@code fix} repairs the checks
 */
public record NoticeAdvice(List<String> checks, List<String> places, List<Advice> steps) {

    private static final int MAX_CHECKS = 5;
    private static final int MAX_PLACES = 5;

    /** How many distinct lists of steps are shown for one check. */
    private static final int MAX_VARIANTS = 3;

    /** Returns the advice for the worst failures that no other event explains. */
    static List<NoticeAdvice> of(List<Event> events, Map<Event, Event> causes, Run run) {
        Map<String, Map<List<Advice>, NoticeAdvice>> byCheck = new LinkedHashMap<>();
        for (Event event : events) {
            boolean isCause = event.kind() == AlertCondition.Kind.FAILING && !causes.containsKey(event);
            boolean hasRoom = byCheck.size() < MAX_CHECKS || byCheck.containsKey(event.check());
            // The changes of config.drift are in the notice, with the command that approves them.
            if (isCause && event.isWorse() && event.news().isEmpty() && hasRoom) {
                of(event, run)
                        .ifPresent(advice -> byCheck.computeIfAbsent(event.check(), _ -> new LinkedHashMap<>())
                                .merge(advice.steps, advice, NoticeAdvice::withPlacesOf));
            }
        }
        List<NoticeAdvice> shown = byCheck.values().stream()
                .flatMap(bySteps -> limited(List.copyOf(bySteps.values())))
                .toList();
        Map<List<?>, NoticeAdvice> byFirstStep = new LinkedHashMap<>();
        for (NoticeAdvice advice : shown) {
            List<?> key = List.of(advice.places, advice.steps.stream().limit(1).toList());
            byFirstStep.merge(key, advice, NoticeAdvice::followedBy);
        }
        return List.copyOf(byFirstStep.values());
    }

    /** Replaces the variants beyond the limit by the command that shows them. */
    private static Stream<NoticeAdvice> limited(List<NoticeAdvice> variants) {
        Optional<NoticeAdvice> rest = variants.stream()
                .skip(MAX_VARIANTS)
                .reduce(NoticeAdvice::withPlacesOf)
                .map(NoticeAdvice::referringToScan);
        return Stream.concat(variants.stream().limit(MAX_VARIANTS), rest.stream());
    }

    private NoticeAdvice referringToScan() {
        Advice scan =
                Advice.holdfast("other steps apply; to see them", "scan -v --checks " + Shell.word(checks.getFirst()));
        return new NoticeAdvice(checks, places, List.of(scan));
    }

    private static Optional<NoticeAdvice> of(Event event, Run run) {
        return AlertCondition.findings(run, event.subject())
                .filter(finding -> finding.check().equals(event.check()))
                .filter(finding -> finding.fixable()
                        || !Advice.recommended(finding.steps()).isEmpty())
                .findFirst()
                .map(finding -> new NoticeAdvice(
                        List.of(event.check()),
                        List.of(event.subject().displayName()),
                        finding.fixable() ? List.of() : Advice.recommended(finding.steps())));
    }

    private NoticeAdvice withPlacesOf(NoticeAdvice other) {
        return new NoticeAdvice(checks, joined(places, other.places), steps);
    }

    /** Only the steps that both start with are omitted, because a later one, such as a reload, must keep its position. */
    private NoticeAdvice followedBy(NoticeAdvice other) {
        int common = 0;
        while (common < Math.min(steps.size(), other.steps.size())
                && steps.get(common).equals(other.steps.get(common))) {
            common++;
        }
        return new NoticeAdvice(
                joined(checks, other.checks), places, joined(steps, other.steps.subList(common, other.steps.size())));
    }

    private static <T> List<T> joined(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    /**
     * Returns the text; empty if the format would alter a command.
     *
     * @param options what {@code scan} and {@code fix} need to find the hosts
     */
    Optional<String> text(String options, TextFormat format) {
        List<String> lines = new ArrayList<>();
        lines.add(format.quote("For %s on %s:"
                .formatted(
                        Clean.line(String.join(", ", checks), TextSize.SENTENCE),
                        Clean.line(Plural.list(places, MAX_PLACES), TextSize.SENTENCE))));
        Advice fix = Advice.holdfast("", "fix --checks " + Shell.word(String.join(",", checks)));
        for (Advice step : steps.isEmpty() ? List.of(fix) : steps) {
            String instruction = step.layout().instruction();
            String command = step.layout().command();
            if (!instruction.isEmpty()) {
                lines.add("  " + format.quote(Clean.line(instruction, TextSize.MESSAGE))
                        + (command.isEmpty() ? "" : ":"));
            }
            boolean takesOptions =
                    step.action() instanceof Advice.Holdfast(var arguments) && arguments.matches("(scan|fix)( .*)?");
            for (String line :
                    (takesOptions ? command + options : command).lines().toList()) {
                if (!format.quote(line).equals(format.escape(line))) {
                    return Optional.empty();
                }
                // A here-document cannot be indented.
                lines.add(format.escape(Clean.line(line)));
            }
        }
        return Optional.of("\n" + String.join("\n", lines) + "\n");
    }
}
