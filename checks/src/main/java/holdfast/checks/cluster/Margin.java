package holdfast.checks.cluster;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.notApplicable;
import static holdfast.audit.check.Verdict.pass;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.Quorum;
import holdfast.model.quorum.ClusterState;
import holdfast.model.quorum.ClusterState.RespondingMember;
import holdfast.model.quorum.DeviceAdvice;
import holdfast.model.quorum.MemberState;
import holdfast.model.quorum.SharedFileEdit;
import holdfast.model.quorum.VoteAdvice;
import holdfast.model.quorum.Votes;
import holdfast.model.quorum.Votes.CriticalVoter;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks that the cluster can lose as many votes as the policy requires, and survives the failure of any single voter.
 */
@CheckInfo(
        id = "cluster.margin",
        title = "The cluster stays quorate when a member fails",
        problem = "The cluster has too few spare votes to keep quorum",
        severity = Severity.MEDIUM,
        tags = {"availability"},
        references = {
            "votequorum(5)",
            "Proxmox VE Administration Guide, Cluster Manager, Corosync External Vote Support"
        })
public final class Margin implements Check.OfCluster<MemberState> {

    private static final String RESTORE = "restore the missing votes: see cluster.votes";
    private static final String ADD_MEMBER = "add another member by running this on the new node: pvecm add ADDRESS";

    @Override
    public Probe<MemberState> probe(Policy policy) {
        return MemberProbes.COUNT_AND_RUNNING;
    }

    @Override
    public Verdict evaluate(List<Member<MemberState>> members, Policy policy) {
        ClusterState cluster = MemberProbes.of(members);
        Optional<RespondingMember> reference = cluster.referenceMember();
        if (reference.isEmpty()) {
            return MemberProbes.noResponse(cluster).orElseThrow();
        }
        RespondingMember responder = reference.get();
        if (responder.count().quorate()
                && cluster.names().size() == 1
                && responder.count().deviceVotes() == 0) {
            return notApplicable("%s is the only member, so no other node's quorum depends on it", responder.node());
        }
        VoteMargin margin = new VoteMargin(
                cluster,
                responder.count(),
                cluster.margin(responder, Set.of()),
                policy.get(PolicyKeys.CLUSTER_MIN_MARGIN));
        return failure(margin)
                .or(() -> MemberProbes.unreachable(cluster))
                .or(() -> MemberProbes.configUnread(cluster))
                .or(() -> votesUnread(cluster))
                .orElseGet(() -> passed(margin));
    }

    /** The spare votes that the cluster has, and those that the policy requires. */
    private record VoteMargin(ClusterState cluster, Quorum count, int spare, int required) {

        boolean isTooSmall() {
            return spare < required || !count.quorate();
        }

        /** A policy without a margin accepts that the failure of one voter stops the cluster. */
        List<CriticalVoter> criticalVoters() {
            return required > 0 ? cluster.votes().map(Votes::criticalVoters).orElse(List.of()) : List.of();
        }

        String votes() {
            return MemberProbes.votes(count);
        }

        String votesAndDevice() {
            return votes()
                    + cluster.deviceMember()
                            .map(member -> "; " + VoteAdvice.deviceOn(member))
                            .orElse("");
        }
    }

    private static Optional<Verdict> failure(VoteMargin margin) {
        List<Verdict> failures = new ArrayList<>();
        if (margin.isTooSmall()) {
            failures.add(tooFewVotes(margin));
        } else if (!twoNodeMembers(margin.cluster()).isEmpty()) {
            failures.add(twoNode(margin));
        }
        if (!margin.criticalVoters().isEmpty()) {
            failures.add(criticalVoters(margin));
        }
        return failures.stream().reduce(FaultId::withFurther);
    }

    private static Optional<Verdict> votesUnread(ClusterState cluster) {
        return cluster.votes() instanceof Reading.Unknown(var why)
                ? Optional.of(Verdict.unknown("%s", why))
                : Optional.empty();
    }

    private static Verdict passed(VoteMargin margin) {
        return pass("%s; spare votes: %s", margin.votesAndDevice(), margin.spare() == 0 ? "none" : margin.spare())
                .evidence(margin.votes(), "pvecm status");
    }

    private static Verdict tooFewVotes(VoteMargin margin) {
        String needed = Plural.count(Math.max(1, margin.required() - margin.spare()), "more spare vote");
        return MemberProbes.withViews(
                        margin.count().quorate() ? smallMargin(margin) : noQuorum(margin), margin.cluster())
                .comparedOn("min-margin", margin.required())
                .expected(Plural.count(margin.required(), "spare vote"))
                .actual("%d".formatted(margin.spare()))
                .remedy(remedy("another member or a QDevice is needed to gain " + needed, margin.cluster()));
    }

    private static Verdict.Fail smallMargin(VoteMargin margin) {
        String spare = Plural.count(Math.max(0, margin.spare()), "spare vote");
        return fail(
                        "the cluster is quorate but has %s, and the policy requires %d: %s",
                        spare, margin.required(), margin.votesAndDevice())
                .comparedOn("margin-too-small", margin.spare());
    }

    private static Verdict.Fail noQuorum(VoteMargin margin) {
        return fail("the cluster has no quorum, and therefore no spare votes: %s", margin.votesAndDevice())
                .comparedOn("no-quorum");
    }

    private static Remedy remedy(String reason, ClusterState cluster) {
        return MemberProbes.refused(reason, advice(cluster).toArray(CharSequence[]::new));
    }

    private static List<CharSequence> advice(ClusterState cluster) {
        if (!cluster.isQuorate()) {
            // Neither a QDevice nor a member can be added without quorum.
            return List.of(Advice.holdfast("restore quorum first; to see the steps", "quorum"));
        }
        DeviceAdvice device = new DeviceAdvice(cluster);
        boolean isComplete = cluster.incomplete().isEmpty();
        List<CharSequence> steps = new ArrayList<>(isComplete ? List.of() : List.of(RESTORE));
        if (!twoNodeMembers(cluster).isEmpty()) {
            steps.addAll(VoteAdvice.replacementOfTwoNode(cluster));
        } else if (cluster.deviceMember().isPresent() || (isComplete && device.isUseless())) {
            steps.addAll(device.replacement());
        } else if (isComplete && device.canBeAdded()) {
            steps.addAll(device.addition());
            steps.add(Advice.or(ADD_MEMBER));
        } else if (isComplete) {
            device.removalBeforeJoin().ifPresent(steps::add);
            steps.add(ADD_MEMBER);
        }
        return steps;
    }

    private static List<String> twoNodeMembers(ClusterState cluster) {
        return cluster.responding().stream()
                .filter(member -> member.count().twoNode())
                .map(RespondingMember::node)
                .toList();
    }

    /** Fails whatever margin the policy requires: a cluster that may stop must still not split. */
    private static Verdict twoNode(VoteMargin margin) {
        ClusterState cluster = margin.cluster();
        return fail("%s, because %s", margin.votes(), VoteAdvice.TWO_NODE)
                .comparedOn("two-node", twoNodeMembers(cluster))
                .expected("at most one partition has quorum")
                .actual("two_node: 1")
                .evidence(MemberProbes.evidence(cluster))
                .remedy(remedy("a third vote from another machine is needed", cluster));
    }

    /** Fails if the margin is sufficient, but a single voter has more votes than the margin. */
    private static Verdict criticalVoters(VoteMargin margin) {
        ClusterState cluster = margin.cluster();
        List<CriticalVoter> voters = margin.criticalVoters();
        String names = voters.stream().map(CriticalVoter::label).collect(Collectors.joining(" or "));
        Verdict.Fail failure = fail(
                "%s, but the cluster would lose quorum if %s alone failed: %s",
                margin.votes(), names, voters.getFirst().because());
        return MemberProbes.withViews(failure, cluster)
                .comparedOn(
                        "critical-voter",
                        voters.stream().map(voter -> id(voter, cluster)).toList())
                .expected("quorum survives the loss of any single member or QDevice")
                .actual("quorum depends on " + names)
                .remedy(MemberProbes.refused(
                        "an administrator must decide how many votes each member gets",
                        balance(cluster).toArray(CharSequence[]::new)));
    }

    private static List<? extends CharSequence> balance(ClusterState cluster) {
        boolean hasHeavyMember =
                cluster.votes().matches(votes -> votes.voters().stream().anyMatch(voter -> voter.votes() != 1));
        return hasHeavyMember && cluster.incomplete().isEmpty()
                ? SharedFileEdit.steps(cluster, "set quorum_votes to 1 for every node")
                : advice(cluster);
    }

    private static String id(CriticalVoter voter, ClusterState cluster) {
        String name = cluster.names().containsValue(voter.name()) ? voter.name() : "qdevice";
        return name + ":" + voter.votes();
    }
}
