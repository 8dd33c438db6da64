package holdfast.cli.history;

import holdfast.audit.check.CheckRegistry;
import holdfast.audit.result.Counts;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Series;
import holdfast.audit.result.TrendPoint;
import holdfast.base.text.Attribution;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.Sparkline;
import holdfast.cli.console.Terminal;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.JournalDirectory;
import holdfast.operation.journal.RecordedRun;
import holdfast.operation.maintenance.MaintenanceState;
import holdfast.operation.maintenance.RecordedMaintenance;
import holdfast.operation.maintenance.RecordedMaintenance.State;
import holdfast.operation.maintenance.run.NodeOutcome;
import holdfast.output.report.PassRate;
import holdfast.output.store.StoredRun;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Prints recorded runs. All journal text is sanitized because it quotes node output. */
final class HistoryView {

    private static final int SHOWN = 3;

    private final Terminal terminal;
    private final String store;
    private final Predicate<RecordedRun.Summary> isRunning;

    /**
     * Creates the view.
     *
     * @param store the {@code --store} option as typed, or empty
     * @param isRunning whether a process on this machine works on a run
     */
    HistoryView(Terminal terminal, String store, Predicate<RecordedRun.Summary> isRunning) {
        this.isRunning = isRunning;
        this.store = store;
        this.terminal = terminal;
    }

    /**
     * Prints one line per run, in the given order. It names each run's project, unless all belong to the expected one.
     *
     * @param ownProject the name of the project in the working directory
     */
    void list(List<HistoryEntry> runs, Optional<String> ownProject) {
        String expected = ownProject.orElseGet(runs.getLast()::project);
        boolean namesProjects = runs.stream().anyMatch(run -> !run.project().equals(expected));
        List<List<String>> rows = runs.stream()
                .map(run -> List.of(
                        run.id(),
                        time(run.startedAt()),
                        namesProjects ? run.project() : "",
                        run.command() + (run.check() ? " --check" : ""),
                        run.recorded()
                                .map(recorded -> outcome(recorded, state(recorded, run.maintenance())))
                                .orElse("-"),
                        run.by().operator(),
                        run.by().shortCommit().orElse(""),
                        run.recorded()
                                .map(HistoryView::nodes)
                                .or(() -> run.stored()
                                        .flatMap(StoredRun::counts)
                                        .map(counts -> Plural.count(counts.nodes(), "node")))
                                .orElse("-"),
                        run.stored()
                                .flatMap(StoredRun::counts)
                                .map(HistoryView::counts)
                                .orElse(""),
                        run.stored().flatMap(StoredRun::approval).isPresent() ? "approved" : "",
                        run.recorded()
                                .flatMap(recorded -> recorded.started().why())
                                .map(why -> "why: " + Clean.line(why, TextSize.NAME))
                                .orElse(""),
                        run.by().job().orElse("")))
                .toList();
        int[] widths = new int[rows.getFirst().size()];
        rows.forEach(row -> {
            for (int column = 0; column < row.size(); column++) {
                widths[column] = Math.max(widths[column], row.get(column).length());
            }
        });
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int column = 0; column < row.size(); column++) {
                if (widths[column] > 0) {
                    line.append(row.get(column))
                            .append(" ".repeat(widths[column] - row.get(column).length() + 2));
                }
            }
            println(line.toString().stripTrailing());
        }
        println("next: %s history ".formatted(ProgramName.asTyped())
                + runs.getLast().id()
                + store);
    }

    /** Prints the trend of each series that has at least two runs. */
    void trends(Map<String, List<TrendPoint>> series) {
        boolean any = false;
        for (Map.Entry<String, List<TrendPoint>> one : series.entrySet()) {
            List<TrendPoint> all = one.getValue();
            int most = Math.max(10, terminal.columns() - 40);
            List<TrendPoint> points = all.subList(Math.max(0, all.size() - most), all.size());
            if (points.size() < 2) {
                continue;
            }
            any = true;
            String name = one.getKey().isEmpty() ? "runs without a series" : "series " + one.getKey();
            println("%s: %d scans, %s to %s"
                    .formatted(
                            name,
                            points.size(),
                            time(points.getFirst().at()).substring(0, 10),
                            time(points.getLast().at()).substring(0, 10)));
            List<Double> failures = points.stream()
                    .map(point -> (double) point.counts().of(Finding.Status.FAIL))
                    .toList();
            List<Double> shares = points.stream()
                    .flatMapToDouble(point -> point.counts().passRate().stream())
                    .boxed()
                    .toList();
            println("  fail   %s  %.0f %s %.0f"
                    .formatted(
                            Sparkline.of(failures, 0, Collections.max(failures), terminal.unicode()),
                            failures.getFirst(),
                            arrow(),
                            failures.getLast()));
            List<Double> unknown = points.stream()
                    .map(point -> (double) point.counts().of(Finding.Status.UNKNOWN))
                    .toList();
            if (Collections.max(unknown) > 0) {
                println("  unknown  %s  %.0f %s %.0f, not counted in the pass rate"
                        .formatted(
                                Sparkline.of(unknown, 0, Collections.max(unknown), terminal.unicode()),
                                unknown.getFirst(),
                                arrow(),
                                unknown.getLast()));
            }
            if (shares.isEmpty()) {
                println("  pass   no evaluated checks");
                continue;
            }
            println(String.format(
                    Locale.ROOT,
                    "  pass   %s  %s %s %s",
                    Sparkline.of(shares, Collections.min(shares), 1, terminal.unicode()),
                    PassRate.text(shares.getFirst()),
                    arrow(),
                    PassRate.text(shares.getLast())));
        }
        if (any) {
            println("");
        }
    }

    private String arrow() {
        return terminal.unicode() ? "→" : "->";
    }

    /** Prints a run without a local journal: it changed nothing, or ran on another machine. */
    void one(StoredRun run) {
        field("run", run.id());
        field(
                "started",
                "%s by %s on %s".formatted(time(run.startedAt()), run.by().operator(), run.controller()));
        labels(run.by());
        field("ended", time(run.finishedAt()));
        field("command", "holdfast " + run.command());
        if (!run.limit().isEmpty()) {
            field("limit", run.limit());
        }
        stored(run);
    }

    private void labels(Attribution by) {
        by.otherUser().ifPresent(user -> field("user", user));
        by.commit().ifPresent(commit -> field("commit", commit));
        by.job().ifPresent(job -> field("job", job));
    }

    /** Prints the database record of a run and the command that shows its report. */
    void stored(StoredRun run) {
        if (!run.series().equals(Series.NONE)) {
            field("series", run.series().text());
        }
        run.counts()
                .ifPresent(counts -> field(
                        "findings",
                        "%s; %d of %s unreachable"
                                .formatted(
                                        counts(counts), counts.unreachable(), Plural.count(counts.nodes(), "node"))));
        run.approval()
                .ifPresent(approval -> field(
                        "approved",
                        "%s by %s%s: %s"
                                .formatted(
                                        time(approval.at()),
                                        approval.who(),
                                        approval.by().source(),
                                        approval.why())));
        field("digest", run.digest());
        if (run.counts().isPresent()) {
            println("report: %s report show ".formatted(ProgramName.asTyped()) + run.id() + store);
        }
    }

    private static String counts(Counts counts) {
        StringBuilder text = new StringBuilder(
                "%d passed, %d failed".formatted(counts.of(Finding.Status.PASS), counts.of(Finding.Status.FAIL)));
        if (counts.of(Finding.Status.UNKNOWN) > 0) {
            text.append(", %d unknown".formatted(counts.of(Finding.Status.UNKNOWN)));
        }
        if (counts.of(Finding.Status.WAIVED) > 0) {
            text.append(", %d waived".formatted(counts.of(Finding.Status.WAIVED)));
        }
        return text.toString();
    }

    /**
     * Prints all details of a run.
     *
     * @param undone the changes undone since, by target
     */
    void one(
            CheckRegistry builtIn,
            RecordedRun run,
            Map<String, JournalDirectory.UndoneTarget> undone,
            Optional<StoredRun> stored,
            Optional<RecordedMaintenance> maintenance) {
        Entry.Started started = run.started();
        field("run", run.id() + (started.check() ? " (dry run: nothing was changed)" : ""));
        Optional<State> state = state(run.summary(), maintenance);
        boolean isInProgress = state.equals(Optional.of(State.RUNNING));
        field("outcome", outcome(run.summary(), state));
        field(
                "started",
                "%s by %s on %s, holdfast %s"
                        .formatted(time(started.at()), started.operator(), started.controller(), started.version()));
        labels(started.by());
        if (!isInProgress) {
            field(
                    state.filter(one -> !one.hasEnded()).isPresent() ? "stopped" : "ended",
                    run.ended()
                            .map(ended -> "%s, exit code %d".formatted(time(ended.at()), ended.exitCode()))
                            .orElse("not recorded: the run was interrupted"
                                    + (state.isPresent() ? "" : " or is still in progress")));
        }
        if (run.torn()) {
            field("journal", "the last line is incomplete: the controller stopped while writing it");
        }
        started.why().ifPresent(why -> field("why", why));
        field("command", "holdfast " + command(started.arguments()));
        maintenance.stream()
                .flatMap(one -> one.parts().stream().skip(1))
                .forEach(part -> field(
                        "continued",
                        "%s as %s: holdfast %s"
                                .formatted(
                                        time(part.started().at()),
                                        part.id(),
                                        command(part.started().arguments()))));
        field("inventory", String.join(", ", started.inventory()));
        if (!started.limit().isEmpty()) {
            field("limit", started.limit());
        }
        if (!started.checks().isEmpty()) {
            field("checks", checks(builtIn, started.checks()));
        }
        field("nodes", String.join(", ", started.nodes()));
        started.undoes().ifPresent(undoneRun -> field("undoes", undoneRun));
        MaintenanceState.continuedBy(run).ifPresent(origin -> field("continues", origin));
        undone.forEach((target, undoRecord) -> field("undone", "%s, by %s".formatted(target, undoRecord.undo())));
        stored.ifPresent(this::stored);
        run.targets().forEach(target -> target(run, target, maintenance, isInProgress));
        println("");
        if (run.targets().isEmpty()) {
            println("no changes recorded");
        }
        if (isInProgress) {
            println("the run is still in progress on this machine");
            return;
        }
        Optional<RecordedMaintenance> open =
                maintenance.filter(one -> one.state() == State.PAUSED || one.state() == State.UNFINISHED);
        if (open.isPresent()) {
            println("next: %s maintain %s %s"
                    .formatted(ProgramName.asTyped(), open.get().needsAbort() ? "--abort" : "--resume", run.id()));
            return;
        }
        println(
                run.canBeUndone() && !undone.keySet().containsAll(run.planned().keySet())
                        ? "next: %s undo %s".formatted(ProgramName.asTyped(), run.id())
                        : "nothing to undo");
    }

    /** A run other than a maintenance has a state only while it is running. */
    private Optional<State> state(RecordedRun.Summary run, Optional<RecordedMaintenance> maintenance) {
        return maintenance
                .map(RecordedMaintenance::state)
                .or(() -> isRunning.test(run) ? Optional.of(State.RUNNING) : Optional.empty());
    }

    private static String outcome(RecordedRun.Summary run, Optional<State> state) {
        return state.filter(one -> one != State.DONE).map(State::label).orElseGet(run::description);
    }

    private void target(
            RecordedRun run, String target, Optional<RecordedMaintenance> maintenance, boolean isInProgress) {
        println("");
        Optional<Entry.Finished> finished = run.finished(target);
        println(target + ": "
                + finished.map(end -> end.state().label() + (end.message().isEmpty() ? "" : ", " + end.message()))
                        .orElseGet(() -> unfinished(run, target, maintenance, isInProgress)));
        Optional.ofNullable(run.planned().get(target)).ifPresent(plan -> plan(target, plan));
        for (Entry.Step step : run.steps(target)) {
            detail(time(step.at()), step.displayName() + (step.message().isEmpty() ? "" : ": " + step.message()));
        }
    }

    private static String unfinished(
            RecordedRun run, String target, Optional<RecordedMaintenance> maintenance, boolean isInProgress) {
        if (run.started().check()) {
            return "planned";
        }
        if (isInProgress) {
            return maintenance.map(one -> "at step " + one.step(target).label()).orElse("not finished yet");
        }
        if (maintenance.isPresent() && maintenance.get().isPaused(target)) {
            return "paused";
        }
        List<Entry.Step> steps = run.steps(target);
        return !steps.isEmpty() && NodeOutcome.isStop(steps.getLast())
                ? "stopped"
                : "interrupted, outcome not recorded";
    }

    private void plan(String target, Entry.Planned plan) {
        if (!plan.node().equals(target)) {
            detail("on", plan.node());
        }
        if (!plan.members().isEmpty()) {
            detail("members", String.join(", ", plan.members()));
        }
        if (!plan.checks().isEmpty()) {
            detail("fixes", String.join(", ", plan.checks()));
        }
        if (plan.guarded()) {
            detail("guarded", "the change had to pass new logins and a health check");
        }
        for (Entry.FileChange file : plan.files()) {
            detail(action(file), file.path() + (file.keptOnNode() ? " (content stored only on the node)" : ""));
            SafeText.block(file.diff()).lines().forEach(line -> println("            " + line));
        }
        for (Entry.CommandChange command : plan.commands()) {
            detail("run", command.purpose());
            command(command.command());
        }
        for (Entry.Purpose validation : plan.validations()) {
            detail("validate", validation.purpose());
            command(validation.command());
        }
        for (Entry.Purpose reload : plan.reloads()) {
            detail("reload", reload.purpose());
            command(reload.command());
        }
    }

    static String action(Entry.FileChange file) {
        return !file.existed() ? "create" : file.exists() ? "change" : "remove";
    }

    private void command(String text) {
        SafeText.block(text).lines().forEach(line -> println("            # " + line));
    }

    private void field(String name, String text) {
        println("%-9s  %s".formatted(name, text));
    }

    private void detail(String name, String text) {
        println("  %-8s  %s".formatted(name, text));
    }

    private void println(String line) {
        terminal.out().line(SafeText.uncut(line));
    }

    private static String command(List<String> arguments) {
        return arguments.stream().map(Clean::line).map(Shell::word).collect(Collectors.joining(" "));
    }

    /** These commands select the entire fleet, but may change only some nodes. */
    private static String nodes(RecordedRun.Summary run) {
        List<String> nodes = run.started().command().matches("fix|undo|access .*")
                ? run.changedNodes()
                : run.started().nodes();
        return nodes.isEmpty() ? "-" : Plural.list(nodes, SHOWN);
    }

    private static String time(Instant instant) {
        return instant.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    private static String checks(CheckRegistry builtIn, List<String> ids) {
        List<String> custom = ids.stream().filter(id -> !builtIn.isBuiltIn(id)).toList();
        int count = builtIn.ids().size();
        if (ids.size() - custom.size() < count) {
            return String.join(", ", ids);
        }
        return custom.isEmpty()
                ? "all %d".formatted(count)
                : "all %d built-in checks, %s".formatted(count, String.join(", ", custom));
    }
}
