package holdfast.maintenance;

import holdfast.node.NodeException;
import holdfast.node.Phase;
import holdfast.text.Plural;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The state machine for one node. It continues from any checkpoint, because each step first reads the actual state. */
final class NodeMaintenance {

    /** How long a node may take after its return to pass its checks, such as to synchronize its clock. */
    private static final Duration SETTLING = Duration.ofMinutes(3);

    private static final Duration RESTARTING = Duration.ofMinutes(1);

    /** An older simulation is repeated, because a timer may have updated the package lists. */
    private static final Duration SIMULATION_AGE = Duration.ofMinutes(2);

    private final MaintainedNode node;
    private final MaintenanceRequest request;
    private final Operations operations;
    private final NodeTracker tracker;
    private final Gate gate;
    private final GuestMover guests;

    NodeMaintenance(MaintainedNode node, MaintenanceRequest request, Operations operations, NodeTracker tracker) {
        this.node = node;
        this.request = request;
        this.operations = operations;
        this.tracker = tracker;
        this.gate = new Gate(operations, request);
        this.guests = new GuestMover(node, request, operations, tracker);
    }

    /** Performs the remaining steps. */
    void run() throws StopException, InterruptedException, NodeException {
        lock();
        while (tracker.state().step() != Step.DONE) {
            Step step = tracker.state().step();
            switch (step) {
                case GATE -> {
                    if (!passGate()) {
                        tracker.save(tracker.state()
                                .with(Checkpoint.Key.UNCHANGED, List.of("true"))
                                .at(Step.DONE));
                        return;
                    }
                }
                case DRAIN -> guests.drain();
                case NOOUT -> setNoout();
                case UPGRADE -> upgrade();
                case RUN -> runCommand();
                case REBOOT -> reboot();
                case REJOIN -> rejoin();
                case CLEAR -> {
                    clearNoout();
                    clearHaMaintenance(true);
                }
                case MOVE_BACK -> guests.moveBack();
                case SCAN -> scan();
                case DONE -> throw new IllegalStateException();
            }
            tracker.save(tracker.state().at(step.next()));
        }
    }

    /** Clears what holdfast set. The guests return only to a node that is up. */
    void abort() throws StopException, InterruptedException, NodeException {
        if (!tracker.state().step().holdsNode()) {
            return;
        }
        lock();
        tracker.announce("abort the maintenance at this step");
        boolean reachable = isUp();
        if (reachable) {
            guests.awaitJobs(List.of(node.name()));
            guests.awaitQueuedRequests();
        }
        boolean hadHaMaintenance = tracker.state().has(Checkpoint.Key.HA_MAINTENANCE);
        tracker.save(tracker.state().at(Step.CLEAR));
        clearNoout();
        // The cluster's state cannot be read while any member is down, and that must not keep the lock.
        clearHaMaintenance(false);
        tracker.save(tracker.state().at(Step.MOVE_BACK));
        if (tracker.state().has(Checkpoint.Key.GUESTS)) {
            if (!reachable) {
                throw new StopException(
                        "the node is not up, so its guests were not returned; abort again when it is up");
            }
            awaitCompleteCluster();
            tracker.await(() -> {
                ClusterStatus cluster = operations.cluster(node);
                return cluster.faults().isEmpty() ? cluster.haActivity() : cluster.faults();
            });
            if (hadHaMaintenance) {
                awaitEndOfHaMaintenance();
            }
            guests.moveBack();
        }
        tracker.save(tracker.state().at(Step.GATE));
    }

    /** Waits only briefly, because the lock keeps out the fixes that the cluster may need. */
    private void awaitCompleteCluster() throws StopException, InterruptedException {
        try {
            // The query fails while a member is absent. Ceph may take longer to recover.
            tracker.await(RESTARTING, () -> {
                operations.cluster(node);
                return List.of();
            });
        } catch (StopException e) {
            throw new StopException(
                    "the guests were not returned; abort again when the cluster is healthy\n" + e.getMessage());
        }
    }

    private void lock() throws StopException, InterruptedException {
        StopException.throwIfAny(
                tracker.retry(() -> operations.lock(node)).stream().toList());
    }

    /** An upgrade restarts sshd and the cluster file system, so one failed query does not show that the node is down. */
    private boolean isUp() throws InterruptedException {
        try {
            tracker.await(RESTARTING, () -> operations.status(node.name()).notUp());
            return true;
        } catch (StopException e) {
            return false;
        }
    }

    private boolean passGate() throws StopException, InterruptedException, NodeException {
        tracker.announce("check the node and its cluster");
        guests.awaitJobs(node.members());
        List<PackageChange> packages = request.upgrade() ? operations.simulate(node.name(), false) : List.of();
        if (!tracker.retry(() -> gate.plan(node, packages)).hasWork()) {
            return false;
        }
        List<OpenFinding> findings = tracker.retry(() -> operations.scan(node, check -> true));
        tracker.await(() -> {
            List<String> tasks = operations.tasks(node);
            return tasks.isEmpty() ? gate.unready(node) : tasks;
        });
        NodePlan plan = tracker.retry(() -> gate.plan(node, packages));
        StopException.throwIfAny(plan.refusals());
        StopException.throwIfAny(plan.interrupted().stream()
                .filter(guest -> !tracker.state().get(Checkpoint.Key.APPROVED).contains(guest))
                .map(
                        "the confirmed plan did not include this action, which is now needed: %s; start a new run"
                                ::formatted)
                .toList());
        NodeStatus status = status();
        tracker.save(tracker.state()
                .with(
                        Checkpoint.Key.GUESTS,
                        plan.guests().stream().map(GuestMove::text).toList())
                .with(Checkpoint.Key.FAILED_UNITS, status.failedUnits())
                .with(Checkpoint.Key.CEPH_DAEMONS, status.cephDaemons())
                .with(
                        Checkpoint.Key.FINDINGS,
                        findings.stream()
                                .filter(OpenFinding::severe)
                                .map(OpenFinding::key)
                                .toList()));
        return true;
    }

    private NodeStatus status() throws StopException, InterruptedException {
        return tracker.retry(() -> operations.status(node.name()));
    }

    /** Repeats the essential part of the gate, because hours may have passed since. */
    private void awaitSafe() throws StopException, InterruptedException, NodeException {
        tracker.await(() -> operations.status(node.name()).notUp());
        if (!status().guests().isEmpty()) {
            guests.drain();
        }
        // One condition, so that no pause separates these queries from each other or from the action.
        tracker.await(() -> {
            List<String> unmet = new ArrayList<>(operations.tasks(node.withoutPeers()));
            unmet.addAll(operations.cluster(node).faults());
            if (unmet.isEmpty()) {
                unmet.addAll(operations.obstacles(node));
            }
            NodeStatus status = operations.status(node.name());
            GuestMover.refuseStarted(status.guests());
            unmet.addAll(status.neededElsewhere());
            return unmet;
        });
    }

    private void setNoout() throws StopException, InterruptedException, NodeException {
        List<String> osds = Gate.osds(tracker.state().get(Checkpoint.Key.CEPH_DAEMONS));
        if (!osds.isEmpty() && !tracker.state().has(Checkpoint.Key.NOOUT)) {
            // The operator's own flags are not recorded, so they are never cleared.
            Set<String> flagged = tracker.retry(() -> operations.cluster(node)).noout();
            tracker.save(
                    Checkpoint.Key.NOOUT,
                    osds.stream().filter(osd -> !flagged.contains(osd)).toList());
        }
        List<String> own = tracker.state().get(Checkpoint.Key.NOOUT);
        if (!own.isEmpty()) {
            tracker.announce("set noout on " + String.join(", ", own));
            operations.setNoout(node, own, true);
        }
    }

    private void upgrade() throws StopException, InterruptedException, NodeException {
        if (!request.upgrade()) {
            return;
        }
        guests.awaitJobs(List.of(node.name()));
        List<PackageChange> packages;
        Instant simulated;
        do {
            packages = operations.simulate(node.name(), false);
            simulated = tracker.now();
            StopException.throwIfAny(packages.stream()
                    .flatMap(change -> change.refusal().stream())
                    .toList());
            awaitSafe();
        } while (tracker.now().isAfter(simulated.plus(SIMULATION_AGE))
                && !packages.equals(operations.simulate(node.name(), false)));
        tracker.announce("upgrade " + Plural.count(packages.size(), "package"));
        try {
            guests.finish(node.name(), new Job.Upgrade());
        } catch (StopException e) {
            // A failed upgrade may have changed some packages.
            try {
                savePackages(operations.upgraded(node.name()));
            } catch (NodeException unreadable) {
                e.addSuppressed(unreadable);
            }
            throw e;
        }
        savePackages(tracker.retry(() -> operations.upgraded(node.name())));
    }

    private void savePackages(List<PackageChange> changes) throws StopException {
        tracker.save(
                Checkpoint.Key.PACKAGES,
                changes.stream().map(PackageChange::text).toList());
    }

    private void runCommand() throws StopException, InterruptedException, NodeException {
        if (request.command().isEmpty()) {
            return;
        }
        awaitSafe();
        tracker.announce("run " + request.command().get());
        int exit = operations.runCommand(node, request.command().get());
        if (exit != 0) {
            throw new StopException("the command exited with status %d; a resumed run starts it again".formatted(exit));
        }
    }

    private void reboot() throws StopException, InterruptedException, NodeException {
        if (request.reboot() == MaintenanceRequest.Reboot.NEVER) {
            return;
        }
        tracker.await(() -> operations.status(node.name()).notUp());
        NodeStatus status = status();
        List<String> before = tracker.state().get(Checkpoint.Key.BOOT_ID);
        if (!before.isEmpty() && !before.contains(status.bootId())) {
            return;
        }
        List<OpenFinding> findings = tracker.retry(() -> gate.readiness(node));
        Optional<String> reason = gate.rebootReason(status, findings);
        if (reason.isEmpty() && before.isEmpty()) {
            tracker.announce("no reboot is needed");
            return;
        }
        // The upgrade may have damaged the boot configuration.
        StopException.throwIfAny(findings.stream()
                .filter(finding -> finding.check().equals(Gate.BOOTS))
                .map(OpenFinding::describe)
                .toList());
        awaitSafe();
        tracker.save(Checkpoint.Key.BOOT_ID, List.of(status.bootId()));
        tracker.announce("reboot" + reason.map(" (%s)"::formatted).orElse(""));
        operations.reboot(node.name(), status.bootId());
        tracker.await(() -> {
            try {
                return operations.status(node.name()).bootId().equals(status.bootId())
                        ? List.of("the node is shutting down")
                        : List.of();
            } catch (NodeException e) {
                // The details of a refused connection would mislead here, but not those of a node that is up and
                // broken.
                throw e.phase() == Phase.PROBE
                        ? e
                        : new NodeException(e, e.phase(), "the node is not back yet\n%s", e.why());
            }
        });
    }

    private void rejoin() throws StopException, InterruptedException {
        tracker.announce("verify the node and its cluster");
        tracker.await(() -> {
            NodeStatus status = operations.status(node.name());
            if (!status.notUp().isEmpty()) {
                return status.notUp();
            }
            StopException.throwIfAny(status.failedUnits().stream()
                    .filter(unit ->
                            !tracker.state().get(Checkpoint.Key.FAILED_UNITS).contains(unit))
                    .map(unit -> "the unit %s has failed; repair it, or clear its state with 'systemctl reset-failed'"
                            .formatted(unit))
                    .toList());
            ClusterStatus cluster = operations.cluster(node);
            List<String> unmet = new ArrayList<>(cluster.faults());
            tracker.state().get(Checkpoint.Key.CEPH_DAEMONS).stream()
                    .filter(daemon -> !status.cephDaemons().contains(daemon))
                    .forEach(daemon -> unmet.add("the Ceph daemon %s is not running".formatted(daemon)));
            if (!cluster.ha().services().isEmpty()) {
                status.stoppedHaServices().forEach(unit -> unmet.add(unit + " is not running"));
                String state = cluster.ha().nodes().getOrDefault(node.member(), "unknown");
                if (!state.equals("online") && !state.equals("maintenance")) {
                    unmet.add("HA reports the node as " + state);
                }
                unmet.addAll(cluster.haActivity());
            }
            if (unmet.isEmpty()) {
                operations.testWrite(node.name());
            }
            return unmet;
        });
    }

    private void clearNoout() throws StopException, InterruptedException, NodeException {
        List<String> osds = tracker.state().get(Checkpoint.Key.NOOUT);
        if (!osds.isEmpty()) {
            tracker.announce("clear noout on " + String.join(", ", osds));
            operations.setNoout(node, osds, false);
            tracker.save(Checkpoint.Key.NOOUT, List.of());
        }
    }

    private void clearHaMaintenance(boolean confirm) throws StopException, InterruptedException, NodeException {
        if (tracker.state().has(Checkpoint.Key.HA_MAINTENANCE)) {
            tracker.announce("disable HA maintenance mode");
            operations.setHaMaintenance(node, false);
            if (confirm) {
                awaitEndOfHaMaintenance();
            }
            tracker.save(Checkpoint.Key.HA_MAINTENANCE, List.of());
        }
    }

    private void awaitEndOfHaMaintenance() throws StopException, InterruptedException {
        tracker.await(() -> operations.cluster(node).ha().inMaintenance(node.member())
                ? List.of("HA has not processed the request yet")
                : List.of());
    }

    private void scan() throws StopException, InterruptedException {
        tracker.announce("scan the node and its cluster");
        tracker.await(
                SETTLING.compareTo(request.waitLimit()) < 0 ? SETTLING : request.waitLimit(),
                () -> operations.scan(node, check -> true).stream()
                        .filter(finding -> finding.isNew(tracker.state().get(Checkpoint.Key.FINDINGS)))
                        .map(finding -> "new finding: " + finding.describe())
                        .toList());
    }
}
