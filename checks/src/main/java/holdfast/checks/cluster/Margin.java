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
import holdfast.model.quorum.ClusterState;
import holdfast.model.quorum.MemberState;
import holdfast.model.quorum.VoteAdvice;
import holdfast.model.quorum.Votes.CriticalVoter;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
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

    @Override
    public Probe<MemberState> probe(Policy policy) {
        return MemberProbes.COUNT_AND_RUNNING;
    }

    @Override
    public Verdict evaluate(List<Member<MemberState>> members, Policy policy) {
        ClusterState cluster = MemberProbes.of(members);
        Optional<ClusterState.RespondingMember> reference = cluster.referenceMember();
        if (reference.isEmpty()) {
            return MemberProbes.noResponse(cluster).orElseThrow();
        }
        ClusterState.RespondingMember responder = reference.get();
        if (responder.count().quorate()
                && cluster.names().size() == 1
                && responder.count().deviceVotes() == 0) {
            return notApplicable("%s is the only member, so no other node's quorum depends on it", responder.node());
        }
        int wanted = policy.get(PolicyKeys.CLUSTER_MIN_MARGIN);
        int margin = cluster.margin(responder, Set.of());
        String voteSummary = MemberProbes.votes(responder.count());
        String shared = cluster.deviceMember()
                .map(member -> "; " + VoteAdvice.deviceOn(member))
                .orElse("");
        return tooFewVotes(cluster, responder, margin, wanted, voteSummary + shared)
                .or(() -> twoNode(cluster, voteSummary))
                .map(first -> criticalVoters(cluster, voteSummary)
                        .filter(later -> wanted > 0)
                        .map(later -> FaultId.withFurther(first, later))
                        .orElse(first))
                .or(() -> wanted > 0 ? criticalVoters(cluster, voteSummary) : Optional.empty())
                .or(() -> MemberProbes.unreachable(cluster))
                .or(() -> MemberProbes.configUnread(cluster))
                .or(() -> cluster.votes() instanceof Reading.Unknown<?>(var why)
                        ? Optional.of(Verdict.unknown("%s", why))
                        : Optional.empty())
                .orElseGet(() -> pass("%s%s; spare votes: %s", voteSummary, shared, margin == 0 ? "none" : margin)
                        .evidence(voteSummary, "pvecm status"));
    }

    private static Optional<Verdict> tooFewVotes(
            ClusterState cluster, ClusterState.RespondingMember responder, int margin, int wanted, String voteSummary) {
        if (margin >= wanted && responder.count().quorate()) {
            return Optional.empty();
        }
        return Optional.of(FaultId.addTo(
                        responder.count().quorate()
                                ? fail(
                                                "the cluster is quorate but has %s, and the policy requires %d: %s",
                                                Plural.count(Math.max(0, margin), "spare vote"), wanted, voteSummary)
                                        .comparedOn("margin-too-small", margin)
                                : fail("the cluster has no quorum, and therefore no spare votes: %s", voteSummary)
                                        .comparedOn("no-quorum"),
                        MemberProbes.ids(cluster))
                .comparedOn("min-margin", wanted)
                .expected(Plural.count(wanted, "spare vote"))
                .actual("%d".formatted(margin))
                .evidence(MemberProbes.evidence(cluster))
                .remedy(MemberProbes.refused(
                        "another member or a QDevice is needed to gain %s"
                                .formatted(Plural.count(Math.max(1, wanted - margin), "more spare vote")),
                        advice(cluster).toArray(CharSequence[]::new))));
    }

    private static List<CharSequence> advice(ClusterState cluster) {
        if (!cluster.isQuorate()) {
            // Neither a QDevice nor a member can be added without quorum.
            return List.of(Advice.holdfast("restore quorum first; to see the steps", "quorum"));
        }
        String restore = "restore the missing votes: see cluster.votes";
        if (cluster.deviceMember().isEmpty() && twoNodeMembers(cluster).isEmpty()) {
            return List.of(
                    restore,
                    VoteAdvice.ADD_DEVICE,
                    Advice.or("add another member by running this on the new node: pvecm add ADDRESS"));
        }
        List<CharSequence> steps = new ArrayList<>(cluster.incomplete().isEmpty() ? List.of() : List.of(restore));
        steps.addAll(cluster.deviceMember().isPresent() ? VoteAdvice.MOVE_DEVICE : VoteAdvice.REPLACE_TWO_NODE);
        return steps;
    }

    private static List<String> twoNodeMembers(ClusterState cluster) {
        return cluster.responding().stream()
                .filter(member -> member.count().twoNode())
                .map(ClusterState.RespondingMember::node)
                .toList();
    }

    /** Fails whatever margin the policy requires: a cluster that may stop must still not split. */
    private static Optional<Verdict> twoNode(ClusterState cluster, String voteSummary) {
        List<String> members = twoNodeMembers(cluster);
        if (members.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(fail("%s, because %s", voteSummary, VoteAdvice.TWO_NODE)
                .comparedOn("two-node", members)
                .expected("at most one partition has quorum")
                .actual("two_node: 1")
                .evidence(MemberProbes.evidence(cluster))
                .remedy(MemberProbes.refused(
                        "a third vote from another machine is needed",
                        advice(cluster).toArray(CharSequence[]::new))));
    }

    /** Fails if the margin is sufficient, but a single voter has more votes than the margin. */
    private static Optional<Verdict> criticalVoters(ClusterState cluster, String voteSummary) {
        if (!(cluster.votes() instanceof Reading.Known<holdfast.model.quorum.Votes>(var votes))
                || votes.criticalVoters().isEmpty()) {
            return Optional.empty();
        }
        List<CriticalVoter> criticalVoters = votes.criticalVoters();
        String names = criticalVoters.stream().map(CriticalVoter::label).collect(Collectors.joining(" or "));
        return Optional.of(FaultId.addTo(
                        fail(
                                "%s, but the cluster would lose quorum if %s alone failed: %s",
                                voteSummary, names, criticalVoters.get(0).because()),
                        MemberProbes.ids(cluster))
                .comparedOn(
                        "critical-voter",
                        criticalVoters.stream()
                                .map(criticalVoter -> (cluster.names().containsValue(criticalVoter.name())
                                                ? criticalVoter.name()
                                                : "qdevice")
                                        + ":" + criticalVoter.votes())
                                .toList())
                .expected("quorum survives the loss of any single member or QDevice")
                .actual("quorum depends on " + names)
                .evidence(MemberProbes.evidence(cluster))
                .remedy(MemberProbes.refused(
                        "an administrator must decide how many votes each member gets",
                        "restore the missing votes: see cluster.votes",
                        Advice.or("balance quorum_votes in /etc/pve/corosync.conf (see the Administration Guide)"))));
    }
}
