package holdfast.cli.maintain;

import holdfast.audit.result.Series;
import holdfast.base.text.Plural;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Operator;
import holdfast.cli.options.ProjectName;
import holdfast.cli.options.ReportPaths;
import holdfast.cli.options.RunIdentity;
import holdfast.operation.maintenance.Remark;
import holdfast.operation.maintenance.run.NodeOutcome;
import holdfast.output.notify.AlertCondition;
import holdfast.output.notify.Channel;
import holdfast.output.notify.Notice;
import holdfast.output.notify.Notification;
import holdfast.output.notify.NotifyException;
import holdfast.output.notify.Topic;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Reports each stopped node and the completion of a run. Unlike those of a scan, these events are not sent again. */
final class MaintainNotifier {

    private final List<Channel> channels;
    private final Set<Topic> topics;
    private final Notices notices;
    private volatile boolean failed;

    MaintainNotifier(List<Channel> channels, Set<Topic> topics, Notices notices) {
        this.channels = channels;
        this.topics = topics;
        this.notices = notices;
    }

    void stopped(Series series, String run, NodeOutcome outcome) {
        send(
                series,
                Notification.Change.BEGAN,
                new AlertCondition.Scope("node", outcome.node().name()),
                Topic.FAILURE,
                "run %s at step %s: %s".formatted(run, outcome.step().label(), outcome.describeStop()));
    }

    void completed(Series series, String run, List<NodeOutcome> outcomes) {
        send(
                series,
                Notification.Change.ENDED,
                new AlertCondition.Scope("run", run),
                Topic.DRIFT,
                MaintainView.totals(outcomes)
                        + named("rebooted", outcomes, NodeOutcome::rebooted)
                        + named(
                                "reboot needed",
                                outcomes,
                                outcome -> !outcome.remarks()
                                        .getOrDefault(Remark.REBOOT_NEEDED, List.of())
                                        .isEmpty()));
    }

    private static String named(String label, List<NodeOutcome> outcomes, Predicate<NodeOutcome> applies) {
        List<String> nodes = outcomes.stream()
                .filter(applies)
                .map(outcome -> outcome.node().name())
                .toList();
        return nodes.isEmpty() ? "" : "; %s: %s".formatted(label, Plural.list(nodes, 5));
    }

    boolean hasFailed() {
        return failed;
    }

    private void send(
            Series series, Notification.Change change, AlertCondition.Scope subject, Topic topic, String message) {
        if (!topics.contains(topic)) {
            return;
        }
        Instant now = notices.environment().now();
        Notification.Event event = new Notification.Event(
                change, AlertCondition.Kind.MAINTENANCE, subject, "", Optional.empty(), Set.of(topic), message);
        List<String> inventory = ReportPaths.inventoryOf(series);
        // The time gives a repeated failure its own notice ID.
        Notice notice = Notice.of(
                        subject.name() + now,
                        series,
                        Optional.empty(),
                        Operator.machine(),
                        Optional.empty(),
                        new Notification(List.of(event), Map.of()),
                        now)
                .about(ProjectName.of(series, inventory))
                .from(
                        RunIdentity.attribution(notices.environment(), inventory),
                        ReportPaths.inProject(notices.environment(), inventory));
        for (Channel channel : channels) {
            try {
                channel.send(notice);
            } catch (NotifyException e) {
                failed = true;
                notices.errorWithCommand("failed to deliver the notification: " + e.why());
            } catch (InterruptedException e) {
                failed = true;
                Thread.currentThread().interrupt();
            }
        }
    }
}
