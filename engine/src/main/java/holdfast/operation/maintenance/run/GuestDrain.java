package holdfast.operation.maintenance.run;

import holdfast.base.text.Plural;
import holdfast.model.proxmox.GuestStarts;
import holdfast.operation.maintenance.Blockers;
import holdfast.operation.maintenance.CheckpointKey;
import holdfast.operation.maintenance.DrainOrder;
import holdfast.operation.maintenance.GuestMove;
import holdfast.operation.maintenance.GuestPlan;
import holdfast.operation.maintenance.Job;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.Operations;
import holdfast.operation.maintenance.StartForecast;
import holdfast.operation.maintenance.Step;
import holdfast.remote.node.NodeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Empties a node. A move has succeeded only if the guest no longer runs there, whatever the exit code. */
final class GuestDrain {

    private final MaintainedNode node;
    private final MaintenanceRequest request;
    private final Operations operations;
    private final NodeTracker tracker;
    private final JobRunner jobs;
    private final HaMaintenance ha;

    GuestDrain(MaintainedNode node, MaintenanceRequest request, Operations operations, NodeTracker tracker) {
        this.node = node;
        this.request = request;
        this.operations = operations;
        this.tracker = tracker;
        this.jobs = new JobRunner(operations, tracker);
        this.ha = new HaMaintenance(node, operations, tracker);
    }

    void drain() throws StopException, InterruptedException, NodeException {
        // A container is stopped during its migration, so the node can look empty to a resumed run.
        jobs.awaitEarlier(List.of(node.name()));
        DrainOrder order = DrainOrder.of(tracker.state().guests());
        if (!running().isEmpty()) {
            // A destination may be unavailable when a run is resumed.
            tracker.await(() -> operations.cluster(node).faults());
        }
        removeAll(order.beforeHa(), order);
        handOverToHa(order.byHa());
        removeAll(order.afterHa(), order);
        tracker.await(() -> {
            Set<String> left = planned(operations.status(node.name()).guests());
            return left.isEmpty()
                    ? operations.cluster(node).haActivity()
                    : List.of("%s still runs on this node".formatted(Plural.list(new TreeSet<>(left), 8)));
        });
    }

    private Set<String> running() throws StopException, InterruptedException {
        return tracker.retry(() -> planned(operations.status(node.name()).guests()));
    }

    /** The plan has no action for a guest that was started after the gate. */
    private Set<String> planned(Set<String> running) throws StopException {
        Set<String> unplanned = new TreeSet<>(running);
        tracker.state().guests().forEach(move -> unplanned.remove(move.guest()));
        refuseStarted(unplanned);
        return running;
    }

    static void refuseStarted(Set<String> guests) throws StopException {
        StopException.throwIfAny(guests.stream()
                .sorted()
                .map("%s was started on this node during the maintenance; migrate it or shut it down"::formatted)
                .toList());
    }

    private void removeAll(List<GuestMove> moves, DrainOrder order)
            throws StopException, InterruptedException, NodeException {
        boolean isChecked = false;
        for (GuestMove move : moves) {
            if (move.interrupts() && !isChecked) {
                // The migrations may have taken hours, and have used memory that HA's guests may need.
                requireStarts(order.all());
                requireHaTargets(order.byHa());
                isChecked = true;
            }
            remove(move, order.all());
        }
    }

    /** Stops before the first shutdown if any guest that is still to be interrupted would not start again. */
    private void requireStarts(List<GuestMove> all) throws StopException, InterruptedException {
        Set<String> running = running();
        List<GuestMove> due = all.stream()
                .filter(move -> move.interrupts() && running.contains(move.guest()))
                .toList();
        GuestStarts starts = tracker.retry(() -> operations.starts(
                node.name(), due.stream().map(GuestMove::guest).toList()));
        StopException.throwIfAny(new StartForecast(node, request, due, starts, Map.of()).refusals);
    }

    /** HA may choose any member, so its guests are placed again as in the plan. */
    private void requireHaTargets(List<GuestMove> byHa) throws StopException, InterruptedException {
        List<String> due =
                byHa.stream().map(GuestMove::guest).filter(running()::contains).toList();
        if (due.isEmpty() || ha.isOwn()) {
            return;
        }
        GuestPlan plan = tracker.retry(
                () -> operations.guests(node, operations.cluster(node).ha(), request));
        StopException.throwIfAny(plan.moves().stream()
                .filter(move -> move.action() == GuestMove.Action.SHUTDOWN && due.contains(move.guest()))
                .map(move -> "%s can no longer move: %s"
                        .formatted(move.guest(), move.obstacle().orElseThrow().text()))
                .toList());
    }

    private void remove(GuestMove move, List<GuestMove> all) throws StopException, InterruptedException, NodeException {
        if (!running().contains(move.guest())) {
            return;
        }
        if (move.target().isEmpty()) {
            shutDown(move);
            return;
        }
        String target = move.target().orElseThrow();
        if (!move.disks().isEmpty()) {
            List<GuestMove> sameTarget = all.stream()
                    .filter(other -> other.target().equals(move.target()))
                    .toList();
            StopException.throwIfAny(tracker.retry(() -> new DiskSpace(node, operations).lacking(sameTarget, target)));
        }
        String planned = Optional.ofNullable(
                        tracker.state().get(CheckpointKey.PLANNED).get(move.guest()))
                .filter(member -> !member.equals(target))
                .map(" instead of %s, because of the members' present load"::formatted)
                .orElse("");
        tracker.announce("%s %s to %s%s"
                .formatted(move.interrupts() ? "restart and move" : "migrate", move.guest(), target, planned));
        jobs.migrate(node.name(), move.migration(target, request));
        if (running().contains(move.guest())) {
            throw new StopException(
                    "%s still runs on this node after its migration; migrate it manually".formatted(move.guest()));
        }
    }

    private void shutDown(GuestMove move) throws StopException, InterruptedException, NodeException {
        StopException.throwIfAny(move.refusal(request).stream().toList());
        StopException.throwIfAny(
                Blockers.suspended(List.of(move), tracker.retry(() -> operations.suspended(node.name()))));
        Duration limit = move.shutdownLimit(request);
        tracker.announce("shut down " + move.guest()
                + (move.mayPowerOff(request) ? ", or power it off after " + NodeTracker.duration(limit) : ""));
        boolean force = request.unmovable() == MaintenanceRequest.Unmovable.STOP;
        Operations.JobResult result = jobs.run(node.name(), new Job.Shutdown(move.guest(), limit, force));
        if (move.managed() && result.succeeded()) {
            // The command has only queued a request.
            tracker.awaitShutdown(limit, () -> {
                ha.refuseErrors(List.of(move));
                return operations.status(node.name()).guests().contains(move.guest())
                        ? List.of("HA has not stopped %s yet".formatted(move.guest()))
                        : List.of();
            });
        } else if (running().contains(move.guest())) {
            ha.refuseErrors(List.of(move));
            throw new StopException(
                    "%s did not shut down within %s; shut it down manually, or resume with --unmovable stop to power it off\n%s"
                            .formatted(move.guest(), NodeTracker.duration(limit), result.output()));
        }
    }

    /** Enables HA maintenance mode, and waits until HA has moved its guests. */
    private void handOverToHa(List<GuestMove> moves) throws StopException, InterruptedException, NodeException {
        if (moves.stream().anyMatch(move -> !move.disks().isEmpty())) {
            requireHaTargets(moves);
        }
        List<String> guests = moves.stream().map(GuestMove::guest).toList();
        jobs.awaitReplications(List.of(node.name()), guests);
        Instant since = tracker.now();
        ha.enable();
        if (moves.isEmpty()) {
            return;
        }
        List<String> failed = new ArrayList<>();
        tracker.await(() -> {
            Set<String> left =
                    new TreeSet<>(planned(operations.status(node.name()).guests()));
            left.retainAll(guests);
            List<String> activity = operations.cluster(node).haActivity();
            failed.addAll(ha.failed(guests, since));
            return !failed.isEmpty()
                    ? List.of()
                    : left.isEmpty() ? activity : List.of("HA has not moved %s yet".formatted(Plural.list(left, 8)));
        });
        if (!failed.isEmpty()) {
            // HA repeats a failed migration without a limit, and restarts a container each time.
            boolean wasOwn = ha.isOwn();
            ha.disable(true);
            throw new StopException(
                    "HA could not move %s; %s\nsee the cause on this node: journalctl -u pve-ha-lrm"
                            .formatted(
                                    Plural.list(failed, 8),
                                    wasOwn
                                            ? "HA maintenance mode was disabled, so HA now returns the other guests"
                                            : "HA keeps trying until you disable the maintenance mode, which this run did not set"));
        }
    }

    /** An interrupted run may have queued a request to stop an HA guest, which shows only once HA has read it. */
    void awaitQueuedRequests() throws StopException, InterruptedException {
        if (tracker.state().step() == Step.DRAIN
                && tracker.state().guests().stream().anyMatch(move -> move.managed() && !move.isMovedByHa())) {
            tracker.sleepUntil(
                    tracker.now().plus(HaMaintenance.REACTION), "HA may still have a request to stop a guest");
        }
    }
}
