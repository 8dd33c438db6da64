package holdfast.operation.maintenance;

import holdfast.audit.query.QuorumPoll;
import holdfast.audit.query.QuorumRun;
import holdfast.audit.query.StartPoll;
import holdfast.base.text.Shell;
import holdfast.model.proxmox.GuestConfig;
import holdfast.model.proxmox.GuestPlacement;
import holdfast.model.proxmox.GuestStarts;
import holdfast.model.proxmox.HighAvailability;
import holdfast.model.proxmox.MemberLoad;
import holdfast.model.proxmox.MigrationFacts;
import holdfast.model.proxmox.MigrationPrecondition;
import holdfast.model.proxmox.MigrationPrecondition.Disk;
import holdfast.model.quorum.Headroom;
import holdfast.model.quorum.Migration;
import holdfast.model.quorum.MoveObstacle;
import holdfast.model.quorum.QuorumDecision;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.Parallel;
import holdfast.remote.session.RootSession;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Decides where a node's running guests go, with the rules of {@code holdfast quorum} and Proxmox VE's own checks. */
public record GuestPlanner(ClusterQueries clusters, NodeShell shell) {

    /** Each query starts a Perl program on a node that still runs its guests. */
    private static final int QUERIES = 3;

    private static final int TIMED_OUT = 124;
    private static final GuestMove.Course ALONE =
            new GuestMove.Stays(new MoveObstacle.Stated("there is no other member"));

    GuestPlan plan(MaintainedNode node, HighAvailability ha, MaintenanceRequest request)
            throws NodeException, InterruptedException {
        MemberLoad load = clusters.read(node.name(), MemberLoad.WITH_MIGRATION);
        List<GuestConfig> guests = ClusterQueries.known(node.name(), load.guests());
        MigrationFacts facts = ClusterQueries.known(node.name(), load.migration());
        List<String> running = guests.stream().map(GuestConfig::id).toList();
        Set<String> managed =
                ha.services().stream().map(HighAvailability.Service::id).collect(Collectors.toSet());
        Map<String, String> locks = new TreeMap<>();
        running.forEach(guest -> facts.lock(guest).ifPresent(lock -> locks.put(guest, lock)));
        List<GuestMove> moves = running.stream()
                .map(guest -> new GuestMove(guest, managed.contains(guest), facts.startup(guest), ALONE))
                .toList();
        GuestStarts starts = starts(node.name(), running);
        Map<String, GuestStarts> elsewhere = new TreeMap<>();
        if (!node.peers().isEmpty() && !moves.isEmpty()) {
            // For a container, Proxmox VE checks only the members' versions, and older releases lack that call.
            boolean hasOlderMembers = running.stream().anyMatch(guest -> guest.startsWith("ct:"))
                    && !clusters.read(node.name(), OlderMember.PROBE).isEmpty();
            // Proxmox VE does not evaluate a locked guest. A task ends its lock, and the gate refuses any other.
            List<String> checked = running.stream()
                    .filter(guest -> (guest.startsWith("vm:") || hasOlderMembers) && !locks.containsKey(guest))
                    .toList();
            Map<String, MigrationPrecondition> preconditions =
                    preconditions(node.name(), checked, request.localDisks());
            QuorumPoll.Polled cluster = clusters.complete(node);
            Set<Integer> lost = Set.of(cluster.state().idOf(node.member()).orElse(-1));
            clusters.startPoll(node)
                    .onOthers(cluster, lost, running, starts.machines())
                    .forEach((member, found) -> elsewhere.put(member, found.assuming(request::assumesStart)));
            Migration migration = new Migration(
                    preconditions,
                    storagesByMember(node, cluster),
                    request.localDisks(),
                    request.upgrade() ? Set.of() : withoutReturn(node));
            moves = place(
                    node, load, moves, migration, QuorumRun.headroom(cluster, lost, Optional.of(migration), elsewhere));
        }
        return new GuestPlan(
                moves.stream().sorted(GuestMove.START_ORDER).toList(),
                locks,
                facts.startedAtBoot().stream()
                        .filter(guest -> !running.contains(guest) && !managed.contains(guest))
                        .toList(),
                guests.stream()
                        .collect(Collectors.toMap(
                                GuestConfig::id,
                                guest -> Stream.concat(guest.storages().stream(), guest.bridges().stream())
                                        .collect(Collectors.toSet()))),
                starts,
                elsewhere,
                ClusterQueries.known(node.name(), load.placement()));
    }

    /** Returns the members from which no guest can return. {@link ReturnForecast} reports those that cannot be read. */
    private Set<String> withoutReturn(MaintainedNode node) {
        Set<String> members = new HashSet<>();
        for (String peer : node.peers()) {
            try {
                clusters.read(peer, OlderMember.PROBE).stream()
                        .filter(older -> older.member().equals(node.member()))
                        .forEach(older -> members.add(older.source()));
            } catch (NodeException e) {
                // The member remains a target like any other.
            }
        }
        return members;
    }

    GuestStarts starts(String host, List<String> guests) throws NodeException {
        if (guests.isEmpty()) {
            return GuestStarts.NONE;
        }
        try (RootSession session = clusters.open(host)) {
            return StartPoll.read(session, guests, Map.of());
        }
    }

    /** Returns the active storages of each member, by its name in the cluster. */
    private Map<String, Map<String, Long>> storagesByMember(MaintainedNode node, QuorumPoll.Polled cluster)
            throws NodeException, InterruptedException {
        Map<String, Map<String, Long>> byHost = each(node.members(), host -> storages(host, Operations.LOCALHOST));
        Map<String, Map<String, Long>> storages = new HashMap<>();
        cluster.state()
                .names()
                .forEach((id, member) -> cluster.state()
                        .queried(id)
                        .ifPresent(view -> storages.put(member, byHost.getOrDefault(view.node(), Map.of()))));
        return storages;
    }

    private static List<GuestMove> place(
            MaintainedNode node, MemberLoad load, List<GuestMove> unplaced, Migration migration, Headroom headroom)
            throws NodeException {
        if (headroom.decision() == QuorumDecision.Decision.CANNOT_TELL) {
            throw new NodeException(Phase.PROBE, "%s", String.join("; ", headroom.reasons()));
        }
        Map<String, GuestConfig> guests =
                load.guests().orThrow().stream().collect(Collectors.toMap(GuestConfig::id, guest -> guest));
        Map<String, Long> home = new HashMap<>(migration.storages().getOrDefault(node.member(), Map.of()));
        List<GuestMove> moves = new ArrayList<>();
        for (GuestMove move : unplaced) {
            String target = headroom.targets().get(move.guest());
            GuestConfig guest = guests.get(move.guest());
            MoveObstacle obstacle = headroom.stranded().get(move.guest());
            if (target != null && guest != null) {
                GuestPlacement placement = load.placement().orThrow();
                GuestMove placed = returning(move, target, migration.copied(guest, target, placement), home);
                moves.add(move.managed() && !placement.failsBack(move.guest()) ? placed.stayingAway() : placed);
            } else if (obstacle != null) {
                moves.add(move.staying(obstacle));
            } else {
                throw new NodeException(Phase.PROBE, "%s stopped or moved while it was planned", move.guest());
            }
        }
        return moves;
    }

    /**
     * A guest leaves with its disks only if they also fit on its own node again, at their full size.
     *
     * @param home the space that is left on that node; reduced by this guest's disks
     */
    public static GuestMove returning(GuestMove move, String target, List<Disk> disks, Map<String, Long> home) {
        Map<String, Long> left = new HashMap<>(home);
        disks.forEach(disk -> left.merge(disk.storage(), disk.allocated() - disk.bytes(), Long::sum));
        for (Disk disk : disks) {
            if (left.getOrDefault(disk.storage(), 0L) < 0) {
                return move.staying(new MoveObstacle.Stated(
                        "its disks could not return, because 20 %% of %s on this node must stay free at their full size"
                                .formatted(disk.storage())));
            }
        }
        home.putAll(left);
        return move.to(target, bytes(disks));
    }

    private static Map<String, Long> bytes(List<Disk> disks) {
        return disks.stream().collect(Collectors.groupingBy(Disk::storage, Collectors.summingLong(Disk::bytes)));
    }

    /** Returns the full size of a VM's local disks, by storage. */
    Map<String, Long> localDisks(String host, String vm) throws NodeException, InterruptedException {
        MigrationPrecondition precondition =
                preconditions(host, List.of(vm), true).values().iterator().next();
        if (precondition.obstacle().isPresent()) {
            throw new NodeException(
                    Phase.PROBE,
                    "%s cannot move: %s",
                    vm,
                    precondition.obstacle().get());
        }
        return bytes(precondition.disks());
    }

    /** Returns a member's active storages, each with its free space beyond 20 % of its size, which may be negative. */
    Map<String, Long> storages(String host, String member) throws NodeException {
        Map<String, Long> storages = new TreeMap<>();
        for (JsonNode storage : shell.list(host, "/nodes/%s/storage".formatted(member), "")) {
            if (storage.path("active").asBoolean(false)) {
                storages.put(
                        storage.path("storage").asString(""),
                        storage.path("avail").asLong(0) - storage.path("total").asLong(0) / 5);
            }
        }
        return storages;
    }

    private Map<String, MigrationPrecondition> preconditions(String host, List<String> guests, boolean sized)
            throws NodeException, InterruptedException {
        Map<String, MigrationPrecondition> preconditions = each(guests, guest -> precondition(host, guest));
        if (sized) {
            Map<String, JsonNode> volumes = new HashMap<>();
            Set<String> storages = preconditions.values().stream()
                    .flatMap(precondition -> precondition.disks().stream())
                    .map(Disk::storage)
                    .collect(Collectors.toSet());
            for (String storage : storages) {
                shell.list(host, "/nodes/localhost/storage/%s/content".formatted(storage), "--content images")
                        .forEach(volume -> volumes.put(volume.path("volid").asString(""), volume));
            }
            preconditions.replaceAll((guest, precondition) -> precondition.sized(volumes));
        }
        return preconditions;
    }

    /** A timeout says nothing about the guest, so it must not lead to a shutdown. */
    private MigrationPrecondition precondition(String host, String guest) throws NodeException {
        boolean isVm = guest.startsWith("vm:");
        RootSession.ScriptResult result = shell.execute(
                host,
                NodeShell.LIMIT,
                "api " + Shell.quote("/nodes/localhost/%s/%d/migrate".formatted(isVm ? "qemu" : "lxc", Job.id(guest))));
        if (!result.ok() && result.exit() != TIMED_OUT) {
            return MigrationPrecondition.failed(
                    result.output().strip().lines().reduce("no result", (earlier, last) -> last));
        }
        JsonNode json = NodeShell.json(host, NodeShell.output(host, result));
        return isVm ? MigrationPrecondition.of(json) : MigrationPrecondition.ofContainer(json);
    }

    private interface Query<T> {
        T of(String subject) throws NodeException;
    }

    private static <T> Map<String, T> each(Collection<String> subjects, Query<T> query)
            throws NodeException, InterruptedException {
        List<String> all = List.copyOf(subjects);
        List<Reading<T>> results = Parallel.map(QUERIES, all, subject -> {
            try {
                return Reading.known(query.of(subject));
            } catch (NodeException e) {
                return new Reading.Unknown<>(e.why());
            }
        });
        Map<String, T> known = new HashMap<>();
        for (int i = 0; i < all.size(); i++) {
            known.put(all.get(i), ClusterQueries.known(all.get(i), results.get(i)));
        }
        return known;
    }
}
