package holdfast.operation.maintenance.run;

import holdfast.operation.maintenance.CephRecovery;
import holdfast.operation.maintenance.Checkpoint;
import holdfast.operation.maintenance.CheckpointKey;
import holdfast.operation.maintenance.GuestMove;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.NodeDifference;
import holdfast.operation.maintenance.NodeResource;
import holdfast.operation.maintenance.NodeStatus;
import holdfast.operation.maintenance.Operations;
import holdfast.operation.maintenance.Step;
import holdfast.remote.node.NodeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Aborts the maintenance of one node. With {@code --accept-changes}, it always ends the maintenance, and records what it
 * had to leave.
 */
final class NodeAbort {

    private final MaintainedNode node;
    private final MaintenanceRequest request;
    private final Operations operations;
    private final NodeTracker tracker;
    private final CephMaintenance ceph;
    private final HaMaintenance ha;
    private final NodeComparison comparison;

    /** Why something was left. */
    private final List<String> reasons = new ArrayList<>();

    /** The node, with the other members that have quorum. */
    private MaintainedNode present;

    NodeAbort(MaintainedNode node, MaintenanceRequest request, Operations operations, NodeTracker tracker) {
        this.node = node;
        this.present = node;
        this.request = request;
        this.operations = operations;
        this.tracker = tracker;
        this.ceph = new CephMaintenance(node, operations, tracker);
        this.ha = new HaMaintenance(node, operations, tracker);
        this.comparison = new NodeComparison(node, request, operations, tracker);
    }

    NodeOutcome abort() throws StopException, InterruptedException, NodeException {
        if (!tracker.state().step().holdsNode()) {
            return NodeOutcome.of(node, NodeOutcome.Status.ABORTED, tracker.state(), List.of());
        }
        try {
            restore();
        } catch (StopException | NodeException e) {
            if (!request.acceptChanges()) {
                throw e;
            }
            reasons.addAll(
                    e instanceof StopException stop
                            ? stop.withoutAdvice()
                            : String.valueOf(e.getMessage()).lines().toList());
        }
        if (tracker.isLockAnothers()) {
            reasons.clear();
            reasons.add(
                    "another run has taken the maintenance lock, so the node's flags and guests were left to that run; see 'holdfast history --from-nodes'");
        }
        NodeOutcome outcome = NodeOutcome.of(node, NodeOutcome.Status.ABORTED, ended(), reasons);
        if (!reasons.isEmpty() && !tracker.isLockAnothers()) {
            for (String left : Leftovers.of(present, tracker.state(), operations)) {
                outcome = outcome.alsoSet(left);
            }
        }
        // The lock may be another run's, or read-only.
        tracker.saveInJournal(ended());
        return outcome;
    }

    private Checkpoint ended() {
        return tracker.state()
                .with(CheckpointKey.HA_MAINTENANCE, false)
                .without(CheckpointKey.NOOUT)
                .at(Step.GATE);
    }

    private void restore() throws StopException, InterruptedException, NodeException {
        tracker.lock(request.briefly());
        tracker.announce("abort the maintenance at this step");
        // An upgrade restarts sshd and the cluster file system, so one failed query does not show that the node is
        // down.
        List<String> notUp = tracker.unmet(
                MaintenanceRequest.RESTARTING,
                () -> operations.status(node.name()).notUp());
        if (notUp.isEmpty()) {
            new JobRunner(operations, tracker).awaitEarlier(List.of(node.name()));
            new GuestDrain(node, request, operations, tracker).awaitQueuedRequests();
            comparison.review();
        }
        tracker.save(tracker.state().at(Step.CLEAR));
        ceph.clearNoout();
        boolean hasGuests = tracker.state().has(CheckpointKey.GUESTS);
        if (!notUp.isEmpty()) {
            leaveGuests(notUp);
            return;
        }
        present = presentMembers();
        if (!request.acceptChanges()) {
            awaitDaemons();
        }
        List<NodeDifference> differences = comparison.remaining();
        if (hasGuests && !differences.isEmpty()) {
            throw new StopException(String.join("\n", NodeDifference.describeAll(differences)), comparison.advice());
        }
        tracker.add(CheckpointKey.DIFFERENCES, differences);
        if (hasGuests) {
            returnGuests();
        } else {
            ha.disable(false);
        }
        if (!tracker.state().has(CheckpointKey.IN_PLACE)) {
            new GuestReturn(present, request, operations, tracker).report();
        }
        List<String> faults = cephNow().faults();
        if (!faults.isEmpty()) {
            tracker.add(
                    CheckpointKey.WARNINGS,
                    List.of(
                            "Ceph is not clean, so its data may lack redundancy, and no further node can be maintained: %s; see ceph health detail"
                                    .formatted(String.join("; ", faults))));
        }
    }

    /** The step {@link Step#MOVE_BACK} releases the lock, so that a fix can repair the node. */
    private void leaveGuests(List<String> notUp) throws StopException, InterruptedException, NodeException {
        // The end of its maintenance mode would return HA's guests to a node that was never compared.
        if (tracker.state().guests().stream().noneMatch(GuestMove::isMovedByHa)) {
            ha.disable(false);
        }
        tracker.save(tracker.state().at(Step.MOVE_BACK));
        if (tracker.state().has(CheckpointKey.GUESTS)) {
            throw new StopException("the node is not up or cannot be read, so its guests were not returned%s\n%s"
                    .formatted(again("it is up"), String.join("\n", notUp)));
        }
    }

    private String again(String when) {
        return request.acceptChanges() ? "" : "; abort again when " + when;
    }

    private MaintainedNode presentMembers() throws StopException, InterruptedException {
        List<String> peers = new ArrayList<>();
        tracker.unmet(request.briefly(), () -> {
            peers.clear();
            List<String> absent = new ArrayList<>();
            for (String peer : node.peers()) {
                try {
                    operations.testWrite(peer);
                    peers.add(peer);
                } catch (NodeException e) {
                    absent.add("%s is down or has no quorum\n%s".formatted(peer, e.why()));
                }
            }
            return absent;
        });
        return node.withPeers(peers);
    }

    private void awaitDaemons() throws StopException, InterruptedException {
        tracker.await(() -> {
            Set<String> down = cephNow().down();
            List<String> starting = ceph.starting(operations.status(node.name()), down);
            // The OSDs of an absent member cannot be examined.
            ceph.refuseDead(present.isPartial() ? Set.of() : down);
            return starting;
        });
    }

    private CephRecovery cephNow() throws InterruptedException {
        try {
            return operations.cluster(present).ceph();
        } catch (NodeException e) {
            // Guests return only after a later query has succeeded, and flags are cleared without one.
            return CephRecovery.ABSENT;
        }
    }

    private void returnGuests() throws StopException, InterruptedException, NodeException {
        require("the node has no quorum", "it has", tracker.unmet(request.briefly(), () -> {
            operations.testWrite(node.name());
            return List.of();
        }));
        require(
                "their storage may not work",
                "Ceph is available",
                tracker.unmet(
                        request.acceptChanges() ? request.briefly() : request.waitLimit(),
                        () -> operations.cluster(present).ceph().unavailable()));
        GuestReturn guests = new GuestReturn(present, request, operations, tracker);
        List<String> obstaclesForHa = guests.obstaclesForHa();
        reasons.addAll(obstaclesForHa);
        boolean endsHaMaintenance = ha.isOwn() && obstaclesForHa.isEmpty();
        if (request.acceptChanges()) {
            endsHaMaintenance &= leaveStranded();
        }
        endsHaMaintenance = endsHaMaintenance && hasSpaceForHa(guests);
        if (endsHaMaintenance) {
            guests.awaitReplications(request.briefly());
            ha.disable(false);
        }
        tracker.save(tracker.state().at(Step.MOVE_BACK));
        if (!request.acceptChanges()) {
            require(
                    "a member is absent",
                    "the cluster is healthy",
                    node.peers().stream()
                            .filter(peer -> !present.peers().contains(peer))
                            .map("%s is down or has no quorum"::formatted)
                            .toList());
            tracker.await(() -> operations.cluster(present).haActivity());
        }
        if (endsHaMaintenance) {
            new HaMaintenance(present, operations, tracker).awaitMode(false);
        }
        moveBack(guests);
        Set<String> found =
                tracker.retry(() -> operations.cluster(present)).running().keySet();
        if (present.isPartial() && tracker.state().guests().stream().anyMatch(move -> !found.contains(move.guest()))) {
            reasons.add("guests on a member that is down or has no quorum were not returned");
        }
    }

    private boolean hasSpaceForHa(GuestReturn guests) throws StopException, InterruptedException {
        try {
            guests.requireSpaceForHa(request.briefly());
            return true;
        } catch (StopException e) {
            if (!request.acceptChanges()) {
                throw e;
            }
            reasons.addAll(e.withoutAdvice());
            return false;
        }
    }

    private void require(String because, String until, List<String> unmet) throws StopException {
        if (!unmet.isEmpty()) {
            throw new StopException("the guests were not returned, because %s%s\n%s"
                    .formatted(because, again(until), String.join("\n", unmet)));
        }
    }

    /** Leaves the guests that the node cannot run. Returns false if HA's are among them, since HA returns all or none. */
    private boolean leaveStranded() throws StopException, InterruptedException, NodeException {
        NodeStatus status = operations.status(node.name());
        List<GuestMove> away = tracker.state().guests().stream()
                .filter(move -> !status.guests().contains(move.guest()))
                .toList();
        List<NodeResource> working = comparison.working();

        boolean keepsHaGuests = false;
        for (GuestMove move : away) {
            List<String> obstacles = new ArrayList<>(comparison.missing(move.guest(), working));
            obstacles.addAll(comparison.mounts().missing(move.guest(), /* withLate= */ false));
            if (move.managed()) {
                status.stoppedHaServices().forEach(unit -> obstacles.add(unit + " is not running"));
            }
            if (!obstacles.isEmpty()) {
                reasons.add("%s was not returned: %s".formatted(move.guest(), String.join("; ", obstacles)));
                tracker.add(CheckpointKey.IGNORED, List.of(move.guest()));
                keepsHaGuests |= move.isMovedByHa();
            }
        }
        return !keepsHaGuests;
    }

    /** With {@code --accept-changes}, one guest that cannot return does not keep the others away. */
    private void moveBack(GuestReturn guests) throws StopException, InterruptedException, NodeException {
        while (true) {
            List<String> ignored = tracker.state().get(CheckpointKey.IGNORED);
            try {
                guests.moveBack(/* isAbort= */ true);
                return;
            } catch (StopException e) {
                if (!request.acceptChanges()
                        || ignored.containsAll(tracker.state().get(CheckpointKey.NOT_RETURNED))) {
                    throw e;
                }
                reasons.addAll(e.withoutAdvice());
                tracker.add(CheckpointKey.IGNORED, tracker.state().get(CheckpointKey.NOT_RETURNED));
            }
        }
    }
}
