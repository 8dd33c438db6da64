package holdfast.poll;

import holdfast.access.AccessLog;
import holdfast.access.ClusterAccess;
import holdfast.inventory.Assignment;
import holdfast.policy.Policy;
import holdfast.probe.Probe;
import holdfast.probe.ProbeCommand;
import holdfast.probe.Reading;
import holdfast.probe.Source;
import holdfast.proxmox.Certificates;
import holdfast.proxmox.Membership;
import holdfast.run.Alias;
import holdfast.run.ClusterKey;
import holdfast.run.Clusters;
import holdfast.run.Machine;
import holdfast.run.NodeData;
import holdfast.run.NodeReader;
import holdfast.run.Progress;
import holdfast.session.Sessions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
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

    /** One queried node. Compared by identity, because two entries can be equal. */
    private static final class QueriedNode {
        final Assignment assignment;
        final Reading<NodeData> output;
        final Reading<Membership> membership;
        final Reading<ClusterAccess.OfMember> access;
        final Optional<String> authority;

        QueriedNode(NodeReader.NodeReading reading) {
            this.assignment = reading.assignment();
            this.output = reading.data();
            this.membership = read(Membership.PROBE);
            this.access = read(ClusterAccess.PROBE);
            this.authority = ClusterKey.of(reading.source()).authority();
        }

        private <T> Reading<T> read(Probe<T> probe) {
            return output.then(done -> probe.read(done.readings()));
        }

        String name() {
            return assignment.target().name();
        }

        Membership known() {
            return membership instanceof Reading.Known<Membership>(var known) ? known : fail();
        }

        private Membership fail() {
            throw new IllegalStateException(name() + " did not report its cluster");
        }

        boolean placed() {
            return membership.isKnown();
        }

        boolean clustered() {
            return placed() && known().clustered();
        }

        String why() {
            return membership instanceof Reading.Unknown<Membership>(var why) ? why : "";
        }
    }

    /**
     * Queries all nodes.
     *
     * @throws InterruptedException if the thread is interrupted; open connections are abandoned
     */
    public Result query(List<Assignment> assignments) throws InterruptedException {
        List<QueriedNode> queried = eachOnce(reader.readAll(assignments, assignment -> commands).stream()
                .map(QueriedNode::new)
                .toList());
        List<Clusters.Group<QueriedNode>> groups = new ArrayList<>(Clusters.group(
                queried.stream().filter(QueriedNode::clustered).toList(), QueriedNode::known, node -> node.authority));
        queried.stream()
                .filter(node -> node.placed() && !node.clustered())
                .forEach(node ->
                        groups.add(new Clusters.Group<>(node.known().nodeName(), node.authority, List.of(node))));
        UnreachableMembers unreachable = UnreachableMembers.of(
                queried.stream()
                        .filter(node -> !node.placed())
                        .map(node -> node.assignment.target())
                        .toList(),
                groups.stream().map(AccessPoll::missing).toList());
        Map<String, String> unplaced = new LinkedHashMap<>();
        queried.stream()
                .filter(node -> !node.placed() && !unreachable.placed().containsKey(node.name()))
                .forEach(node -> unplaced.put(node.name(), node.why()));
        return new Result(
                groups.stream()
                        .sorted(java.util.Comparator.comparingInt(
                                group -> queried.indexOf(group.members().get(0))))
                        .map(group -> cluster(
                                group,
                                queried.stream()
                                        .filter(node -> group.members().contains(node)
                                                || unreachable.isIn(groups.indexOf(group), node.name()))
                                        .toList()))
                        .toList(),
                unplaced);
    }

    /** Removes aliases, so that each machine counts as one member. */
    private static List<QueriedNode> eachOnce(List<QueriedNode> queried) {
        Set<String> repeated = Alias.among(queried.stream()
                        .filter(QueriedNode::placed)
                        .flatMap(node -> Machine.of(node.assignment.target(), node.output).stream())
                        .toList())
                .stream()
                .map(Alias::name)
                .collect(Collectors.toSet());
        return queried.stream().filter(node -> !repeated.contains(node.name())).toList();
    }

    /**
     * Builds the result for a cluster.
     *
     * @param all all of its members, including unreachable ones
     */
    private static OfCluster cluster(Clusters.Group<QueriedNode> group, List<QueriedNode> all) {
        Map<String, String> unreachable = new LinkedHashMap<>();
        Map<String, Reading<ClusterAccess.OfMember>> reported = new LinkedHashMap<>();
        Map<String, Reading<Source>> sources = new LinkedHashMap<>();
        for (QueriedNode node : all) {
            reported.put(node.name(), node.access);
            sources.put(node.name(), node.output.map(done -> done.readings()));
            if (node.access instanceof Reading.Unknown<ClusterAccess.OfMember>(var why)) {
                unreachable.put(node.name(), why);
            }
        }
        QueriedNode first = group.members().get(0);
        return new OfCluster(
                group.name(),
                group.id(),
                !first.clustered(),
                all.stream().map(QueriedNode::name).toList(),
                unreachable,
                ClusterAccess.of(reported),
                all.get(0).assignment.policy(),
                sources,
                all.stream().map(node -> node.assignment).toList());
    }

    /** Returns the members that did not respond, with the addresses that the others know them by. */
    private static Map<String, Collection<String>> missing(Clusters.Group<QueriedNode> group) {
        Map<String, Collection<String>> missing = new LinkedHashMap<>();
        for (QueriedNode node : group.members()) {
            Map<String, List<String>> addresses = node.known().peerAddresses();
            for (String member : node.known().memberNames()) {
                missing.computeIfAbsent(member, name -> new LinkedHashSet<>())
                        .addAll(addresses.getOrDefault(member, List.of()));
            }
        }
        group.members().forEach(node -> missing.remove(node.known().nodeName()));
        return missing;
    }
}
