package holdfast.output.notify;

import holdfast.audit.result.Finding;
import holdfast.audit.result.Run;
import holdfast.output.notify.Notification.Event;
import java.util.List;
import java.util.Optional;

/** What is special about the events of the check that compares the configuration with the approved one. */
public final class ConfigEvents {

    static final String CHECK = "config.drift";

    private ConfigEvents() {}

    /**
     * Returns the event with the changes that the channel has not received first.
     *
     * @param notified the channel's state of the check; empty if it has received no failure
     */
    static Event withNews(Event event, Run run, String notified) {
        boolean isFailure = event.kind() == AlertCondition.Kind.FAILING || event.kind() == AlertCondition.Kind.WAIVED;
        if (!isFailure || !event.check().equals(CHECK)) {
            return event;
        }
        DriftNews news = finding(event, run)
                .map(finding -> DriftNews.of(finding, notified))
                .orElse(DriftNews.NONE);
        if (news.received().isEmpty()) {
            return event.with(news, event.message(), event.detail());
        }
        if (!news.fresh().isEmpty()) {
            return event.with(news, news.followUpSummary(), Notification.Detail.NONE);
        }
        // Without a change that has ended, the event is about something else, such as the end of a waiver.
        boolean hasFewer =
                news.received().size() < FailureState.changes(notified).size();
        return hasFewer ? event.with(news, news.followUpSummary(), Notification.Detail.IMPROVED) : event;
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
        return AlertCondition.findings(run, event.subject())
                .filter(finding -> finding.check().equals(CHECK))
                .findFirst();
    }
}
