package holdfast.operation.maintenance;

import holdfast.model.quorum.Headroom;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The state machine for one node. It continues from any checkpoint, because each step first reads the actual state. */
final class NodeMaintenance {

    private static final Duration RESTARTING = Duration.ofMinutes(1);

    private final MaintainedNode node;
    private final MaintenanceRequest request;
    private final Operations operations;
    private final NodeTracker tracker;
    private final Gate gate;
    private final JobRunner jobs;
    private final HaMaintenance ha;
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
        tracker.lock();
        Step resumed = tracker.state().step();
        if (resumed.holdsNode()) {
            acceptChanges();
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
                                .with(Checkpoint.Key.UNCHANGED, true)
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
                    setNoout();
                    if (request.pause() == MaintenanceRequest.Pause.DRAINED
                            && !tracker.state().has(Checkpoint.Key.PAUSED)) {
                        awaitSafe();
                        tracker.save(tracker.state().with(Checkpoint.Key.PAUSED, true));
                        return;
                    }
                }
                case UPGRADE -> {
                    if (request.upgrade()) {
                        upgrader.upgrade(this::awaitSafe);
                    }
                }
                case RUN -> runCommand();
                case REBOOT -> reboot();
                case REJOIN -> {
                    rejoin();
                    comparison.require();
                }
                case CLEAR -> {
                    clearNoout();
                    guests.requireSpaceForHa(request.waitLimit());
                    ha.disable(true);
                }
                case MOVE_BACK -> {
                    guests.moveBack();
                    comparison.requireStoragesOfGuests();
                    guests.report();
                }
                case SCAN -> findings.require();
                case DONE -> throw new IllegalStateException();
            }
            tracker.save(tracker.state().at(step.next()));
        }
    }

    private void acceptChanges() throws StopException, InterruptedException {
        if (request.acceptChanges()) {
            // Interfaces and storages of a node that is still booting, and packages of a running upgrade, are no
            // changes.
            tracker.await(() -> operations.status(node.name()).notUp());
            jobs.awaitEarlier(List.of(node.name()));
            comparison.accept();
            guests.accept();
            Set<String> running = status().cephDaemons();
            List<String> daemons = tracker.state().get(Checkpoint.Key.CEPH_DAEMONS);
            tracker.add(Checkpoint.Key.DIFFERENCES, stoppedDaemons(running));
            tracker.save(
                    Checkpoint.Key.CEPH_DAEMONS,
                    daemons.stream().filter(running::contains).toList());
        }
    }

    private List<String> stoppedDaemons(Set<String> running) {
        return tracker.state().get(Checkpoint.Key.CEPH_DAEMONS).stream()
                .filter(daemon -> !running.contains(daemon))
                .map("the Ceph daemon %s is not running"::formatted)
                .toList();
    }

    /** Clears what holdfast set. The guests return only to a node that is up, and that works as before. */
    void abort() throws StopException, InterruptedException, NodeException {
        if (!tracker.state().step().holdsNode()) {
            return;
        }
        tracker.lock();
        tracker.announce("abort the maintenance at this step");
        boolean reachable = isUp();
        if (reachable) {
            jobs.awaitEarlier(List.of(node.name()));
            drain.awaitQueuedRequests();
            acceptChanges();
        }
        boolean hadHaMaintenance = ha.isOwn();
        boolean hasGuests = tracker.state().has(Checkpoint.Key.GUESTS);
        tracker.save(tracker.state().at(Step.CLEAR));
        clearNoout();
        List<String> differences =
                reachable ? comparison.remaining(Collections.min(List.of(RESTARTING, request.waitLimit()))) : List.of();
        // The end of its maintenance mode would return HA's guests.
        if (hasGuests && !differences.isEmpty()) {
            throw new StopException(String.join("\n", differences) + "\n" + NodeComparison.ADVICE);
        }
        tracker.add(Checkpoint.Key.DIFFERENCES, differences);
        if (reachable && hadHaMaintenance) {
            guests.requireSpaceForHa(RESTARTING);
        }
        if (reachable
                || request.acceptChanges()
                || tracker.state().guests().stream().noneMatch(GuestMove::isMovedByHa)) {
            // The cluster's state cannot be read while any member is down, and that must not keep the lock.
            ha.disable(false);
        }
        tracker.save(tracker.state().at(Step.MOVE_BACK));
        if (hasGuests) {
            if (!reachable) {
                throw new StopException("the node is not up, so its guests were not returned; abort again when it is up"
                        + (ha.isOwn()
                                ? ", or add --accept-changes to let HA return its guests to the node as it comes back"
                                : ""));
            }
            awaitCompleteCluster();
            tracker.await(() -> {
                ClusterStatus cluster = operations.cluster(node);
                return cluster.faults().isEmpty() ? cluster.haActivity() : cluster.faults();
            });
            if (hadHaMaintenance) {
                ha.awaitMode(false);
            }
            guests.moveBack();
        }
        if (reachable) {
            guests.report();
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
        jobs.awaitEarlier(node.members());
        Simulation simulation = request.upgrade() ? upgrader.simulate() : Simulation.NOTHING;
        if (!tracker.retry(() -> gate.hasWork(node, simulation))) {
            tracker.save(Checkpoint.Key.KEPT_BACK, simulation.keptBack());
            return false;
        }
        List<OpenFinding> before = findings.before();
        NodePlan plan = awaitPlan(simulation);
        StopException.throwIfAny(plan.refusals());
        StopException.throwIfAny(upgrader.refusals(simulation));
        StopException.throwIfAny(unapproved(plan)
                .map(move -> "the confirmed plan did not include this action, which is now needed: %s; start a new run"
                        .formatted(move.approval()))
                .toList());
        NodeStatus status = status();
        tracker.save(comparison
                .record(findings.record(tracker.state(), before))
                .with(
                        Checkpoint.Key.GUESTS,
                        plan.guests().stream().map(GuestMove::text).toList())
                .with(
                        Checkpoint.Key.SUSPENDED,
                        plan.guests().isEmpty()
                                ? List.of()
                                : tracker.retry(() -> operations.suspended(node.name()))
                                        .keySet())
                .with(Checkpoint.Key.FAILED_UNITS, status.failedUnits())
                .with(Checkpoint.Key.CEPH_DAEMONS, status.cephDaemons())
                .with(Checkpoint.Key.WARNINGS, plan.remarks().getOrDefault(Remark.WARNINGS, List.of())));
        return true;
    }

    /** The reboot of the previous member can have failed a replication job, which is repeated after some minutes. */
    private NodePlan awaitPlan(Simulation simulation) throws StopException, InterruptedException {
        List<NodePlan> plans = new ArrayList<>();
        tracker.await(() -> {
            List<String> tasks = operations.tasks(node);
            List<String> unready = tasks.isEmpty() ? gate.unready(node) : tasks;
            if (!unready.isEmpty()) {
                return unready;
            }
            plans.addFirst(gate.plan(node, simulation));
            return unapproved(plans.getFirst())
                    .filter(move -> move.detail().contains(Headroom.REPLICA))
                    .map(move -> "%s cannot move: %s; see pvesr status".formatted(move.guest(), move.detail()))
                    .toList();
        });
        return plans.getFirst();
    }

    private Stream<GuestMove> unapproved(NodePlan plan) {
        return plan.guests().stream()
                .filter(move -> move.interrupts()
                        && !tracker.state().get(Checkpoint.Key.APPROVED).contains(move.approval()));
    }

    private NodeStatus status() throws StopException, InterruptedException {
        return tracker.retry(() -> operations.status(node.name()));
    }

    /** Repeats the essential part of the gate, because hours may have passed since. */
    private void awaitSafe() throws StopException, InterruptedException, NodeException {
        tracker.await(() -> operations.status(node.name()).notUp());
        if (!status().guests().isEmpty()) {
            drain.drain();
        }
        // One condition, so that no pause separates these queries from each other or from the action.
        tracker.await(() -> {
            List<String> unmet = new ArrayList<>(operations.tasks(node.withoutPeers()));
            unmet.addAll(operations.cluster(node).faults());
            if (unmet.isEmpty()) {
                unmet.addAll(operations.obstacles(node));
            }
            NodeStatus status = operations.status(node.name());
            GuestDrain.refuseStarted(status.guests());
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

    private void runCommand() throws StopException, InterruptedException, NodeException {
        if (request.command().isEmpty()) {
            return;
        }
        awaitSafe();
        tracker.announce("run " + request.command().get());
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
        List<String> before = tracker.state().get(Checkpoint.Key.BOOT_ID);
        if (!before.isEmpty() && !before.contains(status.bootId())) {
            return;
        }
        List<OpenFinding> readiness = tracker.retry(() -> gate.readiness(node));
        Optional<String> reason = gate.rebootReason(status, readiness);
        if (reason.isEmpty() && before.isEmpty()) {
            tracker.announce("no reboot is needed");
            return;
        }
        // The upgrade may have damaged the boot configuration.
        StopException.throwIfAny(readiness.stream()
                .filter(finding -> finding.check().equals(Gate.BOOTS))
                .map(OpenFinding::describe)
                .toList());
        Optional<String> kernel =
                tracker.retry(() -> operations.kernels(node.name())).next();
        // Saving may have to wait for the lock, so it comes before the last look at the cluster.
        tracker.save(tracker.state()
                .with(Checkpoint.Key.BOOT_ID, List.of(status.bootId()))
                .with(Checkpoint.Key.KERNEL, kernel.stream().toList()));
        awaitSafe();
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
            List<String> daemons = stoppedDaemons(status.cephDaemons());
            unmet.addAll(daemons);
            if (!daemons.isEmpty()) {
                unmet.add(NodeComparison.ADVICE);
            }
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
}
