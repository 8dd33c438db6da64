package holdfast.audit.query;

import holdfast.audit.scan.ClusterKey;
import holdfast.audit.scan.Machine;
import holdfast.audit.scan.NodeReader;
import holdfast.audit.scan.Progress;
import holdfast.inventory.Assignment;
import holdfast.model.access.AccessLog;
import holdfast.model.access.ClusterAccess;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.Certificates;
import holdfast.model.proxmox.Membership;
import holdfast.remote.cached.CaIdentity;
import holdfast.remote.cached.ClusterIdentity;
import holdfast.remote.cached.KnownAuthorities;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import holdfast.remote.session.Sessions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Reads the access configuration in {@code /etc/pve} from all nodes in parallel, with one connection and one script
 * each. The directory is replicated, so one responding member is enough for its cluster; all selected members are
 * queried and compared.
 */
public final class AccessPoll {

    private final NodeReader reader;
    private final List<ProbeCommand> commands;

    /**
     * Creates a poll.
     *
     * @param forks how many nodes are queried in parallel, at least 1
     * @param progress receives each node's phases
     */
    public AccessPoll(Sessions sessions, int forks, Progress progress) {
        this(sessions, forks, progress, List.of());
    }

    /**
     * Creates a poll with additional probes.
     *
     * @param more probes whose output callers read from {@link OfCluster#sources}
     */
    public AccessPoll(Sessions sessions, int forks, Progress progress, List<Probe<?>> more) {
        this.reader = new NodeReader(sessions, forks, progress);
        this.commands = Stream.concat(
                        Stream.of(ClusterAccess.PROBE, Machine.PROBE, Membership.PROBE, Certificates.PROBE),
                        more.stream())
                .flatMap(Probe::commands)
                .distinct()
                .toList();
    }

    /**
     * The result of a poll.
     *
     * @param clusters in the order of their first members; a standalone node is its own cluster
     * @param unplaced the unreachable nodes that belong to no responding cluster, by inventory name, with the error
     */
    public record Result(List<OfCluster> clusters, Map<String, String> unplaced) {
        public Result {
            clusters = List.copyOf(clusters);
            unplaced = java.util.Collections.unmodifiableMap(new LinkedHashMap<>(unplaced));
        }
    }

    /**
     * The data of one cluster.
     *
     * @param name its corosync name, or a standalone node's name
     * @param id the SHA-256 of its CA certificate; empty if no member could read it
     * @param standalone whether it is a standalone node
     * @param members the inventory names of the selected members, in inventory order
     * @param unreachable the members that did not respond, with the error
     * @param access the access configuration, or why no member could report it
     * @param policy the policy of its first member
     * @param sources each member's probe output, or why there is none
     * @param assignments the members' assignments
     */
    public record OfCluster(
            String name,
            Optional<String> id,
            boolean standalone,
            List<String> members,
            Map<String, String> unreachable,
            Reading<ClusterAccess> access,
            Policy policy,
            Map<String, Reading<Source>> sources,
            List<Assignment> assignments) {
        public OfCluster {
            members = List.copyOf(members);
            sources = java.util.Collections.unmodifiableMap(new LinkedHashMap<>(sources));
            assignments = List.copyOf(assignments);
            unreachable = java.util.Collections.unmodifiableMap(new LinkedHashMap<>(unreachable));
        }

        /** Returns a copy with another access configuration. */
        public OfCluster with(Reading<ClusterAccess> other) {
            return new OfCluster(name, id, standalone, members, unreachable, other, policy, sources, assignments);
        }

        /**
         * Returns the members whose {@code user.cfg} differs from the evaluated one. The API may decide differently
         * there, so no result is definite while any exist.
         */
        public List<String> divergentMembers() {
            return access.map(known -> known.others().entrySet().stream()
                            .filter(other -> other.getValue().contains("user.cfg"))
                            .map(Map.Entry::getKey)
                            .toList())
                    .orElse(List.of());
        }

        /**
         * Returns the merged access logs of all members; unknown if any was unreadable or not queried, because a client
         * can call any member.
         */
        public Reading<AccessLog> log() {
            return logs(AccessLog.PROBE).map(logs -> AccessLog.merge(logs));
        }

        /** Returns the logs of all members; unknown if any is missing. */
        public <T> Reading<List<T>> logs(Probe<T> probe) {
            List<T> logs = new ArrayList<>();
            Set<String> notQueried = notQueried();
            for (Map.Entry<String, Reading<Source>> member : sources.entrySet()) {
                switch (member.getValue().then(probe::read)) {
                    case Reading.Known<T>(var log) -> logs.add(log);
                    case Reading.Unknown<T>(var why) -> {
                        return Reading.unknown("%s: %s", member.getKey(), why);
                    }
                }
            }
            return notQueried.isEmpty()
                    ? Reading.known(logs)
                    : Reading.unknown("the access log of %s was not collected", String.join(", ", notQueried));
        }

        /** Returns the node names of the members that were not queried or did not respond. */
        public Set<String> notQueried() {
            Set<String> notQueried = new TreeSet<>();
            Set<String> queried = new HashSet<>();
            for (Reading<Source> source : sources.values()) {
                if (source.then(Membership.PROBE::read) instanceof Reading.Known<Membership>(var membership)) {
                    notQueried.addAll(membership.memberNames());
                    queried.add(membership.nodeName());
                }
            }
            notQueried.removeAll(queried);
            return notQueried;
        }

        /** Returns the addresses by which the members know each other. */
        public Set<String> ownAddresses() {
            Set<String> own = new HashSet<>();
            for (Reading<Source> source : sources.values()) {
                if (source.then(Membership.PROBE::read) instanceof Reading.Known<Membership>(var membership)) {
                    membership.peerAddresses().values().forEach(own::addAll);
                    membership
                            .members()
                            .ifKnown(members -> members.nodes()
                                    .values()
                                    .forEach(node -> node.ip().ifPresent(own::add)));
                }
            }
            assignments.forEach(assignment -> own.add(assignment.target().host()));
            return own;
        }
    }

    private record QueriedNode(
            Assignment assignment,
            Reading<Source> source,
            Reading<Membership> membership,
            Optional<CaIdentity> authority,
            Optional<Machine> machine)
            implements Placement.Queried {

        static QueriedNode of(NodeReader.NodeReading reading) {
            return new QueriedNode(
                    reading.assignment(),
                    reading.source(),
                    reading.source().then(Membership.PROBE::read),
                    ClusterKey.of(reading.source()).authority(),
                    Machine.of(reading.assignment().target(), reading.data()));
        }

        @Override
        public boolean isClustered() {
            return membership.matches(Membership::clustered);
        }
    }

    /**
     * Queries all nodes.
     *
     * @throws InterruptedException if the thread is interrupted; open connections are abandoned
     */
    public Result query(List<Assignment> assignments) throws InterruptedException {
        Placement<QueriedNode> placement = Placement.of(
                reader.readAll(assignments, assignment -> commands).stream()
                        .map(QueriedNode::of)
                        .toList(),
                AccessPoll::missing);
        Map<String, String> unplaced = new LinkedHashMap<>();
        for (QueriedNode node : placement.unplaced()) {
            if (node.membership() instanceof Reading.Unknown<Membership>(var why)) {
                unplaced.put(node.name(), why);
            }
        }
        KnownAuthorities present = authorities(placement);
        return new Result(
                placement.clusters().stream().map(one -> cluster(one, present)).toList(), unplaced);
    }

    private static KnownAuthorities authorities(Placement<QueriedNode> placement) {
        List<KnownAuthorities.Sighting> all = new ArrayList<>();
        for (Placement.Cluster<QueriedNode> cluster : placement.clusters()) {
            List<String> hosts = cluster.nodes().stream().map(QueriedNode::name).toList();
            cluster.group()
                    .authority()
                    .map(authority ->
                            new ClusterIdentity(authority, cluster.group().name()))
                    .ifPresent(identity -> all.addAll(KnownAuthorities.sightingsOf(identity, hosts)));
        }
        return KnownAuthorities.of(all);
    }

    private static OfCluster cluster(Placement.Cluster<QueriedNode> cluster, KnownAuthorities authorities) {
        Map<String, String> unreachable = new LinkedHashMap<>();
        Map<String, Reading<ClusterAccess.OfMember>> reported = new LinkedHashMap<>();
        Map<String, Reading<Source>> sources = new LinkedHashMap<>();
        for (QueriedNode node : cluster.nodes()) {
            Reading<ClusterAccess.OfMember> access = node.source().then(ClusterAccess.PROBE::read);
            reported.put(node.name(), access);
            sources.put(node.name(), node.source());
            if (access instanceof Reading.Unknown<ClusterAccess.OfMember>(var why)) {
                unreachable.put(node.name(), why);
            }
        }
        return new OfCluster(
                cluster.group().name(),
                cluster.group().id(),
                cluster.isStandalone(),
                cluster.nodes().stream().map(QueriedNode::name).toList(),
                unreachable,
                ClusterAccess.of(reported),
                Collections.min(
                                cluster.nodes(),
                                Comparator.comparing(
                                        node -> node.assignment().target().name()))
                        .assignment()
                        .policy()
                        .knowing(authorities),
                sources,
                cluster.nodes().stream().map(QueriedNode::assignment).toList());
    }

    /** Returns the members that did not respond, with the addresses that the others know them by. */
    private static Map<String, Collection<String>> missing(List<QueriedNode> responding) {
        List<Membership> views =
                responding.stream().flatMap(node -> node.membership().stream()).toList();
        Map<String, Collection<String>> missing = new LinkedHashMap<>();
        for (Membership view : views) {
            Map<String, List<String>> addresses = view.peerAddresses();
            for (String member : view.memberNames()) {
                missing.computeIfAbsent(member, name -> new LinkedHashSet<>())
                        .addAll(addresses.getOrDefault(member, List.of()));
            }
        }
        views.forEach(view -> missing.remove(view.nodeName()));
        return missing;
    }
}
