package holdfast.operation.maintenance.run;

import holdfast.operation.fix.apply.Recorder;
import holdfast.operation.journal.JournalException;
import holdfast.operation.maintenance.Checkpoint;
import holdfast.operation.maintenance.CheckpointKey;
import holdfast.operation.maintenance.Gate;
import holdfast.operation.maintenance.GuestMove;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.MaintenanceState;
import holdfast.operation.maintenance.NodePlan;
import holdfast.operation.maintenance.Operations;
import holdfast.operation.maintenance.OperatorCommand;
import holdfast.operation.maintenance.Pacing;
import holdfast.operation.maintenance.PackageChange;
import holdfast.operation.maintenance.Remark;
import holdfast.operation.maintenance.ReturnForecast;
import holdfast.operation.maintenance.Step;
import holdfast.operation.maintenance.UnwritableException;
import holdfast.remote.node.NodeException;
import holdfast.remote.session.Lanes;
import holdfast.remote.session.Parallel;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** Maintains a fleet: one canary node, then all clusters in parallel, each until its first failure. */
public final class Maintenance {

    private final MaintenanceState state;
    private final Operations operations;
    private final Recorder journal;
    private final Listener listener;
    private final Pacing pacing;
    private final int forks;
    private final Map<String, NodeOutcome> outcomes = new ConcurrentHashMap<>();
    private final Map<Set<String>, ClusterLock> locks = new ConcurrentHashMap<>();
    private final Map<String, NodeTracker> trackers = new ConcurrentHashMap<>();
    private final Set<String> locksLeft = ConcurrentHashMap.newKeySet();
    private volatile boolean paused;

    /** Receives the progress. Called from several threads. */
    public interface Listener {
        void progress(String node, Step step, String message);

        /** Reports what a node waits for, after each poll. An empty list ends the wait. */
        void waiting(String node, Step step, List<String> unmet, Instant deadline);

        void finished(NodeOutcome outcome);
    }

    public Maintenance(
            MaintenanceState state,
            Operations operations,
            Recorder journal,
            Listener listener,
            Pacing pacing,
            int forks) {
        this.state = state;
        this.operations = operations;
        this.journal = journal;
        this.listener = listener;
        this.pacing = pacing;
        this.forks = forks;
    }

    /**
     * Returns what a run would do, without changing anything.
     *
     * @param progress receives a node's name and what is being done for it, which is empty when its plan is complete
     */
    public static List<NodePlan> plan(
            List<MaintainedNode> nodes,
            MaintenanceRequest request,
            Operations operations,
            BiConsumer<String, String> progress)
            throws InterruptedException {
        Gate gate = new Gate(operations, request);
        // Planning a node queries all members of its cluster, so only a few are planned at once.
        List<NodePlan> plans = Parallel.map(8, nodes, node -> {
            NodePlan plan = gate.preview(node, activity -> progress.accept(node.name(), activity));
            progress.accept(node.name(), "");
            return plan;
        });
        return ReturnForecast.withOrder(plans, possible(plans));
    }

    /** Returns the plans of the clusters in which no node is refused. A node with an unfinished upgrade comes first. */
    public static List<NodePlan> possible(List<NodePlan> plans) {
        Set<String> refused = plans.stream()
                .filter(plan -> !plan.refusals().isEmpty())
                .flatMap(plan -> plan.node().members().stream())
                .collect(Collectors.toSet());
        return plans.stream()
                .filter(plan -> plan.hasWork() && !refused.contains(plan.node().name()))
                .sorted(Comparator.comparing(plan -> plan.packages().stream().noneMatch(PackageChange::isUnfinished)))
                .toList();
    }

    /**
     * Starts or continues the maintenance, or clears what it has set if it was aborted.
     *
     * @return an outcome for every node, in plan order
     * @throws JournalException if the plan cannot be recorded; nothing was changed
     */
    public List<NodeOutcome> run() throws JournalException {
        state.record(journal, pacing.now());
        boolean mayProceed = state.wasAborted() || canary();
        // A QDevice server and a member that it serves could each pass the gate just before the other goes down.
        Map<Boolean, List<MaintainedNode>> serving =
                state.nodes().stream().collect(Collectors.partitioningBy(this::clusterServesQuorum));
        runLanes(
                state.request().pause() == MaintenanceRequest.Pause.NEVER ? forks : 1,
                serving.getOrDefault(false, List.of()),
                mayProceed);
        runLanes(1, serving.getOrDefault(true, List.of()), mayProceed);
        recordLocksLeft();
        return state.nodes().stream().map(this::outcome).toList();
    }

    /** Keeps the run unfinished in the history while one of its locks remains. */
    private void recordLocksLeft() {
        if (!locksLeft.equals(state.locksLeft())) {
            try {
                journal.add(state.checkpoint(MaintenanceState.RUN)
                        .with(CheckpointKey.LOCK_LEFT, List.copyOf(locksLeft))
                        .entry(pacing.now(), MaintenanceState.RUN));
            } catch (JournalException e) {
                listener.progress(state.nodes().getLast().name(), Step.DONE, e.why());
            }
        }
    }

    private boolean clusterServesQuorum(MaintainedNode node) {
        return node.members().stream()
                .anyMatch(member -> state.checkpoint(member).has(CheckpointKey.QUORUM_SERVER));
    }

    private void runLanes(int parallel, List<MaintainedNode> nodes, boolean mayProceed) {
        Lanes.run(parallel, nodes, MaintainedNode::lane, lane -> {
            for (MaintainedNode node : lane) {
                if (!outcomes.containsKey(node.name())) {
                    finish(
                            (mayProceed && !hasFailed(node)) || state.step(node) == Step.DONE
                                    ? maintain(node)
                                    : notStarted(node));
                }
            }
            compareGuests(lane);
            release(lane);
            return List.of();
        });
    }

    /** The maintenance of a later member can move a guest again, so what each node has reported may be outdated. */
    private void compareGuests(List<MaintainedNode> lane) {
        List<MaintainedNode> begun = lane.stream()
                .filter(node ->
                        reached(node).has(CheckpointKey.GUESTS) || reached(node).has(CheckpointKey.GUEST_CHANGES))
                .toList();
        if (begun.size() < 2 || begun.stream().noneMatch(node -> reached(node).has(CheckpointKey.GUEST_CHANGES))) {
            return;
        }
        try {
            for (int i = 0; i < begun.size(); i++) {
                MaintainedNode node = begun.get(i);
                if (!reached(node).step().holdsNode()) {
                    pacing.checkInterrupt();
                    List<String> changes = DisplacedGuests.ofRun(
                            node,
                            reached(node),
                            guests(begun.subList(0, i)),
                            guests(begun.subList(i + 1, begun.size())),
                            operations);
                    outcomes.put(node.name(), outcome(node).with(Remark.GUEST_CHANGES, changes));
                }
            }
        } catch (NodeException | InterruptedException e) {
            listener.progress(
                    lane.getLast().name(),
                    Step.DONE,
                    "the guests could not be located again, so the summary shows where they were after each node");
        }
    }

    private Checkpoint reached(MaintainedNode node) {
        NodeTracker tracker = trackers.get(node.name());
        return tracker == null ? state.checkpoint(node.name()) : tracker.state();
    }

    private List<String> guests(List<MaintainedNode> nodes) {
        return nodes.stream()
                .flatMap(node -> reached(node).guests().stream())
                .map(GuestMove::guest)
                .toList();
    }

    /** Maintains nodes alone until one has passed all steps. Returns false if one stopped. */
    private boolean canary() {
        if (state.nodes().stream().anyMatch(this::wasMaintained)) {
            return true;
        }
        // A resumed run must begin with the node that is already drained.
        for (MaintainedNode node : state.nodes().stream()
                .sorted(Comparator.comparing(node -> state.step(node) == Step.GATE))
                .toList()) {
            if (!hasFailed(node)) {
                NodeOutcome.Status status = finish(maintain(node)).status();
                if (paused || status == NodeOutcome.Status.DONE || status == NodeOutcome.Status.STOPPED) {
                    return status != NodeOutcome.Status.STOPPED;
                }
            }
        }
        return true;
    }

    private boolean wasMaintained(MaintainedNode node) {
        return state.step(node) == Step.DONE && !state.checkpoint(node.name()).has(CheckpointKey.UNCHANGED);
    }

    private boolean hasFailed(MaintainedNode node) {
        return node.peers().stream().map(outcomes::get).anyMatch(outcome -> outcome != null && outcome.failed());
    }

    private NodeOutcome notStarted(MaintainedNode node) {
        return NodeOutcome.of(node, NodeOutcome.Status.NOT_STARTED, state.checkpoint(node.name()), List.of());
    }

    /** Returns why no further node is started in this run. */
    private List<String> postponement() {
        if (paused) {
            return List.of("the run is paused");
        }
        return state.request().deadline().filter(pacing.now()::isAfter).isPresent()
                ? List.of("the deadline has passed")
                : List.of();
    }

    private NodeOutcome outcome(MaintainedNode node) {
        return Objects.requireNonNull(outcomes.get(node.name()));
    }

    private NodeOutcome maintain(MaintainedNode node) {
        MaintenanceRequest request = state.request();
        NodeTracker tracker = new NodeTracker(
                node, lock(node), state.checkpoint(node.name()), journal, listener, pacing, request.waitLimit());

        trackers.put(node.name(), tracker);
        String reason;
        boolean isInterrupted = false;
        try {
            if (state.wasAborted() && state.step(node) != Step.DONE) {
                if (state.step(node) == Step.GATE) {
                    return notStarted(node);
                }
                return new NodeAbort(node, request, operations, tracker).abort();
            }
            if (state.step(node) != Step.DONE
                    && (state.step(node) != Step.GATE || postponement().isEmpty())) {
                new NodeMaintenance(node, request, operations, tracker)
                        .run(() -> postponement().isEmpty());
            }
            return ended(node, tracker.state());
        } catch (StopException | NodeException e) {
            // The signal can also have ended a proxy command, so a failed read is no finding about the node.
            isInterrupted = isInterrupted();
            reason = (isInterrupted ? "interrupted\n" : "") + e.getMessage();
        } catch (InterruptedException e) {
            isInterrupted = true;
            reason = (tracker.awaited().isEmpty()
                            ? "interrupted"
                            : "interrupted while waiting: " + String.join("\n", tracker.awaited()))
                    + "\n" + String.join("\n", OperatorCommand.stillRunning(state.origin()));
        } catch (RuntimeException e) {
            // Other clusters continue, and the operator must still learn what is set on this one.
            reason = "internal error: " + e;
        }
        if (lock(node).isLost() && tracker.state().step().holdsNode()) {
            try {
                tracker.saveInJournal(tracker.state().with(CheckpointKey.LOCK_LOST, true));
            } catch (StopException e) {
                reason += "\n" + e.getMessage();
            }
        }
        boolean isRefused = tracker.state().step() == Step.GATE && !isInterrupted;
        NodeOutcome.Status status = isRefused ? NodeOutcome.Status.REFUSED : NodeOutcome.Status.STOPPED;
        return withLock(NodeOutcome.of(
                node, status, tracker.state(), reason.lines().toList(), guestStates(node, tracker.state())));
    }

    private boolean isInterrupted() {
        try {
            pacing.checkInterrupt();
            return false;
        } catch (InterruptedException e) {
            return true;
        }
    }

    private GuestStates guestStates(MaintainedNode node, Checkpoint reached) {
        if (!reached.step().holdsNode() || !reached.has(CheckpointKey.GUESTS)) {
            return GuestStates.unread(reached);
        }
        listener.progress(node.name(), reached.step(), "locate the guests for the summary");
        try {
            return GuestStates.read(node, reached, operations);
        } catch (InterruptedException e) {
            return GuestStates.unread(reached);
        }
    }

    /** Returns the outcome for a node whose steps have ended without an error, and begins a pause if one is due. */
    private NodeOutcome ended(MaintainedNode node, Checkpoint reached) {
        if (reached.step() == Step.GATE) {
            return NodeOutcome.of(node, NodeOutcome.Status.NOT_STARTED, reached, postponement());
        }
        if (reached.step() != Step.DONE) {
            paused = true;
            return withLock(NodeOutcome.of(
                    node,
                    NodeOutcome.Status.PAUSED,
                    reached,
                    List.of("the node is drained, and may be shut down or rebooted now"),
                    guestStates(node, reached)));
        }
        if (reached.has(CheckpointKey.UNCHANGED)) {
            return NodeOutcome.of(node, NodeOutcome.Status.UNCHANGED, reached, List.of());
        }
        if (state.step(node) != Step.DONE && state.request().pause() == MaintenanceRequest.Pause.DONE) {
            paused = true;
        }
        return NodeOutcome.of(node, NodeOutcome.Status.DONE, reached, List.of());
    }

    private ClusterLock lock(MaintainedNode node) {
        return locks.computeIfAbsent(node.lane(), lane -> new ClusterLock(operations, state.wasAborted()));
    }

    private NodeOutcome withLock(NodeOutcome outcome) {
        return keepsLock(outcome) && !lock(outcome.node()).isLost() ? outcome.alsoSet("the maintenance lock") : outcome;
    }

    /** An abort gives up the lock once the flags are cleared, so that {@code fix} can repair the cluster. */
    private boolean keepsLock(NodeOutcome outcome) {
        return outcome.step().holdsNode() && !(state.wasAborted() && outcome.step() == Step.MOVE_BACK);
    }

    private NodeOutcome finish(NodeOutcome outcome) {
        outcomes.put(outcome.node().name(), outcome);
        try {
            journal.add(outcome.entry(pacing.now()));
        } catch (JournalException e) {
            // The checkpoints are what a resumed run needs, and the next one fails for the same reason.
            listener.progress(outcome.node().name(), outcome.step(), e.why());
        }
        listener.finished(outcome);
        return outcome;
    }

    private void release(List<MaintainedNode> lane) {
        if (lane.stream().map(this::outcome).anyMatch(this::keepsLock)) {
            return;
        }
        try {
            operations.unlock(lane.getLast());
        } catch (NodeException e) {
            if (UnwritableException.caused(e)
                    || state.locksLeft().contains(lane.getLast().name())) {
                locksLeft.add(lane.getLast().name());
            }
            outcomes.put(
                    lane.getLast().name(),
                    outcome(lane.getLast())
                            .alsoSet(
                                    "the maintenance lock, which could not be released\n%s\nto release it later, on this machine: holdfast maintain --abort %s"
                                            .formatted(e.why(), state.origin())));
        }
    }
}
