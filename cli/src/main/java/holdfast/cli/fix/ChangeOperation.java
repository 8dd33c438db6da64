package holdfast.cli.fix;

import holdfast.check.CheckRegistry;
import holdfast.check.Severity;
import holdfast.cli.console.LiveProgress;
import holdfast.cli.console.Notices;
import holdfast.cli.console.OnInterrupt;
import holdfast.cli.console.Operator;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.console.Version;
import holdfast.cli.history.Archive;
import holdfast.cli.history.ReportData;
import holdfast.cli.options.RunOptions;
import holdfast.cli.scan.ConsoleView;
import holdfast.fix.InventoryLogins;
import holdfast.fix.Outcome;
import holdfast.fix.Plan;
import holdfast.fix.Rollout;
import holdfast.fix.TargetPlan;
import holdfast.journal.Entry;
import holdfast.journal.Entry.State;
import holdfast.journal.Journal;
import holdfast.journal.JournalException;
import holdfast.report.ReportFormat;
import holdfast.report.ReportModel;
import holdfast.result.Run;
import holdfast.session.Sessions;
import holdfast.session.TimeFactor;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/** The workflow shared by fix and undo: show the plan, confirm, apply, record, and report the outcome. */
final class ChangeOperation implements AutoCloseable {

    /** How long an interrupted run may take to roll back the changes in progress. */
    private static final Duration ROLLBACK_GRACE_PERIOD = Duration.ofSeconds(75);

    private final Terminal screen;
    private final Notices notices;
    private final CheckRegistry registry;
    private final RunOptions options;
    private final FixOptions fixing;
    private final CommandSpec spec;
    private final String id;
    private final String command;
    private final Instant started;
    private final List<String> quorumOverrides;
    private @Nullable OnInterrupt interrupted;
    private @Nullable Journal journal;
    private TimeFactor factor = TimeFactor.NONE;

    private long unknown;

    /** The run that this one undoes; empty for a fix. */
    private String undoes = "";

    ChangeOperation(
            Terminal screen,
            Notices notices,
            CheckRegistry registry,
            RunOptions options,
            FixOptions fixing,
            CommandSpec spec,
            String id,
            String command,
            Instant started,
            List<String> quorumOverrides) {
        this.screen = screen;
        this.notices = notices;
        this.registry = registry;
        this.options = options;
        this.fixing = fixing;
        this.spec = spec;
        this.id = id;
        this.command = command;
        this.started = started;
        this.quorumOverrides = quorumOverrides;
    }

    /**
     * The scope of a run, for its journal.
     *
     * @param unreachable the nodes that could not be queried, so that a later run can be limited to failed nodes
     * @param options the connection and policy options that undo needs, independent of the working directory
     * @param directory the base directory for relative paths in the inventory
     */
    record Scope(
            List<String> inventory,
            String limit,
            List<String> checks,
            List<String> nodes,
            Optional<String> undoes,
            List<String> unreachable,
            List<String> options,
            Path directory) {}

    /**
     * The result of carrying out a plan.
     *
     * @param declined whether the operator declined
     * @param planned whether the plan contained changes
     */
    record Result(Plan plan, List<Outcome> outcomes, boolean declined, boolean planned) {

        /** Whether any node may have changed. */
        boolean touched() {
            return outcomes.stream().anyMatch(outcome -> outcome.state() != State.NOT_TOUCHED);
        }
    }

    /** A long-running task. */
    interface Work<T> {
        T done() throws InterruptedException;
    }

    /** Runs a task while showing the progress line. */
    <T> T withProgress(int nodes, Work<T> work) throws InterruptedException {
        LiveProgress live = notices.progress().start(nodes);
        try {
            return work.done();
        } finally {
            live.close();
        }
    }

    /** Sets the number of unknown results, which the plan's summary shows. */
    void unknownResults(long count) {
        unknown = count;
    }

    /** Shows the plan, prompts for confirmation if required, and applies it. */
    Result execute(Plan plan, Sessions sessions, InventoryLogins inventory, Scope scope) throws InterruptedException {
        factor = sessions.factor();
        boolean hasChanges = !plan.changing().isEmpty();
        boolean prompting = !fixing.check && !fixing.yes && hasChanges;
        boolean last = fixing.check && command.equals("fix");
        if ((options.printed().isEmpty() && !last) || prompting) {
            plan(plan, options.printed().isPresent() ? screen.err() : screen.out(), scope.unreachable());
        }
        undoes = scope.undoes().orElse("");
        begin(scope);
        if (fixing.check) {
            Rollout recording = rollout(sessions, inventory);
            recorded(() -> recording.record(plan));
            return new Result(plan, List.of(), false, hasChanges);
        }
        if (!hasChanges) {
            return new Result(plan, List.of(), false, false);
        }
        if (prompting && !confirm(plan)) {
            Rollout recording = rollout(sessions, inventory);
            recorded(() -> recording.record(plan));
            for (TargetPlan target : plan.changing()) {
                recorded(() -> {
                    record(new Entry.Finished(
                            notices.environment().now(),
                            target.target(),
                            State.NOT_TOUCHED,
                            "declined by the operator"));
                    return true;
                });
            }
            return new Result(plan, List.of(), true, true);
        }
        Rollout rollout = rollout(sessions, inventory);
        interrupted = interrupted(rollout);
        List<Outcome> outcomes = withProgress(plan.changing().size(), () -> recorded(() -> rollout.run(plan)));
        return new Result(plan, outcomes, false, true);
    }

    private void plan(Plan plan, PrintStream out, List<String> unreachable) {
        new PlanView(screen, out, fixing.diff, options.verbose(), fixing.confirm(factor), options.typed(spec))
                .show(plan, unreachable, unknown);
    }

    private boolean confirm(Plan plan) {
        return screen.readLine("Apply these changes to %s? Type 'yes' to continue: "
                        .formatted(PlanView.count(plan.changing())))
                .equals("yes");
    }

    private Rollout rollout(Sessions sessions, InventoryLogins inventory) {
        return new Rollout(
                sessions,
                new Rollout.Settings(
                        id,
                        Operator.name(),
                        Operator.machine(),
                        fixing.batches(),
                        fixing.allowed(),
                        options.forks.changes(),
                        fixing.confirm(factor),
                        quorumOverrides,
                        // Disabling the user must not wait for the changes to all nodes.
                        command.equals("undo") || command.equals("access offboard"),
                        fixing.restartsNothing),
                this::record,
                notices.progress(),
                inventory);
    }

    /** On Ctrl-C, starts no new changes, rolls back those in progress, and reports what was done. */
    private OnInterrupt interrupted(Rollout rollout) {
        return new OnInterrupt(
                () -> {
                    List<String> inProgress = rollout.inProgress();
                    rollout.stop();
                    notices.progress()
                            .interrupt("holdfast: interrupted; rolling back changes in progress: %s"
                                    .formatted(inProgress.isEmpty() ? "none" : String.join(", ", inProgress)));
                },
                ROLLBACK_GRACE_PERIOD,
                () -> notices.progress()
                        .interrupt(
                                "holdfast: timed out waiting for the rollback; the nodes will roll back when their timers expire"));
    }

    // ------------------------------------------------------------------ journal

    private void begin(Scope scope) {
        try {
            journal = notices.environment().runs().create(id);
            record(new Entry.Started(
                    started,
                    id,
                    command,
                    fixing.check,
                    Operator.name(),
                    Operator.machine(),
                    Version.number(),
                    spec.root().commandLine().getParseResult().originalArgs(),
                    scope.inventory(),
                    scope.limit(),
                    scope.checks(),
                    scope.nodes(),
                    scope.undoes(),
                    Optional.of(scope.options()),
                    Optional.of(scope.directory().toString())));
            for (String node : fixing.check ? List.<String>of() : scope.unreachable()) {
                record(new Entry.Finished(
                        notices.environment().now(), node, State.REFUSED, "the node could not be queried"));
            }
        } catch (JournalException e) {
            throw new UsageError(e.why() + "; nothing was changed");
        }
    }

    private void record(Entry entry) throws JournalException {
        Journal open = journal;
        if (open != null) {
            open.add(entry);
        }
    }

    /** An action that is journaled before it is performed. */
    private interface Recorded<T> {
        T done() throws JournalException;
    }

    private static <T> T recorded(Recorded<T> work) {
        try {
            return work.done();
        } catch (JournalException e) {
            throw new UsageError(e.why() + "; nothing was changed");
        }
    }

    // ------------------------------------------------------------------ results

    /**
     * Closes the journal, stores the run, prints the outcome and writes the reports.
     *
     * @param files the report files; a write failure does not hide the outcome
     */
    int finish(Result done, Run run, Severity threshold, Archive archive, List<RunOptions.ReportFile> files) {
        int code = exitCode(done, run, threshold);
        closeJournal(code);
        archive.save(run, Optional.of(id));
        if (options.printed().isPresent()) {
            ReportFormat format = options.printed().get();
            RunOptions.print(screen, format, report(archive, run, format));
        } else {
            console(done, run);
        }
        OnInterrupt waiting = interrupted;
        if (waiting != null && waiting.ended()) {
            return 130;
        }
        RunOptions.write(files, format -> report(archive, run, format));
        return archive.broken() ? Math.max(code, 3) : code;
    }

    /** Closes the journal and stores a run that has no findings. */
    int finishWithoutReport(Run run, int code, Archive archive) {
        closeJournal(code);
        archive.saveOperation(run, id);
        return interrupted != null && interrupted.ended() ? 130 : archive.broken() ? Math.max(code, 3) : code;
    }

    private void closeJournal(int code) {
        try {
            record(new Entry.Ended(notices.environment().now(), code));
            Journal open = journal;
            if (open != null) {
                open.close();
            }
        } catch (JournalException e) {
            notices.accept(e.why());
        }
    }

    private void console(Result done, Run run) {
        if (command.equals("fix") && fixing.check) {
            // In a dry run the plan is the main result, so it is printed last.
            ConsoleView view = view();
            if (done.planned()) {
                view.beforePlan(run);
            } else {
                view.showBriefly(run);
                screen.out().println();
            }
            plan(done.plan(), screen.out(), List.of());
            if (!done.planned()) {
                screen.out().println(noChangesMessage(done, run));
            }
            view.next(run, done.planned());
            return;
        }
        FixView outcomes = new FixView(screen, screen.out(), done.plan().aliases(), command.equals("undo"));
        if (!done.outcomes().isEmpty()) {
            outcomes.show(id, done.outcomes());
        } else if (done.declined()) {
            screen.out().println("nothing was changed");
            return;
        } else if (!done.planned()) {
            screen.out().println(noChangesMessage(done, run));
        }
        if (command.equals("undo")
                && interrupted != null
                && interrupted.interrupted()
                && done.outcomes().stream().anyMatch(outcome -> outcome.state() != State.APPLIED)) {
            // The run ID is explicit, because 'last' may now refer to this undo.
            screen.out()
                    .println("to finish:   " + options.typed(spec).line().replaceFirst(" last(?= |$)", " " + undoes));
        }
        // After an interrupt, show only what was done and exit.
        if (command.equals("fix") && (interrupted == null || !interrupted.interrupted())) {
            screen.out().println();
            view().afterFix(
                            run,
                            done.plan().changing().stream()
                                    .flatMap(target -> PlanSteps.checks(target).stream())
                                    .collect(Collectors.toSet()));
            outcomes.showResume(id, done.outcomes());
        }
    }

    private ReportModel report(Archive archive, Run run, ReportFormat format) {
        return options.heading.on(ReportData.of(registry, archive, run, Optional.empty(), format)
                .withCheckOptions(options.typed(spec).checkOptions()));
    }

    private ConsoleView view() {
        return new ConsoleView(screen, registry, options.verbose(), options.all, options.typed(spec));
    }

    private static String noChangesMessage(Result done, Run run) {
        return !done.plan().refusals().isEmpty()
                ? "nothing to change automatically; manual action is required"
                : run.nodes().stream().allMatch(node -> node.error().isEmpty())
                        ? "nothing to change"
                        : "nothing to change on the nodes that could be read";
    }

    /** Releases a pending shutdown, however the operation ended. */
    @Override
    public void close() {
        OnInterrupt waiting = interrupted;
        if (waiting != null) {
            waiting.close();
        }
    }

    static int exitCode(Result done, Run run, Severity threshold) {
        if (done.outcomes().stream().anyMatch(outcome -> outcome.state() == State.UNCONFIRMED)) {
            return 5;
        }
        if (done.outcomes().stream().anyMatch(outcome -> outcome.state() == State.ROLLED_BACK)) {
            return 4;
        }
        int code = run.exitCode(threshold);
        boolean left = done.declined()
                || (run.command().equals("undo") && !done.plan().refusals().isEmpty())
                || done.outcomes().stream().anyMatch(outcome -> outcome.state() != State.APPLIED);
        return code == 0 && left ? 1 : code;
    }
}
