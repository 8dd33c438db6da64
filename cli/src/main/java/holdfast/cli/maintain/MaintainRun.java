package holdfast.cli.maintain;

import holdfast.base.text.Clean;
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
    private final String series;
    private final CountDownLatch interrupted = new CountDownLatch(1);
    private String origin = "";
    private boolean aborting;

    MaintainRun(JournaledRun run, boolean quiet, MaintainNotifier notifier, String series) {
        this.run = run;
        this.notices = run.fleet().notices();
        this.quiet = quiet;
        this.notifier = notifier;
        this.series = series;
    }

    List<NodeOutcome> execute(JournaledRun.Scope scope, MaintenanceState state, Operations operations, int forks) {
        origin = state.origin();
        aborting = state.wasAborted();
        try {
            run.begin(scope, /* isDryRun= */ false);
            // Printed first, because a killed process prints nothing.
            notices.progress()
                    .interrupt("if this run is interrupted: "
                            + MaintainView.command(aborting ? "--abort" : "--resume", origin));
            run.onInterrupt(
                    () -> {
                        interrupted.countDown();
                        return "waiting for the current query to end. Upgrades, migrations and reboots that have begun continue on the nodes";
                    },
                    Duration.ofSeconds(60),
                    "to continue: " + MaintainView.command("--resume", origin));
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
                ? 130
                : outcomes.stream().anyMatch(MaintainView::isUnfinished)
                        ? 4
                        : paused.isPresent() ? 6 : failed ? 1 : ofPlan;
        paused.ifPresent(outcome -> notifier.stopped(series, origin, outcome));
        if (code == ofPlan && !aborting && !failed) {
            notifier.completed(series, origin, outcomes);
        }
        code = notifier.hasFailed() ? Math.max(code, 3) : code;
        run.end(code).ifPresent(notices::error);
        return code;
    }

    @Override
    public void progress(String node, Step step, String message) {
        if (!quiet) {
            notices.progress()
                    .interrupt("%s  %s  %-9s  %s"
                            .formatted(
                                    TIME.format(now()), Clean.line(node, 60), step.label(), Clean.line(message, 300)));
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
