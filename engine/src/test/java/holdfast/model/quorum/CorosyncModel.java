package holdfast.model.quorum;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A slow reference model of corosync 3.1's votequorum and of qnetd. Each node is a state machine that receives the
 * other nodes' messages one at a time, in totem order. It is independent of {@link Votes} and its shortcuts.
 *
 * <p>Features that Proxmox VE users do not encounter are omitted: {@code allow_downscale},
 * {@code expected_votes_tracking} and configuration changes at run time.
 */
final class CorosyncModel {

    /** Which half keeps quorum in a tie. */
    enum Breaker {
        NONE,
        LOWEST,
        HIGHEST,
        LIST
    }

    /** The configuration, which is the same on all nodes. */
    record Setup(
            Map<Integer, Integer> votes,
            boolean twoNode,
            Optional<Boolean> waitForAll,
            boolean lastManStanding,
            Breaker breaker,
            List<Integer> breakerList,
            Optional<Device> device) {

        Setup {
            votes = new TreeMap<>(votes);
            breakerList = List.copyOf(breakerList);
        }

        int sum() {
            int sum = 0;
            for (int one : votes.values()) {
                sum += one;
            }
            return sum;
        }

        /** Whether corosync starts with this configuration (votequorum_readconfig). */
        boolean accepted() {
            if (device.isPresent() && (twoNode || lastManStanding || breakerInEffect() != Breaker.NONE)) {
                return false;
            }
            return !(breaker != Breaker.NONE && sum() % 2 == 1 && !waits() && lastManStanding);
        }

        boolean waits() {
            return waitForAll.orElse(twoNode);
        }

        /** A cluster with an odd number of votes has a tie-breaker only with wait_for_all. */
        Breaker breakerInEffect() {
            return sum() % 2 == 1 && !waits() ? Breaker.NONE : breaker;
        }

        /** The tie-breaker overrides two_node. */
        boolean twoNodeInEffect() {
            return twoNode && breaker == Breaker.NONE;
        }
    }

    /**
     * The QDevice.
     *
     * @param votes its number of votes
     * @param lms whether the algorithm is lms instead of ffsplit
     * @param registered the nodes where its client runs
     * @param connected the registered nodes whose client reaches qnetd
     * @param masterWins whether its vote alone is enough
     */
    record Device(int votes, boolean lms, Set<Integer> registered, Set<Integer> connected, boolean masterWins) {
        Device {
            registered = Set.copyOf(registered);
            connected = Set.copyOf(connected);
        }
    }

    /** The state that a node announces. */
    private record NodeInfo(
            int from,
            int votes,
            int expected,
            boolean quorate,
            boolean waiting,
            boolean first,
            boolean castsDevice,
            boolean master) {}

    /** A node's view of another node or of itself. */
    private static final class Known {
        boolean member;
        int votes;
        int expected;
        boolean quorate;
        boolean waiting;
        boolean first;
        boolean castsDevice;
        boolean master;
    }

    /** One corosync instance. */
    final class Node {
        final int id;
        private final Map<Integer, Known> known = new TreeMap<>();
        private final Known us;
        Set<Integer> membership = Set.of();
        Set<Integer> membershipBefore = Set.of();
        boolean quorate;
        boolean waiting;
        boolean first = true;
        boolean lastManStanding;
        boolean windowOpen;
        int quorum;
        int lowest = -1;
        int highest = -1;

        Node(int id) {
            this.id = id;
            waiting = setup.waits();
            lastManStanding = setup.lastManStanding();
            us = new Known();
            us.member = true;
            us.votes = setup.votes().getOrDefault(id, 0);
            us.expected = setup.sum();
            known.put(id, us);
        }

        // Loops instead of streams: the properties call these methods millions of times.
        private List<Known> members() {
            List<Known> members = new ArrayList<>();
            for (Known one : known.values()) {
                if (one.member) {
                    members.add(one);
                }
            }
            return members;
        }

        private NavigableSet<Integer> memberIds() {
            NavigableSet<Integer> ids = new TreeSet<>();
            known.forEach((node, one) -> {
                if (one.member) {
                    ids.add(node);
                }
            });
            return ids;
        }

        /** Handles a membership change (votequorum_sync_init). */
        private void enter(Set<Integer> now) {
            if (now.size() > 1) {
                first = false;
            }
            boolean memberLeft = false;
            for (int old : membership) {
                if (!now.contains(old)) {
                    memberLeft = true;
                    if (known.containsKey(old)) {
                        known.get(old).member = false;
                    }
                }
            }
            if (lastManStanding) {
                boolean majority = now.size() >= quorum && memberLeft;
                boolean lowIsHere = now.size() <= quorum
                        && setup.breakerInEffect() != Breaker.NONE
                        && memberIds().contains(lowest);
                if (majority || lowIsHere) {
                    windowOpen = true;
                }
            }
            membershipBefore = membership;
            membership = Set.copyOf(now);
        }

        private NodeInfo nodeInfo() {
            return new NodeInfo(id, us.votes, us.expected, quorate, waiting, first, us.castsDevice, us.master);
        }

        /** Handles a node's announcement (message_handler_req_exec_votequorum_nodeinfo). */
        private void receive(NodeInfo info) {
            boolean unknown = !known.containsKey(info.from());
            Known node = known.computeIfAbsent(info.from(), key -> new Known());
            int votesBefore = node.votes;
            int expectedBefore = node.expected;
            boolean memberBefore = node.member;
            boolean flagsDiffer = node.quorate != info.quorate()
                    || node.waiting != info.waiting()
                    || node.first != info.first()
                    || node.castsDevice != info.castsDevice()
                    || node.master != info.master();
            node.votes = info.votes();
            node.member = true;
            node.quorate = info.quorate();
            node.waiting = info.waiting();
            node.first = info.first();
            node.castsDevice = info.castsDevice();
            node.master = info.master();
            boolean mayShrink = false;
            if (!quorate && info.quorate()) {
                mayShrink = true;
                us.expected = info.expected();
            }
            node.expected = info.quorate() ? info.expected() : us.expected;
            if (lastManStanding && node.votes > 1) {
                lastManStanding = false;
                windowOpen = false;
            }
            if (unknown
                    || info.from() == id
                    || info.first()
                    || votesBefore != node.votes
                    || expectedBefore != node.expected
                    || flagsDiffer
                    || !memberBefore) {
                count(mayShrink, false);
            }
            if (setup.waits() && !info.waiting() && info.quorate()) {
                waiting = false;
            }
        }

        /** Recalculates quorum (recalculate_quorum). */
        private void count(boolean mayShrink, boolean byMembers) {
            int deviceVotes = setup.device().map(Device::votes).orElse(0);
            List<Known> members = members();
            int allVotes = votesOf(members) + deviceVotes;
            int memberCount = byMembers ? members.size() + (deviceVotes > 0 ? 1 : 0) : 0;
            us.expected = Math.max(us.expected, allVotes);
            quorum = needed(members, mayShrink, memberCount);
            if (memberCount > 0) {
                members.forEach(one -> one.expected = memberCount);
            }
            decide(total(members));
        }

        private static int votesOf(List<Known> members) {
            int votes = 0;
            for (Known one : members) {
                votes += one.votes;
            }
            return votes;
        }

        int total() {
            return total(members());
        }

        private int total(List<Known> members) {
            return votesOf(members)
                    + (us.castsDevice ? setup.device().map(Device::votes).orElse(0) : 0);
        }

        int expected() {
            return us.expected;
        }

        /** calculate_quorum: a majority of both the expected votes and the present votes. */
        private int needed(List<Known> members, boolean mayShrink, int forced) {
            int highestExpected = 0;
            for (Known one : members) {
                highestExpected = Math.max(highestExpected, one.expected);
            }
            int result = Math.max((forced > 0 ? forced : highestExpected) / 2 + 1, total(members) / 2 + 1);
            if (!mayShrink) {
                result = Math.max(result, quorum);
            }
            int memberCount = members.size() + (us.castsDevice ? 1 : 0);
            return setup.twoNodeInEffect() && memberCount <= 2 ? 1 : result;
        }

        /** are_we_quorate. */
        private void decide(int total) {
            if (setup.waits() && waiting) {
                if (total != us.expected) {
                    return;
                }
                waiting = false;
            }
            boolean enough = total >= quorum;
            if (enough) {
                NavigableSet<Integer> ids = memberIds();
                lowest = ids.isEmpty() ? id : ids.first();
                highest = ids.isEmpty() ? id : ids.last();
            }
            if (total == us.expected / 2
                    && setup.breakerInEffect() != Breaker.NONE
                    && membershipBefore.size() - membership.size() < quorum
                    && breaksTheTie()) {
                enough = true;
            }
            if (!enough && us.master && members().stream().anyMatch(one -> one.master && one.castsDevice)) {
                enough = true;
            }
            quorate = enough;
            us.quorate = enough;
            if (setup.waits()) {
                waiting = !enough;
            }
        }

        private boolean breaksTheTie() {
            return switch (setup.breakerInEffect()) {
                case NONE -> false;
                case LOWEST -> memberIds().contains(lowest);
                case HIGHEST -> memberIds().contains(highest);
                case LIST -> {
                    List<Integer> earlier = new ArrayList<>();
                    for (int candidate : setup.breakerList()) {
                        if (membership.contains(candidate)) {
                            yield earlier.stream().noneMatch(membershipBefore::contains);
                        }
                        earlier.add(candidate);
                    }
                    yield false;
                }
            };
        }

        /** Whether corosync accepts this value from {@code pvecm expected}. */
        private boolean acceptsExpected(int votes) {
            int result = needed(members(), true, votes);
            return votes >= total() && !(quorate && result > total());
        }

        private void expect(int votes) {
            members().forEach(one -> one.expected = votes);
            count(true, false);
        }

        /** Handles the expiry of the last_man_standing window. */
        private void windowPasses() {
            if (windowOpen) {
                windowOpen = false;
                if (quorate) {
                    count(true, true);
                }
            }
        }
    }

    private final Setup setup;
    private final Map<Integer, Node> up = new TreeMap<>();

    CorosyncModel(Setup setup) {
        this.setup = setup;
    }

    Setup setup() {
        return setup;
    }

    /** Returns the running nodes. They form one partition, because lost nodes are powered off. */
    Collection<Node> nodes() {
        return up.values();
    }

    Set<Integer> ids() {
        return Set.copyOf(up.keySet());
    }

    boolean allQuorate() {
        return !up.isEmpty() && up.values().stream().allMatch(node -> node.quorate);
    }

    /** Starts these nodes. Each starts alone and then joins the others. */
    void start(Set<Integer> ids) {
        for (int id : new TreeSet<>(ids)) {
            if (!up.containsKey(id)) {
                Node node = new Node(id);
                setup.device()
                        .filter(device -> device.registered().contains(id))
                        .ifPresent(device -> node.us.master = device.masterWins());
                // The QDevice client connects only after the node has joined its peers.
                synchronize(List.of(node), Set.of(id), false);
                up.put(id, node);
            }
        }
        synchronize(List.copyOf(up.values()), ids(), true);
    }

    /** Powers off these nodes simultaneously. */
    void lose(Set<Integer> ids) {
        if (up.keySet().removeAll(ids)) {
            synchronize(List.copyOf(up.values()), ids(), true);
        }
    }

    /** Lets time pass without a change. */
    void settle() {
        up.values().forEach(Node::windowPasses);
    }

    /** Runs {@code pvecm expected}; has no effect if corosync rejects the value. */
    void expect(int votes) {
        if (!up.isEmpty() && up.values().iterator().next().acceptsExpected(votes)) {
            up.values().forEach(node -> node.expect(votes));
        }
    }

    private void synchronize(List<Node> members, Set<Integer> ids, boolean withDevice) {
        members.forEach(node -> node.enter(ids));
        List<NodeInfo> words = members.stream().map(Node::nodeInfo).toList();
        words.forEach(word -> members.forEach(node -> node.receive(word)));
        for (Node node : members) {
            boolean cast = withDevice && qnetdVotesFor(node.id, ids);
            if (cast != node.us.castsDevice) {
                node.us.castsDevice = cast;
                NodeInfo word = node.nodeInfo();
                members.forEach(other -> other.receive(word));
            }
        }
        members.forEach(node -> node.count(false, false));
    }

    /** Whether qnetd gives its votes to a node in the only partition that it can still reach. */
    private boolean qnetdVotesFor(int id, Set<Integer> membership) {
        Optional<Device> device = setup.device();
        if (device.isEmpty() || !device.get().connected().contains(id)) {
            return false;
        }
        // With a single partition, qnetd's lms algorithm gives its votes and leaves the decision to votequorum.
        if (device.get().lms()) {
            return true;
        }
        // The other half has no live client, so it has the lower score.
        int all = setup.votes().size();
        return membership.size() > all / 2 || (all % 2 == 0 && membership.size() == all / 2);
    }

    /** Returns an independent copy in the same state. */
    CorosyncModel copy() {
        CorosyncModel copy = new CorosyncModel(setup);
        up.forEach((id, node) -> {
            Node twin = copy.new Node(id);
            node.known.forEach((other, one) -> {
                Known copied = twin.known.computeIfAbsent(other, key -> new Known());
                copied.member = one.member;
                copied.votes = one.votes;
                copied.expected = one.expected;
                copied.quorate = one.quorate;
                copied.waiting = one.waiting;
                copied.first = one.first;
                copied.castsDevice = one.castsDevice;
                copied.master = one.master;
            });
            twin.membership = node.membership;
            twin.membershipBefore = node.membershipBefore;
            twin.quorate = node.quorate;
            twin.waiting = node.waiting;
            twin.first = node.first;
            twin.lastManStanding = node.lastManStanding;
            twin.windowOpen = node.windowOpen;
            twin.quorum = node.quorum;
            twin.lowest = node.lowest;
            twin.highest = node.highest;
            copy.up.put(id, twin);
        });
        return copy;
    }

    /** Whether all nodes agree on the counts. Members that rejoined after a manual change may not. */
    boolean agreed() {
        return up.values().stream()
                        .map(node -> List.of(
                                node.quorate,
                                node.quorum,
                                node.expected(),
                                node.lowest,
                                node.highest,
                                node.lastManStanding,
                                node.us.castsDevice,
                                node.us.master))
                        .distinct()
                        .count()
                == 1;
    }

    /** Whether last_man_standing is about to recalculate. corosync's tools do not show this. */
    boolean windowIsOpen() {
        return up.values().stream().anyMatch(node -> node.windowOpen);
    }

    // ------------------------------------------------------------------ as holdfast reads it

    /** Returns the state of the member with the most votes, as corosync's tools would report it. */
    Votes votes() {
        Votes votes = representativeVotes();
        int needed = up.values().stream()
                .filter(node -> node.quorate == votes.quorate())
                .mapToInt(node -> node.quorum)
                .max()
                .orElse(0);
        int expected = up.values().stream()
                .filter(node -> node.quorate == votes.quorate())
                .mapToInt(Node::expected)
                .max()
                .orElse(0);
        boolean same = up.values().stream()
                .filter(node -> node.quorate == votes.quorate())
                .allMatch(node -> node.quorum == needed && node.expected() == expected);
        return same ? votes : votes.disputed(expected, needed);
    }

    private Votes representativeVotes() {
        Node representative = up.values().stream()
                .max(Comparator.comparing((Node node) -> node.quorate)
                        .thenComparingInt(Node::total)
                        .thenComparingInt(node -> -node.id))
                .orElseThrow();
        List<Votes.Voter> voters = new ArrayList<>();
        setup.votes().forEach((id, votes) -> {
            Node node = up.get(id);
            voters.add(new Votes.Voter(
                    id,
                    "n" + id,
                    votes,
                    node != null,
                    node != null && node.us.castsDevice,
                    node != null && node.us.master));
        });
        return new Votes(
                voters,
                setup.device()
                        .map(device -> new Votes.Device(
                                device.votes(), device.lms() ? Votes.Algorithm.LMS : Votes.Algorithm.FFSPLIT)),
                representative.quorate,
                representative.expected(),
                representative.quorum,
                new Votes.Rules(
                        setup.twoNodeInEffect(),
                        setup.waits(),
                        representative.lastManStanding,
                        10_000,
                        switch (setup.breakerInEffect()) {
                            case NONE -> new Votes.TieBreaker.None();
                            case LOWEST ->
                                new Votes.TieBreaker.Lowest(
                                        representative.lowest < 0
                                                ? new TreeSet<>(up.keySet()).first()
                                                : representative.lowest);
                            case HIGHEST ->
                                new Votes.TieBreaker.Highest(
                                        representative.highest < 0
                                                ? new TreeSet<>(up.keySet()).last()
                                                : representative.highest);
                            case LIST -> new Votes.TieBreaker.Listed(setup.breakerList());
                        }));
    }

    /** Whether quorum survives losing these nodes one at a time, in any order, with time to settle after each. */
    boolean survivesOneByOne(Set<Integer> lost) {
        Set<Integer> going = new HashSet<>(lost);
        going.retainAll(up.keySet());
        for (int id : going) {
            CorosyncModel next = copy();
            next.lose(Set.of(id));
            next.settle();
            Set<Integer> rest = new HashSet<>(going);
            rest.remove(id);
            if (!next.allQuorate() || !next.survivesOneByOne(rest)) {
                return false;
            }
        }
        return true;
    }
}
