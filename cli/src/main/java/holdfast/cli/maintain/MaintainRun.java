package holdfast.cli.maintain;

import holdfast.audit.result.Series;
import holdfast.base.problem.ExitCode;
import holdfast.base.text.Clean;
import holdfast.cli.console.LiveProgress;
import holdfast.cli.console.Notices;
import holdfast.cli.operation.JournaledRun;
import holdfast.operation.journal.JournalException;
import holdfast.operation.maintenance.Maintenance;
import holdfast.operation.maintenance.MaintenanceState;
import holdfast.operation.maintenance.NodeOutcome;
import holdfast.operation.maintenance.Operations;
import holdfast.operation.maintenance.Pacing;
import holdfast.operation.maintenance.Step;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** One process's part of a maintenance: its progress lines, its pauses and its exit code. */
final class MaintainRun implements Maintenance.Listener, Pacing {

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("HH:mm:ss").withZone(ZoneId.systemDefault());

    private final JournaledRun run;
    private final Notices notices;
    private final boolean quiet;
    private final MaintainNotifier notifier;
    private final Series series;
    private final CountDownLatch interrupted = new CountDownLatch(1);
    private final MaintenanceState state;
    private final String origin;
    private final WaitDisplay waits;
    private final boolean isLive;

    MaintainRun(JournaledRun run, MaintenanceState state, boolean quiet, MaintainNotifier notifier, Series series) {
        this.run = run;
        this.notices = run.fleet().notices();
        this.quiet = quiet;
        this.notifier = notifier;
        this.series = series;
        this.state = state;
        this.origin = state.origin();
        // The output of a --run command would be erased with the display.
        this.isLive = notices.progress().isShown() && state.request().command().isEmpty();
        this.waits = new WaitDisplay(notices.environment()::now, isLive, this::log);
    }

    List<NodeOutcome> execute(JournaledRun.Scope scope, Operations operations, int forks) {
        String again = NextSteps.command(state.wasAborted() ? "--abort" : "--resume", origin)
                + (state.wasAborted() && state.request().acceptChanges() ? " --accept-changes" : "");
        try (LiveProgress progress = notices.progress()) {
            run.begin(scope, /* isDryRun= */ false);
            // Printed first, because a killed process prints nothing.
            progress.interrupt("if this run is interrupted: " + again);
            if (isLive) {
                progress.start(waits::lines);
            }
            run.onInterrupt(
                    () -> {
                        interrupted.countDown();
                        return "waiting for the current query to end. Upgrades, migrations and reboots that have begun continue on the nodes";
                    },
                    Duration.ofSeconds(60),
                    "to continue: " + again);
            return new Maintenance(state, operations, run::add, this, this, forks).run();
        } catch (JournalException e) {
            throw JournaledRun.unrecorded(e);
        }
    }

    /** Ends the journal, and returns the exit code. */
    int finish(List<NodeOutcome> outcomes, int ofPlan) {
        Optional<NodeOutcome> paused =
                outcomes.stream().filter(NodeOutcome::isPaused).findFirst();
        boolean failed = outcomes.stream().anyMatch(NodeOutcome::failed);
        int code = interrupted.getCount() == 0
                ? ExitCode.INTERRUPTED
                : NextSteps.isUnfinished(state, outcomes)
                        ? ExitCode.CHANGE_FAILED
                        : paused.isPresent()
                                ? ExitCode.PAUSED
                                : failed || NextSteps.leftSomething(state, outcomes) ? ExitCode.NEGATIVE : ofPlan;
        paused.ifPresent(outcome -> notifier.stopped(series, origin, outcome));
        if (code == ofPlan && !state.wasAborted() && !failed) {
            notifier.completed(series, origin, outcomes);
        }
        code = notifier.hasFailed() ? ExitCode.combine(code, ExitCode.INCOMPLETE) : code;
        run.end(code).ifPresent(notices::error);
        return code;
    }

    @Override
    public void progress(String node, Step step, String message) {
        log(List.of(label(node, step) + "  " + Clean.line(message, 300)));
    }

    @Override
    public void waiting(String node, Step step, List<String> unmet, Instant deadline) {
        waits.update(node, label(node, step), unmet, deadline);
    }

    private static String label(String node, Step step) {
        return "%s  %-9s".formatted(Clean.line(node, 60), step.label());
    }

    private void log(List<String> lines) {
        if (!quiet) {
            notices.progress().interrupt(TIME.format(now()) + "  " + String.join("\n" + " ".repeat(10), lines));
        }
    }

    @Override
    public void finished(NodeOutcome outcome) {
        if (outcome.failed()) {
            progress(
                    outcome.node().name(),
                    outcome.step(),
                    "stopped: " + outcome.reasons().stream().findFirst().orElse(""));
            // Other clusters may take hours.
            notifier.stopped(series, origin, outcome);
        }
    }

    @Override
    public Instant now() {
        return notices.environment().now();
    }

    @Override
    public void pause() throws InterruptedException {
        if (interrupted.await(notices.environment().limits().quorumInterval().toMillis(), TimeUnit.MILLISECONDS)) {
            throw new InterruptedException();
        }
    }

    @Override
    public void checkInterrupt() throws InterruptedException {
        if (interrupted.getCount() == 0) {
            throw new InterruptedException();
        }
    }
}
