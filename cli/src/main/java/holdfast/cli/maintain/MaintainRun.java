package holdfast.cli.maintain;

import holdfast.audit.result.Run;
import holdfast.base.problem.ExitCode;
import holdfast.cli.console.LiveProgress;
import holdfast.cli.console.Notices;
import holdfast.cli.console.SafeText;
import holdfast.cli.history.Archive;
import holdfast.cli.operation.JournaledRun;
import holdfast.operation.journal.JournalException;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.MaintenanceState;
import holdfast.operation.maintenance.Operations;
import holdfast.operation.maintenance.run.Maintenance;
import holdfast.operation.maintenance.run.NodeOutcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * One process's part of a maintenance: its journal, its notifications and its exit code.
 *
 * @param directory the base directory for relative paths in the inventory
 * @param forks how many clusters are maintained at the same time
 */
record MaintainRun(
        JournaledRun run, Run.Context context, Path directory, int forks, boolean quiet, MaintainNotifier notifier) {
    List<NodeOutcome> execute(MaintenanceState state, Operations operations) {
        Notices notices = run.fleet().notices();
        String again = MaintainHints.command(state.wasAborted() ? "--abort" : "--resume", state.origin())
                + (state.wasAborted() && state.request().acceptChanges() ? " --accept-changes" : "");
        // The output of a --run command would be erased with the display.
        boolean isLive =
                notices.progress().isShown() && state.request().command().isEmpty();
        MaintainProgress shown = new MaintainProgress(
                notices, quiet, isLive, failed -> notifier.stopped(context.series(), state.origin(), failed));
        List<String> nodes = state.nodes().stream().map(MaintainedNode::name).toList();
        try (LiveProgress progress = notices.progress()) {
            run.begin(new JournaledRun.Scope(nodes, List.of(), Optional.empty(), directory), /* isDryRun= */ false);
            // Printed first, because a killed process prints nothing.
            progress.interrupt(SafeText.uncut("if this run is interrupted: " + again));
            if (isLive) {
                progress.start(shown.waits()::lines);
            }
            run.onInterrupt(
                    () -> {
                        shown.interrupt();
                        return "waiting for the current query to end. Upgrades, migrations and reboots that have begun continue on the nodes";
                    },
                    Duration.ofSeconds(60),
                    "to continue: " + again);
            return new Maintenance(state, operations, run::add, shown, shown, forks).run();
        } catch (JournalException e) {
            throw JournaledRun.unrecorded(e);
        }
    }

    /** Sends the notifications, ends the journal, stores the run, and returns the exit code. */
    int finish(MaintenanceState state, List<NodeOutcome> outcomes, int ofPlan, Archive archive) {
        int code = exitCode(state, outcomes, ofPlan);
        outcomes.stream()
                .filter(NodeOutcome::isPaused)
                .findFirst()
                .ifPresent(paused -> notifier.stopped(context.series(), state.origin(), paused));
        if (code == ofPlan && !state.wasAborted() && outcomes.stream().noneMatch(NodeOutcome::failed)) {
            notifier.completed(context.series(), state.origin(), outcomes);
        }
        if (notifier.hasFailed()) {
            code = ExitCode.combine(code, ExitCode.INCOMPLETE);
        }
        run.end(code).ifPresent(run.fleet().notices()::error);
        run.store(archive, context);
        return run.exitCode(code, archive);
    }

    private int exitCode(MaintenanceState state, List<NodeOutcome> outcomes, int ofPlan) {
        if (run.isInterrupted()) {
            return ExitCode.INTERRUPTED;
        }
        if (MaintainHints.isUnfinished(state, outcomes)) {
            return ExitCode.CHANGE_FAILED;
        }
        if (outcomes.stream().anyMatch(NodeOutcome::isPaused)) {
            return ExitCode.PAUSED;
        }
        boolean hasFailed =
                outcomes.stream().anyMatch(NodeOutcome::failed) || MaintainHints.leftSomething(state, outcomes);
        return hasFailed ? ExitCode.NEGATIVE : ofPlan;
    }
}
