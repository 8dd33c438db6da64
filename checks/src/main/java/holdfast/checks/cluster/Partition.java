package holdfast.checks.cluster;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.nothingToExamine;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.SkipReason;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.model.policy.Policy;
import holdfast.model.quorum.ClusterState;
import holdfast.model.quorum.ClusterState.RespondingMember;
import holdfast.model.quorum.MemberState;
import holdfast.model.quorum.VoteAdvice;
import holdfast.remote.probe.Probe;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks that all members see the same membership, so that no member is cut off and the cluster is not split. */
@CheckInfo(
        id = "cluster.partition",
        title = "All members see the same cluster membership",
        problem = "The cluster is split into partitions",
        severity = Severity.CRITICAL,
        tags = {"change-gate"},
        references = {
            "corosync_overview(8), corosync-quorumtool(8)",
            "Proxmox VE Administration Guide, Cluster Manager, Quorum"
        })
public final class Partition implements Check.OfCluster<MemberState> {

    @Override
    public Probe<MemberState> probe(Policy policy) {
        return MemberProbes.COUNT;
    }

    @Override
    public Verdict evaluate(List<Member<MemberState>> members, Policy policy) {
        ClusterState cluster = MemberProbes.of(members);
        return MemberProbes.noResponse(cluster)
                .or(() -> split(cluster))
                .or(() -> MemberProbes.unreachable(cluster))
                .or(() -> unseen(cluster))
                .or(() -> singleMember(cluster))
                .orElseGet(() ->
                        passed(cluster).evidence("members", cluster.names().values(), "pvecm nodes"));
    }

    private static Verdict.Pass passed(ClusterState cluster) {
        RespondingMember first = cluster.responding().getFirst();
        if (cluster.names().size() == 1) {
            return pass("%s is the only member", first.node()).withReason(SkipReason.NOTHING_TO_EXAMINE);
        }
        return pass(
                "%s see the same %d members (ring %s)%s",
                MemberProbes.names(cluster.responding()),
                first.sees().size(),
                first.count().ringId(),
                MemberProbes.former(cluster));
    }

    private static Optional<Verdict> split(ClusterState cluster) {
        return cluster.partitions().size() < 2 ? Optional.empty() : Optional.of(failure(cluster));
    }

    private static Verdict failure(ClusterState cluster) {
        List<String> views =
                cluster.partitions().stream().map(cluster::describe).toList();
        Verdict.Fail failure = fail(
                "members disagree on the cluster membership: %s; the cluster is split, or the membership has just changed",
                String.join("; ", views));
        return MemberProbes.withViews(failure, cluster)
                .comparedOn("split")
                .expected("the same membership on all members")
                .actual("%d different memberships".formatted(views.size()))
                .remedy(remedy(cluster));
    }

    private static Remedy remedy(ClusterState cluster) {
        List<CharSequence> steps =
                new ArrayList<>(List.of("if a member has just joined or left, scan again in a few seconds"));
        steps.addAll(VoteAdvice.ofRespondingAbsent(cluster));
        steps.add("do not run 'pvecm expected' while the other partition may be running: it causes split-brain");
        return MemberProbes.refused(
                "the corosync links between %s must be restored".formatted(MemberProbes.names(cluster.responding())),
                steps.toArray(CharSequence[]::new));
    }

    /** A member that is down looks the same as one that is running but cut off. */
    private static Optional<Verdict> unseen(ClusterState cluster) {
        if (cluster.names().isEmpty()) {
            return Optional.of(unknown("the list of members could not be read from any corosync.conf"));
        }
        List<String> unseen = cluster.unseen();
        return unseen.isEmpty()
                ? Optional.empty()
                : Optional.of(unknown(
                        "%s %s not visible to the other members and could not be queried: either down or in a separate partition",
                        String.join(", ", unseen), Plural.of(unseen.size(), "is", "are")));
    }

    private static Optional<Verdict> singleMember(ClusterState cluster) {
        return cluster.responding().size() == 1 && cluster.names().size() > 1
                ? Optional.of(
                        nothingToExamine("only one member of this cluster was scanned, so there is nothing to compare"))
                : Optional.empty();
    }
}
