package holdfast.operation.maintenance.run;

import holdfast.operation.journal.Entry;
import holdfast.operation.maintenance.Checkpoint;
import holdfast.operation.maintenance.CheckpointKey;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.NodeDifference;
import holdfast.operation.maintenance.PackageChange;
import holdfast.operation.maintenance.Remark;
import holdfast.operation.maintenance.Step;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of a run for one node.
 *
 * @param step the step at which it stopped, or {@link Step#DONE}
 * @param reasons why it stopped; for a node that was not started, the pause or deadline that postponed it
 * @param stillSet what holdfast has set and not cleared
 * @param packages the packages that changed
 * @param lostLock whether the run can only be aborted
 */
public record NodeOutcome(
        MaintainedNode node,
        Status status,
        Step step,
        List<String> reasons,
        List<String> stillSet,
        List<PackageChange> packages,
        Map<Remark, List<String>> remarks,
        boolean rebooted,
        boolean lostLock) {

    private static final String STOP = "stopped";

    /** How far a node got. */
    public enum Status {
        DONE,
        /** There was nothing to do. */
        UNCHANGED,
        /** The gate was not passed, so the node was not changed. */
        REFUSED,
        /** A step failed or was interrupted. */
        STOPPED,
        /** The node is drained, and waits for the operator. */
        PAUSED,
        NOT_STARTED,
        /** The maintenance has ended. What holdfast had set was cleared, except for what is listed as still set. */
        ABORTED
    }

    static NodeOutcome of(MaintainedNode node, Status status, Checkpoint state, List<String> reasons) {
        return of(node, status, state, reasons, GuestStates.unread(state));
    }

    static NodeOutcome of(
            MaintainedNode node, Status status, Checkpoint state, List<String> reasons, GuestStates guests) {
        return new NodeOutcome(
                node,
                status,
                state.step(),
                reasons,
                state.stillSet(guests.away()),
                state.get(CheckpointKey.PACKAGES),
                Map.of(
                        Remark.GUEST_CHANGES,
                        state.get(CheckpointKey.GUEST_CHANGES),
                        Remark.GUEST_STATES,
                        guests.lines(),
                        Remark.DIFFERENCES,
                        NodeDifference.describeAll(state.get(CheckpointKey.DIFFERENCES)),
                        Remark.KEPT_BACK,
                        state.get(CheckpointKey.KEPT_BACK),
                        Remark.NEW_FILES,
                        state.get(CheckpointKey.NEW_FILES),
                        Remark.REBOOT_NEEDED,
                        state.get(CheckpointKey.REBOOT_NEEDED),
                        Remark.WARNINGS,
                        state.get(CheckpointKey.WARNINGS),
                        Remark.LOGS,
                        state.get(CheckpointKey.LOGS)),
                state.has(CheckpointKey.BOOT_ID) && state.step().compareTo(Step.REBOOT) > 0,
                state.has(CheckpointKey.LOCK_LOST));
    }

    public boolean failed() {
        return status == Status.REFUSED || status == Status.STOPPED;
    }

    /** Whether only {@code --pause} or {@code --deadline} keeps the node from being done. */
    public boolean isPaused() {
        return status == Status.PAUSED || (status == Status.NOT_STARTED && !reasons.isEmpty());
    }

    NodeOutcome alsoSet(String what) {
        return new NodeOutcome(
                node,
                status,
                step,
                reasons,
                Stream.concat(stillSet.stream(), Stream.of(what)).toList(),
                packages,
                remarks,
                rebooted,
                lostLock);
    }

    NodeOutcome with(Remark kind, List<String> texts) {
        Map<Remark, List<String>> changed = new HashMap<>(remarks);
        changed.put(kind, texts);
        return new NodeOutcome(node, status, step, reasons, stillSet, packages, changed, rebooted, lostLock);
    }

    /** Whether a journal entry records that the maintenance stopped on its node. */
    public static boolean isStop(Entry.Step entry) {
        return entry.step().equals(STOP);
    }

    /** Returns the reasons, the guests' states and what is still set, on one line. */
    public String describeStop() {
        List<String> parts = new ArrayList<>(reasons);
        parts.addAll(remarks.getOrDefault(Remark.GUEST_STATES, List.of()));
        if (!stillSet.isEmpty()) {
            parts.add("still set: " + String.join("; ", stillSet));
        }
        return String.join("; ", parts);
    }

    private String abortMessage() {
        List<String> left = Stream.of(reasons, stillSet, remarks.getOrDefault(Remark.DIFFERENCES, List.of()))
                .flatMap(List::stream)
                .toList();
        return left.isEmpty()
                ? "the abort cleared what the maintenance had set"
                : "the abort left: " + String.join("; ", left);
    }

    /** A node that stopped gets no outcome in the journal, because it can be resumed. */
    Entry entry(Instant at) {
        String changed = packages.stream().map(PackageChange::describe).collect(Collectors.joining(", "));
        String why = String.join("; ", reasons);
        return switch (status) {
            case DONE -> new Entry.Finished(at, node.name(), Entry.State.APPLIED, changed);
            case ABORTED -> new Entry.Finished(at, node.name(), Entry.State.APPLIED, abortMessage());
            case UNCHANGED -> new Entry.Finished(at, node.name(), Entry.State.UNCHANGED, "");
            case REFUSED -> new Entry.Finished(at, node.name(), Entry.State.REFUSED, why);
            case NOT_STARTED -> new Entry.Finished(at, node.name(), Entry.State.NOT_TOUCHED, why);
            case STOPPED, PAUSED -> new Entry.Step(at, node.name(), STOP, describeStop());
        };
    }
}
