package holdfast.operation.maintenance;

import holdfast.operation.journal.Entry;
import holdfast.operation.journal.JournalDirectory;
import holdfast.operation.journal.JournalException;
import holdfast.operation.journal.RecordedRun;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** One maintenance, joined from the journals of its first run and of each resume and abort. */
public final class RecordedMaintenance {

    /** Only the exit code records {@code --pause done} and {@code --deadline}, which leave every node between steps. */
    private static final int EXIT_PAUSED = 6;

    /** The present state. JSON output has the labels. */
    public enum State {
        RUNNING,
        PAUSED,
        UNFINISHED,
        ABORTED,
        DONE;

        public boolean hasEnded() {
            return this == ABORTED || this == DONE;
        }

        public String label() {
            return MaintenanceRequest.label(this);
        }
    }

    private final List<RecordedRun> parts;
    private final MaintenanceState progress;
    private final boolean isRunning;

    private RecordedMaintenance(List<RecordedRun> parts, MaintenanceState progress, boolean isRunning) {
        this.parts = parts;
        this.progress = progress;
        this.isRunning = isRunning;
    }

    /**
     * Returns the maintenances among these runs, in their order.
     *
     * @param isRunning whether a process works on the maintenance with this ID
     * @param broken called for each maintenance whose journals cannot be joined
     */
    public static List<RecordedMaintenance> all(
            JournalDirectory runs,
            List<RecordedRun.Summary> summaries,
            Predicate<String> isRunning,
            Consumer<JournalException> broken)
            throws JournalException {
        List<RecordedMaintenance> all = new ArrayList<>();
        MaintenanceState.journals(runs, summaries).forEach((origin, parts) -> {
            try {
                all.add(new RecordedMaintenance(parts, MaintenanceState.after(origin, parts), isRunning.test(origin)));
            } catch (JournalException e) {
                broken.accept(e);
            }
        });
        return List.copyOf(all);
    }

    /** The ID of the first run. */
    public String id() {
        return progress.origin();
    }

    /** The first run, and then each resume and abort. */
    public List<RecordedRun> parts() {
        return List.copyOf(parts);
    }

    public boolean includes(String run) {
        return parts.stream().anyMatch(part -> part.id().equals(run));
    }

    public State state() {
        if (isRunning) {
            return State.RUNNING;
        }
        if (remaining().isEmpty()) {
            return progress.nodes().stream().allMatch(node -> progress.step(node) == Step.DONE)
                    ? State.DONE
                    : State.ABORTED;
        }
        boolean isPaused = parts.getLast()
                .ended()
                .filter(end -> end.exitCode() == EXIT_PAUSED)
                .isPresent();
        return isPaused && !needsAbort() ? State.PAUSED : State.UNFINISHED;
    }

    /** The nodes that a resume still has to maintain, or an abort to restore. */
    public List<MaintainedNode> remaining() {
        return progress.nodes().stream()
                .filter(node -> progress.locksLeft().contains(node.name())
                        || (progress.wasAborted() ? progress.step(node).holdsNode() : progress.step(node) != Step.DONE))
                .toList();
    }

    /** Whether a node may have flags set or guests elsewhere. */
    public boolean holdsNode() {
        return progress.nodes().stream().map(progress::step).anyMatch(Step::holdsNode);
    }

    /** Whether it cannot be resumed. */
    public boolean needsAbort() {
        return progress.wasAborted()
                || progress.nodes().stream()
                        .anyMatch(node -> progress.checkpoint(node.name()).has(CheckpointKey.LOCK_LOST));
    }

    /** The step that a node has reached. */
    public Step step(String node) {
        return progress.checkpoint(node).step();
    }

    /** Whether a node is drained and waits for the operator. */
    public boolean isPaused(String node) {
        return step(node) == Step.NOOUT && progress.checkpoint(node).has(CheckpointKey.PAUSED) && !needsAbort();
    }

    /** Returns all parts as one run, with the start of the first and the end of the last. */
    public RecordedRun joined() {
        List<Entry> entries = new ArrayList<>(List.of(parts.getFirst().started()));
        Set<String> settled = new HashSet<>();
        for (RecordedRun part : parts) {
            boolean isLast = part.id().equals(parts.getLast().id());
            for (Entry entry : part.entries()) {
                switch (entry) {
                    case Entry.Started started -> {}
                    case Entry.Ended ended when !isLast -> {}
                    // Every part reports every node, and a second abort reports a restored one as not started.
                    case Entry.Finished end when settled.contains(end.target()) -> {}
                    case Entry.Finished end
                    when end.state() == Entry.State.APPLIED || end.state() == Entry.State.UNCHANGED -> {
                        settled.add(end.target());
                        entries.add(end);
                    }
                    // The next part tried the node again, so only the reason is still of interest.
                    case Entry.Finished end
                    when !isLast -> {
                        if (!end.message().isEmpty()) {
                            entries.add(new Entry.Step(
                                    end.at(), end.target(), end.state().label(), end.message()));
                        }
                    }
                    default -> entries.add(entry);
                }
            }
        }
        return new RecordedRun(id(), entries, parts.getLast().torn());
    }
}
