package holdfast.cli.notify;

import holdfast.audit.check.CheckRegistry;
import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.base.text.Plural;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Operator;
import holdfast.cli.console.UsageError;
import holdfast.cli.history.Archive;
import holdfast.cli.history.RunLookup;
import holdfast.cli.options.StoreOptions;
import holdfast.output.notify.Channel;
import holdfast.output.notify.ConfigEvents;
import holdfast.output.notify.Dispatch;
import holdfast.output.notify.KnownChecks;
import holdfast.output.notify.Notice;
import holdfast.output.notify.Notification;
import holdfast.output.notify.NotifyException;
import holdfast.output.notify.Topic;
import holdfast.output.store.Approval;
import holdfast.output.store.Store;
import holdfast.output.store.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Sends each channel the events that it has not received yet, and records them as sent only after delivery. */
public final class Notifier {

    /** The lock timeout, which is longer than the slowest channel may take. */
    private static final Duration LOCK_TIMEOUT = Duration.ofMinutes(5);

    /** Seven days, less the variation in the start of a nightly scan. */
    private static final Duration SUMMARY_AFTER = Duration.ofDays(7).minusHours(12);

    /** The entry with the time of a channel's latest delivery. It is stored apart from the conditions. */
    private static final String DELIVERED = "delivered";

    private final List<Channel> channels;
    private final Set<Topic> topics;
    private final Notices notices;
    private final Notice.CommandOptions options;

    /** The events that this run could not deliver, by channel id. */
    private final Map<String, List<Notification.Event>> undelivered = new HashMap<>();

    public Notifier(List<Channel> channels, Set<Topic> topics, Notices notices) {
        this(channels, topics, notices, Notice.CommandOptions.NONE);
    }

    private Notifier(List<Channel> channels, Set<Topic> topics, Notices notices, Notice.CommandOptions options) {
        this.options = options;
        this.channels = channels;
        this.topics = topics;
        this.notices = notices;
    }

    /** Returns a notifier whose suggested commands have these options. */
    public Notifier with(Notice.CommandOptions others) {
        return new Notifier(channels, topics, notices, others);
    }

    /** Computes the notification for one channel from its delivered state. */
    private interface NotificationSource {
        Notification after(Map<String, String> delivered);
    }

    /**
     * Sends the new events after a run.
     *
     * @param baseline the run to compare with for a channel that has no delivered state
     * @return whether all events were delivered
     */
    public boolean send(Archive archive, CheckRegistry registry, Run run, Optional<Run> baseline)
            throws InterruptedException {
        return send(
                archive,
                run.context().series(),
                Optional.of(run),
                delivered -> new KnownChecks(registry)
                        .filter(
                                Notification.of(run, delivered, baseline, () -> previous(archive, run), topics),
                                run,
                                delivered,
                                baseline));
    }

    /**
     * Sends a summary of the run to each channel that has received nothing for seven days.
     *
     * @return whether all summaries were delivered
     */
    public boolean summarize(Archive archive, Run run) throws InterruptedException {
        Instant now = notices.environment().now();
        Series series = run.context().series().complete();
        boolean all = true;
        for (Channel channel : channels) {
            try {
                Optional<Instant> last = lastDelivery(archive.store(), channel, series);
                // A time in the future means that the clock was set back.
                if (last.isEmpty() || Duration.between(last.get(), now).abs().compareTo(SUMMARY_AFTER) >= 0) {
                    channel.send(Notice.summary(
                                    run, undelivered.getOrDefault(channel.id(), List.of()), Operator.machine(), now)
                            .with(options));
                    recordDelivery(archive.store(), channel, series);
                    notices.accept("sent a summary (%s)".formatted(channel.name()));
                }
            } catch (NotifyException e) {
                all = false;
                notices.error("failed to deliver the summary (the next run will retry): " + e.why());
            } catch (StoreException e) {
                all = false;
                notices.error("failed to read or save the time of the last notification: " + e.why());
            }
        }
        return all;
    }

    private static Optional<Instant> lastDelivery(Store store, Channel channel, Series series) throws StoreException {
        return Optional.ofNullable(store.notifications()
                        .sent(series.complete(), channel.id())
                        .get(DELIVERED))
                .map(Instant::parse);
    }

    /** Whether the events only confirm an approval that was given since the channel's last message. */
    private static boolean followsApproval(Store store, Channel channel, Run run, List<Notification.Event> events) {
        if (!ConfigEvents.areRecoveries(events, run)) {
            return false;
        }
        try {
            Instant last = lastDelivery(store, channel, run.context().series()).orElse(Instant.MIN);
            Optional<Approval> approval = RunLookup.approval(
                            store, run.context().series())
                    .filter(one -> one.at().isAfter(last));
            return approval.isPresent()
                    && ConfigEvents.wereOpenIn(events, store.read(approval.get().run()));
        } catch (StoreException e) {
            // An unreadable approval must not prevent a notification.
            return false;
        }
    }

    private void recordDelivery(Store store, Channel channel, Series series) throws StoreException {
        Instant now = notices.environment().now();
        store.notifications().recordSent(series.complete(), channel.id(), Map.of(DELIVERED, now.toString()), now);
    }

    /** An unreadable earlier run must not prevent a notification. */
    private static Optional<Run> previous(Archive archive, Run run) {
        try {
            return archive.runs().before(run).map(RunLookup.ReferenceRun::run);
        } catch (UsageError e) {
            return Optional.empty();
        }
    }

    /** Reports a run that failed before it started. Errors in doing so are only printed. */
    public void failed(StoreOptions store, Series series, String message) throws InterruptedException {
        if (channels.isEmpty()) {
            return;
        }
        try (Archive archive = Archive.open(store, true, notices)) {
            send(archive, series, Optional.empty(), delivered -> Notification.ofFailure(message, delivered, topics));
        } catch (UsageError e) {
            // Without the history, it is unknown whether this was already sent. A duplicate is better than no
            // notification.
            Notification notification = Notification.ofFailure(message, Map.of(), topics);
            for (Channel channel : channels) {
                deliver(channel, series, Optional.empty(), notification, Map.of());
            }
        }
    }

    private boolean send(Archive archive, Series series, Optional<Run> run, NotificationSource source)
            throws InterruptedException {
        boolean all = true;
        for (Channel channel : channels) {
            try {
                // The delivered state depends on the topics, so they are part of the key.
                String channelKey = channel.id() + " " + topics;
                if (!archive.store()
                        .notifications()
                        .claim(series, channelKey, notices.environment().now(), LOCK_TIMEOUT)) {
                    notices.accept(
                            "skipped %s because another run is using this channel; the next run will send any remaining events"
                                    .formatted(channel.name()));
                    continue;
                }
                try {
                    all &= send(archive.store(), channel, channelKey, series, run, source);
                } finally {
                    archive.store().notifications().release(series, channelKey);
                }
            } catch (StoreException e) {
                all = false;
                notices.error("failed to save the notification state, so notifications may be repeated: " + e.why());
            }
        }
        return all;
    }

    private boolean send(
            Store store,
            Channel channel,
            String channelKey,
            Series series,
            Optional<Run> run,
            NotificationSource source)
            throws InterruptedException, StoreException {
        Map<String, String> before = store.notifications().sent(series, channelKey);
        Notification notification = source.after(before);
        if (channel.isMail() && run.isPresent() && followsApproval(store, channel, run.get(), notification.events())) {
            notification = new Notification(List.of(), notification.conditions());
        }
        if (before.isEmpty() && notification.events().isEmpty() && !isReachable(channel)) {
            // Store nothing, so that the next run treats the channel as new again.
            return false;
        }
        String backlogKey = channelKey + " backlog";
        Map<String, String> backlog = store.notifications().sent(series, backlogKey);
        Dispatch dispatch = deliver(channel, series, run, notification, backlog);
        Notification left = dispatch.undelivered();
        undelivered.put(channel.id(), left.events());
        Instant now = notices.environment().now();
        store.notifications().recordSent(series, channelKey, left.withoutEvents(before), now);
        if (run.isPresent() && !backlog.equals(dispatch.backlog())) {
            store.notifications().recordSent(series, backlogKey, dispatch.backlog(), now);
        }
        int delivered = notification.events().size() - left.events().size();
        if (notification.events().isEmpty()) {
            notices.accept(
                    before.isEmpty()
                            ? "%s will report changes from now on".formatted(channel.name())
                            : "no new events for %s".formatted(channel.name()));
        } else if (delivered > 0) {
            recordDelivery(store, channel, series);
            notices.accept("reported %s (%s)".formatted(Plural.count(delivered, "event"), channel.name()));
        }
        return left.events().isEmpty();
    }

    /** Tests a new channel before there is anything to send. */
    private boolean isReachable(Channel channel) throws InterruptedException {
        try {
            channel.checkConnection();
            return true;
        } catch (NotifyException e) {
            notices.error("notifications cannot be delivered (test again with 'holdfast notify test'): " + e.why());
            return false;
        }
    }

    private Dispatch deliver(
            Channel channel, Series series, Optional<Run> run, Notification notification, Map<String, String> backlog)
            throws InterruptedException {
        Dispatch dispatch = new Dispatch(notification, part -> {
            Notice notice = Notice.of(
                            series,
                            run.map(Run::id),
                            Operator.machine(),
                            run.map(Run::counts),
                            part,
                            notices.environment().now())
                    .with(options);
            channel.send(run.map(notice::explainedBy).orElse(notice));
        });
        dispatch.send(backlog)
                .ifPresent(
                        why -> notices.error("failed to deliver the notification (the next run will retry): " + why));
        return dispatch;
    }
}
