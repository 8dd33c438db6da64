package holdfast.cli.status;

import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.cli.console.Environment;
import holdfast.cli.history.RunLock;
import holdfast.operation.grant.RecordedGrant;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.JournalDirectory;
import holdfast.operation.journal.JournalException;
import holdfast.operation.journal.RecordedRun;
import holdfast.operation.journal.RunOutcome;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.MaintenanceState;
import holdfast.operation.maintenance.RecordedMaintenance;
import holdfast.operation.maintenance.RecordedMaintenance.State;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What the journals on this machine show as not yet ended, and the runs that have changed the fleet. */
record OpenWork(List<Unfinished> unfinished, List<RecordedGrant> grants, List<RecordedRun.Summary> changes) {

    private static final Pattern USER = Pattern.compile("[^-].*@[\\w.-]+");

    /**
     * A run that has not reached all of its nodes.
     *
     * @param next the arguments of the command that continues it, or shows it while it is running
     */
    record Unfinished(String run, String command, List<String> nodes, State state, String next) {
        boolean isRunning() {
            return state == State.RUNNING;
        }
    }

    /**
     * Reads the work of one fleet.
     *
     * @param isOwn selects its journals
     * @param last its last scan, whose nodes are the only ones that still count
     */
    static OpenWork read(
            Environment environment, Predicate<Entry.Started> isOwn, Optional<Run> last, Consumer<String> notices)
            throws JournalException {
        Set<String> nodes = last.stream()
                .flatMap(run -> run.nodes().stream())
                .map(NodeResult::name)
                .collect(Collectors.toSet());
        Predicate<String> isInFleet = node -> last.isEmpty() || nodes.contains(node);
        JournalDirectory runs = environment.runs();
        Instant now = environment.now();
        List<RecordedRun.Summary> changes = runs.all(broken -> notices.accept(broken.why())).stream()
                .filter(run -> !run.started().check() && isOwn.test(run.started()))
                .toList();
        List<Unfinished> unfinished = new ArrayList<>();
        RunLock.maintenances(environment, changes, broken -> notices.accept(broken.why())).reversed().stream()
                .filter(run -> !run.state().hasEnded())
                // The first ones may have a cluster's lock, which the others need.
                .sorted(Comparator.comparing((RecordedMaintenance run) -> run.state() != State.RUNNING)
                        .thenComparing(run -> !run.holdsNode()))
                .map(OpenWork::maintenance)
                .forEach(unfinished::add);
        unfinished.addAll(incomplete(environment, changes, isInFleet));
        return new OpenWork(
                unfinished,
                RecordedGrant.notRevoked(runs, changes).stream()
                        .filter(grant -> grant.role().end().isAfter(now))
                        .toList(),
                changes.stream()
                        .filter(run -> run.changedNodes().stream().anyMatch(isInFleet))
                        .toList());
    }

    /** Finds the latest run of each task that began to change nodes, and left some that no later run has covered. */
    private static List<Unfinished> incomplete(
            Environment environment, List<RecordedRun.Summary> changes, Predicate<String> isInFleet)
            throws JournalException {
        JournalDirectory runs = environment.runs();
        Map<List<String>, List<Entry.Started>> laterByTask = new HashMap<>();
        Map<List<String>, Unfinished> found = new LinkedHashMap<>();
        for (RecordedRun.Summary run : changes.reversed()) {
            Entry.Started started = run.started();
            List<String> task = task(started);
            if (task.isEmpty() || found.containsKey(task) || !hasBegun(run)) {
                continue;
            }
            List<Entry.Started> later = laterByTask.computeIfAbsent(task, first -> new ArrayList<>());
            List<String> left = run.failedNodes().stream()
                    .filter(node -> isInFleet.test(node) && !isCovered(started.checks(), node, later))
                    .toList();
            if (!left.isEmpty()) {
                RecordedRun recorded = runs.read(run.id());
                List<String> open = left.stream()
                        .filter(node -> !isCovered(needed(recorded, node), node, later))
                        .toList();
                if (!open.isEmpty() && runs.undone(recorded).isEmpty()) {
                    found.put(
                            task,
                            unfinished(
                                    started,
                                    open,
                                    RunLock.of(environment, run.id()).isHeld()));
                }
            }
            later.add(started);
        }
        return List.copyOf(found.values());
    }

    private static boolean hasBegun(RecordedRun.Summary run) {
        boolean endedBeforeItsPlan = run.outcome() == RunOutcome.INTERRUPTED
                && run.failedNodes().isEmpty()
                && run.changedNodes().isEmpty();
        return !endedBeforeItsPlan && run.outcome() != RunOutcome.NOT_TOUCHED && run.outcome() != RunOutcome.REFUSED;
    }

    private static Unfinished unfinished(Entry.Started run, List<String> nodes, boolean isRunning) {
        return isRunning
                ? new Unfinished(run.run(), run.command(), nodes, State.RUNNING, "history " + run.run())
                : new Unfinished(run.run(), run.command(), nodes, State.UNFINISHED, next(run));
    }

    /** Returns the checks whose planned changes a node did not get; all checks if the run has no such plan. */
    private static List<String> needed(RecordedRun run, String node) {
        List<String> planned = run.planned().values().stream()
                .filter(plan -> plan.node().equals(node) || plan.members().contains(node))
                .filter(plan -> !run.stateOf(plan.target()).equals(Optional.of(Entry.State.APPLIED)))
                .flatMap(plan -> plan.checks().stream())
                .toList();
        return planned.isEmpty() ? run.started().checks() : planned;
    }

    /** A later run of other checks leaves a missed key removal undone. */
    private static boolean isCovered(List<String> checks, String node, List<Entry.Started> later) {
        List<Entry.Started> there =
                later.stream().filter(other -> other.nodes().contains(node)).toList();
        return !there.isEmpty()
                && there.stream()
                        .flatMap(other -> other.checks().stream())
                        .collect(Collectors.toSet())
                        .containsAll(checks);
    }

    /** Returns what a later run must have in common to continue this one; empty if it cannot be continued. */
    private static List<String> task(Entry.Started run) {
        return switch (run.command()) {
            case "fix" -> List.of("fix");
            case "access offboard" ->
                run.arguments().stream().filter(USER.asMatchPredicate()).toList();
            default -> List.of();
        };
    }

    private static String next(Entry.Started run) {
        // A resume would not compare a saved plan.
        return run.command().equals("fix") && !run.options().contains("--plan")
                ? "fix --resume " + run.run()
                : run.arguments().stream().map(Clean::line).map(Shell::word).collect(Collectors.joining(" "));
    }

    private static Unfinished maintenance(RecordedMaintenance run) {
        String next = run.needsAbort() ? "maintain --abort " : "maintain --resume ";
        return new Unfinished(
                run.id(),
                MaintenanceState.COMMAND,
                run.remaining().stream().map(MaintainedNode::name).toList(),
                run.state(),
                (run.state() == State.RUNNING ? "history " : next) + run.id());
    }
}
