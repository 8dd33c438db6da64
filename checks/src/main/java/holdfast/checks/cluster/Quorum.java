package holdfast.checks.cluster;

import static holdfast.check.Verdict.fail;
import static holdfast.check.Verdict.notApplicable;
import static holdfast.check.Verdict.pass;
import static holdfast.check.Verdict.unknown;

import holdfast.check.Check;
import holdfast.check.CheckInfo;
import holdfast.check.FaultId;
import holdfast.check.Member;
import holdfast.check.Severity;
import holdfast.check.Verdict;
import holdfast.policy.Policy;
import holdfast.probe.Probe;
import holdfast.probe.Reading;
import holdfast.proxmox.Membership;
import holdfast.quorum.ClusterState;
import holdfast.quorum.MemberState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The cluster is quorate: every member's corosync says so, and pmxcfs has heard of it. */
@CheckInfo(
        title = "The cluster is quorate",
        problem = "Not every member is quorate",
        severity = Severity.CRITICAL,
        tags = {"change-gate"},
        references = {
            "corosync-quorumtool(8), votequorum(5)",
            "Proxmox VE Administration Guide, Cluster Manager, Quorum"
        })
public final class Quorum implements Check.OfCluster<MemberState> {

    @Override
    public Probe<MemberState> probe(Policy policy) {
        return Views.COUNT_AND_FILES;
    }

    @Override
    public Verdict judge(List<Member<MemberState>> members, Policy policy) {
        if (!policy.cluster().requireQuorum()) {
            return notApplicable("the policy does not ask for quorum");
        }
        ClusterState cluster = Views.of(members);
        List<String> evidence = evidence(cluster);
        return lost(cluster, evidence)
                .or(() -> stopped(cluster, evidence))
                .or(() -> Views.nobody(cluster))
                .or(() -> pmxcfs(cluster, evidence))
                .or(() -> Views.silent(cluster))
                .or(() -> unasked(cluster))
                .orElseGet(() -> pass(
                        "quorate, %s", Views.votes(cluster.responding().get(0).count())));
    }

    private static Optional<Verdict> lost(ClusterState cluster, List<String> evidence) {
        List<ClusterState.RespondingMember> lost = cluster.responding().stream()
                .filter(responder -> !responder.count().quorate())
                .toList();
        if (lost.isEmpty()) {
            return Optional.empty();
        }
        ClusterState.RespondingMember first = lost.get(0);
        holdfast.proxmox.Quorum count = first.count();
        String absent = String.join(", ", first.absent());
        return Optional.of(FaultId.addTo(
                        fail(
                                "%s: %d of %d votes are present where %d are needed%s; /etc/pve is read-only there",
                                lost.size() == cluster.responding().size()
                                        ? "the cluster has no quorum"
                                        : "%s has no quorum while others have".formatted(Views.names(lost)),
                                count.total(),
                                count.expected(),
                                count.needed(),
                                // Enough votes and no quorum: not all members have been seen since the start.
                                count.total() >= count.needed() && count.flags().contains("WaitForAll")
                                        ? ", and wait_for_all wants to see every member once"
                                        : ""),
                        Views.ids(cluster))
                .expected("quorate on every member")
                .comparedOn(
                        "no-quorum",
                        lost.stream().map(ClusterState.RespondingMember::node).toList())
                .comparedOn("wait-for-all", count.flags().contains("WaitForAll"))
                .actual("not quorate on " + Views.names(lost))
                .evidence(evidence)
                .remedy(Views.refused(
                        "%d more votes are needed%s"
                                .formatted(
                                        Math.max(1, count.needed() - count.total()),
                                        absent.isEmpty() ? "" : ", and %s can give them".formatted(absent)),
                        "bring back the missing members; on each: systemctl status corosync pve-cluster",
                        "or repair their links: corosync-cfgtool -s",
                        "never 'pvecm expected' while the other side may be alive: that makes two clusters of one")));
    }

    /** Where corosync does not run there is no count, but the node answered, and its pmxcfs says what follows. */
    private static Optional<Verdict> stopped(ClusterState cluster, List<String> evidence) {
        List<String> stopped = cluster.asked().stream()
                .filter(view -> view.state() instanceof Reading.Known<MemberState>(var state)
                        && holdfast.proxmox.Quorum.stopped(state.count())
                        && state.membership().members() instanceof Reading.Known<Membership.Members>(var members)
                        && !members.quorate())
                .map(ClusterState.MemberView::node)
                .toList();
        if (stopped.isEmpty()) {
            return Optional.empty();
        }
        String names = String.join(", ", stopped);
        return Optional.of(FaultId.addTo(
                        fail("corosync is stopped on %s: there is no quorum and /etc/pve is read-only there", names),
                        Views.ids(cluster))
                .expected("quorate on every member")
                .comparedOn("corosync-stopped", stopped)
                .actual("corosync is stopped on " + names)
                .evidence(evidence)
                .remedy(Views.refused(
                        "corosync has to run on %s".formatted(names),
                        "on %s: systemctl start corosync".formatted(names),
                        "if it does not stay: journalctl -u corosync")));
    }

    /** corosync is quorate some seconds before pmxcfs is; if it stays so, /etc/pve cannot be written. */
    private static Optional<Verdict> pmxcfs(ClusterState cluster, List<String> evidence) {
        return cluster.responding().stream()
                .filter(Quorum::isPmxcfsInquorate)
                .findFirst()
                .map(responder -> FaultId.addTo(
                                fail(
                                        "corosync is quorate, but pmxcfs on %s does not say so: /etc/pve is read-only there",
                                        responder.node()),
                                Views.ids(cluster))
                        .comparedOn(
                                "pmxcfs-not-quorate",
                                cluster.responding().stream()
                                        .filter(Quorum::isPmxcfsInquorate)
                                        .map(ClusterState.RespondingMember::node)
                                        .toList())
                        .expected("quorate in /etc/pve/.members")
                        .actual("\"quorate\": 0")
                        .evidence(evidence)
                        .remedy(Views.refused(
                                "the votes are there, only pmxcfs on %s has to see them".formatted(responder.node()),
                                "scan again in some seconds",
                                "if it stays so, on that node: systemctl status pve-cluster")));
    }

    /** Nothing is wrong so far, but a pmxcfs that does not answer may see it otherwise. */
    private static Optional<Verdict> unasked(ClusterState cluster) {
        for (ClusterState.RespondingMember responder : cluster.responding()) {
            if (responder.state().membership().members() instanceof Reading.Unknown<Membership.Members>(var why)) {
                return Optional.of(
                        unknown("corosync is quorate, but pmxcfs on %s could not be asked: %s", responder.node(), why));
            }
        }
        return Optional.empty();
    }

    private static List<String> evidence(ClusterState cluster) {
        List<String> lines = new ArrayList<>(Views.evidence(cluster));
        for (ClusterState.RespondingMember responder : cluster.responding()) {
            lines.add("%s: pmxcfs: %s"
                    .formatted(
                            responder.node(),
                            switch (responder.state().membership().members()) {
                                case Reading.Known<Membership.Members>(var known) ->
                                    known.quorate() ? "quorate" : "not quorate";
                                case Reading.Unknown<Membership.Members>(var why) -> why;
                            }));
        }
        return lines;
    }

    private static boolean isPmxcfsInquorate(ClusterState.RespondingMember responder) {
        return responder.state().membership().members() instanceof Reading.Known<Membership.Members>(var members)
                && !members.quorate();
    }
}
