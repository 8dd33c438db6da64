package holdfast.checks.cluster;

import static holdfast.check.Verdict.fail;
import static holdfast.check.Verdict.notApplicable;
import static holdfast.check.Verdict.pass;

import holdfast.check.Check;
import holdfast.check.CheckInfo;
import holdfast.check.FaultId;
import holdfast.check.Member;
import holdfast.check.Severity;
import holdfast.check.Verdict;
import holdfast.policy.Policy;
import holdfast.probe.Probe;
import holdfast.probe.Reading;
import holdfast.quorum.ClusterState;
import holdfast.quorum.MemberState;
import holdfast.quorum.Votes.Pillar;
import holdfast.text.Plural;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks that the cluster can lose as many votes as the policy requires, and survives the failure of any single voter.
 */
@CheckInfo(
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
        return Views.COUNT_AND_RUNNING;
    }

    @Override
    public Verdict judge(List<Member<MemberState>> members, Policy policy) {
        ClusterState cluster = Views.of(members);
        Optional<ClusterState.RespondingMember> reference = cluster.referenceMember();
        if (reference.isEmpty()) {
            return Views.nobody(cluster).orElseThrow();
        }
        ClusterState.RespondingMember responder = reference.get();
        if (responder.count().quorate()
                && cluster.names().size() == 1
                && !responder.count().device()) {
            return notApplicable("%s is the only member, so no other node's quorum depends on it", responder.node());
        }
        int wanted = policy.cluster().minMargin();
        int margin = cluster.margin(responder, Set.of());
        String sum = Views.votes(responder.count());
        return few(cluster, responder, margin, wanted, sum)
                .or(() -> wanted > 0 ? pillars(cluster, sum) : Optional.empty())
                .or(() -> Views.silent(cluster))
                .or(() -> Views.unsettled(cluster))
                .orElseGet(() -> pass("%s; spare votes: %s", sum, margin == 0 ? "none" : "%d".formatted(margin)));
    }

    private static Optional<Verdict> few(
            ClusterState cluster, ClusterState.RespondingMember responder, int margin, int wanted, String sum) {
        if (margin >= wanted && responder.count().quorate()) {
            return Optional.empty();
        }
        return Optional.of(FaultId.addTo(
                        responder.count().quorate()
                                ? fail(
                                                "the cluster is quorate but has %s, and the policy requires %d: %s",
                                                Plural.count(Math.max(0, margin), "spare vote"), wanted, sum)
                                        .comparedOn("margin-too-small", margin)
                                : fail("the cluster has no quorum, and therefore no spare votes: %s", sum)
                                        .comparedOn("no-quorum"),
                        Views.ids(cluster))
                .comparedOn("min-margin", wanted)
                .expected(Plural.count(wanted, "spare vote"))
                .actual("%d".formatted(margin))
                .evidence(Views.evidence(cluster))
                .remedy(Views.refused(
                        "another member or a QDevice is needed to gain %s"
                                .formatted(Plural.count(Math.max(1, wanted - margin), "more spare vote")),
                        "restore the missing votes: see cluster.votes",
                        "add a QDevice on a machine outside the cluster: pvecm qdevice setup ADDRESS",
                        "or add another member by running this on the new node: pvecm add ADDRESS")));
    }

    /** Fails if the margin is sufficient, but a single voter has more votes than the margin. */
    private static Optional<Verdict> pillars(ClusterState cluster, String sum) {
        if (!(cluster.votes() instanceof Reading.Known<holdfast.quorum.Votes>(var votes))
                || votes.pillars().isEmpty()) {
            return Optional.empty();
        }
        List<Pillar> pillars = votes.pillars();
        String names = pillars.stream().map(Pillar::label).collect(Collectors.joining(" or "));
        return Optional.of(FaultId.addTo(
                        fail(
                                "%s, but the cluster would lose quorum if %s alone failed: %s",
                                sum, names, pillars.get(0).because()),
                        Views.ids(cluster))
                .comparedOn(
                        "critical-voter",
                        pillars.stream()
                                .map(pillar ->
                                        (cluster.names().containsValue(pillar.name()) ? pillar.name() : "qdevice") + ":"
                                                + pillar.votes())
                                .toList())
                .expected("quorum survives the loss of any single member or QDevice")
                .actual("quorum depends on " + names)
                .evidence(Views.evidence(cluster))
                .remedy(Views.refused(
                        "the number of votes for each member is an administrator's decision",
                        "restore the missing votes: see cluster.votes",
                        "or balance quorum_votes in /etc/pve/corosync.conf (see the Administration Guide)")));
    }
}
