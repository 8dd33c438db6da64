package holdfast.output.notify;

import holdfast.audit.result.Finding;
import holdfast.audit.result.Run;
import holdfast.output.notify.Notification.Event;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What is special about the events of the check that compares the configuration with the approved one. */
public final class ConfigEvents {

    static final String CHECK = "config.drift";

    private ConfigEvents() {}

    /** Returns the lines that say what has changed. A finding's message has room for only a few. */
    static Map<Event, List<String>> evidence(List<Event> events, Run run) {
        Map<Event, List<String>> lines = new HashMap<>();
        events.stream()
                .filter(event -> event.check().equals(CHECK) && event.isWorse())
                .forEach(event -> finding(event, run)
                        .filter(Finding::failing)
                        .ifPresent(finding -> lines.put(event, finding.evidence())));
        return lines;
    }

    /** Whether there are events, and all say that the configuration equals the approved one again. */
    public static boolean areRecoveries(List<Event> events, Run run) {
        return !events.isEmpty()
                && events.stream()
                        .allMatch(event -> event.check().equals(CHECK)
                                && event.change() == Notification.Change.ENDED
                                && finding(event, run)
                                        .filter(finding -> finding.status() == Finding.Status.PASS)
                                        .isPresent());
    }

    /** Whether none of these recoveries had happened by the approved run, so that its approval explains them. */
    public static boolean wereOpenIn(List<Event> recoveries, Run approved) {
        return recoveries.stream()
                .allMatch(event -> finding(event, approved)
                        .filter(finding -> finding.failing() || finding.undetermined())
                        .isPresent());
    }

    private static Optional<Finding> finding(Event event, Run run) {
        return Condition.findings(run, event.subject())
                .filter(finding -> finding.check().equals(CHECK))
                .findFirst();
    }
}
