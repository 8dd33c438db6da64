package holdfast.checks.cluster;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.notConfigured;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Manual;
import holdfast.base.text.Plural;
import holdfast.model.policy.Policy;
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.Membership;
import holdfast.model.quorum.ClusterState;
import holdfast.model.quorum.MemberState;
import holdfast.model.quorum.VoteAdvice;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Advice;
import java.util.ArrayList;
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
        List<String> evidence = evidence(cluster);
        return Faults.all(List.of(lost(cluster, evidence), stopped(cluster, evidence), pmxcfs(cluster, evidence)))
                .or(() -> MemberProbes.noResponse(cluster))
                .or(() -> MemberProbes.unreachable(cluster))
                .or(() -> pmxcfsUnread(cluster))
                .orElseGet(() -> pass(
                                "quorate, %s",
                                MemberProbes.votes(cluster.responding().get(0).count()))
                        .evidence(
                                "quorate, "
                                        + MemberProbes.votes(
                                                cluster.responding().get(0).count()),
                                "pvecm status"));
    }

    private static Optional<Verdict> lost(ClusterState cluster, List<String> evidence) {
        List<ClusterState.RespondingMember> lost = cluster.responding().stream()
                .filter(responder -> !responder.count().quorate())
                .toList();
        if (lost.isEmpty()) {
            return Optional.empty();
        }
        ClusterState.RespondingMember first = lost.get(0);
        holdfast.model.proxmox.Quorum count = first.count();
        String absent = String.join(", ", first.absent());
        return Optional.of(FaultId.addTo(
                        fail(
                                "%s: %d of %d votes are present and %d are needed%s; /etc/pve is read-only without quorum",
                                lost.size() == cluster.responding().size()
                                        ? "the cluster has no quorum"
                                        : "quorum is lost on %s but not on the other members"
                                                .formatted(MemberProbes.names(lost)),
                                count.total(),
                                count.expected(),
                                count.needed(),
                                // Enough votes but no quorum: not all members have been seen since corosync
                                // started.
                                count.total() >= count.needed() && count.flags().contains("WaitForAll")
                                        ? ", and wait_for_all requires every member to have joined once"
                                        : ""),
                        MemberProbes.ids(cluster))
                .expected("quorate on every member")
                .comparedOn(
                        "no-quorum",
                        lost.stream().map(ClusterState.RespondingMember::node).toList())
                .comparedOn("wait-for-all", count.flags().contains("WaitForAll"))
                .actual("not quorate on " + MemberProbes.names(lost))
                .evidence(evidence)
                .remedy(MemberProbes.refused(
                        "the cluster needs %s%s"
                                .formatted(
                                        Plural.count(Math.max(1, count.needed() - count.total()), "more vote"),
                                        absent.isEmpty() ? "" : ", which %s can provide".formatted(absent)),
                        advice(cluster).toArray(CharSequence[]::new))));
    }

    private static List<CharSequence> advice(ClusterState cluster) {
        List<CharSequence> steps = new ArrayList<>(List.of(
                "bring the missing members back online, and check on each: systemctl status corosync pve-cluster",
                Advice.or("repair their links: corosync-cfgtool -s"),
                "do not run 'pvecm expected' while the other partition may be running: it causes split-brain"));
        if (!cluster.isQuorate()) {
            // A scan does not show the advice of cluster.votes if an unreachable node explains that failure.
            steps.addAll(VoteAdvice.removalWithoutQuorum(cluster));
        }
        return steps;
    }

    /** A stopped corosync reports no votes, but the node responded and its pmxcfs reports that quorum is lost. */
    private static Optional<Verdict> stopped(ClusterState cluster, List<String> evidence) {
        List<String> stopped = cluster.queried().stream()
                .filter(view -> view.state() instanceof Reading.Known<MemberState>(var state)
                        && holdfast.model.proxmox.Quorum.stopped(state.count())
                        && state.membership().members().matches(members -> !members.quorate()))
                .map(ClusterState.MemberView::node)
                .toList();
        if (stopped.isEmpty()) {
            return Optional.empty();
        }
        String names = String.join(", ", stopped);
        List<String> advice = new ArrayList<>(List.of(
                "on %s: systemctl start corosync".formatted(names),
                "if corosync does not start or stops again, check its log: journalctl -u corosync"));
        if (cluster.responding().isEmpty()) {
            advice.add("if the node no longer belongs to a cluster, follow 'A node has left its cluster' in "
                    + Manual.page("guides/recover.md"));
        }
        return Optional.of(FaultId.addTo(
                        fail("corosync is stopped on %s, where quorum is lost and /etc/pve is read-only", names),
                        MemberProbes.ids(cluster))
                .expected("quorate on every member")
                .comparedOn("corosync-stopped", stopped)
                .actual("corosync is stopped on " + names)
                .evidence(evidence)
                .remedy(MemberProbes.refused(
                        "corosync must be running on %s".formatted(names), advice.toArray(CharSequence[]::new))));
    }

    /** corosync becomes quorate a few seconds before pmxcfs does. Until then, /etc/pve is read-only. */
    private static Optional<Verdict> pmxcfs(ClusterState cluster, List<String> evidence) {
        List<String> nodes = cluster.responding().stream()
                .filter(responder -> responder.count().quorate() && isPmxcfsInquorate(responder))
                .map(ClusterState.RespondingMember::node)
                .toList();
        if (nodes.isEmpty()) {
            return Optional.empty();
        }
        String names = String.join(", ", nodes);
        return Optional.of(FaultId.addTo(
                        fail("corosync is quorate, but pmxcfs on %s is not: /etc/pve is read-only there", names),
                        MemberProbes.ids(cluster))
                .comparedOn("pmxcfs-not-quorate", nodes)
                .expected("quorate in /etc/pve/.members")
                .actual("\"quorate\": 0")
                .evidence(evidence)
                .remedy(MemberProbes.refused(
                        "the votes are present, but pmxcfs on %s has not registered them".formatted(names),
                        "scan again in a few seconds",
                        "if the problem persists, check on that node: systemctl status pve-cluster")));
    }

    /** Returns unknown if a pmxcfs did not respond, because it may not be quorate. */
    private static Optional<Verdict> pmxcfsUnread(ClusterState cluster) {
        for (ClusterState.RespondingMember responder : cluster.responding()) {
            if (responder.state().membership().members() instanceof Reading.Unknown<Membership.Members>(var why)) {
                return Optional.of(unknown(
                        "corosync is quorate, but pmxcfs on %s could not be queried: %s", responder.node(), why));
            }
        }
        return Optional.empty();
    }

    private static List<String> evidence(ClusterState cluster) {
        List<String> lines = new ArrayList<>(MemberProbes.evidence(cluster));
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
        return responder.state().membership().members().matches(members -> !members.quorate());
    }
}
