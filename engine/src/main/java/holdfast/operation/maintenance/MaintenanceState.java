package holdfast.operation.maintenance;

import holdfast.operation.fix.apply.Recorder;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.JournalDirectory;
import holdfast.operation.journal.JournalException;
import holdfast.operation.journal.RecordedRun;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The progress of a maintenance. A resumed run has a journal of its own, which refers to the first run. */
public final class MaintenanceState {

    /** The command's name in journals. */
    public static final String COMMAND = "maintain";

    /** The target of the checkpoints that describe the run instead of a node. */
    public static final String RUN = "";

    private final Map<String, Checkpoint> checkpoints;

    private MaintenanceState(Map<String, Checkpoint> checkpoints) {
        this.checkpoints = checkpoints;
    }

    /** The state at the beginning of a confirmed plan. */
    public static MaintenanceState of(String run, MaintenanceRequest request, List<NodePlan> plans) {
        Map<String, Checkpoint> checkpoints = new LinkedHashMap<>();
        checkpoints.put(RUN, beginning(run, request));
        // A container that does not return is restarted again by the maintenance of the member that has received it.
        Map<Set<String>, List<ApprovedAction>> passedOn = new HashMap<>();
        for (NodePlan plan : plans) {
            List<ApprovedAction> ofEarlierMembers =
                    passedOn.computeIfAbsent(plan.node().lane(), lane -> new ArrayList<>());
            checkpoints.put(
                    plan.node().name(),
                    naming(plan.node(), Checkpoint.EMPTY)
                            .with(CheckpointKey.QUORUM_SERVER, plan.servesQuorum())
                            .with(CheckpointKey.PLANNED, plan.destinations())
                            .with(CheckpointKey.APPROVED, plan.approvals())
                            .adding(CheckpointKey.APPROVED, ofEarlierMembers));
            plan.guests().stream()
                    .filter(move -> move.interrupts() && !move.returns())
                    .forEach(move -> ofEarlierMembers.add(ApprovedAction.interruptionOf(move)));
        }
        return new MaintenanceState(checkpoints);
    }

    /** Adds the nodes that have no work but need a reboot, so that the summary of a resumed run also names them. */
    public MaintenanceState reporting(List<NodePlan> plans) {
        Map<String, Checkpoint> next = new LinkedHashMap<>(checkpoints);
        for (NodePlan plan : plans) {
            List<String> reasons = plan.remarks().getOrDefault(Remark.REBOOT_NEEDED, List.of());
            if (!nodes().isEmpty() && !reasons.isEmpty()) {
                next.put(
                        plan.node().name(),
                        naming(plan.node(), Checkpoint.EMPTY.at(Step.DONE))
                                .with(CheckpointKey.UNCHANGED, true)
                                .with(CheckpointKey.REBOOT_NEEDED, reasons));
            }
        }
        return new MaintenanceState(next);
    }

    /** The state of a run that aborts another machine's maintenance of these nodes. */
    public static MaintenanceState aborting(
            String run, MaintenanceRequest request, Map<MaintainedNode, Checkpoint> reached) {
        Map<String, Checkpoint> checkpoints = new LinkedHashMap<>();
        checkpoints.put(RUN, beginning(run, request).with(CheckpointKey.ABORTED, true));
        reached.forEach((node, checkpoint) -> checkpoints.put(node.name(), naming(node, checkpoint)));
        return new MaintenanceState(checkpoints);
    }

    private static Checkpoint beginning(String run, MaintenanceRequest request) {
        return Checkpoint.EMPTY
                .with(CheckpointKey.ORIGIN, Optional.of(run))
                .with(CheckpointKey.REQUEST, Optional.of(request));
    }

    private static Checkpoint naming(MaintainedNode node, Checkpoint checkpoint) {
        return checkpoint.with(
                CheckpointKey.NODE,
                Optional.of(new MaintainedNode.Identity(node.member(), node.cluster(), node.peers())));
    }

    /**
     * Reads the latest state of the maintenance that a run belongs to.
     *
     * @throws JournalException if the run started no maintenance, or one of its journals is unreadable
     */
    public static MaintenanceState read(JournalDirectory runs, RecordedRun run) throws JournalException {
        String origin = origin(run.entries())
                .orElseThrow(() -> new JournalException(
                        "run %s did not start any maintenance (see 'holdfast history')", run.id()));
        return after(origin, journals(runs, runs.all(unreadable -> {})).getOrDefault(origin, List.of()));
    }

    /** Returns the journals of each maintenance in order, by the ID of its first run. */
    static Map<String, List<RecordedRun>> journals(JournalDirectory runs, List<RecordedRun.Summary> summaries)
            throws JournalException {
        Map<String, List<RecordedRun>> journals = new LinkedHashMap<>();
        for (RecordedRun.Summary summary : summaries) {
            if (summary.started().command().equals(COMMAND)) {
                RecordedRun run = runs.read(summary.id());
                origin(run.entries())
                        .ifPresent(origin -> journals.computeIfAbsent(origin, first -> new ArrayList<>())
                                .add(run));
            }
        }
        // The controller's clock may have been set back between two runs.
        journals.values()
                .forEach(parts -> parts.sort(
                        Comparator.comparingInt(part -> replay(part.entries()).attempt())));
        return journals;
    }

    /**
     * Returns the state after all journals of a maintenance.
     *
     * @throws JournalException if one is missing
     */
    static MaintenanceState after(String origin, List<RecordedRun> journals) throws JournalException {
        MaintenanceState state = replay(
                journals.stream().flatMap(part -> part.entries().stream()).toList());
        if (state.attempt() != journals.size() - 1) {
            throw new JournalException(
                    "a journal of maintenance %s is missing or corrupt; check with 'holdfast history verify'", origin);
        }
        return state;
    }

    /**
     * Returns the latest matching run that started, resumed or aborted a maintenance.
     *
     * @throws JournalException if there is none, or if a newer journal is corrupt, since that might be the run
     */
    public static RecordedRun last(JournalDirectory runs, Predicate<Entry.Started> matches) throws JournalException {
        return runs.latest(run -> origin(run.entries()).isPresent() && matches.test(run.started()))
                .orElseThrow(
                        () -> new JournalException(
                                "no maintenance is recorded for this user on this machine, or none of this project (see 'holdfast history'; to list, undo or abort the runs of other machines, use --from-nodes)"));
    }

    /** Returns the ID of the first run, if this run resumed or aborted a maintenance. */
    public static Optional<String> continuedBy(RecordedRun run) {
        return origin(run.entries()).filter(origin -> !origin.equals(run.id()));
    }

    /** Returns the state after these journal entries. */
    public static MaintenanceState replay(List<Entry> entries) {
        Map<String, Checkpoint> checkpoints = new LinkedHashMap<>();
        for (Entry entry : entries) {
            if (entry instanceof Entry.Checkpoint checkpoint) {
                checkpoints.put(checkpoint.target(), Checkpoint.of(checkpoint));
            }
        }
        return new MaintenanceState(checkpoints);
    }

    private static Optional<String> origin(List<Entry> entries) {
        return entries.stream()
                .flatMap(entry -> entry instanceof Entry.Checkpoint checkpoint
                                && checkpoint.target().equals(RUN)
                        ? Checkpoint.of(checkpoint).get(CheckpointKey.ORIGIN).stream()
                        : Stream.empty())
                .findFirst();
    }

    /** The ID of the first run. It identifies the maintenance in the cluster's lock and on the nodes. */
    public String origin() {
        return checkpoint(RUN).get(CheckpointKey.ORIGIN).orElseThrow();
    }

    private int attempt() {
        return checkpoint(RUN).get(CheckpointKey.ATTEMPT);
    }

    public MaintenanceRequest request() {
        return checkpoint(RUN).get(CheckpointKey.REQUEST).orElseThrow();
    }

    public boolean wasAborted() {
        return checkpoint(RUN).has(CheckpointKey.ABORTED);
    }

    /** Whether an abort has already ended this node's upgrade. */
    public boolean hasAbortedUpgrade(MaintainedNode node) {
        return step(node) == Step.GATE && checkpoint(node.name()).has(CheckpointKey.PACKAGES);
    }

    public Set<String> locksLeft() {
        return Set.copyOf(checkpoint(RUN).get(CheckpointKey.LOCK_LEFT));
    }

    /** Returns the state for a run that resumes or aborts this maintenance. */
    public MaintenanceState continued(MaintenanceRequest request, boolean abort) {
        Map<String, Checkpoint> next = new LinkedHashMap<>(checkpoints);
        next.put(
                RUN,
                checkpoint(RUN)
                        .with(CheckpointKey.REQUEST, Optional.of(request))
                        .with(CheckpointKey.ATTEMPT, attempt() + 1)
                        .with(CheckpointKey.ABORTED, abort));
        return new MaintenanceState(next);
    }

    /** The nodes in the order of the plan. */
    public List<MaintainedNode> nodes() {
        return checkpoints.entrySet().stream()
                .filter(entry -> !entry.getKey().equals(RUN))
                .map(entry -> {
                    MaintainedNode.Identity node =
                            entry.getValue().get(CheckpointKey.NODE).orElseThrow();
                    return new MaintainedNode(entry.getKey(), node.member(), node.cluster(), node.peers());
                })
                .toList();
    }

    public Step step(MaintainedNode node) {
        return checkpoint(node.name()).step();
    }

    public Checkpoint checkpoint(String target) {
        return checkpoints.getOrDefault(target, Checkpoint.EMPTY);
    }

    /** Writes the initial checkpoints. The run's own comes last, so that an incomplete plan cannot be resumed. */
    public void record(Recorder journal, Instant at) throws JournalException {
        for (MaintainedNode node : nodes()) {
            journal.add(checkpoint(node.name()).entry(at, node.name()));
        }
        journal.add(checkpoint(RUN).entry(at, RUN));
    }
}
