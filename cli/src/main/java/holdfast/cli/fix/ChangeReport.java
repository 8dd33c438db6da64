package holdfast.cli.fix;

import holdfast.audit.check.CheckRegistry;
import holdfast.audit.result.PlanDocument;
import holdfast.audit.result.Run;
import holdfast.base.problem.ExitCode;
import holdfast.base.text.Plural;
import holdfast.cli.arguments.Arguments;
import holdfast.cli.console.PipelineJob;
import holdfast.cli.console.PolicyAdvice;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.TypedCommand;
import holdfast.cli.history.Archive;
import holdfast.cli.history.ReportData;
import holdfast.cli.history.RunLookup;
import holdfast.cli.operation.JournaledRun;
import holdfast.cli.options.ReportFile;
import holdfast.cli.options.RunOptions;
import holdfast.cli.scan.ConsoleView;
import holdfast.cli.scan.HostArguments;
import holdfast.model.record.PendingChange;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.journal.Entry.State;
import holdfast.output.report.ReportFormat;
import holdfast.output.report.ReportModel;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The plan and the outcome of a fix or an undo: on the console, in the history, and in reports. */
final class ChangeReport {

    private final JournaledRun journaled;
    private final Terminal screen;
    private final RunOptions options;
    private final FixOptions fixing;
    private final CheckRegistry registry;
    private TypedCommand typed;
    private DifferenceView differences = DifferenceView.NONE;
    private Optional<PlanDocument> document = Optional.empty();
    private final Map<PendingChange, List<String>> blocked = new LinkedHashMap<>();
    private boolean removesKeys;
    private final List<String> warnings = new ArrayList<>();

    ChangeReport(JournaledRun journaled, RunOptions options, FixOptions fixing, CheckRegistry registry) {
        this.journaled = journaled;
        this.screen = journaled.fleet().screen();
        this.options = options;
        this.fixing = fixing;
        this.registry = registry;
        this.typed = options.typed(journaled.fleet().spec());
    }

    /** Shows the plan. If a report takes standard output, the plan is shown only for a prompt. */
    void plan(Plan plan, List<String> unreachable, List<String> unknown, List<PlanLine> advice) {
        boolean isConsole = options.printed().isEmpty();
        if (isConsole) {
            differences.print(screen, screen.out(), typed);
        }
        if (isConsole
                || (fixing.confirmation().needsPrompt() && !plan.changing().isEmpty())) {
            planView().warning(warnings).show(plan, unreachable, unknown, advice);
        }
    }

    PlanView planView() {
        return new PlanView(
                screen,
                options.printed().isEmpty() ? screen.out() : screen.err(),
                fixing.diff,
                options.verbose(),
                fixing.timer(journaled.fleet().sessions().factor()),
                typed);
    }

    /** Starts the plan's summary with this sentence, or logs it if a report takes standard output. */
    void warn(String sentence) {
        warnings.add(sentence);
        if (options.printed().isPresent()) {
            journaled.fleet().notices().accept(sentence);
        }
    }

    /** Takes the hosts that the fix leaves alone, each with the other run's change that is the reason. */
    void waitFor(Map<String, PendingChange> byHost, Plan plan) {
        removesKeys = plan.changing().stream()
                .anyMatch(
                        target -> byHost.containsKey(target.executor().target().name()));
        byHost.forEach((host, change) ->
                blocked.computeIfAbsent(change, _ -> new ArrayList<>()).add(host));
    }

    /** Returns a sentence for each of those runs. */
    List<String> waiting() {
        String what = removesKeys ? "the other fixes" : "fixes";
        List<String> lines = new ArrayList<>();
        blocked.forEach((change, hosts) ->
                lines.add("%s on %s must wait: %s".formatted(what, Plural.list(hosts, 10), change.explanation())));
        return lines;
    }

    /** Lets the suggested commands select the hosts that were given as arguments. */
    void select(HostArguments hosts) {
        typed = hosts.asOption(typed, journaled.fleet().spec());
    }

    /** Lets advice name the overrides of this fleet. */
    void place(PolicyAdvice entries) {
        typed = typed.with(entries);
    }

    /** Omits {@code -k} from the next steps, once every node accepts a key. */
    void omitPasswordOption() {
        typed = typed.with(typed.arguments(), typed.targets().without("--ask-pass"));
    }

    /** Adds the differing files to the console's plan, or to the log if a report takes standard output. */
    void name(DifferenceView files) {
        differences = files;
        if (options.printed().isPresent()) {
            files.lines()
                    .forEach(line ->
                            journaled.fleet().notices().accept(line.text().replace('\n', ' ')));
        }
    }

    /** Adds a plan that was not applied to the reports. */
    void include(PlanDocument plan) {
        document = Optional.of(plan.withTexts(typed.policy()::placed));
    }

    /**
     * Ends the journal, stores the run, prints the outcome and writes the reports.
     *
     * @param files the report files; a write failure does not hide the outcome
     * @param console prints the outcome, unless a report takes standard output
     */
    int finish(
            ChangeOperation.Result done,
            Run found,
            int code,
            Archive archive,
            List<ReportFile> files,
            Runnable console) {
        Run run = typed.policy().placed(found);
        journaled.end(code).ifPresent(journaled.fleet().notices());
        archive.save(run, journaled.fleet().hosts(), Optional.of(run.id()));
        Function<ReportFormat, ReportModel> report =
                format -> options.heading.on(ReportData.of(registry, archive, run, Optional.empty(), format)
                        .withCheckOptions(typed.checkOptions())
                        .withPlan(document));
        options.printed()
                .ifPresentOrElse(
                        format -> ReportFile.print(
                                journaled.fleet().environment().with(screen), format, report.apply(format)),
                        console);
        if (options.printed().isPresent()) {
            FixView.editedFiles(done.outcomes())
                    .forEach(file -> journaled.fleet().notices().accept("to commit: " + file));
        }
        boolean isReported = journaled.release()
                || ReportFile.write(files, report, journaled.fleet().notices());
        return journaled.exitCode(isReported && !archive.lacksRun() ? code : ExitCode.withUnsavedResult(code), archive);
    }

    /** In a dry run of a fix the plan is the main result, so it is printed last. */
    void dryRunOfFix(ChangeOperation.Result done, Run run, List<String> unknown, List<PlanLine> advice) {
        ConsoleView view = view();
        if (done.planned()) {
            view.beforePlan(run);
        } else {
            view.showBriefly(run);
            screen.out().blankLine();
        }
        plan(done.plan(), List.of(), unknown, advice);
        if (!done.planned()) {
            screen.out().line(noChangesMessage(done, run));
        }
        view.next(run, done.planned());
    }

    /**
     * Prints the outcomes.
     *
     * @param isReviewed whether the plan was a saved one, which --resume would not compare
     */
    void afterFix(ChangeOperation.Result done, Run run, List<String> unread, boolean isReviewed) {
        FixView outcomes = new FixView(screen, screen.out(), done.plan().aliases(), Optional.empty());
        outcomes(outcomes, done, run, unread);
        // After an interrupt, show only what was done and exit.
        if (!done.declined() && !journaled.isInterrupted()) {
            Set<String> applied = done.outcomes().stream()
                    .filter(outcome -> outcome.state() == State.APPLIED)
                    .flatMap(outcome -> PlanSteps.checks(outcome.plan()).stream())
                    .collect(Collectors.toSet());
            // The findings of a fix that was not applied would push its reason off the screen.
            if (!applied.isEmpty()
                    || options.verbose()
                    || options.all
                    || done.outcomes().stream()
                            .noneMatch(outcome ->
                                    outcome.state() == State.ROLLED_BACK || outcome.state() == State.UNCONFIRMED)) {
                screen.out().blankLine();
                view().afterFix(run, applied);
                if (!applied.isEmpty()) {
                    differences.remind(screen, screen.out(), typed);
                }
            }
            if (!isReviewed) {
                outcomes.showResume(run.id(), done.outcomes());
            } else if (!done.isAllApplied()) {
                screen.out()
                        .line(
                                "  to try again after you have resolved the cause: %s",
                                SafeText.uncut(
                                        PipelineJob.isRunning() ? "retry this job" : typed.line(typed.arguments())));
            }
        }
    }

    /** The scan's options are those that reach the same nodes again. */
    void afterUndo(ChangeOperation.Result done, Run run, String undone, Arguments scanOptions) {
        Optional<String> scan = Optional.of("scan" + scanOptions.quoted());
        outcomes(new FixView(screen, screen.out(), done.plan().aliases(), scan), done, run, List.of());
        if (journaled.isInterrupted() && !done.isAllApplied()) {
            // The run ID is explicit, because 'last' may now refer to this undo.
            Arguments again = typed.arguments()
                    .replacing(word -> word.words().equals(List.of(RunLookup.LAST)), word -> List.of(undone));
            screen.out().line("to finish:   %s", SafeText.uncut(typed.line(again)));
        }
    }

    private void outcomes(FixView view, ChangeOperation.Result done, Run run, List<String> unread) {
        if (!done.outcomes().isEmpty()) {
            view.show(run.id(), done.outcomes(), unread);
        } else if (done.declined()) {
            screen.out().line("nothing was changed");
        } else if (!done.planned()) {
            screen.out().line(noChangesMessage(done, run));
        }
    }

    private ConsoleView view() {
        return new ConsoleView(screen, registry, options.verbose(), options.all, typed);
    }

    private String noChangesMessage(ChangeOperation.Result done, Run run) {
        if (!blocked.isEmpty()) {
            return "nothing was changed, because another run has an unconfirmed change";
        }
        if (!done.plan().refusals().isEmpty()) {
            return "nothing to change automatically; manual action is required";
        }
        long unread =
                run.nodes().stream().filter(node -> node.error().isPresent()).count();
        if (unread == 0) {
            return "nothing to change";
        }
        return unread == run.nodes().size()
                ? "nothing was changed, because no node could be read"
                : "nothing to change on the nodes that could be read";
    }
}
