package holdfast.audit.query;

import holdfast.audit.result.NodeResult;
import holdfast.audit.scan.Clusters;
import holdfast.audit.scan.Machine;
import holdfast.audit.scan.NodeReader;
import holdfast.audit.scan.Progress;
import holdfast.inventory.Assignment;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.AuthorityCertificate;
import holdfast.model.proxmox.CorosyncStart;
import holdfast.model.proxmox.LinkStatistics;
import holdfast.model.proxmox.MemberLoad;
import holdfast.model.proxmox.Membership;
import holdfast.model.proxmox.RunningCorosync;
import holdfast.model.quorum.ClusterState;
import holdfast.model.quorum.ClusterState.MemberView;
import holdfast.model.quorum.ClusterState.QueryFailure;
import holdfast.model.quorum.DepartedMember;
import holdfast.model.quorum.HostObstacles;
import holdfast.model.quorum.MemberState;
import holdfast.model.quorum.MemberWork;
import holdfast.model.quorum.Rejoin;
import holdfast.remote.cached.CaIdentity;
import holdfast.remote.node.Phase;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.Sessions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Queries all nodes in parallel for their cluster state, with one connection and one script each. Can be called
 * repeatedly. A node that rejected the login is retried with increasing delays, because servers block repeated failures
 * (fail2ban, pam_faillock); a rejected password is never retried.
 */
public final class QuorumPoll {

    private static final Duration FIRST_PAUSE = Duration.ofSeconds(20);
    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);

    /** The minimum wait before a node is abandoned; a reachable node presents its host key within a second. */
    private static final Duration SHORTEST_WAIT = Duration.ofSeconds(3);

    private final Sessions sessions;
    private final int forks;
    private final boolean passwordLogin;
    private final Probe<HostObstacles> host;
    private final Probe<MemberWork> work;
    private final List<ProbeCommand> commands;
    private final Progress progress;

    /** The nodes that rejected the login in the last query, by name. */
    private final Map<String, Refusal> refusals = new HashMap<>();

    /**
     * A rejected login.
     *
     * @param result the result of the query
     * @param pause the current retry delay
     * @param until when to retry; never if a password was rejected
     */
    private record Refusal(QueriedNode result, Duration pause, Instant until) {}

    /** Creates a poll that reads nothing of the next boot but corosync's part, and ignores the runs of holdfast. */
    public QuorumPoll(Sessions sessions, int forks, boolean passwordLogin, Progress progress) {
        this(sessions, forks, passwordLogin, progress, Probe.constant(HostObstacles.NONE), MemberWork.IGNORED);
    }

    /**
     * Creates a poll.
     *
     * @param forks how many nodes are queried in parallel, at least 1
     * @param passwordLogin whether password authentication is used
     * @param progress receives each node's phases
     * @param host finds what else would keep a member from rejoining after a reboot
     * @param work finds the runs of holdfast whose members count as absent
     */
    public QuorumPoll(
            Sessions sessions,
            int forks,
            boolean passwordLogin,
            Progress progress,
            Probe<HostObstacles> host,
            Probe<MemberWork> work) {
        this.host = host;
        this.work = work;
        this.sessions = sessions;
        this.forks = forks;
        this.passwordLogin = passwordLogin;
        this.commands = Stream.of(
                        MemberState.PROBE.commands(),
                        CorosyncStart.PROBE.commands(),
                        host.commands(),
                        work.commands(),
                        Machine.PROBE.commands(),
                        MemberLoad.WITH_MIGRATION.commands(),
                        LinkStatistics.PROBE.commands())
                .flatMap(of -> of)
                .distinct()
                .toList();
        this.progress = progress;
    }

    /**
     * The result of a poll.
     *
     * @param clusters in the order of their first members
     * @param standalone the inventory names of standalone nodes
     * @param unplaced the unreachable nodes that belong to no known cluster
     */
    public record Result(List<Polled> clusters, List<String> standalone, List<Unplaced> unplaced) {
        public Result {
            clusters = List.copyOf(clusters);
            standalone = List.copyOf(standalone);
            unplaced = List.copyOf(unplaced);
        }

        /** Returns those of the hosts that a cluster lists as members, and that were not queried. */
        private List<Assignment> membersAmong(List<Assignment> hosts) {
            return clusters.stream()
                    .map(Polled::state)
                    .flatMap(state -> state.names().entrySet().stream()
                            .filter(member -> state.queried(member.getKey()).isEmpty())
                            .flatMap(member -> Assignment.ofMember(
                                    member.getValue(),
                                    state.addresses()
                                            .getOrDefault(member.getValue().toLowerCase(Locale.ROOT), Set.of()),
                                    hosts)
                                    .stream()))
                    .distinct()
                    .toList();
        }
    }

    /**
     * The data of one cluster.
     *
     * @param name its corosync name
     * @param id the SHA-256 of its CA certificate; empty if no member could read it
     * @param policy the strictest policy of its members
     * @param state what its members report
     * @param rejoin whether they would rejoin after a restart
     * @param loads the load of each queried member, by ID
     * @param links the link statistics of the members that report them, by ID
     */
    public record Polled(
            String name,
            Optional<String> id,
            Policy policy,
            ClusterState state,
            Rejoin rejoin,
            Map<Integer, Reading<MemberLoad>> loads,
            Map<Integer, LinkStatistics> links) {
        public Polled {
            loads = Map.copyOf(loads);
            links = Map.copyOf(links);
        }
    }

    /**
     * An unreachable node with no known cluster.
     *
     * @param node its inventory name
     * @param why the error
     */
    public record Unplaced(String node, String why) {}

    private record QueriedNode(
            Assignment assignment,
            Reading<MemberState> state,
            Reading<CorosyncStart> start,
            Reading<HostObstacles> host,
            Reading<MemberWork> work,
            Reading<MemberLoad> load,
            Reading<LinkStatistics> links,
            Optional<Machine> machine,
            QueryFailure failure)
            implements Placement.Queried {

        static QueriedNode of(NodeReader.NodeReading reading, Probe<HostObstacles> host, Probe<MemberWork> work) {
            return new QueriedNode(
                    reading.assignment(),
                    reading.data().then(done -> MemberState.PROBE.read(done.readings())),
                    reading.source().then(CorosyncStart.PROBE::read),
                    reading.source().then(host::read),
                    reading.source().then(work::read),
                    reading.data().then(done -> MemberLoad.WITH_MIGRATION.read(done.readings())),
                    reading.data().then(done -> LinkStatistics.PROBE.read(done.readings())),
                    Machine.of(reading.assignment().target(), reading.data()),
                    reading.loginHung()
                            ? QueryFailure.LOGIN_HANGS
                            : reading.failure()
                                    .map(NodeResult.NodeError::phase)
                                    .filter(phase -> phase.compareTo(Phase.AUTHENTICATE) >= 0)
                                    .map(phase -> QueryFailure.LOGIN_FAILED)
                                    .orElse(QueryFailure.UNREACHABLE));
        }

        MemberView view() {
            return new MemberView(name(), state);
        }

        /** Returns the view of an unreachable node, under the name that the other members use. */
        MemberView view(String member) {
            return new MemberView(name(), Optional.of(member), state, failure, List.of());
        }

        @Override
        public boolean isClustered() {
            return state.matches(MemberState::clustered);
        }

        /** Returns the membership from the node's file, or from its running corosync if there is no file. */
        @Override
        public Reading<Membership> membership() {
            return state.map(known -> {
                Membership own = known.membership();
                return own.corosync().isEmpty()
                                && known.settings() instanceof Reading.Known<RunningCorosync.Settings>(var settings)
                        ? new Membership(
                                own.nodeName(), own.corosyncText(), Optional.of(settings.conf()), own.members())
                        : own;
            });
        }

        @Override
        public Optional<CaIdentity> authority() {
            return state.then(MemberState::files)
                    .then(files -> files.authority())
                    .map(AuthorityCertificate::identity)
                    .toOptional();
        }
    }

    /**
     * Queries all nodes. Stops waiting for a node that has not presented its host key once enough other members have
     * responded.
     *
     * @throws InterruptedException if the thread is interrupted; open connections are abandoned
     */
    public Result query(List<Assignment> assignments) throws InterruptedException {
        List<QueriedNode> all = results(assignments);
        Placement<QueriedNode> placement = Placement.of(all, QuorumPoll::missing);
        List<Unplaced> unplaced = new ArrayList<>();
        for (QueriedNode node : placement.unplaced()) {
            if (node.state() instanceof Reading.Unknown<MemberState>(var why)) {
                UnreachableMembers.MemberMatch match =
                        placement.unreachable().disputed().get(node.name());
                unplaced.add(new Unplaced(
                        node.name(),
                        match == null
                                ? why
                                : "%s; another unreachable host could also be %s".formatted(why, match.member())));
            }
        }
        return new Result(
                placement.clusters().stream()
                        .filter(cluster -> !cluster.isStandalone())
                        .map(cluster -> polled(cluster, placement))
                        .toList(),
                all.stream()
                        .filter(node -> node.state().isKnown() && !node.isClustered())
                        .map(QueriedNode::name)
                        .toList(),
                unplaced);
    }

    /** Also queries those of the other hosts that the clusters list as members, and contacts none of the rest. */
    public Result query(List<Assignment> nodes, List<Assignment> others) throws InterruptedException {
        Result result = query(nodes);
        List<Assignment> members = result.membersAmong(others);
        return members.isEmpty()
                ? result
                : query(Stream.concat(nodes.stream(), members.stream()).toList());
    }

    private static Polled polled(Placement.Cluster<QueriedNode> cluster, Placement<QueriedNode> placement) {
        Map<String, MemberWork> reports = new HashMap<>();
        cluster.nodes().forEach(node -> node.work().ifKnown(work -> reports.put(node.name(), work)));
        List<MemberView> views = cluster.nodes().stream()
                .map(node -> Optional.ofNullable(
                                placement.unreachable().placed().get(node.name()))
                        .map(match -> node.view(match.member()))
                        .orElseGet(() -> node.view().withAliases(placement.aliasesOf(node.name()))))
                .toList();
        ClusterState state = new ClusterState(views, reports, departed(cluster, placement, views));
        Map<Integer, Reading<MemberLoad>> loads = new HashMap<>();
        Map<Integer, LinkStatistics> links = new HashMap<>();
        cluster.nodes()
                .forEach(node -> state.idOf(node.name()).ifPresent(id -> {
                    loads.put(id, node.load());
                    node.links().ifKnown(known -> links.put(id, known));
                }));
        Clusters.Group<QueriedNode> group = cluster.group();
        return new Polled(
                group.name(),
                group.id(),
                group.members().stream()
                        .sorted(Comparator.comparing(QueriedNode::name))
                        .map(node -> node.assignment().policy())
                        .max(Comparator.comparingInt((Policy policy) -> policy.get(PolicyKeys.CLUSTER_MIN_MARGIN))
                                .thenComparingInt(policy -> policy.get(PolicyKeys.CLUSTER_MIN_LINKS)))
                        .orElseThrow(),
                state,
                rejoin(state, cluster.nodes()),
                loads,
                links);
    }

    /** Returns the standalone nodes that the cluster still lists, and that no other queried host stands for. */
    private static List<DepartedMember> departed(
            Placement.Cluster<QueriedNode> cluster, Placement<QueriedNode> placement, List<MemberView> views) {
        List<Membership> members = cluster.nodes().stream()
                .flatMap(node -> node.membership().stream())
                .toList();
        Optional<String> caKey = cluster.group().authority().map(CaIdentity::key);
        List<DepartedMember> departed = new ArrayList<>();
        for (Placement.Cluster<QueriedNode> other : placement.clusters()) {
            QueriedNode node = other.nodes().getFirst();
            if (other.isStandalone() && node.membership() instanceof Reading.Known(var own)) {
                boolean hasSameAuthority =
                        caKey.isPresent() && caKey.equals(node.authority().map(CaIdentity::key));
                if (DepartedMember.hasLeft(own, hasSameAuthority, members)
                        && views.stream().noneMatch(view -> view.name().equals(Optional.of(own.nodeName())))) {
                    departed.add(new DepartedMember(node.name(), own.nodeName()));
                }
            }
        }
        return departed;
    }

    private static Rejoin rejoin(ClusterState state, List<QueriedNode> nodes) {
        Map<String, Reading<CorosyncStart>> starts = new HashMap<>();
        nodes.forEach(node -> starts.put(node.name(), node.start()));
        Rejoin rejoin = Rejoin.of(state, starts);
        for (QueriedNode node : nodes) {
            boolean isMember =
                    state.queried().stream().anyMatch(view -> view.node().equals(node.name()));
            rejoin = isMember ? rejoin.with(node.name(), node.host()) : rejoin;
        }
        return rejoin;
    }

    private List<QueriedNode> results(List<Assignment> assignments) throws InterruptedException {
        Instant now = sessions.time().instant();
        Map<String, QueriedNode> results = new HashMap<>();
        refusals.forEach((node, refusal) -> {
            if (now.isBefore(refusal.until())) {
                results.put(node, refusal.result());
            }
        });
        List<Assignment> due = assignments.stream()
                .filter(assignment -> !results.containsKey(assignment.target().name()))
                .toList();
        Stragglers stragglers = new Stragglers(sessions.connector());
        Queue<NodeReader.NodeReading> done = new ConcurrentLinkedQueue<>();
        Thread watchdog = Thread.ofPlatform()
                .daemon()
                .name("quorum-stragglers")
                .start(() -> abandonSlowNodes(due, done, stragglers));
        try {
            NodeReader reader = new NodeReader(sessions.through(stragglers), forks, progress);
            for (NodeReader.NodeReading reading : reader.readAll(due, assignment -> commands, reading -> {
                done.add(reading);
                return reading;
            })) {
                results.put(
                        reading.assignment().target().name(),
                        result(
                                reading,
                                refusals.remove(reading.assignment().target().name()),
                                now));
            }
        } finally {
            watchdog.interrupt();
        }
        return assignments.stream()
                .map(assignment -> results.get(assignment.target().name()))
                .filter(Objects::nonNull)
                .toList();
    }

    private QueriedNode result(NodeReader.NodeReading reading, @Nullable Refusal before, Instant now) {
        QueriedNode result = QueriedNode.of(reading, host, work);
        Optional<Phase> refusedIn = reading.failure()
                .map(NodeResult.NodeError::phase)
                .filter(phase -> phase == Phase.AUTHENTICATE || phase == Phase.BECOME);
        if (refusedIn.isPresent()) {
            // A booting node also rejects keys, so retry those. A wrong password can lock the account.
            boolean password = !reading.loginHung()
                    && (refusedIn.get() == Phase.AUTHENTICATE
                            ? passwordLogin
                            : sessions.sudoPassword().isPresent());
            Duration pause = before == null ? FIRST_PAUSE : before.pause().multipliedBy(2);
            pause = pause.compareTo(LONGEST_PAUSE) > 0 ? LONGEST_PAUSE : pause;
            refusals.put(result.name(), new Refusal(result, pause, password ? Instant.MAX : now.plus(pause)));
        }
        return result;
    }

    /**
     * Abandons pending connections once enough other members have responded. They get twice the typical response time,
     * so that a busy controller does not report nodes as unreachable.
     */
    private void abandonSlowNodes(
            List<Assignment> due, Collection<NodeReader.NodeReading> done, Stragglers stragglers) {
        try {
            Thread.sleep(SHORTEST_WAIT);
            while (true) {
                List<NodeReader.NodeReading> responses = List.copyOf(done);
                long[] needed = responses.stream()
                        .filter(reading -> reading.state() == NodeResult.State.OK)
                        .mapToLong(NodeReader.NodeReading::millis)
                        .sorted()
                        .toArray();
                long usual = needed.length == 0 ? 0 : needed[(needed.length - 1) / 2];
                List<String> late = stragglers.late(Duration.ofMillis(Math.max(SHORTEST_WAIT.toMillis(), 2 * usual))
                        .toNanos());
                if (!late.isEmpty() && !responses.isEmpty()) {
                    dispensable(due, responses).stream().filter(late::contains).forEach(stragglers::giveUp);
                }
                Thread.sleep(200);
            }
        } catch (InterruptedException e) {
            // All nodes have responded.
        }
    }

    /** Returns the pending nodes of clusters in which enough members have responded. */
    private List<String> dispensable(List<Assignment> due, List<NodeReader.NodeReading> responses) {
        Map<String, QueriedNode> results = new HashMap<>();
        responses.forEach(
                reading -> results.put(reading.assignment().target().name(), QueriedNode.of(reading, host, work)));
        List<QueriedNode> all = due.stream()
                .map(assignment -> results.getOrDefault(
                        assignment.target().name(),
                        new QueriedNode(
                                assignment,
                                Reading.unknown("no response yet"),
                                Reading.unknown("no response yet"),
                                Reading.unknown("no response yet"),
                                Reading.unknown("no response yet"),
                                Reading.unknown("no response yet"),
                                Reading.unknown("no response yet"),
                                Optional.empty(),
                                QueryFailure.UNREACHABLE)))
                .toList();
        return Placement.of(all, QuorumPoll::missing).clusters().stream()
                .filter(cluster -> !cluster.isStandalone()
                        && state(cluster.group().members()).haveAllPresentResponded())
                .flatMap(cluster -> cluster.nodes().stream())
                .map(QueriedNode::name)
                .filter(name -> !results.containsKey(name))
                .toList();
    }

    private static ClusterState state(List<QueriedNode> responding) {
        return new ClusterState(responding.stream().map(QueriedNode::view).toList());
    }

    /** Returns the members that did not respond, with the addresses that the others know them by. */
    private static Map<String, Collection<String>> missing(List<QueriedNode> responding) {
        ClusterState cluster = state(responding);
        Map<String, Collection<String>> missing = new LinkedHashMap<>();
        cluster.names().forEach((id, member) -> {
            if (cluster.queried(id).isEmpty()) {
                missing.put(member, cluster.addresses().getOrDefault(member.toLowerCase(Locale.ROOT), Set.of()));
            }
        });
        return missing;
    }
}
