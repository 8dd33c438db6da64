package holdfast.audit.scan;

import holdfast.inventory.Assignment;
import holdfast.model.proxmox.Membership;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Detects when all members of a cluster have responded, based on their own member lists. This is provisional until the
 * scan ends: an alias of a member may still arrive, or a removed node that still considers itself a member.
 */
final class Arrivals {

    private final IdentityHashMap<Assignment, Integer> places = new IdentityHashMap<>();
    private final Map<ClusterKey, List<ScannedNode>> waiting = new HashMap<>();

    Arrivals(List<Assignment> inventory) {
        inventory.forEach(assignment -> places.put(assignment, places.size()));
    }

    /** Returns the nodes whose group this node completes, including itself, in inventory order. */
    synchronized List<ScannedNode> completedBy(ScannedNode node) {
        if (node.clustered().isEmpty()) {
            return List.of(node);
        }
        Membership membership = node.clustered().get();
        List<ScannedNode> members = waiting.computeIfAbsent(node.cluster, first -> new ArrayList<>());
        members.add(node);
        Set<String> missing = new HashSet<>(membership.memberNames());
        members.forEach(
                member -> missing.remove(member.clustered().orElseThrow().nodeName()));
        if (!missing.isEmpty()) {
            return List.of();
        }
        waiting.remove(node.cluster);
        members.sort(Comparator.comparingInt(member -> places.getOrDefault(member.assignment, 0)));
        return members;
    }
}
