package holdfast.operation.maintenance.run;

import holdfast.audit.check.FaultEntry;
import holdfast.model.proxmox.GuestPlacement;
import holdfast.model.proxmox.GuestStarts;
import holdfast.model.proxmox.HighAvailability;
import holdfast.model.proxmox.StartObstacle;
import holdfast.model.proxmox.StartupOrder;
import holdfast.model.quorum.GuestNeed;
import holdfast.model.quorum.MoveObstacle;
import holdfast.operation.fix.apply.Recorder;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.JournalException;
import holdfast.operation.maintenance.CephRecovery;
import holdfast.operation.maintenance.ClusterQueries;
import holdfast.operation.maintenance.ClusterStatus;
import holdfast.operation.maintenance.GuestMove;
import holdfast.operation.maintenance.GuestPlan;
import holdfast.operation.maintenance.HaScheduling;
import holdfast.operation.maintenance.Job;
import holdfast.operation.maintenance.Kernels;
import holdfast.operation.maintenance.MachineVersion;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.Mount;
import holdfast.operation.maintenance.NodeStatus;
import holdfast.operation.maintenance.OlderMember;
import holdfast.operation.maintenance.OpenFinding;
import holdfast.operation.maintenance.Operations;
import holdfast.operation.maintenance.Pacing;
import holdfast.operation.maintenance.PackageChange;
import holdfast.operation.maintenance.QuorumServer;
import holdfast.operation.maintenance.Simulation;
import holdfast.operation.maintenance.UnwritableException;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;

/**
 * Clusters with HA, Ceph and guests, in which every operation takes simulated time. It records each violation of the
 * invariants, and can kill the controller or inject a fault at any operation.
 */
@NullUnmarked
final class SimulatedFleet implements Operations, Pacing, Recorder {

    /** The controller's process ends here. Nothing may catch this. */
    static final class Killed extends Error {
        private static final long serialVersionUID = 1L;
    }

    enum Fault {
        /** The controller is killed before the operation. */
        KILL_BEFORE,
        /** The operation takes effect, and the controller is killed before it learns that. */
        KILL_AFTER,
        ERROR_BEFORE,
        /** The operation takes effect, and the connection is lost. */
        ERROR_AFTER,
        /** The next job fails. */
        JOB_FAILS,
        /** The next job reports success and does nothing. */
        JOB_DOES_NOTHING,
        /** Another member loses power for ten minutes, while all members are available. */
        MEMBER_LOST
    }

    /** Until this time, another run has a pending change in each cluster. */
    Instant fixEndsAt = Instant.MIN;

    static final class Node {
        final String name;
        final String cluster;
        int boots;
        String system = "running";
        boolean upgraded;
        /** Whether it refuses to migrate guests to members without this property. */
        boolean keepsIdentities;

        List<String> bootMessages = List.of();
        boolean haMaintenance;
        String agentMode = "active";
        boolean noout;
        boolean neverReturns;
        boolean isController;
        /** The cluster whose QDevice server this node is. */
        String serves;

        Set<String> controllerGuests = Set.of();
        int commands;
        final Set<String> failedUnits = new HashSet<>();
        final List<OpenFinding> findings = new ArrayList<>();
        final List<String> tasks = new ArrayList<>();
        final Map<String, Optional<JobResult>> jobs = new HashMap<>();
        Runnable afterBoot = () -> {};
        Runnable afterUpgrade = () -> {};
        Runnable afterFullScan = () -> {};
        String kernel = "6.1";
        boolean bootsOldKernel;
        boolean hasOsd = true;
        boolean osdIsStarting;
        /** Whether Ceph still waits for the OSD after it has stopped. */
        boolean osdIsIn;

        boolean hasQuorum = true;
        boolean refusesLogin;
        String haState = "online";
        Set<String> stoppedHaServices = Set.of();
        Set<String> networkPackages = Set.of();
        final List<String> backupServerTasks = new ArrayList<>();
        /** Whether guests fail to start on this node and to migrate to it. */
        boolean rejectsGuests;

        /** The mount behind the storage "nas"; null while it is not mounted. */
        Mount nasMount = new Mount("/mnt/nas", true, true, false);

        boolean mountsAreUnreadable;
        final List<StartObstacle> startObstacles = new ArrayList<>();
        final List<MachineVersion> machines = new ArrayList<>();

        Instant aptLockedUntil = Instant.EPOCH;
        final Set<String> interfaces = new HashSet<>(Set.of("up vmbr1", "up eth1", "port eth1 vmbr1", "carrier eth1"));
        final Map<String, Long> storages = new HashMap<>(Map.of("local", 100L << 30, "nas", 0L));
        final Set<String> unfinished = new HashSet<>();

        Node(String name, String cluster) {
            this.name = name;
            this.cluster = cluster;
        }

        boolean available() {
            return system.equals("running")
                    && !jobs.getOrDefault("upgrade", Optional.of(new JobResult(true, "")))
                            .isEmpty();
        }
    }

    static final class Guest {
        final String id;
        final String home;
        final boolean managed;
        String node;
        boolean running = true;
        boolean moving;
        boolean movable = true;
        boolean ignoresShutdown;
        boolean haError;
        int stops;
        MoveObstacle obstacle = new MoveObstacle.NoTarget(GuestNeed.disksIn("local"));
        StartupOrder startup = StartupOrder.NONE;
        Map<String, Long> disks = Map.of();
        String lock;
        String storage = "local";
        String bridge = "vmbr0";
        boolean isOnBridge = true;
        boolean paused;
        boolean onboot;
        /** The storage that this guest provides to its node. */
        String serves;

        /** HA returns a guest only once. */
        boolean wantsHome;

        /** HA does not return a guest that a rule keeps together with another. */
        boolean isKeptTogether;

        boolean failsBack = true;
        Instant replicatesUntil = Instant.MIN;
        /** How many migrations will find that a replication has just taken the lock. */
        int lockFailures;
        /** The same for the returns by HA. */
        int haLockFailures;

        Instant haFailedAt = Instant.MIN;

        Guest(String id, String home, boolean managed) {
            this.id = id;
            this.home = home;
            this.node = home;
            this.managed = managed;
        }
    }

    private record Event(Instant at, Runnable action) {}

    final Map<String, Node> nodes = new LinkedHashMap<>();
    final Map<String, Guest> guests = new LinkedHashMap<>();
    final Map<String, String> locks = new HashMap<>();
    final Map<String, String> progress = new HashMap<>();
    final Map<Integer, Fault> faults = new HashMap<>();
    final List<String> violations = new ArrayList<>();
    final List<Entry> journal = new ArrayList<>();
    final List<String> reboots = new ArrayList<>();
    List<PackageChange> updates = List.of(new PackageChange("pve-cluster", "9.1.6", "9.1.7"));
    List<String> keptBack = List.of();
    final List<String> started = new ArrayList<>();
    final Map<String, Instant> startedAt = new HashMap<>();
    final Map<String, Job> lastJobs = new HashMap<>();
    int operations;
    boolean inPlace;
    boolean balancesLoad;
    boolean rebalancesOnStart;
    final List<GuestPlacement.NodeAffinity> nodeAffinities = new ArrayList<>();
    boolean cephIsInactive;
    boolean isDiskFull;
    boolean cephHasQuorum = true;
    boolean jobsHang;
    boolean prefersLastPeer;
    Instant interruptAt = Instant.MAX;
    Runnable beforeGuestPlan = () -> {};
    final Set<String> cephFlags = new HashSet<>();

    private final List<Event> events = new ArrayList<>();
    final Map<String, Instant> cephCleanAt = new HashMap<>();
    private Instant now = Instant.EPOCH;
    private Fault nextJob;
    private boolean killed;

    /** Adds a cluster whose members are named {@code NAME1} to {@code NAME3}. */
    SimulatedFleet withCluster(String name) {
        IntStream.rangeClosed(1, 3).forEach(i -> nodes.put(name + i, new Node(name + i, name)));
        return this;
    }

    Guest addGuest(String id, String node, boolean managed) {
        guests.put(id, new Guest(id, node, managed));
        return guests.get(id);
    }

    List<MaintainedNode> all() {
        return nodes.values().stream()
                .map(node -> new MaintainedNode(
                        node.name,
                        node.name,
                        node.cluster,
                        peers(node).map(peer -> peer.name).toList()))
                .toList();
    }

    private Stream<Node> peers(Node node) {
        return nodes.values().stream().filter(other -> other != node && other.cluster.equals(node.cluster));
    }

    private Stream<Guest> runningOn(String node) {
        return guests.values().stream().filter(guest -> guest.running && guest.node.equals(node));
    }

    /** Starts a new controller process after this time. */
    synchronized void restart(Duration later) {
        killed = false;
        advance(later);
    }

    void after(int seconds, Runnable action) {
        events.add(new Event(now.plusSeconds(seconds), action));
    }

    private void advance(Duration time) {
        for (long second = 0; second < time.toSeconds(); second += 5) {
            now = now.plusSeconds(5);
            List<Event> due =
                    events.stream().filter(event -> !event.at().isAfter(now)).toList();
            events.removeAll(due);
            due.forEach(event -> event.action().run());
            guests.values().forEach(this::manage);
        }
    }

    /** HA empties a node in maintenance mode, and returns its guests afterward. */
    private void manage(Guest guest) {
        Node node = nodes.get(guest.node);
        Node home = nodes.get(guest.home);
        if (!guest.managed || !guest.running || guest.moving || !guest.movable || !node.available()) {
            return;
        }
        Stream<Node> wanted =
                node.haMaintenance ? peers(node) : Stream.of(home).filter(other -> other != node && guest.wantsHome);
        wanted.filter(other -> other.available() && !other.haMaintenance)
                .findFirst()
                .ifPresent(target -> moveByHa(guest, target));
    }

    private void moveByHa(Guest guest, Node target) {
        guest.moving = true;
        guest.wantsHome = !target.name.equals(guest.home) && guest.failsBack && !guest.isKeptTogether;
        requireLock(guest);
        after(20, () -> {
            guest.moving = false;
            if (guest.haLockFailures > 0 && target.name.equals(guest.home)) {
                guest.haLockFailures--;
            } else if (target.rejectsGuests || isTooOld(target, nodes.get(guest.node))) {
                guest.haFailedAt = now;
            } else {
                move(guest, target.name);
            }
        });
    }

    private void requireLock(Guest guest) {
        if (now.isBefore(guest.replicatesUntil)) {
            violations.add("migration of %s during its replication".formatted(guest.id));
        }
    }

    private void move(Guest guest, String target) {
        guest.node = target;
        guest.stops += guest.id.startsWith("ct:") ? 1 : 0;
    }

    private void takeDown(Node node, String what) {
        if (!node.tasks.isEmpty() || node.jobs.containsValue(Optional.empty())) {
            violations.add("%s of %s during a task or job".formatted(what, node.name));
        }
        Stream.concat(
                        peers(node),
                        nodes.values().stream()
                                .filter(other ->
                                        other.cluster.equals(node.serves) || node.cluster.equals(other.serves)))
                .filter(peer -> !peer.available())
                .forEach(peer ->
                        violations.add("%s of %s while %s is unavailable".formatted(what, node.name, peer.name)));
        runningOn(node.name)
                .filter(guest -> !inPlace)
                .forEach(guest -> violations.add("%s of %s while it runs %s".formatted(what, node.name, guest.id)));
        if (node.noout == inPlace || !locks.containsKey(node.cluster)) {
            violations.add("%s of %s without noout or the lock".formatted(what, node.name));
        }
        if (now.isBefore(cephCleanAt.getOrDefault(node.cluster, now))) {
            violations.add("%s of %s before Ceph has recovered".formatted(what, node.name));
        }
    }

    private interface Operation<T> {
        T perform() throws NodeException;
    }

    private synchronized <T> T operation(Operation<T> operation) throws NodeException {
        Fault fault = faults.get(operations++);
        killed |= fault == Fault.KILL_BEFORE;
        if (killed) {
            throw new Killed();
        }
        if (fault == Fault.ERROR_BEFORE) {
            throw new NodeException(Phase.CONNECT, "injected");
        }
        nextJob = fault == Fault.JOB_FAILS || fault == Fault.JOB_DOES_NOTHING ? fault : nextJob;
        T result = operation.perform();
        if (fault == Fault.KILL_AFTER) {
            killed = true;
            throw new Killed();
        }
        if (fault == Fault.MEMBER_LOST) {
            // No program can prevent a loss between its last query and its action, so the loss follows a pause.
            after(5, this::loseMember);
        }
        if (fault == Fault.ERROR_AFTER) {
            throw new NodeException(Phase.PROBE, "injected");
        }
        return result;
    }

    private void change(Operation<?> operation) throws NodeException {
        operation(operation);
    }

    private void loseMember() {
        if (nodes.values().stream().allMatch(Node::available)) {
            nodes.values().stream()
                    .filter(node -> !node.noout)
                    .reduce((first, second) -> second)
                    .ifPresent(node -> {
                        node.system = "off";
                        after(600, () -> node.system = "running");
                    });
        }
    }

    private Node reach(String name) throws NodeException {
        if (nodes.get(name).system.equals("off")) {
            throw new NodeException(Phase.CONNECT, "%s is unreachable", name);
        }
        if (nodes.get(name).refusesLogin) {
            throw ClusterQueries.explained(name, new NodeException(Phase.AUTHENTICATE, "the key was refused"));
        }
        return nodes.get(name);
    }

    @Override
    public NodeStatus status(String name) throws NodeException {
        return operation(() -> {
            Node node = reach(name);
            return new NodeStatus(
                    "boot-" + node.boots,
                    node.system,
                    Set.copyOf(node.failedUnits),
                    runningOn(name).map(guest -> guest.id).collect(Collectors.toSet()),
                    node.hasOsd ? Set.of("osd." + name.replaceAll("\\D", "")) : Set.of(),
                    node.osdIsStarting ? Set.of(osd(name)) : Set.of(),
                    node.jobs.keySet().stream()
                            .filter(job -> node.jobs.get(job).isEmpty())
                            .collect(Collectors.toSet()),
                    node.stoppedHaServices,
                    false,
                    Optional.ofNullable(node.serves).map(this::quorumServer),
                    node.isController,
                    node.controllerGuests);
        });
    }

    private QuorumServer quorumServer(String cluster) {
        return new QuorumServer(nodes.values().stream()
                .filter(member -> member.cluster.equals(cluster) && member.system.equals("off"))
                .map(member -> member.name + " is absent")
                .toList());
    }

    private static String osd(String node) {
        return "osd." + node.replaceAll("\\D", "");
    }

    private Set<String> downOsds(String cluster) {
        return nodes.values().stream()
                .filter(node -> node.cluster.equals(cluster) && !node.hasOsd && node.osdIsIn)
                .map(node -> osd(node.name))
                .collect(Collectors.toSet());
    }

    private List<String> cephFaults(String cluster) {
        return now.isBefore(cephCleanAt.getOrDefault(cluster, now))
                        || cephIsInactive
                        || !downOsds(cluster).isEmpty()
                ? List.of("Ceph is recovering")
                : List.of();
    }

    /** Changes of the cluster's files need a member with quorum. */
    private void requireQuorum(MaintainedNode node) throws NodeException {
        if (isDiskFull) {
            throw new NodeException(new UnwritableException(), Phase.PROBE, "the disk is full");
        }
        if (node.members().stream()
                .map(nodes::get)
                .noneMatch(member -> member.hasQuorum && !member.system.equals("off"))) {
            throw new NodeException(Phase.PROBE, "no quorum");
        }
    }

    private void requireCeph() throws NodeException {
        if (!cephHasQuorum) {
            throw new NodeException(Phase.PROBE, "Ceph timed out");
        }
    }

    @Override
    public Set<String> ports(String node) throws NodeException {
        return operation(() -> runningOn(reach(node).name)
                .filter(guest -> guest.isOnBridge)
                .map(guest -> "tap%di0 vmbr1".formatted(Job.id(guest.id)))
                .collect(Collectors.toSet()));
    }

    @Override
    public Set<String> networkPackages(String node) throws NodeException {
        return operation(() -> reach(node).networkPackages);
    }

    @Override
    public GuestPlacement placement(String node) {
        return new GuestPlacement(
                Map.of(), Map.of(), Map.of(), Map.of(), Set.of(), Set.of(), nodeAffinities, List.of());
    }

    @Override
    public HaScheduling scheduling(String node) throws NodeException {
        return operation(() -> new HaScheduling(balancesLoad, rebalancesOnStart));
    }

    @Override
    public List<MachineVersion> machineVersions(String node) throws NodeException {
        return operation(() -> List.copyOf(reach(node).machines));
    }

    private static boolean isTooOld(Node target, Node source) {
        return source.keepsIdentities && !target.keepsIdentities;
    }

    @Override
    public List<OlderMember> olderMembers(String node) throws NodeException {
        return operation(() -> peers(reach(node))
                .filter(peer -> isTooOld(peer, nodes.get(node)))
                .map(peer -> new OlderMember(node, peer.name, "9.2.20", "9.2.33"))
                .toList());
    }

    @Override
    public Set<Long> migrationLocks(String node) throws NodeException {
        return operation(() -> runningOn(reach(node).name)
                .filter(guest -> now.isBefore(guest.replicatesUntil))
                .map(guest -> Job.id(guest.id))
                .collect(Collectors.toSet()));
    }

    @Override
    public List<String> backupServerTasks(String node) throws NodeException {
        return operation(() -> List.copyOf(reach(node).backupServerTasks));
    }

    @Override
    public ClusterStatus cluster(MaintainedNode node) throws NodeException {
        return operation(() -> {
            Map<String, String> states = new HashMap<>();
            Map<String, String> running = new HashMap<>();
            Set<String> flags = new HashSet<>(cephFlags);
            requireCeph();
            for (String member : node.members()) {
                if (!reach(member).system.equals("running") || !reach(member).hasQuorum) {
                    throw new NodeException(Phase.PROBE, "%s is %s", member, reach(member).system);
                }
                states.put(
                        member,
                        reach(member).haMaintenance && reach(member).haState.equals("online")
                                ? "maintenance"
                                : reach(member).haState);
                runningOn(member).forEach(guest -> running.put(guest.id, member));
                flags.addAll(reach(member).noout ? List.of("noout " + osd(member)) : List.of());
            }
            Map<String, HighAvailability.Agent> agents = new HashMap<>();
            states.keySet()
                    .forEach(member ->
                            agents.put(member, new HighAvailability.Agent(nodes.get(member).agentMode, "active", 0)));
            List<HighAvailability.Service> services = guests.values().stream()
                    .filter(guest -> guest.managed && node.members().contains(guest.node))
                    .map(guest -> new HighAvailability.Service(
                            guest.id,
                            guest.node,
                            guest.haError ? "error" : guest.moving ? "migrate" : guest.running ? "started" : "stopped"))
                    .toList();
            return new ClusterStatus(
                    new CephRecovery(
                            cephFaults(node.cluster()),
                            cephIsInactive ? List.of("placement groups are not active") : List.of(),
                            downOsds(node.cluster()),
                            flags),
                    running,
                    new HighAvailability(Optional.empty(), states, services, agents, false, 0));
        });
    }

    @Override
    public GuestPlan guests(MaintainedNode node, HighAvailability ha, MaintenanceRequest request) throws NodeException {
        beforeGuestPlan.run();
        return operation(() -> new GuestPlan(
                runningOn(node.name())
                        .map(guest -> {
                            GuestMove move = new GuestMove(
                                    guest.id, guest.managed, guest.startup, new GuestMove.Stays(guest.obstacle));
                            if (guest.movable) {
                                move = move.to(
                                        prefersLastPeer
                                                ? node.peers().getLast()
                                                : node.peers().getFirst(),
                                        guest.disks);
                            }
                            return guest.failsBack ? move : move.stayingAway();
                        })
                        .sorted(GuestMove.START_ORDER)
                        .toList(),
                runningOn(node.name())
                        .filter(guest -> guest.lock != null)
                        .collect(Collectors.toMap(guest -> guest.id, guest -> guest.lock)),
                stoppedWithOnboot(node.name()).map(guest -> guest.id).toList(),
                runningOn(node.name())
                        .collect(Collectors.toMap(guest -> guest.id, guest -> Set.of(guest.storage, guest.bridge))),
                new GuestStarts(List.copyOf(reach(node.name()).startObstacles), Map.of(), Map.of()),
                Map.of(),
                placement(node.name())));
    }

    @Override
    public GuestStarts starts(String node, List<String> ids) throws NodeException {
        return operation(() -> new GuestStarts(List.copyOf(reach(node).startObstacles), Map.of(), Map.of()));
    }

    @Override
    public Map<String, Mount> mounts(String node, Collection<String> paths) throws NodeException {
        return operation(() -> {
            if (reach(node).mountsAreUnreadable) {
                throw new NodeException(Phase.PROBE, "timed out");
            }
            Mount root = new Mount("/", true, true, false);
            Mount nas = reach(node).nasMount;
            boolean isServed =
                    guests.values().stream().noneMatch(guest -> !guest.running && "nas".equals(guest.serves));
            Map<String, Mount> mounts =
                    new HashMap<>(Map.of("local", root, "nas", nas != null && isServed ? nas : root));
            paths.forEach(path -> mounts.put(path, path.equals(mounts.get("nas").point()) ? mounts.get("nas") : root));
            return mounts;
        });
    }

    @Override
    public Map<String, String> owners(String node) throws NodeException {
        return operation(
                () -> guests.values().stream().collect(Collectors.toMap(guest -> guest.id, guest -> guest.node)));
    }

    private Stream<Guest> stoppedWithOnboot(String node) {
        return guests.values().stream().filter(guest -> guest.node.equals(node) && guest.onboot && !guest.running);
    }

    @Override
    public Map<String, String> suspended(String node) throws NodeException {
        return operation(() -> runningOn(reach(node).name)
                .filter(guest -> guest.paused)
                .collect(Collectors.toMap(guest -> guest.id, guest -> "paused")));
    }

    @Override
    public Map<String, Long> localDisks(String node, String vm) throws NodeException {
        return operation(() -> guests.get(vm).disks);
    }

    @Override
    public Map<String, Long> storages(String node, String member) throws NodeException {
        return operation(() -> {
            Map<String, Long> active = new HashMap<>(reach(member.equals(LOCALHOST) ? node : member).storages);
            guests.values().stream().filter(guest -> !guest.running).forEach(guest -> active.remove(guest.serves));
            return active;
        });
    }

    @Override
    public Set<String> interfaces(String node) throws NodeException {
        return operation(() -> Set.copyOf(reach(node).interfaces));
    }

    @Override
    public Set<String> unfinished(String node) throws NodeException {
        return operation(() -> Set.copyOf(reach(node).unfinished));
    }

    @Override
    public Kernels kernels(String node) throws NodeException {
        return operation(() -> new Kernels(reach(node).kernel, Optional.of(reach(node).upgraded ? "6.2" : "6.1")));
    }

    @Override
    public Set<String> haFailures(MaintainedNode node, Duration within) throws NodeException {
        return operation(() -> guests.values().stream()
                .filter(guest -> guest.haFailedAt.isAfter(now.minus(within)))
                .map(guest -> guest.id)
                .collect(Collectors.toSet()));
    }

    @Override
    public List<String> newFiles(String node) throws NodeException {
        return operation(() -> reach(node).upgraded ? List.of("/etc/example.conf.dpkg-dist") : List.of());
    }

    @Override
    public UpgradeLog upgradeLog(String node) throws NodeException {
        return operation(() -> new UpgradeLog(List.of("/upgrade.log"), reach(node).bootMessages));
    }

    @Override
    public List<String> obstacles(MaintainedNode node) throws NodeException {
        return operation(() -> Stream.concat(
                        node.peers().stream()
                                .filter(peer -> !nodes.get(peer).system.equals("running"))
                                .map(peer -> peer + " is absent"),
                        cephFaults(node.cluster()).stream())
                .toList());
    }

    @Override
    public List<String> tasks(MaintainedNode node) throws NodeException {
        return operation(() -> List.copyOf(reach(node.name()).tasks));
    }

    @Override
    public List<OpenFinding> scan(MaintainedNode node, Predicate<String> checks) throws NodeException {
        return operation(() -> {
            List<OpenFinding> findings = new ArrayList<>(reach(node.name()).findings);
            if (reach(node.name()).upgraded && reach(node.name()).boots == 0) {
                findings.add(finding("updates.running", true, false, "another kernel is selected", List.of()));
            }
            if (checks.test("any")) {
                reach(node.name()).afterFullScan.run();
            }
            return findings.stream()
                    .filter(finding -> checks.test(finding.check()))
                    .toList();
        });
    }

    @Override
    public Simulation simulate(String name, boolean readOnly) throws NodeException {
        return operation(() -> {
            Node node = reach(name);
            if (!readOnly && now.isBefore(node.aptLockedUntil)) {
                throw new NodeException(Phase.PROBE, "E: Could not get lock /var/lib/apt/lists/lock");
            }
            List<PackageChange> changes = node.upgraded
                    ? node.unfinished.stream()
                            .map(unfinished -> new PackageChange(unfinished, "2", "2"))
                            .toList()
                    : updates;
            return new Simulation(
                    changes,
                    keptBack,
                    changes.stream()
                            .filter(change -> change.after().isEmpty())
                            .map(PackageChange::name)
                            .toList());
        });
    }

    @Override
    public List<PackageChange> upgraded(String node) throws NodeException {
        return operation(() -> reach(node).upgraded ? updates : List.of());
    }

    @Override
    public List<String> pendingChanges(MaintainedNode node) {
        return now().isBefore(fixEndsAt) ? List.of("run fix-1 has an unconfirmed change") : List.of();
    }

    @Override
    public Optional<String> lockHolder(MaintainedNode node) throws NodeException {
        return operation(() -> Optional.ofNullable(locks.get(node.cluster())).filter(holder -> !holder.equals("own")));
    }

    @Override
    public Optional<String> lock(MaintainedNode node) throws NodeException {
        return operation(() -> Optional.of(locks.computeIfAbsent(node.cluster(), cluster -> "own"))
                .filter(holder -> !holder.equals("own")));
    }

    @Override
    public boolean holdsLock(MaintainedNode node) throws NodeException {
        return operation(() -> "own".equals(locks.get(node.cluster())));
    }

    @Override
    public boolean storeProgress(MaintainedNode node, String text) throws NodeException {
        return operation(() -> {
            requireQuorum(node);
            boolean isHeld = "own".equals(locks.get(node.cluster()));
            if (isHeld) {
                progress.put(node.cluster(), text);
            }
            return isHeld;
        });
    }

    @Override
    public void unlock(MaintainedNode node) throws NodeException {
        change(() -> {
            requireQuorum(node);
            return locks.remove(node.cluster(), "own");
        });
    }

    @Override
    public void testWrite(String node) throws NodeException {
        change(() -> {
            requireQuorum(new MaintainedNode(reach(node).name, node, "", List.of()));
            return null;
        });
    }

    @Override
    public void setHaMaintenance(MaintainedNode node, boolean enabled) throws NodeException {
        change(() -> {
            requireQuorum(node);
            after(10, () -> nodes.get(node.name()).haMaintenance = enabled);
            return null;
        });
    }

    @Override
    public void setNoout(MaintainedNode node, List<String> osds, boolean enabled) throws NodeException {
        change(() -> {
            requireCeph();
            nodes.get(node.name()).noout = enabled;
            return null;
        });
    }

    @Override
    public void start(String name, Job job) throws NodeException {
        change(() -> {
            Node node = reach(name);
            if (node.jobs.containsKey(job.name()) && node.jobs.get(job.name()).isEmpty()) {
                return null;
            }
            if (job instanceof Job.Upgrade) {
                takeDown(node, "upgrade");
            }
            Fault fault = nextJob;
            nextJob = null;
            node.jobs.put(job.name(), Optional.empty());
            started.add(job.name());
            startedAt.put(job.name(), now);
            lastJobs.put(job.name(), job);
            if (jobsHang) {
                return null;
            }
            if (job instanceof Job.Migrate migrate) {
                Guest guest = guests.get(migrate.guest());
                requireLock(guest);
                if (guest.lockFailures > 0) {
                    guest.lockFailures--;
                    String error = "can't lock file '/var/lock/pve-manager/pve-migrate-%d' - got timeout"
                            .formatted(Job.id(guest.id));
                    after(10, () -> node.jobs.put(job.name(), Optional.of(new JobResult(false, error))));
                    return null;
                }
            }
            if (job instanceof Job.Migrate migrate && migrate.guest().startsWith("ct:")) {
                Guest container = guests.get(migrate.guest());
                container.running = false;
                after(30, () -> container.running = true);
            }
            after(
                    30,
                    () -> node.jobs.put(
                            job.name(),
                            Optional.of(new JobResult(
                                    (fault == null || (job instanceof Job.Upgrade && fault == Fault.JOB_DOES_NOTHING))
                                            ? perform(node, job)
                                            : fault == Fault.JOB_DOES_NOTHING,
                                    "output"))));
            return null;
        });
    }

    private boolean perform(Node node, Job job) {
        switch (job) {
            case Job.Upgrade upgrade -> {
                node.upgraded = true;
                node.unfinished.clear();
                node.afterUpgrade.run();
            }
            case Job.Start start -> {
                if (node.rejectsGuests) {
                    return false;
                }
                Guest guest = guests.get(start.guest());
                guest.running = true;
                if (guest.managed && rebalancesOnStart) {
                    guest.node = peers(node).toList().getLast().name;
                }
            }
            case Job.Migrate migrate -> {
                Guest guest = guests.get(migrate.guest());
                if (guest.managed && guest.node.equals(node.name)) {
                    // The command only hands a request to HA.
                    after(10, () -> moveByHa(guest, nodes.get(migrate.member())));
                    return true;
                }
                if (!guest.node.equals(node.name)
                        || nodes.get(migrate.member()).rejectsGuests
                        || isTooOld(nodes.get(migrate.member()), node)
                        || !nodes.get(migrate.member()).system.equals("running")) {
                    return false;
                }
                move(guest, migrate.member());
            }
            case Job.Shutdown shutdown -> {
                Guest guest = guests.get(shutdown.guest());
                if (guest.ignoresShutdown && guest.managed && guest.id.startsWith("ct:")) {
                    guest.haError = true;
                    return true;
                }
                if (guest.ignoresShutdown && !shutdown.force()) {
                    return false;
                }
                guest.running = false;
                guest.stops++;
            }
        }
        return true;
    }

    @Override
    public Optional<JobResult> result(String node, Job job) throws NodeException {
        return operation(() -> reach(node).jobs.get(job.name()));
    }

    @Override
    public int runCommand(MaintainedNode node, String command, Pacing pacing) throws NodeException {
        return operation(() -> {
            takeDown(reach(node.name()), "command");
            reach(node.name()).commands++;
            return command.equals("false") ? 1 : 0;
        });
    }

    @Override
    public void reboot(String name, String bootId) throws NodeException {
        change(() -> {
            Node node = reach(name);
            if (bootId.equals("boot-" + node.boots) && node.system.equals("running")) {
                takeDown(node, "reboot");
                node.backupServerTasks.forEach(task -> violations.add("reboot during " + task));
                reboots.add(name);
                node.system = "stopping";
                after(30, () -> node.system = "off");
                after(120, () -> {
                    if (!node.neverReturns) {
                        node.boots++;
                        node.system = "starting";
                        node.kernel = node.upgraded && !node.bootsOldKernel ? "6.2" : "6.1";
                        stoppedWithOnboot(name).forEach(guest -> guest.running = true);
                        node.afterBoot.run();
                        cephCleanAt.put(node.cluster, now.plusSeconds(90));
                        after(30, () -> node.system = "running");
                    }
                });
            }
            return null;
        });
    }

    @Override
    public void add(Entry entry) throws JournalException {
        try {
            change(() -> journal.add(entry));
        } catch (NodeException e) {
            throw new JournalException(e, "the disk is full");
        }
    }

    @Override
    public synchronized Instant now() {
        return now;
    }

    @Override
    public synchronized void pause() {
        advance(Duration.ofSeconds(10));
    }

    @Override
    public void checkInterrupt() throws InterruptedException {
        if (now().isAfter(interruptAt)) {
            throw new InterruptedException();
        }
    }

    /** Takes the faults as a fingerprint has them. */
    static OpenFinding finding(String check, boolean failed, boolean severe, String message, List<String> faults) {
        return new OpenFinding(
                check,
                failed,
                severe,
                message,
                faults.stream().map(FaultEntry::parse).toList());
    }
}
