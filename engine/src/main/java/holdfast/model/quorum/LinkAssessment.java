package holdfast.model.quorum;

import holdfast.base.text.Plural;
import holdfast.model.proxmox.LinkStates;
import holdfast.model.proxmox.RunningCorosync;
import holdfast.remote.probe.Reading;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The part of a {@link QuorumAssessment} that concerns corosync's links. */
final class LinkAssessment {

    final QuorumFindings findings = new QuorumFindings();

    /** The links that are down between present members which have too few others. */
    private final Set<Integer> requiredLinks = new TreeSet<>();

    private final Set<String> affectedMembers = new LinkedHashSet<>();
    private int fewestConfigured = Integer.MAX_VALUE;
    private int fewestUp = Integer.MAX_VALUE;

    LinkAssessment(ClusterState cluster, QuorumQuery query) {
        // The loss of a member needs no second link, and one link connects all present members by definition.
        boolean isEnforced = query.without().isEmpty() && query.minLinks() > 1;
        for (ClusterState.RespondingMember member : cluster.responding()) {
            if (isEnforced && cluster.isPresent(member.node()) && member.sees().size() > 1) {
                examineLinks(member, query.minLinks());
            }
        }
        downLinks(cluster).forEach((link, pairs) -> reportDownLink(link, pairs, query.minLinks()));
        if (!findings.obstacles().isEmpty()) {
            findings.addStep(
                    "check the cables, switch ports, VLANs, MTU and firewalls of that network; corosync reconnects without a restart");
            findings.addStep("to see the links, on %s: corosync-cfgtool -s"
                    .formatted(QuorumAssessment.listed(List.copyOf(affectedMembers))));
        }
        if (fewestConfigured < query.minLinks()) {
            findings.addNote(
                    "corosync has only %s, but the policy requires %d (cluster.min_links): work on its network can cost the quorum"
                            .formatted(Plural.count(fewestConfigured, "link"), query.minLinks()));
        }
    }

    private void reportDownLink(int link, Set<String> pairs, int minLinks) {
        String sentence = "link %d is down between %s".formatted(link, String.join(", ", pairs));
        if (requiredLinks.contains(link)) {
            findings.addObstacle("%s: %s, but the policy requires %d (cluster.min_links)"
                    .formatted(sentence, Plural.count(fewestUp, "link remains", "links remain"), minLinks));
        } else {
            findings.addNote(sentence);
        }
    }

    private void examineLinks(ClusterState.RespondingMember member, int minLinks) {
        switch (member.state().corosync().then(RunningCorosync::links)) {
            case Reading.Unknown(var why) -> {
                findings.addUnknown("the links of %s could not be read: %s".formatted(member.node(), why));
                findings.addStep("on %s: corosync-cfgtool -s".formatted(member.node()));
            }
            case Reading.Known(var links) -> {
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
                requiredLinks.add(link.number());
                affectedMembers.add(node);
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
            boolean areOnSameSide = cutOff.contains(dead.from()) == cutOff.contains(dead.to());
            if (areOnSameSide) {
                pairs.computeIfAbsent(dead.link(), _ -> new LinkedHashSet<>()).add(dead.between());
            }
        }
        return pairs;
    }
}
