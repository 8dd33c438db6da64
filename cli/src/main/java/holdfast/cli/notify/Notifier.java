package holdfast.cli.notify;

import holdfast.cli.console.Notices;
import holdfast.cli.console.Operator;
import holdfast.cli.console.UsageError;
import holdfast.cli.history.Archive;
import holdfast.cli.history.RunLookup;
import holdfast.cli.options.StoreOptions;
import holdfast.notify.Channel;
import holdfast.notify.Notice;
import holdfast.notify.Notification;
import holdfast.notify.NotifyException;
import holdfast.notify.Topic;
import holdfast.result.Run;
import holdfast.store.Store;
import holdfast.store.StoreException;
import holdfast.text.Plural;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Tells each way what it has not been told yet, and remembers what it was told only when that arrived. */
public final class Notifier {

    /** Longer than the slowest way may take. */
    private static final Duration CLAIM = Duration.ofMinutes(5);

    private final List<Channel> channels;
    private final Set<Topic> topics;
    private final Notices notices;

    public Notifier(List<Channel> channels, Set<Topic> topics, Notices notices) {
        this.channels = channels;
        this.topics = topics;
        this.notices = notices;
    }

    /** What is news on one way. */
    private interface News {
        Notification after(Map<String, String> told);
    }

    /**
     * Tells what is news after a run.
     *
     * @param baseline the run to begin with where a way was never told anything
     * @return whether all that is news has arrived
     */
    public boolean send(Archive archive, Run run, Optional<Run> baseline) throws InterruptedException {
        return send(
                archive,
                run.context().series(),
                Optional.of(run),
                told -> Notification.of(run, told, baseline, () -> previous(archive, run), topics));
    }

    /** An unreadable earlier run must not prevent a notification. */
    private static Optional<Run> previous(Archive archive, Run run) {
        try {
            return archive.runs().before(run).map(RunLookup.Former::run);
        } catch (UsageError e) {
            return Optional.empty();
        }
    }

    /** Tells that a run went wrong before it began; what goes wrong with that is told, and nothing more. */
    public void failed(StoreOptions store, String series, String message) throws InterruptedException {
        if (channels.isEmpty()) {
            return;
        }
        try (Archive archive = Archive.open(store, true, notices)) {
            send(archive, series, Optional.empty(), told -> Notification.ofFailure(message, told, topics));
        } catch (UsageError e) {
            // Without a store nobody knows whether this was told before: better twice than never.
            Notification notification = Notification.ofFailure(message, Map.of(), topics);
            for (Channel channel : channels) {
                if (!notification.events().isEmpty()) {
                    deliver(channel, series, Optional.empty(), notification);
                }
            }
        }
    }

    private boolean send(Archive archive, String series, Optional<Run> run, News news) throws InterruptedException {
        boolean all = true;
        for (Channel channel : channels) {
            try {
                // Who chose other topics before was told other things.
                String way = channel.id() + " " + topics;
                if (!archive.store()
                        .notifications()
                        .claim(series, way, notices.environment().now(), CLAIM)) {
                    notices.accept("another run is just telling %s; the next one tells what is left"
                            .formatted(channel.name()));
                    continue;
                }
                try {
                    all &= send(archive.store(), channel, way, series, run, news);
                } finally {
                    archive.store().notifications().release(series, way);
                }
            } catch (StoreException e) {
                all = false;
                notices.trouble("what was told could not be remembered, and may be told again: " + e.why());
            }
        }
        return all;
    }

    private boolean send(Store store, Channel channel, String way, String series, Optional<Run> run, News news)
            throws InterruptedException, StoreException {
        Map<String, String> before = store.notifications().sent(series, way);
        Notification notification = news.after(before);
        if (before.isEmpty() && notification.events().isEmpty() && !leads(channel)) {
            // Not remembered: the next run is the first again.
            return false;
        }
        boolean delivered = notification.events().isEmpty() || deliver(channel, series, run, notification);
        store.notifications()
                .recordSent(
                        series,
                        way,
                        delivered ? notification.conditions() : notification.withoutEvents(before),
                        notices.environment().now());
        if (notification.events().isEmpty()) {
            notices.accept(
                    before.isEmpty()
                            ? "%s hears of what changes from now on; what is so today counts as known"
                                    .formatted(channel.name())
                            : "nothing new for %s".formatted(channel.name()));
        } else if (delivered) {
            notices.accept("told %s: %s"
                    .formatted(
                            channel.name(), Plural.count(notification.events().size(), "thing")));
        }
        return delivered;
    }

    /** Before there is anything to tell, whether it would arrive. */
    private boolean leads(Channel channel) throws InterruptedException {
        try {
            channel.look();
            return true;
        } catch (NotifyException e) {
            notices.trouble("news would not arrive, which 'holdfast notify test' tries again: " + e.why());
            return false;
        }
    }

    private boolean deliver(Channel channel, String series, Optional<Run> run, Notification notification)
            throws InterruptedException {
        try {
            channel.send(Notice.of(
                    series,
                    run.map(Run::id),
                    Operator.machine(),
                    run.map(Run::counts),
                    notification,
                    notices.environment().now()));
            return true;
        } catch (NotifyException e) {
            notices.trouble("the news were not delivered, and will be with the next run: " + e.why());
            return false;
        }
    }
}
