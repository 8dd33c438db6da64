package holdfast.operation.maintenance.run;

import holdfast.base.text.Shell;
import holdfast.model.quorum.GuestNeed;
import holdfast.model.quorum.IgnoredFault;
import holdfast.operation.maintenance.ApprovedAction;
import holdfast.operation.maintenance.CheckpointKey;
import holdfast.operation.maintenance.ClusterQueries;
import holdfast.operation.maintenance.ClusterStatus;
import holdfast.operation.maintenance.Gate;
import holdfast.operation.maintenance.GuestMove;
import holdfast.operation.maintenance.Kernels;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.NodePlan;
import holdfast.operation.maintenance.NodeStatus;
import holdfast.operation.maintenance.OpenFinding;
import holdfast.operation.maintenance.Operations;
import holdfast.operation.maintenance.Remark;
import holdfast.operation.maintenance.Simulation;
import holdfast.operation.maintenance.Step;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The state machine for one node. It continues from any checkpoint, because each step first reads the actual state. */
final class NodeMaintenance {

    private final MaintainedNode node;
    private final MaintenanceRequest request;
    private final Operations operations;
    private final NodeTracker tracker;
    private final Gate gate;
    private final JobRunner jobs;
    private final HaMaintenance ha;
    private final CephMaintenance ceph;
    private final GuestDrain drain;
    private final GuestReturn guests;
    private final Upgrader upgrader;
    private final NodeComparison comparison;
    private final FindingComparison findings;

    NodeMaintenance(MaintainedNode node, MaintenanceRequest request, Operations operations, NodeTracker tracker) {
        this.node = node;
        this.request = request;
        this.operations = operations;
        this.tracker = tracker;
        this.gate = new Gate(operations, request);
        this.jobs = new JobRunner(operations, tracker);
        this.ha = new HaMaintenance(node, operations, tracker);
        this.ceph = new CephMaintenance(node, operations, tracker);
        this.drain = new GuestDrain(node, request, operations, tracker);
        this.guests = new GuestReturn(node, request, operations, tracker);
        this.upgrader = new Upgrader(node, request, operations, tracker);
        this.comparison = new NodeComparison(node, request, operations, tracker);
        this.findings = new FindingComparison(node, request, operations, tracker);
    }

    /**
     * Performs the remaining steps. It ends at {@link Step#NOOUT} for a pause.
     *
     * @param mayStart checked after the gate, which may have waited for long; if false, it ends at {@link Step#GATE}
     */
    void run(BooleanSupplier mayStart) throws StopException, InterruptedException, NodeException {
        tracker.lock(request.waitLimit());
        for (IgnoredFault ignored : request.ignoredFaultsOf(node)) {
            tracker.report("warning: " + ignored.description());
        }
        Step resumed = tracker.state().step();
        if (resumed.holdsNode()) {
            comparison.review();
        }
        if (resumed == Step.CLEAR || resumed == Step.MOVE_BACK) {
            comparison.require();
        }
        while (tracker.state().step() != Step.DONE) {
            Step step = tracker.state().step();
            switch (step) {
                case GATE -> {
                    if (!passGate()) {
                        tracker.save(tracker.state()
                                .with(CheckpointKey.UNCHANGED, true)
                                .at(Step.DONE));
                        return;
                    }
                    if (!mayStart.getAsBoolean()) {
                        return;
                    }
                }
                case DRAIN -> {
                    drain.drain();
                    if (tracker.state().guests().stream()
                            .anyMatch(move -> move.action() == GuestMove.Action.SHUTDOWN)) {
                        comparison.deferStoragesOfGuests();
                    }
                }
                case NOOUT -> {
                    ceph.setNoout();
                    if (request.pause() == MaintenanceRequest.Pause.DRAINED
                            && !tracker.state().has(CheckpointKey.PAUSED)) {
                        awaitSafe();
                        tracker.save(tracker.state().with(CheckpointKey.PAUSED, true));
                        return;
                    }
                }
                case UPGRADE -> {
                    if (request.upgrade()) {
                        upgrader.upgrade(this::awaitSafeUpgrade);
                    }
                }
                case RUN -> runCommand();
                case REBOOT -> reboot();
                case REJOIN -> {
                    tracker.announce("verify the node and its cluster");
                    comparison.requireGuests();
                    rejoin();
                    comparison.require();
                    comparison.requireGuests();
                }
                case CLEAR -> {
                    ceph.clearNoout();
                    requireVersionForHa();
                    guests.requireSpaceForHa(request.waitLimit());
                    guests.awaitReplications(request.waitLimit());
                    ha.disable(true);
                }
                case MOVE_BACK -> {
                    guests.moveBack(/* isAbort= */ false);
                    comparison.requireStoragesOfGuests();
                    guests.report();
                }
                case SCAN -> {
                    comparison.forgetRepaired();
                    if (request.inPlace()) {
                        recordRebootNeeded();
                    }
                    findings.require();
                }
                case DONE -> throw new IllegalStateException();
            }
            tracker.save(tracker.state().at(step.next(request.inPlace())));
        }
    }

    private void requireVersionForHa() throws StopException, InterruptedException {
        List<String> obstacles = guests.obstaclesForHa();
        if (!obstacles.isEmpty()) {
            throw new StopException(String.join("\n", obstacles), "upgrade the node, and resume the run");
        }
    }

    private void recordRebootNeeded() throws StopException, InterruptedException {
        tracker.save(
                CheckpointKey.REBOOT_NEEDED,
                Gate.pendingReboot(status(), tracker.retry(() -> operations.scan(node, Gate.RUNNING::equals))));
    }

    private boolean passGate() throws StopException, InterruptedException, NodeException {
        tracker.announce("check the node and its cluster");
        // A fix announces itself before it looks for this run's lock, so at least one of the two sees the other.
        tracker.await(() -> operations.pendingChanges(node));
        jobs.awaitEarlier(node.members());
        Simulation simulation = request.upgrade() ? upgrader.simulate() : Simulation.NOTHING;
        if (!tracker.retry(() -> gate.hasWork(node, simulation))) {
            tracker.save(CheckpointKey.KEPT_BACK, simulation.keptBack());
            if (request.inPlace()) {
                recordRebootNeeded();
            }
            return false;
        }
        tracker.announce("scan the node and its cluster, to compare them afterward");
        List<OpenFinding> before = findings.before();
        NodePlan plan = awaitPlan(simulation, before);
        StopException.throwIfAny(plan.refusals());
        StopException.throwIfAny(upgrader.refusals(simulation));
        StopException.throwIfAny(unapproved(plan)
                .map(move -> "the confirmed plan did not include this action, which is now needed: %s; start a new run"
                        .formatted(ApprovedAction.interruptionOf(move).describe()))
                .toList());
        NodeStatus status = status();
        Map<String, List<String>> needs = new TreeMap<>();
        plan.needs()
                .forEach((guest, names) ->
                        needs.put(guest, names.stream().sorted().toList()));
        List<String> suspended = plan.guests().isEmpty()
                ? List.of()
                : List.copyOf(
                        tracker.retry(() -> operations.suspended(node.name())).keySet());
        tracker.save(comparison
                .record(findings.record(plan.mounts().record(tracker.state(), request), before))
                .with(CheckpointKey.GUESTS, plan.guests())
                .with(CheckpointKey.GUEST_NEEDS, needs)
                .with(CheckpointKey.SUSPENDED, suspended)
                .with(CheckpointKey.IN_PLACE, request.inPlace())
                .with(CheckpointKey.FAILED_UNITS, List.copyOf(status.failedUnits()))
                .with(CheckpointKey.CEPH_DAEMONS, List.copyOf(status.cephDaemons()))
                .with(CheckpointKey.WARNINGS, plan.remarks().getOrDefault(Remark.WARNINGS, List.of())));
        return true;
    }

    /**
     * Plans the node once its cluster is ready. The reboot of the previous member can have failed a replication job, which
     * is repeated after some minutes.
     *
     * @param scanned the findings of the scan just before, which are outdated after any wait
     */
    private NodePlan awaitPlan(Simulation simulation, List<OpenFinding> scanned)
            throws StopException, InterruptedException {
        List<NodePlan> plans = new ArrayList<>();
        AtomicBoolean isFirstAttempt = new AtomicBoolean(true);
        tracker.await(() -> {
            boolean isScanCurrent = isFirstAttempt.getAndSet(false);
            List<String> tasks = gate.tasks(node);
            List<String> unready = tasks.isEmpty() ? gate.unready(node) : tasks;
            if (!unready.isEmpty()) {
                return unready;
            }
            plans.addFirst(gate.plan(node, simulation, isScanCurrent ? scanned : gate.readiness(node), activity -> {}));
            return unapproved(plans.getFirst())
                    .flatMap(move -> move
                            .obstacle()
                            .filter(obstacle -> obstacle.lacks(GuestNeed.Kind.REPLICA))
                            .map(obstacle ->
                                    "%s cannot move: %s; see pvesr status".formatted(move.guest(), obstacle.text()))
                            .stream())
                    .toList();
        });
        return plans.getFirst();
    }

    private Stream<GuestMove> unapproved(NodePlan plan) {
        return plan.guests().stream()
                .filter(move -> move.interrupts()
                        && !tracker.state().get(CheckpointKey.APPROVED).contains(ApprovedAction.interruptionOf(move)));
    }

    private NodeStatus status() throws StopException, InterruptedException {
        return tracker.retry(() -> operations.status(node.name()));
    }

    private void awaitSafeUpgrade() throws StopException, InterruptedException, NodeException {
        List<OpenFinding> readiness = tracker.retry(() -> gate.beforeRestart(node));
        StopException.throwIfAny(Gate.upgradeObstacles(node, readiness));
        requireRejoin(readiness);
        awaitSafe();
    }

    /** The result is unknown while another member restarts its corosync, so only a failure stops at once. */
    private void requireRejoin(List<OpenFinding> readiness) throws StopException, InterruptedException {
        List<OpenFinding> obstacles = Gate.rejoinObstacles(node, readiness);
        if (obstacles.stream().anyMatch(OpenFinding::failed)) {
            StopException.throwIfAny(Gate.rejoinRefusals(node, readiness));
        } else if (!obstacles.isEmpty()) {
            tracker.await(() -> Gate.rejoinRefusals(node, gate.beforeRestart(node)));
        }
    }

    /** Repeats the essential part of the gate, because hours may have passed since. */
    private void awaitSafe() throws StopException, InterruptedException, NodeException {
        tracker.await(() -> operations.status(node.name()).notUp());
        if (request.inPlace()) {
            // The upgrade restarts the cluster file system, which a backup or migration on any member needs.
            tracker.await(() -> {
                List<String> tasks = gate.tasks(node);
                return tasks.isEmpty() ? gate.unready(node) : tasks;
            });
            return;
        }
        if (!status().guests().isEmpty()) {
            drain.drain();
        }
        // One condition, so that no pause separates these queries from each other or from the action.
        tracker.await(() -> {
            List<String> tasks = gate.tasks(node.withoutPeers());
            ClusterStatus cluster = operations.cluster(node);
            Set<String> unmet = new LinkedHashSet<>(cluster.ceph().blockingFlags(ceph.osds()));
            unmet.addAll(tasks);
            unmet.addAll(cluster.faults());
            if (unmet.isEmpty()) {
                unmet.addAll(operations.obstacles(node));
            }
            NodeStatus status = operations.status(node.name());
            GuestDrain.refuseStarted(status.guests());
            unmet.addAll(status.neededElsewhere());
            return List.copyOf(unmet);
        });
    }

    /** A member can fail while the run waits for its lock, so the cluster is examined again after such a wait. */
    private void announceWhenSafe(String action) throws StopException, InterruptedException, NodeException {
        do {
            awaitSafe();
        } while (tracker.awaitLock());
        tracker.report(action);
    }

    private void runCommand() throws StopException, InterruptedException, NodeException {
        if (request.command().isEmpty()) {
            return;
        }
        announceWhenSafe("run " + request.command().get());
        int exit = operations.runCommand(node, request.command().get(), tracker.pacing());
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
        Optional<String> before = tracker.state().get(CheckpointKey.BOOT_ID);
        if (before.isPresent() && !before.get().equals(status.bootId())) {
            return;
        }
        List<OpenFinding> readiness = tracker.retry(() -> gate.beforeReboot(node));
        Optional<String> reason = gate.rebootReason(status, readiness);
        if (reason.isEmpty() && before.isEmpty()) {
            tracker.announce("no reboot is needed");
            return;
        }
        // The upgrade may have damaged the boot configuration.
        StopException.throwIfAny(Gate.bootObstacles(node, readiness));
        requireRejoin(readiness);
        warnOfBootLoader(readiness);
        Kernels kernels = tracker.retry(() -> operations.kernels(node.name()));
        // Saving may have to wait for the lock, so it comes before the last look at the cluster.
        tracker.save(tracker.state()
                .with(CheckpointKey.BOOT_ID, Optional.of(status.bootId()))
                .with(CheckpointKey.KERNEL, kernels.next()));
        announceWhenSafe("reboot" + reason.map(" (%s)"::formatted).orElse(""));
        operations.reboot(node.name(), status.bootId());
        awaitNewBoot(status.bootId(), kernels);
    }

    /** Shows the warnings of the checks and of the upgrade, while the operator can still interrupt the run. */
    private void warnOfBootLoader(List<OpenFinding> readiness) throws StopException, InterruptedException {
        List<String> warnings = new ArrayList<>(Gate.bootWarnings(readiness));
        tracker.add(CheckpointKey.WARNINGS, warnings);
        if (request.upgrade()) {
            for (String message :
                    tracker.retry(() -> operations.upgradeLog(node.name())).bootMessages()) {
                warnings.add(Gate.bootWarning(message));
            }
        }
        for (String warning : warnings) {
            tracker.report("warning: " + warning);
        }
    }

    /** A node refuses logins and closes connections while it reboots. The details matter only if that lasts. */
    private void awaitNewBoot(String oldBootId, Kernels kernels) throws StopException, InterruptedException {
        List<String> lastCause = new ArrayList<>();
        try {
            tracker.await(() -> {
                lastCause.clear();
                try {
                    boolean isOldBoot = operations.status(node.name()).bootId().equals(oldBootId);
                    return isOldBoot ? List.of("the node is shutting down") : List.of();
                } catch (NodeException e) {
                    if (e.phase() == Phase.PROBE) {
                        lastCause.add("\n" + e.why());
                        throw new NodeException(e, e.phase(), "%s could not be read", node.name());
                    }
                    if (e.phase() != Phase.AUTHENTICATE || !(e.getCause() instanceof NodeException login)) {
                        throw e;
                    }
                    lastCause.add("\n" + login.why());
                    throw new NodeException(e, e.phase(), "%s %s", node.name(), ClusterQueries.REFUSES_LOGIN);
                }
            });
        } catch (StopException e) {
            throw new StopException(
                    "the node did not return from its reboot: " + e.getMessage() + String.join("", lastCause),
                    kernels.bootAdvice());
        }
    }

    /** Lists the node's own faults first, because they usually cause those of the cluster. */
    private void rejoin() throws StopException, InterruptedException {
        tracker.await(() -> {
            NodeStatus status = operations.status(node.name());
            if (!status.notUp().isEmpty()) {
                return status.notUp();
            }
            ClusterStatus cluster;
            try {
                cluster = operations.cluster(node);
            } catch (NodeException e) {
                return Stream.concat(ownFaults(status, Set.of()).stream(), Stream.of(e.why()))
                        .toList();
            }
            List<String> unmet =
                    new ArrayList<>(ownFaults(status, cluster.ceph().down()));
            boolean hasHa = !cluster.ha().services().isEmpty();
            if (hasHa) {
                status.stoppedHaServices().forEach(unit -> unmet.add(unit + " is not running"));
            }
            unmet.addAll(cluster.faults());
            if (hasHa) {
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

    /** Returns what is still starting on the node, and stops for what has failed. */
    private List<String> ownFaults(NodeStatus status, Set<String> downOsds) throws StopException {
        List<String> starting = ceph.starting(status, downOsds);
        StopException.throwIfAny(status.failedUnits().stream()
                .filter(unit -> !tracker.state().get(CheckpointKey.FAILED_UNITS).contains(unit))
                .map(unit ->
                        "the unit %s has failed; repair it, or clear its state with 'systemctl reset-failed'; to see its error: journalctl -b -u %s"
                                .formatted(unit, Shell.word(unit)))
                .toList());
        return starting;
    }
}
