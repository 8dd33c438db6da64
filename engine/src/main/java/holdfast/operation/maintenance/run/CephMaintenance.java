package holdfast.operation.maintenance.run;

import holdfast.operation.maintenance.CephRecovery;
import holdfast.operation.maintenance.Checkpoint;
import holdfast.operation.maintenance.Gate;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.NodeStatus;
import holdfast.operation.maintenance.Operations;
import holdfast.remote.node.NodeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Sets and clears {@code noout} on a node's OSDs, and recognizes Ceph daemons that will not return by themselves. */
record CephMaintenance(MaintainedNode node, Operations operations, NodeTracker tracker) {

    /** The OSDs that ran at the gate. */
    List<String> osds() {
        return Gate.osds(tracker.state().get(Checkpoint.Key.CEPH_DAEMONS));
    }

    void setNoout() throws StopException, InterruptedException, NodeException {
        if (!osds().isEmpty() && !tracker.state().has(Checkpoint.Key.NOOUT)) {
            // The operator's own flags are not recorded, so they are never cleared.
            CephRecovery ceph = tracker.retry(() -> operations.cluster(node)).ceph();
            tracker.save(Checkpoint.Key.NOOUT, ceph.withoutNoout(osds()));
        }
        List<String> own = tracker.state().get(Checkpoint.Key.NOOUT);
        if (!own.isEmpty()) {
            tracker.announce("set noout on " + String.join(", ", own));
            operations.setNoout(node, own, true);
        }
    }

    void clearNoout() throws StopException, InterruptedException, NodeException {
        List<String> osds = tracker.state().get(Checkpoint.Key.NOOUT);
        if (!osds.isEmpty()) {
            tracker.announce("clear noout on " + String.join(", ", osds));
            operations.setNoout(node, osds, false);
            tracker.save(Checkpoint.Key.NOOUT, List.of());
        }
    }

    static String notRunning(String daemon) {
        return "the Ceph daemon %s is not running".formatted(daemon);
    }

    /** Returns the daemons that ran at the gate, and do not run now. */
    List<String> stopped(NodeStatus status) {
        return tracker.state().get(Checkpoint.Key.CEPH_DAEMONS).stream()
                .filter(daemon -> !status.cephDaemons().contains(daemon))
                .sorted()
                .toList();
    }

    /**
     * Describes the node's daemons that are still starting.
     *
     * @param down the OSDs that Ceph waits for; accepting one of them does not make Ceph clean
     * @throws StopException if one is dead, because no wait changes that
     */
    List<String> starting(NodeStatus status, Set<String> down) throws StopException {
        List<String> accepted = tracker.state().get(Checkpoint.Key.DIFFERENCES);
        List<String> stopped = stopped(status).stream()
                .filter(daemon -> down.contains(daemon) || !accepted.contains(notRunning(daemon)))
                .toList();
        refuse(stopped.stream().filter(status::isDead).toList(), down);
        return stopped.stream().map("the Ceph daemon %s is starting"::formatted).toList();
    }

    /** Stops if one of these OSDs is dead, on any member. */
    void refuseDead(Set<String> down) throws StopException, NodeException {
        Set<String> dead = new TreeSet<>(down);
        for (String member : node.members()) {
            if (!dead.isEmpty()) {
                NodeStatus status = operations.status(member);
                dead.removeIf(osd -> !status.isDead(osd));
            }
        }
        refuse(List.copyOf(dead), down);
    }

    private static void refuse(List<String> dead, Set<String> down) throws StopException {
        if (dead.isEmpty()) {
            return;
        }
        List<String> lines = new ArrayList<>();
        for (String daemon : dead) {
            lines.add(notRunning(daemon) + ": its service has failed or is stopped");
            lines.add("see the cause on its node: systemctl status ceph-" + daemon.replaceFirst("\\.", "@"));
        }
        if (dead.stream().noneMatch(down::contains)) {
            lines.add("if you have removed it from Ceph, add --accept-changes");
        }
        lines.add(
                "if it cannot be started, abort the run with --accept-changes, which returns the guests while all placement groups are active");
        StopException.throwIfAny(lines);
    }
}
