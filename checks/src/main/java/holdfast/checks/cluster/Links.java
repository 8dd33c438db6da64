package holdfast.checks.cluster;

import static holdfast.check.Verdict.fail;
import static holdfast.check.Verdict.pass;
import static holdfast.check.Verdict.unknown;

import holdfast.change.Remedy;
import holdfast.check.Check;
import holdfast.check.CheckInfo;
import holdfast.check.FaultId;
import holdfast.check.Member;
import holdfast.check.Severity;
import holdfast.check.Verdict;
import holdfast.policy.Policy;
import holdfast.probe.ExpectedLines;
import holdfast.probe.Probe;
import holdfast.probe.Reading;
import holdfast.proxmox.RunningCorosync;
import holdfast.quorum.ClusterState;
import holdfast.quorum.MemberState;
import holdfast.text.Plural;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Every link between members that are there works, and each member has as many of them as the policy wants. */
@CheckInfo(
        title = "All corosync links between the online members are up",
        problem = "A corosync link between members is down or missing",
        severity = Severity.HIGH,
        tags = {"availability"},
        references = {
            "corosync-cfgtool(8), corosync.conf(5)",
            "Proxmox VE Administration Guide, Cluster Manager, Corosync Redundancy",
            "HomeSecExplorer Proxmox Hardening Guide 3.1"
        })
public final class Links implements Check.OfCluster<MemberState> {

    /** A member and its links, towards the members that it sees. */
    private record View(ClusterState.RespondingMember responder, holdfast.proxmox.Links links) {

        List<Integer> peers() {
            return responder.sees().stream().filter(id -> id != links.nodeId()).toList();
        }
    }

    private static final Probe<MemberState> PROBE = ExpectedLines.of(
            Views.COUNT_AND_RUNNING, "cluster.corosync", Map.of("links", holdfast.proxmox.Links.LINES));

    @Override
    public Probe<MemberState> probe(Policy policy) {
        return PROBE;
    }

    @Override
    public Verdict judge(List<Member<MemberState>> members, Policy policy) {
        ClusterState cluster = Views.of(members);
        List<View> views = new ArrayList<>();
        List<String> unread = new ArrayList<>();
        for (ClusterState.RespondingMember responder : cluster.responding()) {
            switch (responder.state().corosync().then(RunningCorosync::links)) {
                case Reading.Known<holdfast.proxmox.Links>(var links) -> views.add(new View(responder, links));
                case Reading.Unknown<holdfast.proxmox.Links>(var why) ->
                    unread.add("the links of %s could not be read (%s)".formatted(responder.node(), why));
            }
        }
        int wanted = policy.cluster().minLinks();
        return isolated(cluster, views)
                .or(() -> down(cluster, views))
                .or(() -> few(cluster, views, wanted))
                .or(() -> unread.isEmpty() ? Optional.empty() : Optional.of(unknown("%s", String.join("; ", unread))))
                .or(() -> Views.nobody(cluster))
                .or(() -> Views.silent(cluster))
                .or(() -> unreadLinks(cluster, views))
                .orElseGet(() -> pass(
                        "every member that was asked reaches all others, by at least %s",
                        links(views.stream()
                                .mapToInt(view -> view.links().links().size())
                                .min()
                                .orElse(0))));
    }

    /** Cut off, or the only one left: from there both look the same, and neither is a cluster whose links work. */
    private static Optional<Verdict> isolated(ClusterState cluster, List<View> views) {
        List<ClusterState.RespondingMember> alone = cluster.isolated();
        if (alone.isEmpty()) {
            return Optional.empty();
        }
        boolean one = alone.size() == 1;
        return Optional.of(FaultId.addTo(
                        fail(
                                "%s %s none of the other members by any link",
                                Views.names(alone), one ? "reaches" : "reach"),
                        ids(
                                cluster,
                                views,
                                "isolated",
                                alone.stream()
                                        .map(ClusterState.RespondingMember::node)
                                        .toList()))
                .expected("every link up between all members that are there")
                .actual("all links down on " + Views.names(alone))
                .evidence(evidence(cluster, views))
                .remedy(Remedy.refused(
                        "a network cannot be mended from a member, and restarting corosync may fence a node",
                        "on %s, beside a ping to the other members' addresses: corosync-cfgtool -s; ip -s link"
                                .formatted(Views.names(alone)),
                        "look at cables, switch ports, VLANs, MTU and firewalls there; its guests may still be running",
                        "corosync takes the links up again by itself; scan again")));
    }

    private static Optional<Verdict> down(ClusterState cluster, List<View> views) {
        List<ClusterState.DeadLink> dead = cluster.deadLinks();
        if (dead.isEmpty()) {
            return Optional.empty();
        }
        String ways = dead.stream()
                .map(one -> "link %d between %s".formatted(one.link(), one.between()))
                .distinct()
                .sorted()
                .collect(Collectors.joining(", "));
        return Optional.of(
                FaultId.addTo(fail("down, though both members are there: %s", ways), ids(cluster, views, "link-down"))
                        .expected("every link up between all members that are there")
                        .actual("down: " + ways)
                        .evidence(evidence(cluster, views))
                        .remedy(Remedy.refused(
                                "a network cannot be mended from a member, and restarting corosync may fence a node",
                                "on these members, beside a ping to the address of that link: corosync-cfgtool -s; ip -s link",
                                "look at cables, switch ports, VLANs, MTU and firewalls of that network",
                                "corosync takes the link up again by itself; scan again")));
    }

    private static Optional<Verdict> few(ClusterState cluster, List<View> views, int wanted) {
        List<String> few = views.stream()
                .filter(view -> view.links().links().size() < wanted)
                .map(view -> "%s has %s"
                        .formatted(
                                view.responder().node(),
                                links(view.links().links().size())))
                .toList();
        return few.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        FaultId.addTo(
                                        fail("the policy wants %s: %s", links(wanted), String.join(", ", few)),
                                        ids(cluster, views, "too-few-links", wanted))
                                .expected(links(wanted) + " on each member")
                                .actual(String.join(", ", few))
                                .evidence(evidence(cluster, views))
                                .remedy(
                                        Remedy.refused(
                                                "which network can carry another link, only a person can tell; a wrong corosync.conf stops all members at once",
                                                "add ring1_addr of another network to every node in a copy of /etc/pve/corosync.conf, raise config_version, and move it over the file, as the Administration Guide tells (Corosync Redundancy)")));
    }

    /** A member that is there, and of which a link says nothing at all. */
    private static Optional<Verdict> unreadLinks(ClusterState cluster, List<View> views) {
        return views.stream()
                .flatMap(view -> view.peers().stream()
                        .filter(id -> view.links().links().stream()
                                .anyMatch(link -> !link.peers().containsKey(id)))
                        .map(id -> "%s does not tell of all its links to %s"
                                .formatted(
                                        view.responder().node(), cluster.names().getOrDefault(id, "node " + id))))
                .findFirst()
                .map(why -> unknown("%s", why));
    }

    private static String links(int count) {
        return Plural.count(count, "link");
    }

    private static List<String> evidence(ClusterState cluster, List<View> views) {
        List<String> lines = new ArrayList<>();
        for (View view : views) {
            for (holdfast.proxmox.Links.Link link : view.links().links()) {
                lines.add("%s: link %d, %s: %s"
                        .formatted(
                                view.responder().node(),
                                link.number(),
                                link.address(),
                                link.peers().entrySet().stream()
                                        .filter(peer ->
                                                peer.getKey() != view.links().nodeId())
                                        .map(peer -> "%s %s"
                                                .formatted(
                                                        cluster.names()
                                                                .getOrDefault(peer.getKey(), "node " + peer.getKey()),
                                                        peer.getValue()))
                                        .collect(Collectors.joining(", "))));
            }
        }
        return lines;
    }

    /** The fault, and which members each link reaches. */
    private static Stream<FaultId> ids(ClusterState cluster, List<View> views, String key, Object... parts) {
        return Stream.concat(
                Stream.of(
                        FaultId.of(key, parts),
                        FaultId.of("members", cluster.names().values())),
                views.stream()
                        .flatMap(view -> view.links().links().stream()
                                .map(link -> FaultId.of(
                                        "link",
                                        view.responder().node(),
                                        link.number(),
                                        link.address(),
                                        link.peers().keySet().stream()
                                                .filter(link::reaches)
                                                .toList()))));
    }
}
