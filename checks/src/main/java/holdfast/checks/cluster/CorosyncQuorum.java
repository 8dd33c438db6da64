package holdfast.checks.cluster;

import static holdfast.audit.check.Verdict.notConfigured;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.quorum.ClusterState;
import holdfast.model.quorum.ClusterState.RespondingMember;
import holdfast.model.quorum.MemberState;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.util.List;
import java.util.Optional;

/** Checks that both corosync and pmxcfs report quorum on every member. */
@CheckInfo(
        id = "cluster.quorum",
        title = "The cluster is quorate",
        problem = "Not every member is quorate",
        severity = Severity.CRITICAL,
        tags = {"change-gate"},
        references = {
            "corosync-quorumtool(8), votequorum(5)",
            "Proxmox VE Administration Guide, Cluster Manager, Quorum"
        })
public final class CorosyncQuorum implements Check.OfCluster<MemberState> {

    @Override
    public Probe<MemberState> probe(Policy policy) {
        return MemberProbes.COUNT_AND_FILES;
    }

    @Override
    public Verdict evaluate(List<Member<MemberState>> members, Policy policy) {
        if (!policy.get(PolicyKeys.CLUSTER_REQUIRE_QUORUM)) {
            return notConfigured("the policy does not require quorum")
                    .exempting(PolicyKeys.CLUSTER_REQUIRE_QUORUM, List.of(false));
        }
        ClusterState cluster = MemberProbes.of(members);
        List<Optional<Verdict>> failures = QuorumFault.find(cluster).stream()
                .map(fault -> Optional.of(failure(fault, cluster)))
                .toList();
        return Faults.all(failures)
                .or(() -> MemberProbes.noResponse(cluster))
                .or(() -> MemberProbes.unreachable(cluster))
                .or(() -> pmxcfsUnread(cluster))
                .orElseGet(() -> passed(cluster));
    }

    private static Verdict failure(QuorumFault fault, ClusterState cluster) {
        return MemberProbes.withViews(fault.failure(), cluster).alsoEvidence(pmxcfsEvidence(cluster));
    }

    private static Verdict passed(ClusterState cluster) {
        String state =
                "quorate, " + MemberProbes.votes(cluster.responding().getFirst().count());
        return pass("%s", state).evidence(state, "pvecm status");
    }

    /** Returns unknown if a pmxcfs did not respond, because it may not be quorate. */
    private static Optional<Verdict> pmxcfsUnread(ClusterState cluster) {
        for (RespondingMember responder : cluster.responding()) {
            if (responder.state().membership().members() instanceof Reading.Unknown(var why)) {
                return Optional.of(unknown(
                        "corosync is quorate, but pmxcfs on %s could not be queried: %s", responder.node(), why));
            }
        }
        return Optional.empty();
    }

    private static List<String> pmxcfsEvidence(ClusterState cluster) {
        return cluster.responding().stream()
                .map(member -> "%s: pmxcfs: %s".formatted(member.node(), pmxcfsState(member)))
                .toList();
    }

    private static String pmxcfsState(RespondingMember member) {
        return switch (member.state().membership().members()) {
            case Reading.Known(var members) -> members.quorate() ? "quorate" : "not quorate";
            case Reading.Unknown(var why) -> why;
        };
    }
}
