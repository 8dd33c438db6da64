package holdfast.model.record;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.model.proxmox.Membership;
import holdfast.model.record.PendingChange.State;
import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.ScriptFile;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The work of holdfast's runs that is open on a node and in its cluster. Every command learns of other runs here.
 *
 * <p>A run that changes a member holds that node's lock, and announces the change in {@code /etc/pve}, so that a
 * command which reads only another member sees it too. The lock is exact. An announcement can outlast its change, so it
 * counts only until its deadline, and only for a member that was not read itself. That deadline is a time on the
 * controller's clock, because a fix can step the clock of a node.
 *
 * @param member the node's name in its cluster
 * @param own the change that is pending on this node
 * @param announced those that the other members have announced; none if {@code /etc/pve} could not be read
 * @param maintenance likewise, the lock of a maintenance
 * @param unread why these two could not be read, although the node has quorum
 */
public record NodeWork(
        String member,
        Optional<PendingChange> own,
        List<PendingChange> announced,
        Optional<MaintenanceHold> maintenance,
        Optional<String> unread) {

    /** Names are compared with this one, so its limit is not one for display. */
    private static final int COMPARED_MEMBER_LENGTH = 100;

    /** The directory on a node that contains the state of all runs. */
    public static final String BASE = "/var/lib/holdfast";

    /** The key of the holder file that has the deadline of the announcement, in seconds since 1970. */
    public static final String DEADLINE = "deadline";

    /** The shell functions that determine the state of a node's lock. */
    public static final String LOCK_FUNCTIONS = ScriptFile.beside(NodeWork.class, "lock-state.sh");

    /** The time that a rollback needs after its timer has fired. */
    public static final Duration ROLLBACK_TIME = Duration.ofSeconds(10);

    private static final String ANNOUNCEMENT = "change ";

    /** A change can begin or end while the other probes run, so the lock is read before and after them. */
    private static final Probe<Sections> NODE_LOCK = Probe.recalling(
            Probe.command(
                    "holdfast.node-lock",
                    Sections.SHELL + LOCK_FUNCTIONS + ScriptFile.beside(NodeWork.class, "node-lock.sh"),
                    Duration.ofSeconds(20),
                    output -> Sections.parse(output.stdout()).finished()),
            CacheMode.TWICE);

    static final Probe<Sections> CLUSTER_LOCKS = Probe.command(
            "holdfast.cluster-locks",
            Sections.SHELL + ScriptFile.beside(NodeWork.class, "cluster-locks.sh"),
            Duration.ofSeconds(4),
            output -> Sections.parse(output.stdout()).finished());

    /** Unknown only if the node's own lock could not be read. */
    public static final Probe<NodeWork> PROBE = Probe.both(
            Probe.both(NODE_LOCK, Probe.attempt(CLUSTER_LOCKS), Map::entry),
            Probe.both(Probe.attempt(Membership.EVEN_IF_INVALID), new Probe.Now(), Observer::new),
            (locks, observer) -> of(locks.getKey(), locks.getValue(), observer));

    public NodeWork {
        announced = List.copyOf(announced);
    }

    /** The node that was read, and the controller's time at that moment. */
    private record Observer(Reading<Membership> membership, Instant now) {
        String name() {
            return Clean.line(membership.map(Membership::nodeName).orElse("this node"), COMPARED_MEMBER_LENGTH);
        }

        boolean hasQuorumWith(String member) {
            return membership.then(Membership::members).matches(members -> {
                Membership.MemberNode node = members.nodes().get(member);
                return members.quorate() && node != null && node.online();
            });
        }
    }

    private static NodeWork of(Sections lock, Reading<Sections> clusterLocks, Observer observer) {
        Sections cluster = clusterLocks.orElse(new Sections(Map.of()));
        Optional<String> unread =
                clusterLocks instanceof Reading.Unknown<Sections>(var why) && observer.hasQuorumWith(observer.name())
                        ? Optional.of(why)
                        : Optional.empty();
        List<PendingChange> announced = new ArrayList<>();
        new TreeMap<>(cluster.all()).forEach((name, section) -> {
            if (name.startsWith(ANNOUNCEMENT) && !name.equals(ANNOUNCEMENT + observer.name())) {
                announcement(name.substring(ANNOUNCEMENT.length()), holder(section.text()), observer)
                        .ifPresent(announced::add);
            }
        });
        return new NodeWork(observer.name(), own(lock, observer), announced, MaintenanceHold.of(cluster), unread);
    }

    private static Optional<PendingChange> own(Sections lock, Observer observer) {
        if (lock.section("holder").isEmpty()) {
            return Optional.empty();
        }
        Optional<State> state = switch (lock.required("state")) {
            case "finished", "abandoned" -> Optional.empty();
            case "waiting" -> Optional.of(State.WAITING);
            case "rolling-back" -> Optional.of(State.ROLLING_BACK);
            case "stalled" -> Optional.of(State.STALLED);
            case "invalid" -> Optional.of(State.INVALID);
            default -> throw new IllegalArgumentException("the lock has an unknown state");
        };
        Map<String, String> holder = holder(lock.required("holder"));
        // The node's timer counts uptime. Before it has started, only the announced deadline exists.
        Optional<Long> fires = number(lock.text("deadline").orElse("").replaceFirst(" .*", ""));
        Optional<Long> uptime = number(lock.text("uptime").orElse(""));
        Optional<Instant> deadline = fires.isPresent() && uptime.isPresent()
                ? Optional.of(
                        observer.now().plusSeconds(fires.get() - uptime.get()).plus(ROLLBACK_TIME))
                : announcedDeadline(holder);
        boolean isOverdue =
                deadline.filter(observer.now().plus(ROLLBACK_TIME)::isAfter).isPresent();
        return state.map(pending -> pending == State.WAITING && isOverdue ? State.ROLLING_BACK : pending)
                .map(pending -> change(holder, observer.name(), pending, deadline, observer));
    }

    private static Optional<PendingChange> announcement(String member, Map<String, String> holder, Observer observer) {
        return announcedDeadline(holder)
                .filter(observer.now()::isBefore)
                .map(deadline -> change(holder, member, State.WAITING, Optional.of(deadline), observer));
    }

    private static Optional<Instant> announcedDeadline(Map<String, String> holder) {
        return number(holder.getOrDefault(DEADLINE, "")).map(Instant::ofEpochSecond);
    }

    private static PendingChange change(
            Map<String, String> holder, String member, State state, Optional<Instant> deadline, Observer observer) {
        String run = holder.getOrDefault("run", "");
        return new PendingChange(
                run.matches("[A-Za-z0-9-]{1,64}") ? run : "?",
                Clean.line(holder.getOrDefault("person", holder.getOrDefault("operator", "?")), TextSize.NAME),
                Clean.line(holder.getOrDefault("controller", "?"), TextSize.NAME),
                Clean.line(member, COMPARED_MEMBER_LENGTH),
                state,
                deadline,
                observer.hasQuorumWith(member),
                ChangeReach.of(holder));
    }

    /** Parses the {@code key=value} lines of a holder file. */
    private static Map<String, String> holder(String text) {
        Map<String, String> values = new HashMap<>();
        text.lines()
                .map(line -> line.split("=", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> values.put(pair[0], pair[1]));
        return values;
    }

    private static Optional<Long> number(String text) {
        return Optional.of(text.strip())
                .filter(digits -> digits.matches("\\d{1,11}"))
                .map(Long::valueOf);
    }

    /** Returns the pending changes of one cluster, or of one standalone node, from the nodes of it that were read. */
    public static List<PendingChange> pendingAmong(Collection<NodeWork> members) {
        Map<String, Optional<PendingChange>> byMember = new LinkedHashMap<>();
        members.forEach(read -> byMember.put(read.member, read.own));
        members.stream()
                .flatMap(read -> read.announced.stream())
                .forEach(change -> byMember.putIfAbsent(change.member(), Optional.of(change)));
        return byMember.values().stream().flatMap(Optional::stream).toList();
    }

    /** Returns the change that keeps a new run from changing this node now. */
    public Optional<PendingChange> obstacle() {
        return obstacles().findFirst();
    }

    private Stream<PendingChange> obstacles() {
        return Stream.concat(own.stream(), announced.stream().filter(PendingChange::blocksCluster));
    }

    /**
     * Returns the change that keeps a run from changing this node now.
     *
     * @param run the ID of that run, whose own changes are no obstacle
     */
    public Optional<PendingChange> obstacleFor(String run) {
        return obstacles().filter(change -> !change.run().equals(run)).findFirst();
    }
}
