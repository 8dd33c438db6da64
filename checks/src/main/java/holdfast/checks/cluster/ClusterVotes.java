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
import holdfast.model.quorum.MemberState;
import holdfast.model.quorum.VoteAdvice;
import holdfast.remote.probe.Probe;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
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

    private static final String REMOVE_MEMBER =
            "if the member is permanently gone, remove it from another member while the cluster is quorate: pvecm delnode NAME";

    @Override
    public Probe<MemberState> probe(Policy policy) {
        return MemberProbes.COUNT_AND_RUNNING;
    }

    @Override
    public Verdict evaluate(List<Member<MemberState>> members, Policy policy) {
        ClusterState cluster = MemberProbes.of(members);
        return MemberProbes.noResponse(cluster)
                .or(() -> Stream.concat(
                                lowered(cluster).stream(),
                                Faults.all(List.of(missing(cluster), overridden(cluster))).stream())
                        .reduce(FaultId::withFurther))
                .or(() -> MemberProbes.unreachable(cluster))
                .or(() -> MemberProbes.configUnread(cluster))
                .orElseGet(() -> {
                    Quorum count = cluster.responding().get(0).count();
                    return pass(
                                    "%d of %d votes are present%s",
                                    count.total(),
                                    count.expected(),
                                    count.deviceVotes() > 0 ? ", including the QDevice" : "")
                            .evidence(MemberProbes.votes(count), "pvecm status");
                });
    }

    /** Fails if the expected votes were lowered manually. */
    private static Optional<Verdict> lowered(ClusterState cluster) {
        List<ClusterState.RespondingMember> lowered = cluster.lowered();
        if (lowered.isEmpty()) {
            return Optional.empty();
        }
        ClusterState.RespondingMember first = lowered.get(0);
        int configured = first.wanted();
        String absent = String.join(", ", first.absent());
        return Optional.of(FaultId.addTo(
                        fail(
                                "corosync on %s expects %s, but %d are configured: 'pvecm expected' was used, so this may be one half of a split cluster",
                                MemberProbes.names(lowered),
                                Plural.count(first.count().expected(), "vote"),
                                configured),
                        MemberProbes.ids(cluster))
                .comparedOn(
                        "expected-votes-lowered",
                        lowered.stream()
                                .map(ClusterState.RespondingMember::node)
                                .toList())
                .comparedOn("configured-votes", configured)
                .expected("%d expected votes".formatted(configured))
                .actual("%d".formatted(first.count().expected()))
                .evidence(MemberProbes.evidence(cluster))
                .severity(Severity.CRITICAL)
                .remedy(MemberProbes.refused(
                        "%d votes are configured, and the expected vote count cannot be raised again until all of them are present"
                                .formatted(configured),
                        "make sure that no other partition of the cluster is running",
                        "bring the missing members back online%s".formatted(absent.isEmpty() ? "" : ": " + absent),
                        "when all members are online: pvecm expected %d".formatted(configured),
                        "or, if a member is permanently gone, remove it: pvecm delnode NAME")));
    }

    /** corosync raises the expected votes as members join, so a low setting shows only after a restart. */
    private static Optional<Verdict> overridden(ClusterState cluster) {
        List<String> nodes = cluster.responding().stream()
                .filter(member -> member.conf()
                        .filter(conf -> conf.votes()
                                < conf.nodes().stream()
                                        .mapToInt(CorosyncConf.ConfNode::votes)
                                        .sum())
                        .isPresent())
                .map(ClusterState.RespondingMember::node)
                .toList();
        if (nodes.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                fail(
                                "expected_votes on %s is below the members' votes, so a minority can have quorum after a restart",
                                String.join(", ", nodes))
                        .comparedOn("expected-votes-overridden", nodes)
                        .expected("no expected_votes in corosync.conf")
                        .actual("expected_votes is set")
                        .evidence(MemberProbes.evidence(cluster))
                        .remedy(
                                MemberProbes.refused(
                                        "corosync.conf must be edited manually",
                                        "while all members are online, remove expected_votes from a copy of /etc/pve/corosync.conf, increase config_version, and move the copy into place")));
    }

    private static Optional<Verdict> missing(ClusterState cluster) {
        List<ClusterState.RespondingMember> incomplete = cluster.incomplete();
        if (incomplete.isEmpty()) {
            return Optional.empty();
        }
        ClusterState.RespondingMember first = cluster.referenceMember()
                .filter(responder ->
                        incomplete.stream().anyMatch(other -> other.node().equals(responder.node())))
                .orElse(incomplete.get(0));
        List<String> absent = first.absent();
        List<ClusterState.RespondingMember> without = cluster.responding().stream()
                .filter(ClusterState.RespondingMember::lacksDevice)
                .toList();
        List<String> why = new ArrayList<>();
        List<CharSequence> advice = new ArrayList<>();
        if (!absent.isEmpty()) {
            why.add("%s %s missing".formatted(String.join(", ", absent), Plural.of(absent.size(), "is", "are")));
            advice.add(
                    "start or repair the missing member, then check its status: systemctl status corosync pve-cluster; corosync-cfgtool -s");
            advice.addAll(cluster.isQuorate() ? List.of(REMOVE_MEMBER) : VoteAdvice.removalWithoutQuorum(cluster));
        }
        if (!without.isEmpty()) {
            why.add("the QDevice's %s not counted on %s"
                    .formatted(
                            first.conf()
                                    .flatMap(conf -> conf.device())
                                    .filter(device -> device.votes() > 1)
                                    .map(device -> device.votes() + " votes are")
                                    .orElse("vote is"),
                            without.stream()
                                    .map(responder -> responder.node() + deviceNote(responder))
                                    .collect(Collectors.joining(", "))));
            advice.add("on %s: systemctl status corosync-qdevice; corosync-qdevice-tool -sv"
                    .formatted(MemberProbes.names(without)));
            advice.add("if the client is stopped, start it: systemctl enable --now corosync-qdevice");
            advice.add("on the QDevice host: systemctl status corosync-qnetd; corosync-qnetd-tool -l");
        }
        if (why.isEmpty()) {
            why.add("all members are online, but have fewer votes than configured");
            advice.add("compare the votes of each member with corosync.conf: corosync-quorumtool -s");
        }
        boolean everywhere = incomplete.size() == cluster.responding().size();
        return Optional.of(FaultId.addTo(
                        fail(
                                "%s %d of %d votes %s: %s",
                                everywhere
                                        ? "only"
                                        : MemberProbes.names(incomplete)
                                                + Plural.of(incomplete.size(), " counts", " count") + " only",
                                first.count().total(),
                                first.wanted(),
                                everywhere ? "are present" : "as present",
                                String.join("; ", why)),
                        MemberProbes.ids(cluster))
                .comparedOn("configured-votes", first.wanted())
                .comparedOn("missing-member", absent)
                .comparedOn(
                        "no-qdevice-vote",
                        without.stream()
                                .map(member -> member.node() + "/"
                                        + deviceState(member).orElse(""))
                                .toList())
                .expected("%d votes".formatted(first.wanted()))
                .actual(Plural.count(first.count().total(), "vote"))
                .evidence(MemberProbes.evidence(cluster))
                .remedy(MemberProbes.refused(
                        "%d of the votes must be restored: %s"
                                .formatted(first.wanted() - first.count().total(), String.join("; ", why)),
                        advice.toArray(CharSequence[]::new))));
    }

    /**
     * Describes the state that votequorum reports for the member's QDevice client, such as {@code NR} (not registered).
     */
    private static String deviceNote(ClusterState.RespondingMember responder) {
        return deviceState(responder)
                .map(state -> " (%s)"
                        .formatted(
                                switch (state) {
                                    case "NR" -> "client not registered";
                                    case "NA" -> "client not alive";
                                    default -> "client has no vote";
                                }))
                .orElse("");
    }

    private static Optional<String> deviceState(ClusterState.RespondingMember responder) {
        return responder.count().members().stream()
                .filter(Quorum.Voter::local)
                .flatMap(row -> row.device().stream())
                .map(deviceNote -> deviceNote.split(",", 2)[0])
                .findFirst();
    }
}
