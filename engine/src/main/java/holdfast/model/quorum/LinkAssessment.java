package holdfast.model.quorum;

import holdfast.base.text.Plural;
import holdfast.model.proxmox.LinkStates;
import holdfast.model.proxmox.RunningCorosync;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The part of a {@link QuorumAssessment} that concerns corosync's links. */
final class LinkAssessment {

    final List<String> against = new ArrayList<>();
    final List<String> unknown = new ArrayList<>();
    final List<String> next = new ArrayList<>();
    final List<String> notes = new ArrayList<>();

    /** The links that are down between present members which have too few others. */
    private final Set<Integer> needed = new TreeSet<>();

    private final Set<String> affected = new LinkedHashSet<>();
    private int fewestConfigured = Integer.MAX_VALUE;
    private int fewestUp = Integer.MAX_VALUE;

    LinkAssessment(ClusterState cluster, QuorumQuery query) {
        // The loss of a member needs no second link, and one link connects all present members by definition.
        boolean isEnforced = query.without().isEmpty() && query.minLinks() > 1;
        for (ClusterState.RespondingMember member : cluster.responding()) {
            if (isEnforced && cluster.isPresent(member.node()) && member.sees().size() > 1) {
                count(member, query.minLinks());
            }
        }
        downLinks(cluster).forEach((link, pairs) -> {
            String sentence = "link %d is down between %s".formatted(link, String.join(", ", pairs));
            if (needed.contains(link)) {
                against.add("%s: %s, but the policy requires %d (cluster.min_links)"
                        .formatted(sentence, Plural.count(fewestUp, "link remains", "links remain"), query.minLinks()));
            } else {
                notes.add(sentence);
            }
        });
        if (!against.isEmpty()) {
            next.add(
                    "check the cables, switch ports, VLANs, MTU and firewalls of that network; corosync reconnects without a restart");
            next.add("to see the links, on %s: corosync-cfgtool -s"
                    .formatted(QuorumAssessment.listed(List.copyOf(affected))));
        }
        if (fewestConfigured < query.minLinks()) {
            notes.add(
                    "corosync has only %s, but the policy requires %d (cluster.min_links): work on its network can cost the quorum"
                            .formatted(Plural.count(fewestConfigured, "link"), query.minLinks()));
        }
    }

    private void count(ClusterState.RespondingMember member, int minLinks) {
        switch (member.state().corosync().then(RunningCorosync::links)) {
            case Reading.Unknown<LinkStates>(var why) -> {
                unknown.add("the links of %s could not be read: %s".formatted(member.node(), why));
                next.add("on %s: corosync-cfgtool -s".formatted(member.node()));
            }
            case Reading.Known<LinkStates>(var links) -> {
                fewestConfigured = Math.min(fewestConfigured, links.links().size());
                for (int peer : member.sees()) {
                    if (peer != links.nodeId() && links.reaching(peer) < minLinks) {
                        addDown(member.node(), links, peer);
                    }
                }
            }
        }
    }

    private void addDown(String node, LinkStates links, int peer) {
        for (LinkStates.Link link : links.links()) {
            if (link.peers().containsKey(peer) && !link.reaches(peer)) {
                needed.add(link.number());
                affected.add(node);
                fewestUp = Math.min(fewestUp, links.reaching(peer));
            }
        }
    }

    /** Returns the pairs of members between which each link is down. An isolated member is reported as such instead. */
    private static Map<Integer, Set<String>> downLinks(ClusterState cluster) {
        List<String> cutOff = cluster.referenceMember()
                .map(ClusterState.RespondingMember::absent)
                .orElse(List.of());
        Map<Integer, Set<String>> pairs = new TreeMap<>();
        for (ClusterState.DeadLink dead : cluster.deadLinks()) {
            if (cutOff.contains(dead.from()) == cutOff.contains(dead.to())) {
                pairs.computeIfAbsent(dead.link(), first -> new LinkedHashSet<>())
                        .add(dead.between());
            }
        }
        return pairs;
    }
}
