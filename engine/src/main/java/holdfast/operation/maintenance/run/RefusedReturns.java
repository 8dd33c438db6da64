package holdfast.operation.maintenance.run;

import holdfast.model.proxmox.GuestPlacement;
import holdfast.operation.maintenance.GuestMove;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.OlderMember;
import holdfast.operation.maintenance.Operations;
import holdfast.operation.maintenance.ReturnForecast;
import holdfast.remote.node.NodeException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The guests that run on a member which refuses to migrate them back, because their node has an older version.
 *
 * @param limits the refusal of each of these guests
 */
record RefusedReturns(Map<GuestMove, OlderMember> limits) {

    static final RefusedReturns NONE = new RefusedReturns(Map.of());

    static RefusedReturns read(MaintainedNode node, List<GuestMove> moves, Operations operations)
            throws NodeException, InterruptedException {
        List<GuestMove> moved =
                moves.stream().filter(move -> move.target().isPresent()).toList();
        Map<String, OlderMember> byHost = new HashMap<>();
        for (String peer : moved.isEmpty() ? List.<String>of() : node.peers()) {
            try {
                ReturnForecast.limitOf(operations, peer, node).ifPresent(limit -> byHost.put(peer, limit));
            } catch (NodeException e) {
                // The return from this member is attempted, and Proxmox VE then decides.
            }
        }
        if (byHost.isEmpty()) {
            return NONE;
        }
        Map<String, String> hosts = operations.cluster(node).running();
        Map<GuestMove, OlderMember> limits = new LinkedHashMap<>();
        for (GuestMove move : moved) {
            OlderMember limit = byHost.get(hosts.getOrDefault(move.guest(), ""));
            if (limit != null) {
                limits.put(move, limit);
            }
        }
        return new RefusedReturns(limits);
    }

    boolean contains(GuestMove move) {
        return limits.containsKey(move);
    }

    List<String> describe() {
        List<String> lines = new ArrayList<>();
        limits.forEach(
                (move, limit) -> lines.add("%s keeps running on %s, because %s; upgrade this node before you return it"
                        .formatted(move.guest(), limit.source(), limit.reason())));
        return lines;
    }

    /** Describes the returns that HA would repeat without end once its maintenance mode has ended. */
    List<String> repeatedByHa(GuestPlacement placement) {
        return limits.entrySet().stream()
                .filter(refused -> ReturnForecast.isRepeatedByHa(refused.getKey(), refused.getValue(), placement))
                .map(refused -> "HA would try without end to return %s until this node is upgraded, because %s"
                        .formatted(refused.getKey().guest(), refused.getValue().reason()))
                .toList();
    }
}
