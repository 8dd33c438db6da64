package holdfast.operation.maintenance.run;

import holdfast.operation.maintenance.CephRecovery;
import holdfast.operation.maintenance.CheckpointKey;
import holdfast.operation.maintenance.Gate;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.NodeDifference;
import holdfast.operation.maintenance.NodeStatus;
import holdfast.operation.maintenance.Operations;
import holdfast.remote.node.NodeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Sets and clears {@code noout} on a node's OSDs, and recognizes Ceph daemons that will not return by themselves. */
record CephMaintenance(MaintainedNode node, Operations operations, NodeTracker tracker) {

    /** Returns the node's OSDs that were running before the maintenance. */
    List<String> osds() {
        return Gate.osds(tracker.state().get(CheckpointKey.CEPH_DAEMONS));
    }

    void setNoout() throws StopException, InterruptedException, NodeException {
        if (!osds().isEmpty() && !tracker.state().has(CheckpointKey.NOOUT)) {
            // The operator's own flags are not recorded, so they are never cleared.
            CephRecovery ceph = tracker.retry(() -> operations.cluster(node)).ceph();
            tracker.save(CheckpointKey.NOOUT, ceph.withoutNoout(osds()));
        }
        List<String> own = tracker.state().get(CheckpointKey.NOOUT);
        if (!own.isEmpty()) {
            tracker.announce("set noout on " + String.join(", ", own));
            operations.setNoout(node, own, true);
        }
    }

    void clearNoout() throws StopException, InterruptedException, NodeException {
        List<String> osds = tracker.state().get(CheckpointKey.NOOUT);
        if (!osds.isEmpty()) {
            tracker.announce("clear noout on " + String.join(", ", osds));
            operations.setNoout(node, osds, false);
            tracker.save(CheckpointKey.NOOUT, List.of());
        }
    }

    /** Returns the daemons that were running before the maintenance, and are not running now. */
    List<NodeDifference> stopped(NodeStatus status) {
        return tracker.state().get(CheckpointKey.CEPH_DAEMONS).stream()
                .filter(daemon -> !status.cephDaemons().contains(daemon))
                .sorted()
                .map(NodeDifference.Kind.CEPH_DAEMON::of)
                .toList();
    }

    /**
     * Describes the node's daemons that are still starting, and that the maintenance must wait for.
     *
     * @param down the OSDs that Ceph reports as down
     * @throws StopException if the service of such a daemon has failed or is stopped, because no wait changes that
     */
    List<String> starting(NodeStatus status, Set<String> down) throws StopException {
        List<String> starting = new ArrayList<>();
        List<String> dead = new ArrayList<>();
        for (NodeDifference stopped : stopped(status)) {
            String daemon = stopped.subject();
            // The operator can accept a missing daemon, but Ceph does not become clean while one of its OSDs is down.
            boolean isRequired =
                    down.contains(daemon) || !stopped.isAmong(tracker.state().get(CheckpointKey.DIFFERENCES));
            if (isRequired && status.isDead(daemon)) {
                dead.add(daemon);
            } else if (isRequired) {
                starting.add("the Ceph daemon %s is starting".formatted(daemon));
            }
        }
        stopIfAny(dead, down);
        return starting;
    }

    /** Stops if no member is running or starting the service of one of these OSDs. */
    void refuseDead(Set<String> down) throws StopException, NodeException {
        Set<String> dead = new TreeSet<>(down);
        for (String member : node.members()) {
            if (!dead.isEmpty()) {
                NodeStatus status = operations.status(member);
                dead.removeIf(osd -> !status.isDead(osd));
            }
        }
        stopIfAny(List.copyOf(dead), down);
    }

    private static void stopIfAny(List<String> dead, Set<String> down) throws StopException {
        if (dead.isEmpty()) {
            return;
        }
        List<String> lines = new ArrayList<>();
        for (String daemon : dead) {
            lines.add(NodeDifference.Kind.CEPH_DAEMON.of(daemon).describe() + ": its service has failed or is stopped");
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
