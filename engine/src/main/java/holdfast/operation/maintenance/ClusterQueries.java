package holdfast.operation.maintenance;

import holdfast.audit.query.CephPoll;
import holdfast.audit.query.QuorumPoll;
import holdfast.audit.query.QuorumRun;
import holdfast.audit.query.StartPoll;
import holdfast.audit.scan.Progress;
import holdfast.inventory.Assignment;
import holdfast.model.proxmox.ClusterFiles;
import holdfast.model.proxmox.HighAvailability;
import holdfast.model.proxmox.MemberLoad;
import holdfast.model.quorum.ClusterState;
import holdfast.model.quorum.HostObstacles;
import holdfast.model.quorum.MaintenanceOrder;
import holdfast.model.quorum.MemberWork;
import holdfast.model.quorum.QuorumDecision;
import holdfast.model.record.MaintenanceHold;
import holdfast.model.record.NodeWork;
import holdfast.model.record.PendingChange;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Queries clusters for maintenance, with the same rules as {@code holdfast quorum}. */
public final class ClusterQueries {

    private static final HighAvailability NO_HA =
            new HighAvailability(Optional.empty(), Map.of(), List.of(), Map.of(), false, 0);
    public static final String REFUSES_LOGIN =
            "responds, but refuses the login, as is normal during a shutdown or boot; if that lasts, check pve-cluster, which root's keys need";

    private static final int FORKS = 100;

    private final Sessions sessions;
    private final List<Assignment> fleet;
    private final List<Assignment> outside;
    private final Map<String, Assignment> inventory = new LinkedHashMap<>();

    /**
     * Creates a reader.
     *
     * @param fleet all hosts of the fleet, because the members that are not maintained must also be queried
     * @param outside the inventory's other hosts, which are queried only if a cluster lists them
     */
    public ClusterQueries(Sessions sessions, List<Assignment> fleet, List<Assignment> outside) {
        this.sessions = sessions;
        this.fleet = fleet;
        this.outside = outside;
        Stream.concat(fleet.stream(), outside.stream())
                .forEach(node -> inventory.put(node.target().name(), node));
    }

    /**
     * The selected hosts, by cluster.
     *
     * @param nodes in the order of maintenance
     * @param refused the hosts that cannot be maintained
     */
    public record Selection(List<MaintainedNode> nodes, List<NodePlan> refused) {}

    /** Finds the clusters of the selected hosts. */
    public Selection select(List<String> names) throws InterruptedException {
        QuorumPoll.Result polled = poll(names.stream().map(inventory::get).toList());
        if (names.size() < inventory.size()
                && polled.clusters().stream()
                        .anyMatch(cluster -> !unlisted(cluster.state()).isEmpty())) {
            polled = new QuorumPoll(sessions, FORKS, false, Progress.NONE).query(fleet, outside);
        }
        List<MaintainedNode> nodes = new ArrayList<>();
        List<NodePlan> refused = new ArrayList<>();
        for (QuorumPoll.Polled cluster : polled.clusters()) {
            ClusterState state = cluster.state();
            List<String> unlisted = unlisted(state);
            for (String member : order(state)) {
                state.queried(state.idOf(member).orElse(-1))
                        .filter(view -> names.stream()
                                .anyMatch(name -> name.equals(view.node())
                                        || view.aliases().contains(name)))
                        .ifPresent(view -> {
                            MaintainedNode node = new MaintainedNode(
                                    view.node(),
                                    member,
                                    cluster.name(),
                                    state.queried().stream()
                                            .map(ClusterState.MemberView::node)
                                            .filter(name -> !name.equals(view.node()))
                                            .toList());
                            if (unlisted.isEmpty()) {
                                nodes.add(node);
                            } else {
                                refused.add(NodePlan.refused(
                                        node,
                                        "every member must be reachable and in the inventory; missing: "
                                                + String.join(", ", unlisted)));
                            }
                        });
            }
            state.former().stream()
                    .filter(former -> names.contains(former.node()))
                    .forEach(former -> refused.add(NodePlan.refused(standalone(former.node()), former.describe())));
        }
        polled.standalone().stream().filter(names::contains).forEach(name -> nodes.add(standalone(name)));
        polled.unplaced().stream()
                .filter(node -> names.contains(node.node()))
                .forEach(node -> refused.add(NodePlan.refused(standalone(node.node()), node.why())));
        return new Selection(nodes, refused);
    }

    private static MaintainedNode standalone(String name) {
        return new MaintainedNode(name, name, "", List.of());
    }

    private static List<String> unlisted(ClusterState state) {
        return state.names().entrySet().stream()
                .filter(member -> state.queried(member.getKey()).isEmpty())
                .map(Map.Entry::getValue)
                .toList();
    }

    private static List<String> order(ClusterState state) {
        return MaintenanceOrder.of(state) instanceof Reading.Known<MaintenanceOrder>(var order)
                ? order.steps().stream().map(MaintenanceOrder.Step::name).toList()
                : List.copyOf(state.names().values());
    }

    Assignment assignment(String name) throws NodeException {
        Assignment found = inventory.get(name);
        if (found == null) {
            throw new NodeException(Phase.CONNECT, "%s is no longer in the inventory", name);
        }
        return found;
    }

    List<Assignment> members(MaintainedNode node) throws NodeException {
        List<Assignment> members = new ArrayList<>();
        for (String name : node.members()) {
            members.add(assignment(name));
        }
        return members;
    }

    /** Logs in. An error says whether the node responded, because a wait can have either cause. */
    RootSession open(String node) throws NodeException {
        Assignment assignment = assignment(node);
        try {
            return sessions.open(assignment.target());
        } catch (NodeException e) {
            throw explained(node, e);
        }
    }

    public static NodeException explained(String node, NodeException e) {
        String summary = switch (e.phase()) {
            case WAIT, RESOLVE, CONNECT -> "does not respond";
            case AUTHENTICATE -> REFUSES_LOGIN;
            case HOST_KEY, BECOME, PROBE, DONE -> "responds, but the login fails";
        };
        return new NodeException(e, e.phase(), "%s %s\n%s", node, summary, e.why());
    }

    <T> T read(String node, Probe<T> probe) throws NodeException {
        try (RootSession session = open(node)) {
            return known(node, probe.read(session.read(probe.commands().toList())));
        }
    }

    static <T> T known(String node, Reading<T> reading) throws NodeException {
        return switch (reading) {
            case Reading.Known<T>(var value) -> value;
            case Reading.Unknown<T>(var why) ->
                throw new NodeException(Phase.PROBE, "%s could not be read: %s", node, why);
        };
    }

    /** Reads the maintenance lock on the first member that can. The node itself comes last, because it may be down. */
    Optional<MaintenanceHold> maintenanceLock(MaintainedNode node) throws NodeException {
        List<NodeException> failures = new ArrayList<>();
        for (String member : node.members().reversed()) {
            try {
                return known(member, read(member, MaintenanceHold.PROBE));
            } catch (NodeException e) {
                failures.add(e);
            }
        }
        throw failures.getFirst();
    }

    /** Returns the node's own pending change, and those of other members that keep it from being changed. */
    List<PendingChange> pendingChanges(MaintainedNode node) throws NodeException, InterruptedException {
        List<NodeWork> members = NodeQueries.together(node.members(), member -> work(member, node));
        String own = members.getFirst().member();
        return NodeWork.pendingAmong(members).stream()
                .filter(change -> change.member().equals(own) || change.blocksCluster())
                .toList();
    }

    /** If another member cannot be read, its announcement counts instead. */
    private List<NodeWork> work(String member, MaintainedNode node) throws NodeException {
        try {
            return List.of(read(member, NodeWork.PROBE));
        } catch (NodeException e) {
            if (member.equals(node.name())) {
                throw e;
            }
            return List.of();
        }
    }

    StartPoll startPoll(MaintainedNode node) throws NodeException {
        return new StartPoll(sessions, members(node));
    }

    private QuorumPoll.Result poll(List<Assignment> nodes) throws InterruptedException {
        return new QuorumPoll(sessions, FORKS, false, Progress.NONE).query(nodes);
    }

    private QuorumRun evaluate(QuorumPoll.Result polled, List<String> without) {
        return QuorumRun.of(
                sessions.time().instant(),
                0,
                new QuorumRun.Request(without, true, false, false, true, List.of()),
                polled);
    }

    /** Returns the reasons for anything but a GO for exactly one cluster. */
    private static List<String> reasons(QuorumRun run) {
        List<String> reasons = new ArrayList<>(run.unknown());
        run.unplaced().forEach(node -> reasons.add("%s: %s".formatted(node.node(), node.why())));
        run.clusters().stream()
                .filter(cluster -> cluster.decision() != QuorumDecision.Decision.GO)
                .forEach(cluster -> {
                    ClusterState state = cluster.cluster().state();
                    reasons.addAll(
                            state.unseen().isEmpty()
                                    ? cluster.answer().reasons()
                                    : List.of("every member must be present; missing: "
                                            + String.join(", ", state.unseen())));
                });
        if (reasons.isEmpty()
                && (run.clusters().size() != 1 || !run.standalone().isEmpty())) {
            reasons.add("the members no longer form one cluster");
        }
        return reasons;
    }

    List<String> obstacles(MaintainedNode node) throws NodeException, InterruptedException {
        if (node.peers().isEmpty()) {
            return List.of();
        }
        List<Assignment> members = members(node);
        QuorumPoll poll = new QuorumPoll(
                sessions, FORKS, false, Progress.NONE, Probe.constant(HostObstacles.NONE), MemberWork.ONLY_CHANGES);
        return reasons(new CephPoll(sessions, members).query(evaluate(poll.query(members), List.of(node.name()))));
    }

    /** Returns the status of a node without other members. */
    ClusterStatus alone(MaintainedNode node, NodeStatus status) throws NodeException {
        Set<String> guests = status.guests();
        CephRecovery ceph =
                status.cephDaemons().isEmpty() ? CephRecovery.ABSENT : read(node.name(), CephRecovery.PROBE);
        HighAvailability ha = guests.isEmpty()
                ? NO_HA
                : known(node.name(), read(node.name(), ClusterFiles.PROBE).highAvailability());
        Map<String, String> running = guests.stream().collect(Collectors.toMap(guest -> guest, guest -> node.name()));
        return new ClusterStatus(ceph, running, ha);
    }

    /** Polls the node's cluster, which must have all its members, except those that were left out. */
    QuorumPoll.Polled complete(MaintainedNode node) throws NodeException, InterruptedException {
        QuorumPoll.Result polled = poll(members(node));
        if (node.isPartial()
                && polled.clusters().size() == 1
                && polled.unplaced().isEmpty()) {
            return polled.clusters().getFirst();
        }
        List<String> faults = reasons(evaluate(polled, List.of()));
        if (!faults.isEmpty()) {
            throw new NodeException(Phase.PROBE, "%s", String.join("; ", faults));
        }
        return polled.clusters().getFirst();
    }

    ClusterStatus status(MaintainedNode node) throws NodeException, InterruptedException {
        QuorumPoll.Polled cluster = complete(node);
        Map<String, String> running = new TreeMap<>();
        Optional<String> cephNode = Optional.empty();
        for (Map.Entry<Integer, Reading<MemberLoad>> member : new TreeMap<>(cluster.loads()).entrySet()) {
            String name = cluster.state().queried(member.getKey()).orElseThrow().node();
            MemberLoad load = known(name, member.getValue());
            known(name, load.guests()).forEach(guest -> running.put(guest.id(), name));
            if (!load.cephDaemons().isEmpty()
                    && (cephNode.isEmpty() || node.peers().contains(name))) {
                cephNode = Optional.of(name);
            }
        }
        CephRecovery ceph = cephNode.isEmpty() ? CephRecovery.ABSENT : read(cephNode.get(), CephRecovery.PROBE);
        return new ClusterStatus(
                ceph, running, known("the HA status", cluster.state().highAvailability()));
    }
}
