package holdfast.operation.maintenance.run;

import holdfast.model.quorum.Headroom;
import holdfast.operation.maintenance.GuestMove;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.Operations;
import holdfast.remote.node.NodeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Checks again that local disks fit on a member, because disks and storages change during a run. */
record DiskSpace(MaintainedNode node, Operations operations) {

    /** Returns why the disks of these guests do not fit on the member. Guests that already run there do not count. */
    List<String> lacking(List<GuestMove> moves, String member) throws NodeException, InterruptedException {
        List<GuestMove> copied =
                moves.stream().filter(move -> !move.disks().isEmpty()).toList();
        if (copied.isEmpty()) {
            return List.of();
        }
        boolean isReturn = member.equals(node.member());
        Map<String, String> hosts = operations.cluster(node).running();
        Map<String, Long> needed = new TreeMap<>();
        for (GuestMove move : copied) {
            String host = hosts.get(move.guest());
            if (host != null && host.equals(node.name()) != isReturn) {
                Map<String, Long> sizes = operations.localDisks(host, move.guest());
                move.disks()
                        .keySet()
                        .forEach(storage -> needed.merge(storage, sizes.getOrDefault(storage, 0L), Long::sum));
            }
        }
        Map<String, Long> space = operations.storages(node.name(), member);
        List<String> lacking = new ArrayList<>();
        needed.forEach((storage, bytes) -> {
            if (bytes > space.getOrDefault(storage, 0L)) {
                lacking.add("the local disks need %s in %s on %s, where %s can be used with 20 %% left free"
                        .formatted(
                                Headroom.gibibytes(bytes),
                                storage,
                                member,
                                Headroom.gibibytes(Math.max(0, space.getOrDefault(storage, 0L)))));
            }
        });
        return lacking;
    }
}
