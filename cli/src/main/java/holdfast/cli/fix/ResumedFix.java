package holdfast.cli.fix;

import holdfast.base.text.Shell;
import holdfast.cli.console.Environment;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.UsageError;
import holdfast.cli.operation.FleetContext;
import holdfast.cli.operation.JournaledRun;
import holdfast.cli.operation.RunGuard;
import holdfast.cli.options.FailedRuns;
import holdfast.inventory.Assignment;
import holdfast.operation.fix.FixRequest;
import holdfast.operation.fix.apply.InterruptedRun;
import holdfast.operation.fix.plan.Outcome;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.JournalException;
import holdfast.operation.journal.RecordedRun;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The run that {@code fix --resume} continues. No other process on this machine works on it until this is closed. */
record ResumedFix(RecordedRun run, RunGuard guard) implements AutoCloseable {

    /** Throws a {@link UsageError} if the run cannot be resumed, or is still running. */
    static ResumedFix take(Environment environment, String wanted) {
        RunGuard guard = RunGuard.of(environment, read(environment, wanted).id());
        guard.acquire();
        try {
            // The run may have continued until a moment ago.
            RecordedRun run = read(environment, wanted);
            requireResumable(run);
            return new ResumedFix(run, guard);
        } catch (UsageError e) {
            guard.close();
            throw e;
        }
    }

    private static RecordedRun read(Environment environment, String wanted) {
        try {
            return environment.runs().read(wanted);
        } catch (JournalException e) {
            throw new UsageError("--resume: " + e.why());
        }
    }

    private static void requireResumable(RecordedRun run) {
        Entry.Started started = run.started();
        if (started.check() || !started.command().equals("fix")) {
            throw new UsageError("--resume: run %s is a dry run or is not a fix run".formatted(run.id()));
        }
        if (started.options().contains("--plan")) {
            String arguments = started.arguments().stream().map(Shell::word).collect(Collectors.joining(" "));
            throw new UsageError(
                    "--resume: run %s applied a saved plan, which a resume would not compare; repeat its command: %s %s"
                            .formatted(run.id(), ProgramName.asTyped(), arguments));
        }
        if (FailedRuns.remainingNodes(run).isEmpty()) {
            throw new UsageError("--resume: run %s is already complete".formatted(run.id()));
        }
    }

    /**
     * Confirms or rolls back what the run has left pending. That needs no prompt, because the operator has accepted
     * the change and its rollback in that run.
     *
     * @param resume this process's run, whose journal records the steps
     */
    List<InterruptedRun.Settled> settle(
            JournaledRun resume, JournaledRun.Scope scope, FixRequest request, Duration confirm)
            throws InterruptedException {
        FleetContext fleet = resume.fleet();
        Map<String, Assignment> nodes = request.nodes().stream()
                .collect(Collectors.toMap(node -> node.target().name(), node -> node));
        try {
            resume.beginExclusively(scope, /* isDryRun= */ false);
        } catch (JournalException e) {
            throw JournaledRun.unrecorded(e);
        }
        InterruptedRun interrupted = new InterruptedRun(
                run,
                fleet.sessions(),
                nodes,
                request.checks(),
                confirm,
                resume::add,
                fleet.notices().progress());
        List<InterruptedRun.Settled> settled =
                fleet.withProgress(nodes.size(), () -> interrupted.settle(request.changeForks()));
        for (InterruptedRun.Settled change : settled) {
            fleet.notices().accept(describe(change.outcome()));
            if (change.outcome().state() == Entry.State.APPLIED) {
                recordConfirmation(resume, change.outcome());
            }
        }
        return settled;
    }

    /** The name differs from the target's, because the resume can plan a further change for it. */
    private void recordConfirmation(JournaledRun resume, Outcome outcome) {
        String name = "%s from run %s".formatted(outcome.plan().target(), run.id());
        try {
            resume.add(new Entry.Finished(
                    resume.fleet().environment().now(), name, outcome.state(), outcome.fullMessage()));
        } catch (JournalException e) {
            throw JournaledRun.unrecorded(e);
        }
    }

    private String describe(Outcome outcome) {
        String change =
                "%s: the pending change of run %s".formatted(outcome.plan().target(), run.id());
        return switch (outcome.state()) {
            case APPLIED ->
                "%s was verified and confirmed; to undo that run: %s undo %s"
                        .formatted(change, ProgramName.asTyped(), run.id());
            case UNCONFIRMED -> "%s could not be settled: %s".formatted(change, outcome.fullMessage());
            default -> "%s was rolled back, and is planned again: %s".formatted(change, outcome.message());
        };
    }

    @Override
    public void close() {
        guard.close();
    }
}
