package holdfast.operation.journal;

import holdfast.base.problem.ExitCode;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A run as recorded in its journal, after every line has been verified.
 *
 * @param id the run id
 * @param entries the entries in order, beginning with {@link Entry.Started}
 * @param torn whether an incomplete last line was ignored, because the controller stopped while writing it
 */
public record RecordedRun(String id, List<Entry> entries, boolean torn) {

    public RecordedRun {
        entries = List.copyOf(entries);
        if (entries.isEmpty() || !(entries.getFirst() instanceof Entry.Started)) {
            throw new IllegalArgumentException("the first entry must be a start entry");
        }
    }

    /** Returns the start entry. */
    public Entry.Started started() {
        return (Entry.Started) entries.getFirst();
    }

    /** Returns the latest plan of each target, in journal order. */
    public Map<String, Entry.Planned> planned() {
        Map<String, Entry.Planned> plans = new LinkedHashMap<>();
        for (Entry entry : entries) {
            if (entry instanceof Entry.Planned planned) {
                plans.put(planned.target(), planned);
            }
        }
        return Collections.unmodifiableMap(plans);
    }

    /** Returns the targets that have a plan, a checkpoint or an outcome, in journal order. */
    public List<String> targets() {
        Set<String> targets = new LinkedHashSet<>();
        for (Entry entry : entries) {
            if (entry instanceof Entry.Planned planned) {
                targets.add(planned.target());
            } else if (entry instanceof Entry.Finished finished) {
                targets.add(finished.target());
            } else if (entry instanceof Entry.Checkpoint checkpoint
                    && !checkpoint.target().isEmpty()) {
                targets.add(checkpoint.target());
            }
        }
        return List.copyOf(targets);
    }

    /** Returns the outcome for a target; empty if it was interrupted. */
    public Optional<Entry.Finished> finished(String target) {
        Optional<Entry.Finished> last = Optional.empty();
        for (Entry entry : entries) {
            if (entry instanceof Entry.Finished finished && finished.target().equals(target)) {
                last = Optional.of(finished);
            }
        }
        return last;
    }

    /** Returns the outcome for a target; empty if it was interrupted. */
    public Optional<Entry.State> stateOf(String target) {
        return finished(target).map(Entry.Finished::state);
    }

    /** Returns the steps of a target, in order. */
    public List<Entry.Step> steps(String target) {
        return entries.stream()
                .filter(Entry.Step.class::isInstance)
                .map(Entry.Step.class::cast)
                .filter(step -> step.target().equals(target))
                .toList();
    }

    /** Returns the end entry; empty if the run was interrupted or is still in progress. */
    public Optional<Entry.Ended> ended() {
        Optional<Entry.Ended> last = Optional.empty();
        for (Entry entry : entries) {
            if (entry instanceof Entry.Ended ended) {
                last = Optional.of(ended);
            }
        }
        return last;
    }

    /** Returns the overall outcome. The most severe result takes precedence. */
    public RunOutcome outcome() {
        List<String> targets = targets();
        Set<Entry.State> states = new LinkedHashSet<>();
        targets.forEach(target -> stateOf(target).ifPresent(states::add));
        if (states.contains(Entry.State.UNCONFIRMED)) {
            return RunOutcome.UNCONFIRMED;
        }
        Optional<Entry.Ended> ended = ended();
        // A rollback after Ctrl-C is complete, so it is reported as one.
        if (ended.isEmpty()
                || (ended.get().exitCode() == ExitCode.INTERRUPTED && !states.contains(Entry.State.ROLLED_BACK))) {
            return RunOutcome.INTERRUPTED;
        }
        if (started().check()) {
            return RunOutcome.DRY_RUN;
        }
        if (targets.stream().anyMatch(target -> stateOf(target).isEmpty())) {
            // Maintenance records no outcome for a node that it stopped on.
            return started().command().equals("maintain") ? RunOutcome.PARTLY_APPLIED : RunOutcome.INTERRUPTED;
        }
        if (states.contains(Entry.State.ROLLED_BACK)) {
            return RunOutcome.ROLLED_BACK;
        }
        boolean stopped = states.contains(Entry.State.REFUSED) || states.contains(Entry.State.NOT_TOUCHED);
        if (states.contains(Entry.State.APPLIED)) {
            return stopped ? RunOutcome.PARTLY_APPLIED : RunOutcome.APPLIED;
        }
        if (stopped) {
            return states.contains(Entry.State.REFUSED) ? RunOutcome.REFUSED : RunOutcome.NOT_TOUCHED;
        }
        return RunOutcome.UNCHANGED;
    }

    /** Whether some of the run's changes were applied and others were not, whatever its most severe result is. */
    public boolean isPartlyApplied() {
        RunOutcome outcome = outcome();
        List<Optional<Entry.State>> states =
                targets().stream().map(this::stateOf).toList();
        return outcome == RunOutcome.PARTLY_APPLIED
                || (states.contains(Optional.of(Entry.State.APPLIED))
                        && states.stream()
                                .anyMatch(state -> state.filter(
                                                one -> one == Entry.State.APPLIED || one == Entry.State.UNCHANGED)
                                        .isEmpty()));
    }

    /** Whether {@code holdfast undo} has anything to restore: a change that was applied or interrupted. */
    public boolean canBeUndone() {
        if (started().check()) {
            return false;
        }
        return planned().keySet().stream()
                .map(this::stateOf)
                .anyMatch(state -> state.isEmpty()
                        || state.get() == Entry.State.APPLIED
                        || state.get() == Entry.State.UNCONFIRMED);
    }

    /**
     * Returns the inventory names of the targets that did not reach the desired state, in journal order. For a cluster,
     * this is the member that was changed. Nodes with neither a plan nor an outcome are excluded, and a dry run has
     * none.
     */
    public List<String> failedNodes() {
        if (started().check()) {
            return List.of();
        }
        Map<String, Entry.Planned> plans = planned();
        Set<String> failed = new LinkedHashSet<>();
        for (String target : targets()) {
            Optional<Entry.State> state = stateOf(target);
            if (state.isPresent() && (state.get() == Entry.State.APPLIED || state.get() == Entry.State.UNCHANGED)) {
                continue;
            }
            Entry.Planned plan = plans.get(target);
            failed.add(plan == null ? target : plan.node());
        }
        // A cluster that was refused before a member was chosen has no node.
        failed.removeIf(name -> name.startsWith("cluster "));
        return List.copyOf(failed);
    }

    /** Returns the nodes that were or may have been changed, or that a dry run would change. */
    public List<String> changedNodes() {
        // A maintenance has no plans, and changes nothing before a node has passed the gate.
        Stream<String> maintained = entries.stream()
                .flatMap(entry -> entry instanceof Entry.Checkpoint point
                                && !point.target().isEmpty()
                                && !point.step().equals("gate")
                        ? Stream.of(point.target())
                        : Stream.empty());
        Stream<String> changed = planned().values().stream()
                .filter(plan -> stateOf(plan.target())
                        .map(state -> state == Entry.State.APPLIED || state == Entry.State.UNCONFIRMED)
                        .orElseGet(
                                () -> started().check() || !steps(plan.target()).isEmpty()))
                .flatMap(plan -> plan.members().isEmpty() ? Stream.of(plan.node()) : plan.members().stream());
        return Stream.concat(changed, maintained).distinct().sorted().toList();
    }

    /** Returns a summary without the entries. */
    public Summary summary() {
        return new Summary(
                id,
                started(),
                outcome(),
                isPartlyApplied(),
                failedNodes(),
                changedNodes(),
                entries.getLast().at(),
                torn);
    }

    /**
     * The data needed to list a run. It is small, whereas a journal may contain the files of an entire fleet.
     *
     * @param failedNodes see {@link RecordedRun#failedNodes()}
     */
    public record Summary(
            String id,
            Entry.Started started,
            RunOutcome outcome,
            boolean partlyApplied,
            List<String> failedNodes,
            List<String> changedNodes,
            Instant lastAt,
            boolean torn) {
        public Summary {
            failedNodes = List.copyOf(failedNodes);
            changedNodes = List.copyOf(changedNodes);
        }

        /** Returns the outcome for a reader, who would take "rolled-back" to mean that nothing changed. */
        public String description() {
            return partlyApplied && outcome != RunOutcome.PARTLY_APPLIED
                    ? RunOutcome.PARTLY_APPLIED.label() + ", " + outcome.label()
                    : outcome.label();
        }
    }
}
