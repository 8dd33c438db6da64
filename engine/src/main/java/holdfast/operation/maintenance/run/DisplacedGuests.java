package holdfast.operation.maintenance.run;

import holdfast.base.text.Shell;
import holdfast.operation.maintenance.Checkpoint;
import holdfast.operation.maintenance.CheckpointKey;
import holdfast.operation.maintenance.GuestMove;
import holdfast.operation.maintenance.Job;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.Operations;
import holdfast.remote.node.NodeException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Describes the guests that are not where and as they were before a maintenance. */
final class DisplacedGuests {

    private DisplacedGuests() {}

    /** Compares a node with the beginning of its own maintenance. */
    static List<String> ofOneNode(MaintainedNode node, Checkpoint state, Operations operations)
            throws NodeException, InterruptedException {
        return ofRun(node, state, List.of(), List.of(), operations);
    }

    /**
     * Compares a node with the beginning of the run. A guest belongs to the first member whose maintenance has found it,
     * because the maintenance of that member may have left it on a later one.
     *
     * @param earlier the guests that were on the members before this one
     * @param later those that were on the members after it
     */
    static List<String> ofRun(
            MaintainedNode node,
            Checkpoint state,
            Collection<String> earlier,
            Collection<String> later,
            Operations operations)
            throws NodeException, InterruptedException {
        Set<String> here = new TreeSet<>(operations.status(node.name()).guests());
        here.removeAll(earlier);
        List<GuestMove> own = state.guests().stream()
                .filter(move -> !earlier.contains(move.guest()))
                .sorted(Comparator.comparing(GuestMove::guest))
                .toList();
        List<GuestMove> away =
                own.stream().filter(move -> !here.contains(move.guest())).toList();
        Map<String, String> hosts =
                away.isEmpty() ? Map.of() : operations.cluster(node).running();
        List<String> changes = new ArrayList<>();
        for (GuestMove move : away) {
            changes.add(describeAbsent(move, node, hosts));
        }
        List<String> owned = own.stream().map(GuestMove::guest).toList();
        here.removeIf(guest -> later.contains(guest) && !owned.contains(guest));
        for (String guest : here) {
            if (!owned.contains(guest)) {
                changes.add(guest + " runs on this node, and did not before");
            }
        }
        if (here.stream().anyMatch(guest -> guest.startsWith("vm:"))) {
            Map<String, String> suspended = operations.suspended(node.name());
            for (String guest : here) {
                if (suspended.containsKey(guest)
                        != state.get(CheckpointKey.SUSPENDED).contains(guest)) {
                    changes.add("%s is now %s".formatted(guest, suspended.getOrDefault(guest, "running")));
                }
            }
        }
        return changes;
    }

    private static String describeAbsent(GuestMove move, MaintainedNode node, Map<String, String> hosts) {
        String host = hosts.get(move.guest());
        if (host != null) {
            return "%s runs on %s instead of this node; to return it, run on %s: %s"
                    .formatted(move.guest(), host, host, returnCommand(move, Shell.word(node.member())));
        }
        return move.guest()
                + (node.isPartial()
                        ? " runs on no member that could be read"
                        : " is no longer running; to start it: " + new Job.Start(move.guest()).command());
    }

    private static String returnCommand(GuestMove move, String member) {
        boolean isVm = move.guest().startsWith("vm:");
        if (move.managed()) {
            // HA cannot migrate a running container, or a VM that had to be shut down, without restarting it.
            return "ha-manager %s %s %s".formatted(move.interrupts() ? "relocate" : "migrate", move.guest(), member);
        }
        long id = Job.id(move.guest());
        return isVm
                ? "qm migrate %d %s --online --with-local-disks".formatted(id, member)
                : "pct migrate %d %s --restart".formatted(id, member);
    }
}
