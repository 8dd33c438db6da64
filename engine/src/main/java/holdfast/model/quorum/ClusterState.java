package holdfast.model.quorum;

import holdfast.base.text.Plural;
import holdfast.model.proxmox.ClusterFiles;
import holdfast.model.proxmox.CorosyncConf;
import holdfast.model.proxmox.Guest;
import holdfast.model.proxmox.HighAvailability;
import holdfast.model.proxmox.LinkStates;
import holdfast.model.proxmox.Membership;
import holdfast.model.proxmox.Quorum;
import holdfast.model.proxmox.RunningCorosync;
import holdfast.model.proxmox.SystemState;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A cluster as seen by all of its queried members. Frequently used values are computed once. */
public final class ClusterState {

    private final List<MemberView> queried;
    private final List<Former> former;
    private final List<DepartedMember> departed;
    private final List<RespondingMember> responding;
    private final Map<Integer, String> names;
    private final Map<String, Set<String>> addresses;
    private final ClusterWork work;

    /**
     * One queried member.
     *
     * @param node its inventory name
     * @param name its name in the cluster; empty if neither its response nor its address identifies it
     * @param state its response, or why there is none
     * @param failure how the query failed
     * @param aliases other inventory names of the same machine
     */
    public record MemberView(
            String node,
            Optional<String> name,
            Reading<MemberState> state,
            QueryFailure failure,
            List<String> aliases) {

        public MemberView {
            aliases = List.copyOf(aliases);
        }

        /** Creates a view of a member that is identified by its response. */
        public MemberView(String node, Reading<MemberState> state) {
            this(node, state.toOptional().map(MemberState::name), state, QueryFailure.UNREACHABLE, List.of());
        }

        /** Returns a copy with these aliases. */
        public MemberView withAliases(List<String> others) {
            return new MemberView(node, name, state, failure, others);
        }

        /** Whether this is the member's inventory name or an alias. */
        public boolean isCalled(String wanted) {
            return node.equals(wanted) || aliases.contains(wanted);
        }
    }

    /** How the query of a member failed. */
    public enum QueryFailure {
        /** The host did not respond. */
        UNREACHABLE,
        /** The host is up, but rejected the login or returned nothing. */
        LOGIN_FAILED,
        /**
         * sshd accepted the connection, but the login hung. On Proxmox VE this happens to root when {@code /etc/pve},
         * which contains root's authorized_keys, hangs.
         */
        LOGIN_HANGS
    }

    /**
     * A node that considers itself a member but that the others do not list: it was removed with {@code pvecm delnode}
     * and is still running.
     *
     * @param node its inventory name
     * @param name its own name
     * @param version the version of the corosync.conf that does not list it
     */
    public record Former(String node, String name, long version) {

        /** Describes the problem and what to do about it. */
        public String describe() {
            return "%s is not a member of this cluster: the cluster's corosync.conf (version %d) does not list it. The node was removed but is still running: shut it down, reinstall it, or remove it from the inventory"
                    .formatted(node, version);
        }
    }

    /** A member whose corosync reported a vote count. */
    public record RespondingMember(String node, MemberState state, Quorum count) {

        /** The node ids that it sees in its partition. */
        public Set<Integer> sees() {
            Set<Integer> ids = new TreeSet<>();
            count.members().stream().map(Quorum.Voter::id).filter(id -> id != 0).forEach(ids::add);
            return ids;
        }

        /** Returns the member's running configuration, or its file if that is unknown. */
        public Optional<CorosyncConf> conf() {
            return state.settings() instanceof Reading.Known(var settings)
                    ? Optional.of(settings.conf())
                    : state.membership().corosync();
        }

        /** Returns the votes in the member's configuration. */
        public OptionalInt configured() {
            return conf().map(conf -> OptionalInt.of(conf.votes())).orElseGet(OptionalInt::empty);
        }

        /**
         * Returns the fewest votes that corosync expects unless they were lowered manually. Excludes the QDevice: after
         * a start, corosync expects only the members' votes until more are present at once (votequorum_readconfig,
         * recalculate_quorum).
         */
        private static int leastExpected(CorosyncConf conf) {
            return conf.expectedVotes().orElse(QuorumOptions.memberVotes(conf));
        }

        /** last_man_standing and allow_downscale lower and raise the expected votes automatically. */
        private boolean isLoweredManually() {
            boolean isAutomatic =
                    count.flags().contains("LastManStanding") || count.flags().contains("AllowDownscale");
            return !isAutomatic
                    && conf().filter(conf -> count.expected() < leastExpected(conf))
                            .isPresent();
        }

        /** The names of the configured members that it does not see. */
        public List<String> absent() {
            return conf().stream()
                    .flatMap(conf -> conf.nodes().stream())
                    .filter(node -> !sees().contains(node.id()))
                    .map(CorosyncConf.ConfNode::name)
                    .toList();
        }

        /**
         * Whether a QDevice with votes is configured but this member does not receive them; each member counts
         * separately.
         */
        public boolean lacksDevice() {
            boolean hasVotingDevice = conf().flatMap(CorosyncConf::device)
                    .filter(device -> device.votes() > 0)
                    .isPresent();
            return hasVotingDevice && count.deviceVotes() == 0;
        }

        /** Returns the configured votes, or the expected votes if that is more. */
        public int wantedVotes() {
            return Math.max(configured().orElse(0), count.expected());
        }
    }

    /** A member that reported no quorum state, and why. */
    public record UnresponsiveMember(String node, String why) {}

    /** Members that see the same membership. */
    public record Partition(String ringId, Set<Integer> ids, List<RespondingMember> members) {
        public Partition {
            members = List.copyOf(members);
        }

        private static Partition of(List<RespondingMember> members) {
            RespondingMember first = members.getFirst();
            return new Partition(first.count().ringId(), first.sees(), members);
        }
    }

    /**
     * Which corosync.conf a member has.
     *
     * @param node the member
     * @param running what its corosync runs with
     * @param local {@code /etc/corosync/corosync.conf}, which corosync would start with; empty when it does not exist
     * @param shared {@code /etc/pve/corosync.conf}; empty when it does not exist
     */
    public record ConfigView(
            String node,
            Reading<CorosyncConf> running,
            Reading<Optional<Copy>> local,
            Reading<Optional<Copy>> shared) {}

    /** A parsed file and its text. */
    public record Copy(CorosyncConf conf, String text) {

        boolean sameAs(Copy other) {
            return text.strip().equals(other.text.strip());
        }
    }

    /**
     * A connection between two members that is down on one link.
     *
     * @param from the member that reports it
     * @param to the member that it cannot reach
     * @param link 0 to 7
     */
    public record DeadLink(String from, String to, int link) {

        /** Returns both members in sorted order. */
        public String between() {
            return from.compareTo(to) < 0 ? from + " and " + to : to + " and " + from;
        }
    }

    /**
     * Creates the cluster state without the runs of holdfast.
     *
     * @param queried the queried members in inventory order, including unreachable ones
     */
    public ClusterState(List<MemberView> queried) {
        this(queried, Map.of(), List.of());
    }

    /**
     * Creates the cluster state.
     *
     * @param reports what the members report about the runs of holdfast, by inventory name; empty to ignore those
     */
    public ClusterState(List<MemberView> queried, Map<String, MemberWork> reports, List<DepartedMember> departed) {
        this.departed = List.copyOf(departed);
        this.former = List.copyOf(FormerMembers.among(queried));
        this.queried = queried.stream()
                .filter(view -> former.stream().noneMatch(gone -> gone.node().equals(view.node())))
                .toList();
        this.responding = List.copyOf(responding(this.queried));
        List<MemberState> states = states().toList();
        this.names = Collections.unmodifiableMap(names(states));
        this.addresses = Collections.unmodifiableMap(addresses(states));
        this.work = reports.isEmpty() ? ClusterWork.NONE : ClusterWork.of(responding, reports);
    }

    /** Returns the queried members in inventory order, including unreachable ones. */
    public List<MemberView> queried() {
        return queried;
    }

    /** Returns the nodes that were removed from the cluster but still run; their responses are ignored. */
    public List<Former> former() {
        return former;
    }

    /** Returns the configured members that have left. Only a query that also reads standalone nodes finds them. */
    List<DepartedMember> departed() {
        return departed;
    }

    Optional<DepartedMember> departed(String name) {
        return departed.stream().filter(member -> member.name().equals(name)).findFirst();
    }

    /** Returns the members whose corosync reported a vote count. */
    public List<RespondingMember> responding() {
        return responding;
    }

    static List<RespondingMember> responding(List<MemberView> queried) {
        List<RespondingMember> responding = new ArrayList<>();
        for (MemberView view : queried) {
            if (view.state() instanceof Reading.Known(var state) && state.count() instanceof Reading.Known(var count)) {
                responding.add(new RespondingMember(view.node(), state, count));
            }
        }
        return responding;
    }

    /** Returns the queried members that reported no vote count. */
    public List<UnresponsiveMember> unresponsive() {
        List<UnresponsiveMember> unresponsive = new ArrayList<>();
        for (MemberView view : queried) {
            switch (view.state()) {
                case Reading.Unknown(var why) -> unresponsive.add(new UnresponsiveMember(view.node(), why));
                case Reading.Known(var state) -> {
                    if (state.count() instanceof Reading.Unknown(var why)) {
                        unresponsive.add(new UnresponsiveMember(view.node(), why));
                    }
                }
            }
        }
        return unresponsive;
    }

    /** Whether any responding member has quorum. */
    public boolean isQuorate() {
        return responding.stream().anyMatch(member -> member.count().quorate());
    }

    /** Returns the member that represents the cluster, preferring quorate members and then larger partitions. */
    public Optional<RespondingMember> referenceMember() {
        return referenceMember(responding);
    }

    static Optional<RespondingMember> referenceMember(List<RespondingMember> responding) {
        Comparator<RespondingMember> weight = Comparator.comparingInt(
                        (RespondingMember responder) -> responder.count().quorate() ? 1 : 0)
                .thenComparingInt(responder -> responder.count().total())
                .thenComparingInt(responder -> responder.state().settings().isKnown() ? 1 : 0);
        // On a tie, use the first.
        return responding.stream().reduce((best, next) -> weight.compare(next, best) > 0 ? next : best);
    }

    /**
     * Returns the votes of the reference member's partition, as counted by the member that needs the most. Members that
     * rejoined after a manual change may need more than the others until the next membership change.
     */
    public Reading<Votes> votes() {
        Optional<RespondingMember> reference = referenceMember();
        if (reference.isEmpty()) {
            return Reading.unknown("no member reported a corosync vote count");
        }
        return votesInPartitionOf(reference.get()).then(this::withDeviceMember);
    }

    private Reading<Votes> votesInPartitionOf(RespondingMember reference) {
        Quorum own = reference.count();
        List<Quorum> counts = responding.stream()
                .map(RespondingMember::count)
                .filter(count ->
                        count.quorate() == own.quorate() && count.ringId().equals(own.ringId()))
                .toList();
        int needed = counts.stream().mapToInt(Quorum::needed).max().orElse(0);
        int expected = counts.stream().mapToInt(Quorum::expected).max().orElse(0);
        boolean allAgree = counts.stream().allMatch(count -> count.needed() == needed && count.expected() == expected);
        return reference.state().votes().map(votes -> allAgree ? votes : votes.disputed(expected, needed));
    }

    /** Only a member itself knows all of its addresses. */
    private Reading<Votes> withDeviceMember(Votes votes) {
        if (votes.device().isEmpty() || votes.deviceMember().isPresent()) {
            return Reading.known(votes);
        }
        for (MemberState state : states().toList()) {
            if (state.servesDevice().orElse(false)) {
                return Reading.known(votes.withDeviceOn(Optional.of(state.name())));
            }
        }
        for (MemberState state : states().toList()) {
            if (state.servesDevice() instanceof Reading.Unknown(var why)) {
                return new Reading.Unknown<>(why);
            }
        }
        return Reading.known(votes);
    }

    /** Returns the member that runs the server of the cluster's own QDevice. */
    public Optional<String> deviceMember() {
        return votes().toOptional().flatMap(Votes::deviceMember);
    }

    /** Returns the partitions among the responding members; a healthy cluster has one. */
    public List<Partition> partitions() {
        Map<String, List<RespondingMember>> byMembership = new LinkedHashMap<>();
        for (RespondingMember responder : responding()) {
            byMembership
                    .computeIfAbsent(responder.count().ringId() + " " + responder.sees(), _ -> new ArrayList<>())
                    .add(responder);
        }
        return byMembership.values().stream().map(Partition::of).toList();
    }

    /** Describes what the members of a partition see. */
    public String describe(Partition partition) {
        String members =
                partition.members().stream().map(RespondingMember::node).collect(Collectors.joining(", "));
        String verb = Plural.of(partition.members().size(), "sees", "see");
        String seen = partition.ids().stream().map(this::nameOf).collect(Collectors.joining(", "));
        return "%s %s %s (ring %s)".formatted(members, verb, seen, partition.ringId());
    }

    /** Returns the members whose expected votes were lowered manually. */
    public List<RespondingMember> lowered() {
        return responding.stream().filter(RespondingMember::isLoweredManually).toList();
    }

    /** Returns the name of every configured member by ID, according to the responding members. */
    public Map<Integer, String> names() {
        return names;
    }

    private static Map<Integer, String> names(List<MemberState> states) {
        List<CorosyncConf> configurations = new ArrayList<>();
        for (MemberState state : states) {
            state.settings().ifKnown(settings -> configurations.add(settings.conf()));
            state.membership().corosync().ifPresent(configurations::add);
        }
        Map<Integer, String> names = new LinkedHashMap<>();
        for (CorosyncConf conf : configurations) {
            conf.nodes().forEach(node -> names.putIfAbsent(node.id(), node.name()));
        }
        return names;
    }

    String nameOf(int id) {
        return names.getOrDefault(id, "node " + id);
    }

    /** Lists the names of members in the order of their IDs. */
    String namesOf(Set<Integer> ids) {
        return ids.stream().sorted().map(this::nameOf).collect(Collectors.joining(", "));
    }

    /** Whether the member with this name has one of these IDs. */
    boolean isAmong(String node, Set<Integer> ids) {
        return idOf(node).stream().anyMatch(ids::contains);
    }

    /** The addresses of every configured member, by its name in lower case. */
    public Map<String, Set<String>> addresses() {
        return addresses;
    }

    private static Map<String, Set<String>> addresses(List<MemberState> states) {
        Map<String, Set<String>> addresses = new LinkedHashMap<>();
        Function<String, Set<String>> addressesOf =
                name -> addresses.computeIfAbsent(name.toLowerCase(Locale.ROOT), _ -> new LinkedHashSet<>());
        for (MemberState state : states) {
            Membership membership = state.membership();
            for (CorosyncConf.ConfNode node :
                    membership.corosync().map(CorosyncConf::nodes).orElse(List.of())) {
                addressesOf.apply(node.name()).addAll(node.addresses());
            }
            if (membership.members() instanceof Reading.Known(var members)) {
                members.nodes().forEach((name, node) -> {
                    Set<String> known = addressesOf.apply(name);
                    node.ip().ifPresent(known::add);
                });
            }
        }
        return addresses;
    }

    private Set<String> addressesOf(String member) {
        return addresses.getOrDefault(member.toLowerCase(Locale.ROOT), Set.of());
    }

    /** Whether a member is in the partition of the reference member. */
    boolean isPresent(String node) {
        OptionalInt id = idOf(node);
        return id.isPresent()
                && referenceMember()
                        .filter(member -> member.sees().contains(id.getAsInt()))
                        .isPresent();
    }

    /** Returns the address at which the other members log in to one: that of its host name, or else of its first link. */
    String loginAddress(String node) {
        OptionalInt id = idOf(node);
        String name = id.isPresent() ? nameOf(id.getAsInt()) : node;
        return states().flatMap(state -> hostAddress(name, state).stream())
                .findFirst()
                .or(() -> addressesOf(name).stream().findFirst())
                .orElse(name);
    }

    /** Returns the address of a member's host name, as another member reports it. */
    private static Optional<String> hostAddress(String name, MemberState reporter) {
        return reporter.membership()
                .members()
                .toOptional()
                .map(members -> members.nodes().get(name))
                .flatMap(Membership.MemberNode::ip);
    }

    /** Returns the member with this ID, if it was queried. */
    public Optional<MemberView> queried(int id) {
        String name = names().getOrDefault(id, "");
        return queried.stream()
                .filter(view -> view.name().orElse(view.node()).equalsIgnoreCase(name))
                .findFirst();
    }

    /**
     * Returns the ID of the member with this node name, inventory name (with or without a domain) or address. The
     * inventory name takes precedence.
     */
    public OptionalInt idOf(String name) {
        String host = queried.stream()
                .filter(view -> view.isCalled(name))
                .flatMap(view -> view.name().stream())
                .findFirst()
                .orElse(name);
        OptionalInt byName = idOfMember(host);
        boolean isShortName = !host.contains(".") && !host.contains(":");
        if (byName.isPresent() || isShortName) {
            return byName;
        }
        OptionalInt byAddress = uniqueId(member -> addressesOf(member).contains(host));
        // The first octet of an address is not a name.
        boolean isIpv4Address = host.matches("[0-9.]+");
        if (byAddress.isPresent() || isIpv4Address) {
            return byAddress;
        }
        String withoutDomain = host.replaceFirst("\\..*", "");
        return idOfMember(withoutDomain);
    }

    /** Unlike {@link #idOf}, it accepts only the name in the cluster, which can be another member's inventory name. */
    OptionalInt idOfMember(String name) {
        return uniqueId(name::equalsIgnoreCase);
    }

    private OptionalInt uniqueId(Predicate<String> wanted) {
        int[] ids = names.entrySet().stream()
                .filter(entry -> wanted.test(entry.getValue()))
                .mapToInt(Map.Entry::getKey)
                .toArray();
        return ids.length == 1 ? OptionalInt.of(ids[0]) : OptionalInt.empty();
    }

    /** Returns the corosync.conf of each responding member. */
    public List<ConfigView> configs() {
        List<ConfigView> views = new ArrayList<>();
        for (MemberView view : queried) {
            if (view.state() instanceof Reading.Known(var state)) {
                Reading<CorosyncConf> running = state.settings().map(RunningCorosync.Settings::conf);
                Reading<Optional<Copy>> local =
                        copy(StartingMember.LOCAL_FILE, state.membership().corosyncText());
                Reading<Optional<String>> sharedText = state.files().then(ClusterFiles::corosyncConf);
                Reading<Optional<Copy>> shared = sharedText.then(text -> copy(StartingMember.SHARED_FILE, text));
                views.add(new ConfigView(view.node(), running, local, shared));
            }
        }
        return views;
    }

    private static Reading<Optional<Copy>> copy(String file, Optional<String> text) {
        try {
            return Reading.known(text.map(known -> new Copy(CorosyncConf.parse(known), known)));
        } catch (IllegalArgumentException e) {
            return new Reading.Unknown<>(file + ": " + e.getMessage());
        }
    }

    /**
     * Describes each difference between the members' running or stored configurations. Empty if all readable ones
     * agree.
     *
     * @param without the IDs of members to ignore
     */
    public List<String> divergences(Set<Integer> without) {
        return ConfigDifferences.describe(configs().stream()
                .filter(view -> !isAmong(view.node(), without))
                .toList());
    }

    /**
     * Returns how many more votes can be lost, by the most conservative count among the members with the same quorum
     * state as this one. The votes of a QDevice on a member are not spare, because they are lost with that member.
     *
     * @param without the IDs of members to ignore
     */
    public int margin(RespondingMember responder, Set<Integer> without) {
        boolean deviceOnMember = deviceMember().isPresent();
        return responding.stream()
                .filter(other -> other.count().quorate() == responder.count().quorate())
                .filter(other -> !isAmong(other.node(), without))
                .mapToInt(other -> margin(other.count(), deviceOnMember))
                .min()
                .orElse(margin(responder.count(), deviceOnMember));
    }

    /** Returns the spare votes in one member's count; negative only without quorum. */
    public static int margin(Quorum count, boolean deviceOnMember) {
        if (!deviceOnMember || count.margin() <= 0) {
            return count.margin();
        }
        return Math.max(0, count.margin() - count.deviceVotes());
    }

    /** The members whose corosync counts fewer votes than are configured, or than it expects. */
    public List<RespondingMember> incomplete() {
        return responding().stream()
                .filter(responder -> responder.count().total() < responder.wantedVotes())
                .toList();
    }

    /**
     * Whether every member that corosync counts as present has responded, so that there is no need to wait for the
     * others.
     */
    public boolean haveAllPresentResponded() {
        Set<Integer> respondingIds = respondingIds();
        return !respondingIds.isEmpty() && respondingIds.containsAll(seenIds());
    }

    private Set<Integer> respondingIds() {
        Set<Integer> ids = new TreeSet<>();
        for (RespondingMember member : responding) {
            idOf(member.node()).ifPresent(ids::add);
        }
        return ids;
    }

    /** Returns the members that at least one responding member sees in its partition. */
    private Set<Integer> seenIds() {
        return responding.stream().flatMap(member -> member.sees().stream()).collect(Collectors.toSet());
    }

    /** Returns the configured members that no responding member sees: they are down or in a separate partition. */
    public List<String> unseen() {
        Set<Integer> seen = seenIds();
        return names().entrySet().stream()
                .filter(entry -> !seen.contains(entry.getKey()))
                .map(Map.Entry::getValue)
                .toList();
    }

    /** The members that still vote, or vote again, while they are about to shut down, shutting down or booting, by id. */
    public Map<Integer, SystemState> inTransition() {
        Map<Integer, SystemState> states = new TreeMap<>();
        for (int id : referenceMember().map(RespondingMember::sees).orElse(Set.of())) {
            queried(id)
                    .flatMap(view -> view.state().then(MemberState::system).toOptional())
                    .filter(state -> state != SystemState.RUNNING)
                    .ifPresent(state -> states.put(id, state));
        }
        return states;
    }

    public ClusterWork work() {
        return work;
    }

    /** The members whose vote a run of holdfast puts at risk, whether they were queried or not. */
    public Set<Integer> beingChanged() {
        Set<Integer> ids = new TreeSet<>();
        for (RunActivity activity : work.activities()) {
            Optional<String> member = activity.member().orElse(Optional.empty());
            if (member.isPresent()) {
                idOfMember(member.get()).ifPresent(ids::add);
            }
        }
        return ids;
    }

    /** The members that must not be relied on when another one is taken down, even if they still vote. */
    public Set<Integer> countedAsAbsent() {
        Set<Integer> ids = beingChanged();
        ids.addAll(inTransition().keySet());
        return ids;
    }

    /** Returns the members whose links reach none of the other members. */
    public List<RespondingMember> isolated() {
        return responding.stream()
                .filter(member -> linkStates(member.state()).matches(LinkStates::isolated))
                .toList();
    }

    private static Reading<LinkStates> linkStates(MemberState member) {
        return member.corosync().then(RunningCorosync::links);
    }

    /** Returns the links reported down to members that are up: counted by corosync, or responding to this run. */
    public List<DeadLink> deadLinks() {
        Set<Integer> respondingIds = respondingIds();
        List<DeadLink> dead = new ArrayList<>();
        for (RespondingMember member : responding) {
            Set<Integer> up = new TreeSet<>(member.sees());
            up.addAll(respondingIds);
            dead.addAll(deadLinks(member.state(), up));
        }
        return dead;
    }

    private List<DeadLink> deadLinks(MemberState member, Set<Integer> up) {
        List<DeadLink> dead = new ArrayList<>();
        List<LinkStates.Link> links = linkStates(member).map(LinkStates::links).orElse(List.of());
        for (LinkStates.Link link : links) {
            for (int peer : link.peers().keySet()) {
                if (up.contains(peer) && !link.reaches(peer)) {
                    dead.add(new DeadLink(member.name(), nameOf(peer), link.number()));
                }
            }
        }
        return dead;
    }

    /** Returns all guests of the cluster, from the first member that can report them. */
    public Reading<List<Guest>> guests() {
        return fromBestMember(ClusterFiles::guests);
    }

    /** Returns the text of {@code /etc/pve/corosync.conf}, which is the same on all quorate members. Without them, it is the newest one. */
    Reading<Optional<String>> sharedText() {
        Reading<Optional<String>> best = fromBestMember(ClusterFiles::corosyncConf);
        if (isQuorate()) {
            return best;
        }
        for (MemberState state : states().toList()) {
            Reading<Optional<String>> own = state.files().then(ClusterFiles::corosyncConf);
            if (version(own) > version(best)) {
                best = own;
            }
        }
        return best;
    }

    private static long version(Reading<Optional<String>> file) {
        return CorosyncConf.versionOf(file.orElse(Optional.empty()).orElse(""));
    }

    /** Returns the HA state, from the first member that can report it. */
    public Reading<HighAvailability> highAvailability() {
        return fromBestMember(ClusterFiles::highAvailability);
    }

    /** Returns the first known value, or else the last error. */
    private <T> Reading<T> fromBestMember(Function<ClusterFiles, Reading<T>> part) {
        Reading<T> last = Reading.unknown("no member could be queried");
        for (MemberState state : quorateStatesFirst()) {
            last = state.files().then(part);
            if (last.isKnown()) {
                return last;
            }
        }
        return last;
    }

    /** Starts with the reference member and the quorate ones, because the files of an isolated member are stale. */
    private List<MemberState> quorateStatesFirst() {
        Stream<RespondingMember> quorate =
                responding.stream().filter(member -> member.count().quorate());
        Stream<RespondingMember> preferred = Stream.concat(referenceMember().stream(), quorate);
        return Stream.concat(preferred.map(RespondingMember::state), states()).toList();
    }

    private Stream<MemberState> states() {
        return queried.stream().flatMap(view -> view.state().stream());
    }
}
