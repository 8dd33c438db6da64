package holdfast.model.quorum;

import holdfast.base.text.Plural;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The votes of one partition, and how votequorum would handle a loss. Follows corosync 3.1 (exec/votequorum.c,
 * votequorum(5)) and qnetd (qnetd-algo-ffsplit.c, qnetd-algo-lms.c).
 *
 * <p>For example, four members and an ffsplit QDevice have five votes, of which three are needed. {@link #without} two
 * members, the other two are half of the members, so the QDevice votes for them, and quorum remains. Without three, the
 * last member does not get that vote. If the QDevice's server runs on one of the lost members, its vote is lost too, so
 * losing two members already ends the quorum.
 *
 * @param voters every configured member, present or not
 * @param device the QDevice; empty if none is configured
 * @param quorate whether corosync reports quorum now
 * @param expected the votes that corosync expects now
 * @param needed the votes required for quorum; does not decrease when members are lost
 * @param rules the votequorum options
 */
public record Votes(
        List<Voter> voters, Optional<Device> device, boolean quorate, int expected, int needed, Rules rules) {

    /**
     * A configured member.
     *
     * @param id the corosync node ID
     * @param name its name in corosync.conf
     * @param votes its votes
     * @param present whether it is in this partition
     * @param deviceVote whether it counts the QDevice's votes now: registered, alive and voting ({@code A,V})
     * @param masterWins whether the QDevice alone gives it quorum ({@code MW})
     */
    public record Voter(int id, String name, int votes, boolean present, boolean deviceVote, boolean masterWins) {}

    /**
     * The QDevice.
     *
     * @param votes its votes, in addition to the members'
     * @param member the member that runs its server, and with which its votes are lost
     */
    public record Device(int votes, Algorithm algorithm, Optional<String> member) {

        /** Creates a QDevice outside the cluster. */
        public Device(int votes, Algorithm algorithm) {
            this(votes, algorithm, Optional.empty());
        }
    }

    /** How qnetd decides which partition gets the QDevice's votes. */
    public enum Algorithm {
        /** One vote, for the larger partition or one of two halves. */
        FFSPLIT,
        /** One vote fewer than there are members, for the last member that qnetd sees. */
        LMS,
        /** An unknown algorithm; its votes are not relied on. */
        OTHER;

        /** Parses the value of {@code quorum.device.net.algorithm}. */
        public static Algorithm of(String text) {
            return switch (text) {
                case "ffsplit" -> FFSPLIT;
                case "lms" -> LMS;
                default -> OTHER;
            };
        }
    }

    /** Which half keeps quorum after an even split ({@code auto_tie_breaker_node}). */
    public sealed interface TieBreaker {
        /** None: half is not enough. */
        record None() implements TieBreaker {}

        /**
         * The lowest ID wins.
         *
         * @param id the lowest member ID when the partition was last quorate
         */
        record Lowest(int id) implements TieBreaker {}

        /**
         * The highest ID wins.
         *
         * @param id the highest member ID when the partition was last quorate
         */
        record Highest(int id) implements TieBreaker {}

        /**
         * A listed ID wins.
         *
         * @param ids the first of these that was present decides
         */
        record Listed(List<Integer> ids) implements TieBreaker {
            public Listed {
                ids = List.copyOf(ids);
            }
        }
    }

    /**
     * The votequorum options.
     *
     * @param twoNode one of two members is enough
     * @param waitForAll after quorum is lost, all members must be seen once
     * @param lastManStanding the expected votes decrease some time after each loss
     * @param windowMillis the delay before they decrease
     * @param tieBreaker which half keeps quorum
     */
    public record Rules(
            boolean twoNode, boolean waitForAll, boolean lastManStanding, int windowMillis, TieBreaker tieBreaker) {

        /** What Proxmox VE configures. */
        public static final Rules NONE = new Rules(false, false, false, 10_000, new TieBreaker.None());
    }

    public Votes {
        voters = List.copyOf(voters);
    }

    /**
     * Returns a copy for a partition whose members count differently. Uses the most conservative count, and drops the
     * rules under which they could disagree about quorum.
     */
    Votes disputed(int mostExpected, int mostNeeded) {
        return new Votes(
                voters,
                device,
                quorate,
                mostExpected,
                mostNeeded,
                new Rules(rules.twoNode(), rules.waitForAll(), false, rules.windowMillis(), new TieBreaker.None()));
    }

    /** Returns a copy whose QDevice is lost with this member. */
    Votes withDeviceOn(Optional<String> member) {
        return new Votes(
                voters,
                device.map(known -> new Device(known.votes(), known.algorithm(), member)),
                quorate,
                expected,
                needed,
                rules);
    }

    /** Returns the member that runs the QDevice's server. */
    public Optional<String> deviceMember() {
        return device.flatMap(Device::member);
    }

    boolean servesDevice(Voter voter) {
        return deviceMember().filter(voter.name()::equalsIgnoreCase).isPresent();
    }

    /** Whether the cluster has a single member and no QDevice. */
    public boolean single() {
        return voters.size() == 1 && device.isEmpty();
    }

    /** Forecasts a loss for the remaining members. Losing the only member affects no other node. */
    Forecast forOthers(Set<Integer> lost) {
        return quorate && single()
                ? Forecast.keepingQuorum(0, needed, "this is the only member, so no other node depends on its vote")
                : without(lost);
    }

    /** The members of this partition. */
    public List<Voter> present() {
        return voters.stream().filter(Voter::present).toList();
    }

    /** The configured members that are not in it. */
    public List<Voter> absent() {
        return voters.stream().filter(voter -> !voter.present()).toList();
    }

    /** Returns the votes present, including the QDevice's if every member counts them. */
    public int total() {
        return memberVotes(present()) + deviceVotes(present());
    }

    /** Returns all configured votes, including the QDevice's. */
    public int configured() {
        return memberVotes(voters) + device.map(Device::votes).orElse(0);
    }

    /** Returns how many more votes can be lost; negative without quorum. */
    public int margin() {
        return total() - needed;
    }

    /**
     * A voter whose loss alone would break quorum.
     *
     * @param name the member's name, or {@code the QDevice}
     * @param votes its votes
     * @param because the vote count after its loss
     */
    public record CriticalVoter(String name, int votes, String because) {
        /** Its name and votes. */
        public String label() {
            return "%s (%s)".formatted(name, Plural.count(votes, "vote"));
        }
    }

    /** Returns the voters, including the QDevice, whose loss alone would break quorum; empty without quorum. */
    public List<CriticalVoter> criticalVoters() {
        List<CriticalVoter> criticalVoters = new ArrayList<>();
        if (!quorate) {
            return criticalVoters;
        }
        for (Voter voter : present()) {
            Forecast forecast = without(Set.of(voter.id()));
            if (!forecast.quorate()) {
                criticalVoters.add(new CriticalVoter(voter.name(), voter.votes(), forecast.because()));
            }
        }
        int own = memberVotes(present());
        if (total() > own && own < needed) {
            criticalVoters.add(
                    new CriticalVoter("the QDevice", deviceVotes(), describeRemaining(own, expected, needed)));
        }
        return criticalVoters;
    }

    /**
     * Forecasts the state if these members lost power and network now, all at once. Uncertain votes are not counted.
     *
     * @param lost member IDs; absent members have no effect
     */
    public Forecast without(Set<Integer> lost) {
        boolean countsDevice = present().stream().anyMatch(Voter::deviceVote);
        // The server votes even while corosync on its member is stopped, so an absent member counts too.
        boolean losesDevice = voters.stream().anyMatch(voter -> lost.contains(voter.id()) && servesDevice(voter));
        return countsDevice && losesDevice ? withoutMembersAndDevice(lost) : withoutMembers(lost);
    }

    private List<Voter> remainingAfter(Set<Integer> lost) {
        return present().stream().filter(voter -> !lost.contains(voter.id())).toList();
    }

    private Forecast withoutMembersAndDevice(Set<Integer> lost) {
        int votes = memberVotes(remainingAfter(lost));
        String because = describeRemaining(votes, expected, needed) + "; "
                + VoteAdvice.deviceOn(deviceMember().orElseThrow());
        return quorate && votes >= needed
                ? Forecast.keepingQuorum(votes, needed, because)
                : Forecast.losingQuorum(votes, needed, because);
    }

    private Forecast withoutMembers(Set<Integer> lost) {
        List<Voter> before = present();
        List<Voter> remaining = remainingAfter(lost);
        if (!quorate) {
            return Forecast.losingQuorum(
                    memberVotes(remaining) + deviceVotes(remaining), needed, "the cluster has already lost quorum");
        }
        if (remaining.size() == before.size()) {
            return Forecast.keepingQuorum(
                    total(), needed, "no votes would be lost: the selected members are already absent");
        }
        if (remaining.isEmpty()) {
            return Forecast.losingQuorum(0, needed, "no member would remain");
        }
        Forecast atOnce = after(before, remaining, currentThreshold());
        if (atOnce.quorate()) {
            return afterLastManStanding(before, remaining, atOnce);
        }
        if (!survivesSequentially(before, remaining)) {
            return atOnce;
        }
        return atOnce.survivableOneByOne(
                "quorum would survive losing them one at a time, more than %s seconds apart (last_man_standing)"
                        .formatted(seconds(rules.windowMillis())));
    }

    /** After its window, last_man_standing counts members rather than votes, which fails if some have no vote. */
    private Forecast afterLastManStanding(List<Voter> before, List<Voter> remaining, Forecast atOnce) {
        int own = memberVotes(remaining);
        boolean lowersExpectedVotes = usesLastManStanding() && remaining.size() >= needed;
        if (!lowersExpectedVotes || own == remaining.size()) {
            return atOnce;
        }
        TieBreaker tie = own >= needed ? renewed(rules.tieBreaker(), remaining) : rules.tieBreaker();
        Forecast later = after(before, remaining, new Threshold(remaining.size(), remaining.size() / 2 + 1, tie));
        if (later.quorate()) {
            return atOnce;
        }
        String because =
                "%s, but after %s seconds last_man_standing expects one vote from each remaining member, and some members have no vote"
                        .formatted(atOnce.because(), seconds(rules.windowMillis()));
        return Forecast.losingQuorum(own, later.needed(), because);
    }

    /** last_man_standing excludes a QDevice (votequorum.c). */
    private boolean usesLastManStanding() {
        return rules.lastManStanding() && device.isEmpty();
    }

    private static String seconds(int millis) {
        return millis % 1000 == 0 ? Integer.toString(millis / 1000) : Double.toString(millis / 1000.0);
    }

    /** What a partition needs for quorum. last_man_standing changes it after each loss. */
    private record Threshold(int expected, int needed, TieBreaker tieBreaker) {}

    private Threshold currentThreshold() {
        return new Threshold(expected, needed, rules.tieBreaker());
    }

    private boolean isOneVoteEnough(List<Voter> members) {
        return rules.twoNode() && members.size() <= 2;
    }

    /** Decides as {@code are_we_quorate} would on every remaining member. */
    private Forecast after(List<Voter> before, List<Voter> remaining, Threshold threshold) {
        int required = isOneVoteEnough(remaining) ? 1 : threshold.needed();
        boolean getsDeviceVotes =
                wouldDeviceVoteFor(remaining) && remaining.stream().allMatch(Voter::deviceVote);
        int ofMembers = memberVotes(remaining);
        int total = ofMembers + (getsDeviceVotes ? deviceVotes() : 0);
        String count = describeRemaining(total, threshold.expected(), required);

        if (total >= required && isOneVoteEnough(remaining)) {
            return Forecast.keepingQuorum(total, required, count + ": two_node allows a single member to keep quorum");
        }
        if (total >= required) {
            return Forecast.keepingQuorum(total, required, total > ofMembers ? count + ", QDevice included" : count);
        }
        int lostMembers = before.size() - remaining.size();
        boolean isTie = ofMembers == threshold.expected() / 2 && lostMembers < required;
        if (isTie && winsTie(threshold.tieBreaker(), before, remaining)) {
            String because = "%s would remain, exactly half, including the tie-breaker node (auto_tie_breaker)"
                    .formatted(votesOf(ofMembers, threshold.expected()));
            return Forecast.keepingQuorum(ofMembers, required, because);
        }
        if (getsDeviceVotes && remaining.stream().allMatch(Voter::masterWins)) {
            String because = "%s would remain, and the QDevice alone provides quorum (master_wins)"
                    .formatted(votesOf(total, threshold.expected()));
            return Forecast.keepingQuorum(total, required, because);
        }
        return Forecast.losingQuorum(total, required, count + describeDeviceVote(remaining));
    }

    private static String votesOf(int votes, int expecting) {
        return "%d of %s".formatted(votes, Plural.count(expecting, "vote"));
    }

    private static String describeRemaining(int votes, int expecting, int needs) {
        return "%s would remain, %s needed".formatted(votesOf(votes, expecting), Plural.count(needs, "is", "are"));
    }

    private String describeDeviceVote(List<Voter> remaining) {
        if (device.isEmpty() || deviceVotes() == 0) {
            return "";
        }
        List<Voter> notCounting =
                remaining.stream().filter(voter -> !voter.deviceVote()).toList();
        if (!notCounting.isEmpty()) {
            return "; %s %s the QDevice's vote"
                    .formatted(
                            notCounting.stream().map(Voter::name).collect(Collectors.joining(", ")),
                            Plural.of(notCounting.size(), "does not count", "do not count"));
        }
        return switch (device.get().algorithm()) {
            case FFSPLIT ->
                wouldDeviceVoteFor(remaining)
                        ? ", QDevice included"
                        : "; the QDevice votes only for a partition with at least half of the members (ffsplit)";
            case LMS -> ", QDevice included";
            case OTHER -> "; the QDevice's vote cannot be predicted and is not counted";
        };
    }

    /** Whether quorum survives losing the members one at a time, in any order, with time to settle in between. */
    private boolean survivesSequentially(List<Voter> before, List<Voter> remaining) {
        // last_man_standing is off where a member has more than one vote (votequorum.c).
        boolean hasOneVoteEach = voters.stream().allMatch(voter -> voter.votes() == 1);
        boolean losesSeveral = before.size() - remaining.size() >= 2;
        if (!usesLastManStanding() || !hasOneVoteEach || !losesSeveral) {
            return false;
        }
        List<Voter> leaving = new ArrayList<>(before);
        leaving.removeAll(remaining);
        // All members have equal votes, so the order only affects the tie-breaker. The worst cases are losing the
        // tie-breaker node first or last, or the lowest ID first.
        List<Voter> byId =
                leaving.stream().sorted(Comparator.comparingInt(Voter::id)).toList();
        List<Voter> byRank =
                byId.stream().sorted(Comparator.comparingInt(this::rank)).toList();
        return survivesInOrder(before, byId)
                && survivesInOrder(before, byRank)
                && survivesInOrder(before, byRank.reversed());
    }

    /** Ranks a node by its priority as tie-breaker, lowest first. */
    private int rank(Voter voter) {
        return switch (rules.tieBreaker()) {
            case TieBreaker.Highest _ -> -voter.id();
            case TieBreaker.Listed(List<Integer> ids) ->
                ids.contains(voter.id()) ? ids.indexOf(voter.id()) : Integer.MAX_VALUE;
            case TieBreaker.Lowest _ -> voter.id();
            case TieBreaker.None _ -> voter.id();
        };
    }

    private boolean survivesInOrder(List<Voter> before, List<Voter> leaving) {
        boolean hasTieBreaker = !(rules.tieBreaker() instanceof TieBreaker.None);
        List<Voter> members = before;
        Threshold threshold = currentThreshold();
        OptionalInt lowestId = lowestIdAtLastMajority();
        for (Voter lost : leaving) {
            List<Voter> remaining = new ArrayList<>(members);
            remaining.remove(lost);
            if (!after(members, remaining, threshold).quorate()) {
                return false;
            }
            // Below a majority, the expected votes decrease only if the previously lowest node is present, whatever the
            // tie-breaker.
            boolean hasMajority = remaining.size() >= threshold.needed();
            boolean keepsLowest = lowestId.isPresent() && has(remaining, lowestId.getAsInt());
            if (hasMajority || (hasTieBreaker && keepsLowest)) {
                threshold = lowered(threshold, remaining);
                lowestId = lowest(remaining);
            }
            members = remaining;
        }
        return true;
    }

    /** Empty if corosync does not report it, and the members have no majority now. */
    private OptionalInt lowestIdAtLastMajority() {
        if (rules.tieBreaker() instanceof TieBreaker.Lowest(int id)) {
            return OptionalInt.of(id);
        }
        return memberVotes(present()) >= needed ? lowest(present()) : OptionalInt.empty();
    }

    /** Returns the threshold once last_man_standing expects only these members. */
    private Threshold lowered(Threshold threshold, List<Voter> members) {
        int majority = isOneVoteEnough(members) ? 1 : members.size() / 2 + 1;
        return new Threshold(members.size(), majority, renewed(threshold.tieBreaker(), members));
    }

    /** The lowest and highest IDs are recalculated whenever there are enough votes. */
    private static TieBreaker renewed(TieBreaker tie, List<Voter> members) {
        return switch (tie) {
            case TieBreaker.None none -> none;
            case TieBreaker.Listed listed -> listed;
            case TieBreaker.Lowest was -> new TieBreaker.Lowest(lowest(members).orElse(was.id()));
            case TieBreaker.Highest was ->
                new TieBreaker.Highest(
                        members.stream().mapToInt(Voter::id).max().orElse(was.id()));
        };
    }

    private static OptionalInt lowest(List<Voter> members) {
        return members.stream().mapToInt(Voter::id).min();
    }

    private static boolean winsTie(TieBreaker tie, List<Voter> before, List<Voter> remaining) {
        return switch (tie) {
            case TieBreaker.None _ -> false;
            case TieBreaker.Lowest(int id) -> has(remaining, id);
            case TieBreaker.Highest(int id) -> has(remaining, id);
            case TieBreaker.Listed(List<Integer> ids) -> {
                for (int id : ids) {
                    if (has(remaining, id)) {
                        yield true;
                    }
                    // This node was just present and may still be running in the other half.
                    if (has(before, id)) {
                        yield false;
                    }
                }
                yield false;
            }
        };
    }

    private static boolean has(List<Voter> voters, int id) {
        return voters.stream().anyMatch(voter -> voter.id() == id);
    }

    /** Whether qnetd would vote for these members if they were the only ones left. */
    private boolean wouldDeviceVoteFor(List<Voter> remaining) {
        return device.isPresent()
                && switch (device.get().algorithm()) {
                    // With an even number of members, half is enough, because the other half no longer contacts qnetd.
                    case FFSPLIT -> 2 * remaining.size() >= voters.size();
                    case LMS -> true;
                    case OTHER -> false;
                };
    }

    private int deviceVotes() {
        return device.map(Device::votes).orElse(0);
    }

    private int deviceVotes(List<Voter> members) {
        return !members.isEmpty() && members.stream().allMatch(Voter::deviceVote) ? deviceVotes() : 0;
    }

    private static int memberVotes(List<Voter> members) {
        return members.stream().mapToInt(Voter::votes).sum();
    }
}
