package holdfast.checks.cluster;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckInfo;
import holdfast.audit.check.FaultId;
import holdfast.audit.check.Faults;
import holdfast.audit.check.Headline;
import holdfast.audit.check.Member;
import holdfast.audit.check.Severity;
import holdfast.audit.check.Verdict;
import holdfast.base.text.Plural;
import holdfast.model.policy.Policy;
import holdfast.model.proxmox.CorosyncConf;
import holdfast.model.proxmox.Quorum;
import holdfast.model.quorum.ClusterState;
import holdfast.model.quorum.ClusterState.RespondingMember;
import holdfast.model.quorum.MemberState;
import holdfast.model.quorum.SharedFileEdit;
import holdfast.model.quorum.VoteAdvice;
import holdfast.remote.probe.Probe;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks that every member counts all configured votes, including the QDevice's, and that the expected votes were not
 * lowered.
 */
@CheckInfo(
        id = "cluster.votes",
        title = "All configured quorum votes are present",
        problem = "Configured quorum votes are missing",
        severity = Severity.HIGH,
        tags = {"change-gate"},
        references = {
            "votequorum(5), corosync-quorumtool(8), corosync-qdevice(8)",
            "Proxmox VE Administration Guide, Cluster Manager, Quorum; Corosync External Vote Support"
        },
        headlines = {
            @Headline(subject = "expected-votes-lowered", text = "The expected quorum votes were lowered manually"),
            @Headline(subject = "missing-member|no-qdevice-vote|failure", text = "Configured quorum votes are missing"),
            @Headline(subject = "expected-votes-overridden", text = "corosync.conf expects too few votes"),
            @Headline(subject = "\\S+")
        })
public final class ClusterVotes implements Check.OfCluster<MemberState> {

    @Override
    public Probe<MemberState> probe(Policy policy) {
        return MemberProbes.COUNT_AND_RUNNING;
    }

    @Override
    public Verdict evaluate(List<Member<MemberState>> members, Policy policy) {
        ClusterState cluster = MemberProbes.of(members);
        return MemberProbes.noResponse(cluster)
                .or(() -> failure(cluster))
                .or(() -> MemberProbes.unreachable(cluster))
                .or(() -> MemberProbes.configUnread(cluster))
                .orElseGet(() -> passed(cluster.responding().getFirst().count()));
    }

    /** Lowered votes are critical, so the message shows only them. The other faults are shown together. */
    private static Optional<Verdict> failure(ClusterState cluster) {
        Optional<Verdict> lowered = LoweredVotes.find(cluster).map(LoweredVotes::failure);
        Optional<Verdict> missing = MissingVotes.find(cluster).map(MissingVotes::failure);
        Optional<Verdict> overridden = OverriddenVotes.find(cluster).map(OverriddenVotes::failure);
        Optional<Verdict> others = Faults.all(List.of(missing, overridden));
        return Stream.concat(lowered.stream(), others.stream()).reduce(FaultId::withFurther);
    }

    private static Verdict passed(Quorum count) {
        String device = count.deviceVotes() > 0 ? ", including the QDevice" : "";
        return pass("%d of %d votes are present%s", count.total(), count.expected(), device)
                .evidence(MemberProbes.votes(count), "pvecm status");
    }

    /** The expected votes were lowered manually on these members. */
    private record LoweredVotes(ClusterState cluster, List<RespondingMember> members) {

        static Optional<LoweredVotes> find(ClusterState cluster) {
            List<RespondingMember> members = cluster.lowered();
            return members.isEmpty() ? Optional.empty() : Optional.of(new LoweredVotes(cluster, members));
        }

        Verdict failure() {
            return MemberProbes.withViews(fail("%s", text()), cluster)
                    .comparedOn("expected-votes-lowered", MemberProbes.nodes(members))
                    .comparedOn("configured-votes", configured())
                    .expected("%d expected votes".formatted(configured()))
                    .actual("%d".formatted(expectedNow()))
                    .severity(Severity.CRITICAL)
                    .remedy(remedy());
        }

        private int configured() {
            return members.getFirst().wantedVotes();
        }

        private int expectedNow() {
            return members.getFirst().count().expected();
        }

        private String text() {
            return "corosync on %s expects %s, but %d are configured: 'pvecm expected' was used, so this may be one half of a split cluster"
                    .formatted(MemberProbes.names(members), Plural.count(expectedNow(), "vote"), configured());
        }

        private Remedy remedy() {
            List<CharSequence> steps =
                    new ArrayList<>(List.of("make sure that no other partition of the cluster is running"));
            steps.addAll(VoteAdvice.ofRespondingAbsent(cluster));
            String silent = String.join(", ", VoteAdvice.silentAbsent(cluster));
            if (!silent.isEmpty()) {
                steps.add("bring the missing members back online: " + silent);
            }
            steps.add("when all members are online, on %s: pvecm expected %d"
                    .formatted(members.getFirst().node(), configured()));
            if (!silent.isEmpty()) {
                steps.add("or, if a member is permanently gone, remove it: pvecm delnode NAME");
            }
            return MemberProbes.refused(
                    "%d votes are configured, and the expected vote count cannot be raised again until all of them are present"
                            .formatted(configured()),
                    steps.toArray(CharSequence[]::new));
        }
    }

    /** corosync raises the expected votes as members join, so a low setting shows only after a restart. */
    private record OverriddenVotes(ClusterState cluster, List<String> nodes) {

        static Optional<OverriddenVotes> find(ClusterState cluster) {
            List<String> nodes = cluster.responding().stream()
                    .filter(member ->
                            member.conf().filter(OverriddenVotes::expectsTooFew).isPresent())
                    .map(RespondingMember::node)
                    .toList();
            return nodes.isEmpty() ? Optional.empty() : Optional.of(new OverriddenVotes(cluster, nodes));
        }

        private static boolean expectsTooFew(CorosyncConf conf) {
            return conf.votes()
                    < conf.nodes().stream()
                            .mapToInt(CorosyncConf.ConfNode::votes)
                            .sum();
        }

        Verdict failure() {
            String names = String.join(", ", nodes);
            return fail(
                            "expected_votes on %s is below the members' votes, so a minority can have quorum after a restart",
                            names)
                    .comparedOn("expected-votes-overridden", nodes)
                    .expected("no expected_votes in corosync.conf")
                    .actual("expected_votes is set")
                    .evidence(MemberProbes.evidence(cluster))
                    .remedy(remedy());
        }

        private Remedy remedy() {
            return MemberProbes.refused(
                    "corosync.conf must be edited manually",
                    SharedFileEdit.steps(cluster, "remove expected_votes from the quorum section")
                            .toArray(String[]::new));
        }
    }
}
