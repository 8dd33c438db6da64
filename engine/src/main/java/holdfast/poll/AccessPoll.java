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
import holdfast.run.NodeAnswers;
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
 * Asks every node at once what {@code /etc/pve} says about access: one connection and one script each. The folder is
 * replicated, so one member that answers speaks for its cluster; all that are selected are asked and compared.
 */
public final class AccessPoll {

    private final NodeReader reader;
    private final List<ProbeCommand> commands;

    /**
     * @param forks how many nodes are asked at the same time, at least 1
     * @param progress told each node's phases
     */
    public AccessPoll(Sessions sessions, int forks, Progress progress) {
        this(sessions, forks, progress, List.of());
    }

    /** @param more what is read besides, for whoever reads {@link OfCluster#sources} */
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
     * What came back.
     *
     * @param clusters in the order of their first members; a node that is in no cluster is one of its own
     * @param unplaced the nodes that did not answer and are in no cluster that did, by their inventory names, and why
     */
    public record Result(List<OfCluster> clusters, Map<String, String> unplaced) {
        public Result {
            clusters = List.copyOf(clusters);
            unplaced = java.util.Collections.unmodifiableMap(new LinkedHashMap<>(unplaced));
        }
    }

    /**
     * @param name as corosync has it; a standalone node's own
     * @param id the SHA-256 of its CA certificate; empty when no member could read that
     * @param standalone whether it is a node that is in no cluster
     * @param members the selected members by their inventory names, in that order
     * @param silent those of them that did not answer, and why
     * @param access what its members say, or why none of them could
     * @param policy what is right for it: its first member's
     * @param sources what came back of each member, or why nothing did
     * @param assignments where its members are
     */
    public record OfCluster(
            String name,
            Optional<String> id,
            boolean standalone,
            List<String> members,
            Map<String, String> silent,
            Reading<ClusterAccess> access,
            Policy policy,
            Map<String, Reading<Source>> sources,
            List<Assignment> assignments) {
        public OfCluster {
            members = List.copyOf(members);
            sources = java.util.Collections.unmodifiableMap(new LinkedHashMap<>(sources));
            assignments = List.copyOf(assignments);
            silent = java.util.Collections.unmodifiableMap(new LinkedHashMap<>(silent));
        }

        /**
         * The members whose {@code user.cfg} is not the one that is judged: what the API allows there is another
         * matter, so nothing is said for sure while there is one.
         */
        public List<String> divergentMembers() {
            return access instanceof Reading.Known<ClusterAccess>(var known)
                    ? known.others().entrySet().stream()
                            .filter(other -> other.getValue().contains("user.cfg"))
                            .map(Map.Entry::getKey)
                            .toList()
                    : List.of();
        }

        /**
         * The access logs of all members of a cluster as one; unknown when one of them could not be read, or was not asked: a
         * client calls whichever member it knows.
         */
        public Reading<AccessLog> log() {
            return logs(AccessLog.PROBE).then(logs -> Reading.known(AccessLog.together(logs)));
        }

        /** What all members' logs say; unknown as soon as one is missing. */
        public <T> Reading<List<T>> logs(Probe<T> probe) {
            List<T> logs = new ArrayList<>();
            Set<String> unasked = unasked();
            for (Map.Entry<String, Reading<Source>> member : sources.entrySet()) {
                switch (member.getValue().then(probe::read)) {
                    case Reading.Known<T>(var log) -> logs.add(log);
                    case Reading.Unknown<T>(var why) -> {
                        return Reading.unknown("%s: %s", member.getKey(), why);
                    }
                }
            }
            return unasked.isEmpty()
                    ? Reading.known(logs)
                    : Reading.unknown("the access log of %s was not asked for", String.join(", ", unasked));
        }

        /** The members, by their own names, that were not asked or did not answer. */
        public Set<String> unasked() {
            Set<String> unasked = new TreeSet<>();
            Set<String> asked = new HashSet<>();
            for (Reading<Source> source : sources.values()) {
                if (source.then(Membership.PROBE::read) instanceof Reading.Known<Membership>(var membership)) {
                    unasked.addAll(membership.memberNames());
                    asked.add(membership.nodeName());
                }
            }
            unasked.removeAll(asked);
            return unasked;
        }

        /** The addresses of the members, as they know each other. */
        public Set<String> ownAddresses() {
            Set<String> own = new HashSet<>();
            for (Reading<Source> source : sources.values()) {
                if (source.then(Membership.PROBE::read) instanceof Reading.Known<Membership>(var membership)) {
                    membership.peerAddresses().values().forEach(own::addAll);
                    if (membership.members() instanceof Reading.Known<Membership.Members>(var members)) {
                        members.nodes().values().forEach(node -> node.ip().ifPresent(own::add));
                    }
                }
            }
            assignments.forEach(assignment -> own.add(assignment.target().host()));
            return own;
        }
    }

    /** One node after its visit; identity matters, two entries may look alike. */
    private static final class Asked {
        final Assignment assignment;
        final Reading<NodeAnswers> answers;
        final Reading<Membership> membership;
        final Reading<ClusterAccess.OfMember> access;
        final Optional<String> authority;

        Asked(NodeReader.NodeReading reading) {
            this.assignment = reading.assignment();
            this.answers = reading.answers();
            this.membership = read(Membership.PROBE);
            this.access = read(ClusterAccess.PROBE);
            this.authority = ClusterKey.of(reading.source()).authority();
        }

        private <T> Reading<T> read(Probe<T> probe) {
            return answers.then(done -> probe.read(done.readings()));
        }

        String name() {
            return assignment.target().name();
        }

        Membership known() {
            return membership instanceof Reading.Known<Membership>(var known) ? known : fail();
        }

        private Membership fail() {
            throw new IllegalStateException(name() + " did not tell its cluster");
        }

        boolean placed() {
            return membership instanceof Reading.Known<Membership>;
        }

        boolean clustered() {
            return placed() && known().clustered();
        }

        String why() {
            return membership instanceof Reading.Unknown<Membership>(var why) ? why : "";
        }
    }

    /**
     * Asks all.
     *
     * @throws InterruptedException when the thread is interrupted; the visits under way are given up
     */
    public Result ask(List<Assignment> assignments) throws InterruptedException {
        List<Asked> asked = eachOnce(reader.readAll(assignments, assignment -> commands).stream()
                .map(Asked::new)
                .toList());
        List<Clusters.Group<Asked>> groups = new ArrayList<>(
                Clusters.group(asked.stream().filter(Asked::clustered).toList(), Asked::known, node -> node.authority));
        asked.stream()
                .filter(node -> node.placed() && !node.clustered())
                .forEach(node ->
                        groups.add(new Clusters.Group<>(node.known().nodeName(), node.authority, List.of(node))));
        SilentMembers silent = SilentMembers.of(
                asked.stream()
                        .filter(node -> !node.placed())
                        .map(node -> node.assignment.target())
                        .toList(),
                groups.stream().map(AccessPoll::missing).toList());
        Map<String, String> unplaced = new LinkedHashMap<>();
        asked.stream()
                .filter(node -> !node.placed() && !silent.placed().containsKey(node.name()))
                .forEach(node -> unplaced.put(node.name(), node.why()));
        return new Result(
                groups.stream()
                        .sorted(java.util.Comparator.comparingInt(
                                group -> asked.indexOf(group.members().get(0))))
                        .map(group -> cluster(
                                group,
                                asked.stream()
                                        .filter(node -> group.members().contains(node)
                                                || silent.isIn(groups.indexOf(group), node.name()))
                                        .toList()))
                        .toList(),
                unplaced);
    }

    /** A machine is one member, under however many names: what has to be asked of every member is asked of it once. */
    private static List<Asked> eachOnce(List<Asked> asked) {
        Set<String> repeated = Alias.among(asked.stream()
                        .filter(Asked::placed)
                        .flatMap(node -> Machine.of(node.assignment.target(), node.answers).stream())
                        .toList())
                .stream()
                .map(Alias::name)
                .collect(Collectors.toSet());
        return asked.stream().filter(node -> !repeated.contains(node.name())).toList();
    }

    /** @param all its members, the silent ones among the others */
    private static OfCluster cluster(Clusters.Group<Asked> group, List<Asked> all) {
        Map<String, String> silent = new LinkedHashMap<>();
        Map<String, Reading<ClusterAccess.OfMember>> said = new LinkedHashMap<>();
        Map<String, Reading<Source>> sources = new LinkedHashMap<>();
        for (Asked node : all) {
            said.put(node.name(), node.access);
            sources.put(node.name(), node.answers.then(done -> Reading.<Source>known(done.readings())));
            if (node.access instanceof Reading.Unknown<ClusterAccess.OfMember>(var why)) {
                silent.put(node.name(), why);
            }
        }
        Asked first = group.members().get(0);
        return new OfCluster(
                group.name(),
                group.id(),
                !first.clustered(),
                all.stream().map(Asked::name).toList(),
                silent,
                ClusterAccess.of(said),
                all.get(0).assignment.policy(),
                sources,
                all.stream().map(node -> node.assignment).toList());
    }

    /** The members that have not answered, with the addresses that the others know them by. */
    private static Map<String, Collection<String>> missing(Clusters.Group<Asked> group) {
        Map<String, Collection<String>> missing = new LinkedHashMap<>();
        for (Asked node : group.members()) {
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
