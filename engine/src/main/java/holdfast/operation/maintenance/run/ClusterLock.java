package holdfast.operation.maintenance.run;

import holdfast.operation.maintenance.Checkpoint;
import holdfast.operation.maintenance.LockProgress;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.Operations;
import holdfast.operation.maintenance.Step;
import holdfast.remote.node.NodeException;
import java.util.Optional;

/** One process's use of a cluster's maintenance lock. Another machine can take the lock away to abort the run. */
final class ClusterLock {

    private static final String GONE =
            "the maintenance lock of this run is gone, so the run cannot continue; 'holdfast history --from-nodes' shows whether it was aborted from another machine; abort it here in either case";

    private final Operations operations;
    private final boolean isAborting;
    private boolean wasTaken;
    private boolean isLost;
    private boolean isRefused;
    private String stored = "";

    ClusterLock(Operations operations, boolean isAborting) {
        this.operations = operations;
        this.isAborting = isAborting;
    }

    /** Takes the lock, unless this run must already have it. An abort may always take it again. */
    void take(MaintainedNode node, Step step) throws NodeException, StopException {
        if (wasTaken || (step.holdsNode() && !isAborting)) {
            require(node);
        } else {
            Optional<String> other = operations.lock(node);
            isRefused = other.isPresent();
            StopException.throwIfAny(other.stream().toList());
        }
        wasTaken = true;
    }

    void require(MaintainedNode node) throws NodeException, StopException {
        stopUnless(operations.holdsLock(node));
    }

    /** Stores the checkpoint in the lock. An abort sets no flags, so it continues without quorum. */
    void store(MaintainedNode node, Checkpoint checkpoint) throws NodeException, StopException {
        String progress = new LockProgress(node.member(), checkpoint).text();
        try {
            if (!progress.equals(stored)) {
                stopUnless(operations.storeProgress(node, progress));
                stored = progress;
            }
        } catch (NodeException e) {
            if (!isAborting) {
                throw e;
            }
        }
    }

    private void stopUnless(boolean isHeld) throws StopException {
        isLost = !isHeld;
        if (isLost) {
            throw new StopException(GONE);
        }
    }

    /** Whether another run has or had the lock, and may have set or cleared this run's flags. */
    boolean isAnothers() {
        return isLost || isRefused;
    }

    boolean isLost() {
        return isLost;
    }
}
