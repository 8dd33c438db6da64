package holdfast.cli.notify;

import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.base.text.Attribution;
import holdfast.base.text.LocalPaths;
import holdfast.base.text.Plural;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Operator;
import holdfast.cli.console.UsageError;
import holdfast.cli.history.Archive;
import holdfast.cli.history.RunLookup;
import holdfast.cli.options.AdvicePaths;
import holdfast.cli.options.ReportPaths;
import holdfast.cli.options.RunIdentity;
import holdfast.cli.options.StoreOptions;
import holdfast.output.notify.Channel;
import holdfast.output.notify.ConfigEvents;
import holdfast.output.notify.Dispatch;
import holdfast.output.notify.FleetState;
import holdfast.output.notify.Notice;
import holdfast.output.notify.Notification;
import holdfast.output.notify.NotifyException;
import holdfast.output.notify.Topic;
import holdfast.output.store.Approval;
import holdfast.output.store.Store;
import holdfast.output.store.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Sends each channel the events that it has not received yet, and records them as sent only after delivery. */
public final class Notifier {

    /** Seven days, less the variation in the start of a nightly scan. */
    private static final Duration SUMMARY_AFTER = Duration.ofDays(7).minusHours(12);

    /** The entry with the time of a channel's latest delivery. It is stored apart from the conditions. */
    private static final String DELIVERED = "delivered";

    private static final String FAILURE_BACKLOG = " failure backlog";

    /** Ends the key of the entries that all series of a fleet share. */
    private static final String SHARED = " fleet";

    private final List<Channel> channels;
    private final Set<Topic> topics;
    private final Optional<String> project;
    private final Notices notices;
    private final Notice.CommandOptions options;

    /** The events that this run could not deliver, by channel id. */
    private final Map<String, List<Notification.Event>> undelivered = new HashMap<>();

    /** The ids of the channels that need no summary: this run has sent them events, or cannot use them. */
    private final Set<String> finished = new HashSet<>();

    /** Creates a notifier whose subjects name this site. */
    public Notifier(List<Channel> channels, Set<Topic> topics, Optional<String> project, Notices notices) {
        this(channels, topics, project, notices, Notice.CommandOptions.NONE);
    }

    private Notifier(
            List<Channel> channels,
            Set<Topic> topics,
            Optional<String> project,
            Notices notices,
            Notice.CommandOptions options) {
        this.project = project;
        this.options = options;
        this.channels = channels;
        this.topics = topics;
        this.notices = notices;
    }

    /** Returns a notifier whose suggested commands have these options. */
    public Notifier with(Notice.CommandOptions others) {
        return new Notifier(channels, topics, project, notices, others);
    }

    /** Computes the notification for one channel from its delivered state. */
    private interface NotificationSource {
        Notification after(Map<String, String> delivered);
    }

    /**
     * Sends the new events after a run.
     *
     * @param baseline the run to compare with for a channel that has no delivered state
     * @param hasAllMembers whether the run is known to have every member of its clusters
     * @return whether all events were delivered
     */
    public boolean send(Archive archive, Run run, Optional<Run> baseline, boolean hasAllMembers)
            throws InterruptedException {
        Series series = run.context().series();
        return send(
                archive.available(),
                archive.error(),
                series,
                Optional.of(run),
                Optional.of(new FleetState(run, hasAllMembers, hasFleetApproval(archive, series))),
                delivered -> Notification.of(run, delivered, baseline, () -> previous(archive, run), topics));
    }

    private static boolean hasFleetApproval(Archive archive, Series series) {
        Optional<Store> store = archive.available();
        try {
            return store.isPresent()
                    && RunLookup.approval(store.get(), series).equals(RunLookup.approval(store.get(), series.plain()));
        } catch (StoreException e) {
            // An unreadable approval must not prevent a notification.
            return false;
        }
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
            ChannelRecord record = new ChannelRecord(archive.available(), now);
            Optional<Instant> last = lastDelivery(record, channel, series);
            // A time in the future means that the clock was set back.
            boolean isDue =
                    last.isEmpty() || Duration.between(last.get(), now).abs().compareTo(SUMMARY_AFTER) >= 0;
            try {
                if (isDue && !finished.contains(channel.id())) {
                    channel.send(Notice.summary(
                                    run, undelivered.getOrDefault(channel.id(), List.of()), Operator.machine(), now)
                            .with(options)
                            .about(project)
                            .from(
                                    run.context().by(),
                                    ReportPaths.inProject(
                                            notices.environment(), run.context().inventory())));
                    recordDelivery(record, channel, series);
                    notices.accept("sent a summary (%s)".formatted(channel.name()));
                }
            } catch (NotifyException e) {
                all = false;
                notices.error("failed to deliver the summary (the next run will retry): " + e.why());
            }
            if (record.error().isPresent()) {
                all = false;
                notices.error("failed to read or save the time of the last notification: "
                        + record.error().get());
            }
        }
        return all;
    }

    private static Optional<Instant> lastDelivery(ChannelRecord record, Channel channel, Series series) {
        return Optional.ofNullable(record.read(series.complete(), channel.id()).get(DELIVERED))
                .map(Instant::parse);
    }

    /** Whether the events only confirm an approval that was given since the channel's last message. */
    private static boolean followsApproval(Store store, Instant last, Run run, List<Notification.Event> events) {
        if (!ConfigEvents.areRecoveries(events, run)) {
            return false;
        }
        try {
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

    private void recordDelivery(ChannelRecord record, Channel channel, Series series) {
        String now = notices.environment().now().toString();
        record.update(series.complete(), channel.id(), before -> Map.of(DELIVERED, now));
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
        NotificationSource source = delivered -> Notification.ofFailure(message, delivered, topics);
        try (Archive archive = Archive.open(store, true, notices)) {
            send(archive.available(), Optional.empty(), series, Optional.empty(), Optional.empty(), source);
        } catch (UsageError e) {
            // A duplicate is better than no notification.
            send(Optional.empty(), Optional.empty(), series, Optional.empty(), Optional.empty(), source);
        }
    }

    private boolean send(
            Optional<Store> store,
            Optional<String> storeError,
            Series series,
            Optional<Run> run,
            Optional<FleetState> fleet,
            NotificationSource source)
            throws InterruptedException {
        boolean all = true;
        for (Channel channel : channels) {
            if (!isSupported(channel)) {
                all = false;
                continue;
            }
            ChannelRecord record =
                    new ChannelRecord(store, notices.environment().now());
            if (!record.tryLock(series, key(channel))) {
                notices.accept(
                        "skipped %s because another run is using this channel; the next run will send any remaining events"
                                .formatted(channel.name()));
                continue;
            }
            try {
                Map<String, String> own = record.read(series, key(channel));
                Map<String, String> before = fleet.map(state -> state.received(
                                state.afterRenewals(own),
                                state.afterRenewals(record.read(series.plain(), key(channel))),
                                state.afterRenewals(record.read(series.plain(), key(channel) + SHARED))))
                        .orElse(own);
                Notification notification = source.after(before);
                if (run.isPresent()) {
                    notification = withoutConfirmation(notification, store, record, channel, run.get());
                    if (record.error().isPresent()) {
                        // The state is out of date: a failure that it lists may have ended and returned.
                        notification = notification
                                .plus(source.after(Map.of()))
                                .withStoreError(record.error().get(), Map.of(), topics);
                    } else if (storeError.isPresent()) {
                        notification = notification.withStoreError(storeError.get(), before, topics);
                    }
                }
                all &= deliver(record, channel, series, run, fleet, before, notification);
            } finally {
                record.unlock(series, key(channel));
            }
            if (record.error().isPresent()) {
                all = false;
                notices.error("failed to save the notification state, so notifications may be repeated: "
                        + record.error().get());
            }
        }
        return all;
    }

    /** The delivered state depends on the topics, so they are part of the key. */
    private String key(Channel channel) {
        return channel.id() + " " + topics;
    }

    /** Omits a mail that only confirms an approval. */
    private static Notification withoutConfirmation(
            Notification all, Optional<Store> store, ChannelRecord record, Channel channel, Run run) {
        if (channel.isMail() && store.isPresent()) {
            Instant last = lastDelivery(record, channel, run.context().series()).orElse(Instant.MIN);
            if (followsApproval(store.get(), last, run, all.events())) {
                return new Notification(List.of(), all.conditions());
            }
        }
        return all;
    }

    private boolean deliver(
            ChannelRecord record,
            Channel channel,
            Series series,
            Optional<Run> run,
            Optional<FleetState> fleet,
            Map<String, String> before,
            Notification notification)
            throws InterruptedException {
        if (before.isEmpty() && notification.events().isEmpty() && !isReachable(channel)) {
            // Store nothing, so that the next run treats the channel as new again.
            return false;
        }
        Notification left = dispatch(record, channel, series, run, notification);
        undelivered.put(channel.id(), left.events());
        Map<String, String> after = left.withoutEvents(before);
        record.update(series, key(channel), former -> after);
        List<Notification.Event> delivered = new ArrayList<>(notification.events());
        delivered.removeAll(new HashSet<>(left.events()));
        fleet.ifPresent(state -> record.update(
                series.plain(),
                key(channel) + SHARED,
                shared -> state.updated(state.afterRenewals(shared), delivered, before, after)));
        if (notification.events().isEmpty()) {
            notices.accept(
                    before.isEmpty()
                            ? "%s will report changes from now on".formatted(channel.name())
                            : "no new events for %s".formatted(channel.name()));
        } else if (!delivered.isEmpty()) {
            finished.add(channel.id());
            recordDelivery(record, channel, series);
            notices.accept("reported %s (%s)".formatted(Plural.count(delivered.size(), "event"), channel.name()));
        }
        return left.events().isEmpty();
    }

    private boolean isSupported(Channel channel) {
        try {
            channel.requireSupported();
            return true;
        } catch (NotifyException e) {
            finished.add(channel.id());
            notices.errorWithCommand("notifications cannot be delivered: " + e.why());
            return false;
        }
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

    /** Returns the events that were not delivered. */
    private Notification dispatch(
            ChannelRecord record, Channel channel, Series series, Optional<Run> run, Notification notification)
            throws InterruptedException {
        Instant now = notices.environment().now();
        // A run that failed before it started must not clear the backlog of the scans.
        String backlogKey = key(channel) + (run.isPresent() ? " backlog" : FAILURE_BACKLOG);
        // A backlog that cannot be cleared would give its ID to a failure that returns.
        Map<String, String> earlier = record.error().isEmpty() ? record.read(series, backlogKey) : Map.of();
        List<String> inventory =
                run.map(scan -> scan.context().inventory()).orElseGet(() -> ReportPaths.inventoryOf(series));
        Attribution by = run.map(scan -> scan.context().by())
                .orElseGet(() -> RunIdentity.attribution(notices.environment(), inventory));
        LocalPaths paths = ReportPaths.inProject(notices.environment(), inventory);
        Optional<Run> shown = run.map(new AdvicePaths(inventory)::shorten);
        Dispatch dispatch =
                new Dispatch(notification, earlier, UUID.randomUUID().toString(), (part, identity) -> {
                    Notice notice = Notice.of(
                                    identity,
                                    series,
                                    run.map(Run::id),
                                    Operator.machine(),
                                    run.map(Run::counts),
                                    part,
                                    now)
                            .with(options)
                            .about(project)
                            .from(by, paths);
                    channel.send(shown.map(notice::explainedBy).orElse(notice));
                });
        // The backlog is saved first, so that the retry after a crash has the same ID.
        record.update(series, backlogKey, former -> dispatch.backlog());
        dispatch.send()
                .ifPresent(
                        why -> notices.error("failed to deliver the notification (the next run will retry): " + why));
        record.update(series, backlogKey, former -> dispatch.backlog());
        if (run.isPresent()) {
            record.update(series, key(channel) + FAILURE_BACKLOG, former -> Map.of());
        }
        return dispatch.undelivered();
    }
}
