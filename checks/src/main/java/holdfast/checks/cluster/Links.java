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
import holdfast.model.proxmox.RunningCorosync;
import holdfast.model.quorum.ClusterState;
import holdfast.model.quorum.MemberState;
import holdfast.remote.probe.ExpectedLines;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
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

    /** A member and its links to the members that it sees. */
    private record View(ClusterState.RespondingMember responder, holdfast.model.proxmox.LinkStates links) {

        List<Integer> peers() {
            return responder.sees().stream().filter(id -> id != links.nodeId()).toList();
        }
    }

    private static final Probe<MemberState> PROBE = ExpectedLines.of(
            MemberProbes.COUNT_AND_RUNNING,
            "cluster.corosync",
            Map.of("links", holdfast.model.proxmox.LinkStates.LINES));

    @Override
    public Probe<MemberState> probe(Policy policy) {
        return PROBE;
    }

    @Override
    public Verdict evaluate(List<Member<MemberState>> members, Policy policy) {
        ClusterState cluster = MemberProbes.of(members);
        List<View> views = new ArrayList<>();
        List<String> unread = new ArrayList<>();
        for (ClusterState.RespondingMember responder : cluster.responding()) {
            switch (responder.state().corosync().then(RunningCorosync::links)) {
                case Reading.Known<holdfast.model.proxmox.LinkStates>(var links) ->
                    views.add(new View(responder, links));
                case Reading.Unknown<holdfast.model.proxmox.LinkStates>(var why) ->
                    unread.add("the links of %s could not be read (%s)".formatted(responder.node(), why));
            }
        }
        int wanted = policy.get(PolicyKeys.CLUSTER_MIN_LINKS);
        return Faults.all(List.of(isolated(cluster, views), down(cluster, views), tooFew(cluster, views, wanted)))
                .or(() -> unread.isEmpty() ? Optional.empty() : Optional.of(unknown("%s", String.join("; ", unread))))
                .or(() -> MemberProbes.noResponse(cluster))
                .or(() -> MemberProbes.unreachable(cluster))
                .or(() -> unreadLinks(cluster, views))
                .orElseGet(() -> pass(
                                "every member that was checked reaches all others over at least %s",
                                links(views.stream()
                                        .mapToInt(view -> view.links().links().size())
                                        .min()
                                        .orElse(0)))
                        .evidence(
                                "connected links per member",
                                views.stream()
                                        .map(view -> String.valueOf(
                                                view.links().links().size()))
                                        .toList(),
                                "corosync-cfgtool -s"));
    }

    /** A member that is cut off looks the same as the last one running. Neither case counts as working links. */
    private static Optional<Verdict> isolated(ClusterState cluster, List<View> views) {
        List<ClusterState.RespondingMember> isolatedMembers = cluster.isolated();
        if (isolatedMembers.isEmpty()) {
            return Optional.empty();
        }
        boolean one = isolatedMembers.size() == 1;
        return Optional.of(FaultId.addTo(
                        fail(
                                "%s %s no other member over any corosync link",
                                MemberProbes.names(isolatedMembers), one ? "reaches" : "reach"),
                        ids(
                                cluster,
                                views,
                                "isolated",
                                isolatedMembers.stream()
                                        .map(ClusterState.RespondingMember::node)
                                        .toList()))
                .expected("all links up between all online members")
                .actual("all links down on " + MemberProbes.names(isolatedMembers))
                .evidence(evidence(cluster, views))
                .remedy(Remedy.refused(
                        "holdfast cannot repair the network from a node, and restarting corosync may fence the node",
                        "on %s, ping the other members and check the links: corosync-cfgtool -s; ip -s link"
                                .formatted(MemberProbes.names(isolatedMembers)),
                        "check the node's cables, switch ports, VLANs, MTU and firewalls; its guests may still be running",
                        "scan again after the repair: corosync reconnects automatically")));
    }

    private static Optional<Verdict> down(ClusterState cluster, List<View> views) {
        List<String> isolated =
                cluster.isolated().stream().map(member -> member.state().name()).toList();
        List<ClusterState.DeadLink> dead = cluster.deadLinks().stream()
                .filter(link -> !isolated.contains(link.from()) && !isolated.contains(link.to()))
                .toList();
        if (dead.isEmpty()) {
            return Optional.empty();
        }
        String downLinks = dead.stream()
                .map(one -> "link %d between %s".formatted(one.link(), one.between()))
                .distinct()
                .sorted()
                .collect(Collectors.joining(", "));
        return Optional.of(FaultId.addTo(
                        fail("corosync links are down between online members: %s", downLinks),
                        ids(cluster, views, "link-down"))
                .expected("all links up between all online members")
                .actual("down: " + downLinks)
                .evidence(evidence(cluster, views))
                .remedy(Remedy.refused(
                        "holdfast cannot repair the network from a node, and restarting corosync may fence the node",
                        "on these members, ping the peer's address on that link and check its state: corosync-cfgtool -s; ip -s link",
                        "check the cables, switch ports, VLANs, MTU and firewalls of that network",
                        "scan again after the repair: corosync reconnects automatically")));
    }

    private static Optional<Verdict> tooFew(ClusterState cluster, List<View> views, int wanted) {
        List<String> tooFew = views.stream()
                .filter(view -> view.links().links().size() < wanted)
                .map(view -> "%s has %s"
                        .formatted(
                                view.responder().node(),
                                links(view.links().links().size())))
                .toList();
        return tooFew.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        FaultId.addTo(
                                        fail(
                                                "the policy requires %s per member: %s",
                                                links(wanted), String.join(", ", tooFew)),
                                        ids(cluster, views, "too-few-links", wanted))
                                .expected(links(wanted) + " on each member")
                                .actual(String.join(", ", tooFew))
                                .evidence(evidence(cluster, views))
                                .remedy(
                                        Remedy.refused(
                                                "holdfast cannot choose the network for another link, and a wrong corosync.conf stops all members at once",
                                                "in a copy of /etc/pve/corosync.conf, add the next free ringN_addr, such as ring1_addr, on another network to every node and increase config_version, then move the copy into place (see Corosync Redundancy in the Administration Guide)")));
    }

    /** Returns unknown if a link reports no state for an online member. */
    private static Optional<Verdict> unreadLinks(ClusterState cluster, List<View> views) {
        return views.stream()
                .flatMap(view -> view.peers().stream()
                        .filter(id -> view.links().links().stream()
                                .anyMatch(link -> !link.peers().containsKey(id)))
                        .map(id -> "%s does not report the state of all its links to %s"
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
            for (holdfast.model.proxmox.LinkStates.Link link : view.links().links()) {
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
