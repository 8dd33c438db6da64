package holdfast.checks.cluster;

import static holdfast.audit.check.Verdict.fail;
import static holdfast.audit.check.Verdict.pass;
import static holdfast.audit.check.Verdict.unknown;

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
import holdfast.model.policy.PolicyKeys;
import holdfast.model.proxmox.LinkStates;
import holdfast.model.proxmox.RunningCorosync;
import holdfast.model.quorum.ClusterState;
import holdfast.model.quorum.ClusterState.RespondingMember;
import holdfast.model.quorum.MemberState;
import holdfast.remote.probe.ExpectedLines;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks that every link between online members is up, and that each member has as many links as the policy requires.
 */
@CheckInfo(
        id = "cluster.links",
        title = "All corosync links between the online members are up",
        problem = "A corosync link between members is down or missing",
        severity = Severity.HIGH,
        tags = {"availability"},
        references = {
            "corosync-cfgtool(8), corosync.conf(5)",
            "Proxmox VE Administration Guide, Cluster Manager, Corosync Redundancy",
            "HomeSecExplorer Proxmox Hardening Guide 3.1"
        },
        headlines = {
            @Headline(subject = "isolated", text = "A member reaches no other member"),
            @Headline(subject = "link-down", text = "A corosync link is down"),
            @Headline(subject = "too-few-links", text = "The cluster has too few corosync links"),
            @Headline(subject = "link|no-view")
        })
public final class Links implements Check.OfCluster<MemberState> {

    private static final Probe<MemberState> PROBE =
            ExpectedLines.of(MemberProbes.COUNT_AND_RUNNING, "cluster.corosync", Map.of("links", LinkStates.LINES));

    @Override
    public Probe<MemberState> probe(Policy policy) {
        return PROBE;
    }

    @Override
    public Verdict evaluate(List<Member<MemberState>> members, Policy policy) {
        ClusterState cluster = MemberProbes.of(members);
        List<MemberLinks> views = new ArrayList<>();
        List<String> unread = new ArrayList<>();
        for (RespondingMember responder : cluster.responding()) {
            switch (responder.state().corosync().then(RunningCorosync::links)) {
                case Reading.Known(var links) -> views.add(new MemberLinks(responder, links, cluster.names()));
                case Reading.Unknown(var why) ->
                    unread.add("the links of %s could not be read (%s)".formatted(responder.node(), why));
            }
        }
        List<LinkFault> faults = LinkFault.find(cluster, views, policy.get(PolicyKeys.CLUSTER_MIN_LINKS));
        if (!faults.isEmpty()) {
            return Faults.merged(
                    faults.stream().map(fault -> failure(fault, cluster, views)).toList());
        }
        if (!unread.isEmpty()) {
            return unknown("%s", String.join("; ", unread));
        }
        return MemberProbes.noResponse(cluster)
                .or(() -> MemberProbes.unreachable(cluster))
                .or(() -> unreportedLinks(views))
                .orElseGet(() -> passed(views));
    }

    private static Verdict.Fail failure(LinkFault fault, ClusterState cluster, List<MemberLinks> views) {
        Stream<FaultId> ids = Stream.concat(
                Stream.of(fault.id(), FaultId.of("members", cluster.names().values())),
                views.stream().flatMap(MemberLinks::ids));
        return FaultId.addTo(fail("%s", fault.text()), ids)
                .expected(fault.expected())
                .actual(fault.actual())
                .evidence(views.stream().flatMap(MemberLinks::evidence).toList())
                .remedy(fault.remedy(cluster));
    }

    private static Optional<Verdict> unreportedLinks(List<MemberLinks> views) {
        return views.stream()
                .flatMap(view -> view.unreported().stream())
                .findFirst()
                .map(why -> unknown("%s", why));
    }

    private static Verdict passed(List<MemberLinks> views) {
        int fewest = views.stream().mapToInt(MemberLinks::count).min().orElse(0);
        List<String> counts =
                views.stream().map(view -> String.valueOf(view.count())).toList();
        return pass("every member that was checked reaches all others over at least %s", Plural.count(fewest, "link"))
                .evidence("connected links per member", counts, "corosync-cfgtool -s");
    }
}
