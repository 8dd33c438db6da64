package holdfast.operation.maintenance.run;

import holdfast.base.text.Plural;
import holdfast.operation.maintenance.ApprovedAction;
import holdfast.operation.maintenance.CheckpointKey;
import holdfast.operation.maintenance.Gate;
import holdfast.operation.maintenance.Job;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.NetworkPackages;
import holdfast.operation.maintenance.NodeDifference;
import holdfast.operation.maintenance.Operations;
import holdfast.operation.maintenance.Simulation;
import holdfast.remote.node.NodeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Upgrades a node. */
final class Upgrader {

    /** An older simulation is repeated, because a timer may have updated the package lists. */
    private static final Duration SIMULATION_AGE = Duration.ofMinutes(2);

    private final MaintainedNode node;
    private final MaintenanceRequest request;
    private final Operations operations;
    private final NodeTracker tracker;

    private Simulation latest = Simulation.NOTHING;
    private Instant simulatedAt = Instant.MIN;

    Upgrader(MaintainedNode node, MaintenanceRequest request, Operations operations, NodeTracker tracker) {
        this.node = node;
        this.request = request;
        this.operations = operations;
        this.tracker = tracker;
    }

    /** Waits until the node may be changed. */
    interface Precondition {
        void await() throws StopException, InterruptedException, NodeException;
    }

    /** Simulates the upgrade, once no other program holds a lock of apt. Any other error stops the run. */
    Simulation simulate() throws StopException, InterruptedException {
        latest = tracker.retry(() -> {
            try {
                return operations.simulate(node.name(), false);
            } catch (NodeException e) {
                int lock = e.why().indexOf("Could not get lock");
                if (lock < 0) {
                    throw new StopException(String.valueOf(e.getMessage()));
                }
                throw new NodeException(
                        e, e.phase(), "apt is in use: %s", e.why().substring(lock));
            }
        });
        simulatedAt = tracker.now();
        return latest;
    }

    private boolean isOutdated() {
        return tracker.now().isAfter(simulatedAt.plus(SIMULATION_AGE));
    }

    /** Returns why this upgrade is not permitted, or is not the one that the operator confirmed. */
    List<String> refusals(Simulation simulation) {
        List<ApprovedAction> approved = tracker.state().get(CheckpointKey.APPROVED);
        return simulation.refusals().isEmpty()
                ? Simulation.refusal(
                        simulation.removals(request).stream()
                                .filter(name -> !approved.contains(ApprovedAction.removalOf(name)))
                                .toList(),
                        "the confirmed plan did not show that")
                : simulation.refusals();
    }

    void upgrade(Precondition safe) throws StopException, InterruptedException, NodeException {
        JobRunner jobs = new JobRunner(operations, tracker);
        jobs.awaitEarlier(List.of(node.name()));
        // In place, the upgrade directly follows the gate and its simulation.
        Simulation simulation = request.inPlace() && !isOutdated() ? latest : simulate();
        while (true) {
            StopException.throwIfAny(refusals(simulation));
            // Saving may have to wait for the lock, so it comes before the last look at the cluster.
            tracker.save(CheckpointKey.KEPT_BACK, simulation.keptBack());
            safe.await();
            if (!isOutdated() || simulation.equals(simulate())) {
                break;
            }
            simulation = latest;
        }
        if (request.inPlace()) {
            prepareInPlace(simulation);
        }
        while (tracker.awaitLock()) {
            safe.await();
        }
        tracker.report(
                simulation.changes().isEmpty()
                        ? "no package is left to upgrade"
                        : "upgrade " + Plural.count(simulation.changes().size(), "package"));
        try {
            jobs.finish(
                    node.name(),
                    new Job.Upgrade(simulation.changes().stream()
                            .anyMatch(change -> change.after().isEmpty())));
        } catch (StopException e) {
            // A failed upgrade may have changed some packages.
            try {
                List<String> reasons = new ArrayList<>(recordResult());
                reasons.addFirst(String.valueOf(e.getMessage()));
                StopException.throwIfAny(reasons);
            } catch (NodeException unreadable) {
                e.addSuppressed(unreadable);
            }
            throw e;
        }
        List<String> unfinished = new ArrayList<>(tracker.retry(this::recordResult));
        if (!unfinished.isEmpty()) {
            unfinished.add("see the cause on the node: dpkg --audit");
            StopException.throwIfAny(unfinished);
        }
    }

    private void prepareInPlace(Simulation simulation) throws StopException, InterruptedException {
        StopException.throwIfAny(tracker.retry(() -> NetworkPackages.refusal(operations, node, simulation)));
        new RunningGuests(node, operations, tracker).record();
    }

    /** Records what has changed, and describes the packages that are not fully installed. */
    private List<String> recordResult() throws NodeException, StopException, InterruptedException {
        Operations.UpgradeLog log = operations.upgradeLog(node.name());
        tracker.save(tracker.state()
                .with(CheckpointKey.LOGS, log.files())
                .adding(
                        CheckpointKey.WARNINGS,
                        log.bootMessages().stream().map(Gate::bootWarning).toList())
                .with(CheckpointKey.PACKAGES, operations.upgraded(node.name()))
                .with(CheckpointKey.NEW_FILES, operations.newFiles(node.name())));
        NodeComparison comparison = new NodeComparison(node, request, operations, tracker);
        return NodeDifference.describeAll(comparison.unaccepted(comparison.unfinished(List.of())));
    }
}
