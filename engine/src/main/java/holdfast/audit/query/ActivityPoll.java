package holdfast.audit.query;

import holdfast.inventory.Assignment;
import holdfast.model.access.Activity;
import holdfast.model.access.ActivityFilter;
import holdfast.model.access.CallPage;
import holdfast.model.access.TaskLog;
import holdfast.model.access.Timeline;
import holdfast.model.proxmox.Membership;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Target;
import holdfast.remote.probe.ClockOffset;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Streams the logs of a cluster's members as one timeline, by the controller's clock. An {@link AccessPoll} with {@link
 * #probes} reads the first page of each access log; the other pages are read as the timeline reaches them.
 */
public final class ActivityPoll {

    /**
     * What is known about the entries besides their content.
     *
     * @param gaps the reasons why entries may be missing or out of order
     * @param notes corrected clocks, rotations, and logs that begin within the period
     */
    public record Coverage(Set<String> gaps, Set<String> notes) {}

    private final Sessions sessions;
    private final ActivityFilter filter;
    private final boolean withTasks;
    private final Probe<CallPage> firstPage;

    /**
     * Creates a poll.
     *
     * @param withTasks whether to include the task indexes and the cluster log
     */
    public ActivityPoll(Sessions sessions, ActivityFilter filter, boolean withTasks) {
        this.sessions = sessions;
        this.filter = filter;
        this.withTasks = withTasks;
        this.firstPage = CallPage.probe(filter, "");
    }

    public List<Probe<?>> probes() {
        return withTasks ? List.of(firstPage, TaskLog.PROBE) : List.of(firstPage);
    }

    /** Passes a cluster's entries to the sink, oldest first. */
    public Coverage stream(AccessPoll.OfCluster cluster, Consumer<Activity> sink) {
        Coverage coverage = new Coverage(new LinkedHashSet<>(), new LinkedHashSet<>());
        List<Member> members = new ArrayList<>();
        for (Assignment assignment : cluster.assignments()) {
            Target target = assignment.target();
            Reading<Source> source = Objects.requireNonNull(cluster.sources().get(target.name()));
            switch (source.then(Membership.PROBE::read)) {
                case Reading.Unknown<Membership>(var why) -> coverage.gaps().add(target.name() + ": " + why);
                case Reading.Known<Membership>(var membership) ->
                    members.add(new Member(target, source.orThrow(), membership, coverage));
            }
        }
        cluster.notQueried().stream()
                .filter(node -> !cluster.unreachable().containsKey(node))
                .forEach(node -> coverage.gaps().add(node + ": the node was not selected or did not respond"));
        Map<String, String> addresses = new HashMap<>();
        members.forEach(member -> member.start().forEach(address -> addresses.put(address, member.node)));
        List<Iterator<Activity>> logs = new ArrayList<>(members);
        if (withTasks) {
            logs.add(tasks(members).iterator());
        }
        try {
            Timeline.merge(logs, addresses, sink);
        } finally {
            members.forEach(Member::disconnect);
        }
        return coverage;
    }

    /** Every member has the cluster log, which also has the tasks of members that did not respond. */
    private List<Activity> tasks(List<Member> members) {
        Map<List<String>, Activity> entries = new LinkedHashMap<>();
        Map<String, Long> offsets = new HashMap<>();
        for (Member member : members) {
            offsets.put(member.node, member.offset);
            switch (TaskLog.PROBE.read(member.source)) {
                case Reading.Unknown<TaskLog>(var why) -> member.gap(why);
                case Reading.Known<TaskLog>(var log) -> {
                    log.entries().forEach((key, entry) -> entries.merge(key, entry, TaskLog::withResult));
                    member.begins("task index", log.begins());
                    if (!log.hasClusterLog()) {
                        member.gap("the cluster log could not be read; check pve-cluster.service");
                    }
                }
            }
        }
        return entries.values().stream()
                .map(entry -> entry.corrected(offsets.getOrDefault(entry.node(), 0L)))
                .filter(entry -> !entry.at().isBefore(members.getFirst().since) && filter.selects(entry))
                .sorted(Comparator.comparing(Activity::at))
                .toList();
    }

    /** One member's API calls. Only the current page is in memory. */
    private final class Member implements Iterator<Activity> {
        private final Target target;
        private final Source source;
        private final Membership membership;
        private final Coverage coverage;
        private final String node;
        private final Instant since;
        private long offset;
        private Iterator<Activity> calls = Collections.emptyIterator();
        private Optional<String> cursor = Optional.empty();
        private @Nullable RootSession session;

        Member(Target target, Source source, Membership membership, Coverage coverage) {
            this.target = target;
            this.source = source;
            this.membership = membership;
            this.coverage = coverage;
            this.node = membership.nodeName();
            this.since = source.now().minus(filter.period());
        }

        /** Evaluates the clock and the first page, and returns the addresses from which the member forwards calls. */
        List<String> start() {
            switch (source.clock()) {
                case Reading.Unknown<ClockOffset>(var why) -> gap(why + ", so its times are not corrected");
                case Reading.Known<ClockOffset>(var clock) ->
                    offset = Math.abs(clock.millis()) > clock.uncertaintyMillis()
                            ? Math.round(clock.millis() / 1000)
                            : 0;
            }
            if (offset != 0) {
                note("the clock is %d s %s the controller's; its times were corrected"
                        .formatted(Math.abs(offset), offset > 0 ? "ahead of" : "behind"));
            }
            List<String> addresses = new ArrayList<>();
            accept(firstPage.read(source)).ifPresent(page -> {
                begins("access log", page.begins());
                addresses.addAll(page.addresses());
            });
            addresses.removeAll(List.of("127.0.0.1", "::1"));
            membership
                    .members()
                    .ifKnown(all -> Optional.ofNullable(all.nodes().get(node))
                            .flatMap(own -> own.ip())
                            .ifPresent(addresses::add));
            return addresses;
        }

        private Optional<CallPage> accept(Reading<CallPage> reading) {
            Optional<String> previous = cursor;
            cursor = Optional.empty();
            switch (reading) {
                case Reading.Unknown<CallPage>(var why) -> gap(why);
                case Reading.Known<CallPage>(var page)
                when previous.isPresent() && previous.equals(page.next()) ->
                    gap("reading the access log makes no progress");
                case Reading.Known<CallPage>(var page) -> {
                    calls = page.calls().iterator();
                    cursor = page.next();
                    page.gaps().forEach(this::gap);
                    if (page.rotated()) {
                        note("the access log was rotated during the read; reading continued in the rotated file");
                    }
                    return Optional.of(page);
                }
            }
            return Optional.empty();
        }

        @Override
        public boolean hasNext() {
            while (!calls.hasNext() && cursor.isPresent()) {
                accept(read(CallPage.probe(filter, cursor.get())));
            }
            return calls.hasNext();
        }

        private Reading<CallPage> read(Probe<CallPage> page) {
            try {
                if (session == null) {
                    session = sessions.open(target);
                }
                return page.read(session.read(page.commands().toList()));
            } catch (NodeException e) {
                return Reading.unknown("the rest of the access log could not be read: %s", e.why());
            }
        }

        @Override
        public Activity next() {
            Activity call = calls.next();
            return new Activity(call.at(), node, call.kind(), call.user(), call.address(), call.what(), call.status())
                    .corrected(offset);
        }

        void begins(String log, Optional<Instant> first) {
            first.map(time -> time.minusSeconds(offset))
                    .filter(since::isBefore)
                    .ifPresent(time -> note("the %s begins at %s".formatted(log, time)));
        }

        void gap(String why) {
            coverage.gaps().add(target.name() + ": " + why);
        }

        void note(String text) {
            coverage.notes().add(target.name() + ": " + text);
        }

        void disconnect() {
            if (session != null) {
                session.close();
            }
        }
    }
}
