package holdfast.cli.history;

import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.audit.result.TrendPoint;
import holdfast.base.problem.ExitCode;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.FormatOption;
import holdfast.cli.options.StoreOptions;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.JournalDirectory;
import holdfast.operation.journal.JournalException;
import holdfast.operation.journal.RecordedRun;
import holdfast.operation.maintenance.MaintenanceState;
import holdfast.operation.maintenance.RecordedMaintenance;
import holdfast.output.store.RunFilter;
import holdfast.output.store.Store;
import holdfast.output.store.StoreException;
import holdfast.output.store.StoredRun;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists the runs so far with their trend, or shows one. */
@Command(
        name = "history",
        sortOptions = false,
        description = "List past runs, newest last, or show one run's findings, changes and undo command.",
        subcommands = {HistoryExportCommand.class, HistoryVerifyCommand.class, HistoryPruneCommand.class},
        footer = {
            "",
            "Changes are journaled in $XDG_STATE_HOME/holdfast/runs (default: ~/.local/state/holdfast/runs). Findings are stored in history.db next to that directory, or in the database set with --store.",
            "",
            "Examples:",
            "  holdfast history",
            "  holdfast history 20261122T045259Z-a1b2c3",
            "  holdfast history --command scan --last 90",
            "  holdfast history --format json | jq -r '.[] | select(.outcome == \"applied\") | .id'",
            "  holdfast history --from-nodes",
            "  holdfast history verify"
        })
public final class HistoryCommand implements Callable<Integer> {

    @Parameters(
            arity = "0..1",
            paramLabel = "RUN",
            description = "Run ID, a unique prefix of one, or 'last' (in a project: of that project)")
    @Nullable
    private String run;

    @Option(
            names = {"-n", "--last"},
            paramLabel = "N",
            description = "Show only the latest N runs (default: ${DEFAULT-VALUE})",
            defaultValue = "50")
    @NotRepeated
    private int last = 50;

    @Option(
            names = "--series",
            paramLabel = "SERIES",
            description = "Show only runs in this series, as listed by 'holdfast history'")
    @NotRepeated
    @Nullable
    private String series;

    @Option(names = "--command", paramLabel = "COMMAND", description = "Show only runs of this command, such as scan")
    @NotRepeated
    @Nullable
    private String command;

    @Mixin
    private FormatOption format = new FormatOption();

    @Mixin
    private StoreOptions store;

    @Mixin
    private NodeHistory nodes;

    private final Environment environment;
    private final Terminal terminal;

    HistoryCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() throws InterruptedException {
        if (last < 1) {
            throw new UsageError("--last must be at least 1, not %d".formatted(last));
        }
        if (nodes.isRequested()) {
            if (series != null) {
                throw new UsageError("--series cannot be combined with --from-nodes, because nodes record no series");
            }
            boolean isLast = RunLookup.LAST.equals(run);
            return nodes.list(
                    isLast ? Optional.empty() : Optional.ofNullable(run),
                    Optional.ofNullable(command),
                    isLast ? 1 : last,
                    format.json());
        }
        JournalDirectory runs = environment.runs();
        try (Opened opened = open()) {
            if (run == null) {
                list(runs, opened.store());
            } else {
                show(runs, run.equals(RunLookup.LAST) ? newest(runs, opened.store()) : run, opened.store());
            }
        } catch (JournalException e) {
            throw new UsageError(e.why());
        } catch (StoreException e) {
            throw new UsageError(e.why());
        }
        return ExitCode.OK;
    }

    /** In a project, only its own runs count. */
    private String newest(JournalDirectory runs, Optional<Store> opened) throws JournalException, StoreException {
        Optional<ProjectRuns> project = ProjectRuns.here(environment);
        List<StoredRun> stored = opened.isPresent()
                ? opened.get().list(project.isPresent() ? RunFilter.ALL : RunFilter.ALL.newest(1))
                : List.of();
        if (project.isPresent() && opened.isPresent()) {
            Optional<String> own = project.get().last(opened.get(), stored).map(Run::id);
            stored = stored.stream()
                    .filter(one -> own.equals(Optional.of(one.id())))
                    .toList();
        }
        Predicate<Entry.Started> isOwn = ProjectRuns.journals(environment, store);
        List<RecordedRun.Summary> recorded = runs.all(broken -> {}).stream()
                .filter(one -> isOwn.test(one.started()))
                .toList();
        // The parts stay separate here, so that a maintenance is the last run after it was resumed.
        List<HistoryEntry> all = HistoryEntry.of(recorded, stored, List.of());
        if (all.isEmpty()) {
            throw new UsageError(
                    project.isPresent()
                            ? "this project has no recorded run; specify an ID from 'holdfast history'"
                            : "no runs recorded in " + runs.directory());
        }
        return all.getLast().id();
    }

    /** An optional open database. */
    private record Opened(Optional<Store> store) implements AutoCloseable {
        @Override
        public void close() throws StoreException {
            if (store.isPresent()) {
                store.get().close();
            }
        }
    }

    /** Opens the database. If the default one is unreadable, prints a note so that the journals can still be listed. */
    private Opened open() throws StoreException {
        try {
            return new Opened(store.existing());
        } catch (StoreException e) {
            if (store.named()) {
                throw e;
            }
            note(e.why());
            return new Opened(Optional.empty());
        }
    }

    private HistoryView view() {
        return new HistoryView(terminal, store.typed(), this::isRunning);
    }

    private boolean isRunning(RecordedRun.Summary recorded) {
        return RunLock.of(environment, recorded.id()).isHeld();
    }

    private void note(String text) {
        terminal.err().line("note: %s", text);
    }

    /** Lists the runs. A damaged journal produces a note and does not hide the others. */
    private void list(JournalDirectory runs, Optional<Store> opened) throws JournalException, StoreException {
        List<RecordedRun.Summary> recorded = runs.all(broken -> note(broken.why())).stream()
                .filter(one -> command == null || one.started().command().equals(command))
                .toList();
        List<RecordedMaintenance> maintenances =
                RunLock.maintenances(environment, recorded, broken -> note(broken.why()));
        List<StoredRun> stored = List.of();
        if (opened.isPresent()) {
            // The later parts of a maintenance are stored as runs, but get no line.
            long hidden = maintenances.stream()
                    .mapToLong(one -> one.parts().size() - 1L)
                    .sum();
            RunFilter filter = new RunFilter(
                    Optional.ofNullable(series).map(Series::parse),
                    Optional.ofNullable(command),
                    Optional.empty(),
                    Math.clamp(last + hidden, 1, Integer.MAX_VALUE));
            stored = opened.get().list(filter);
        }
        List<HistoryEntry> all = HistoryEntry.of(recorded, stored, maintenances).stream()
                // Only stored runs have a series.
                .filter(one -> series == null || one.stored().isPresent())
                .toList();
        int left = Math.max(0, all.size() - last);
        List<HistoryEntry> shown = all.subList(left, all.size());
        if (format.json()) {
            terminal.out().document(HistoryJson.list(shown, this::isRunning));
        } else if (shown.isEmpty() && (series != null || command != null)) {
            terminal.out().line("no runs match that series or command; run 'holdfast history' to list all runs");
        } else if (shown.isEmpty()) {
            terminal.out().line("no runs recorded in %s", runs.directory().toString());
            terminal.out().line("next: %s scan -i INVENTORY", ProgramName.asTyped());
        } else {
            HistoryView view = view();
            if (opened.isPresent()) {
                view.trends(trends(opened.get(), shown));
            }
            view.list(
                    shown,
                    ProjectRuns.here(environment)
                            .map(project -> project.series().text()));
        }
    }

    private Map<String, List<TrendPoint>> trends(Store opened, List<HistoryEntry> shown) throws StoreException {
        Map<String, List<TrendPoint>> trends = new TreeMap<>();
        for (HistoryEntry entry : shown) {
            Optional<StoredRun> run = entry.stored().filter(one -> one.counts().isPresent());
            if (run.isPresent() && !trends.containsKey(run.get().series().text())) {
                trends.put(
                        run.get().series().text(),
                        opened.trend(run.get().series(), Optional.empty(), last).stream()
                                .filter(point -> point.counts().nodes() > 0)
                                .toList());
            }
        }
        return trends;
    }

    private void show(JournalDirectory runs, String wanted, Optional<Store> opened)
            throws JournalException, StoreException {
        List<StoredRun> stored = opened.isPresent() ? opened.get().findByPrefix(wanted) : List.of();
        Optional<StoredRun> exact =
                stored.stream().filter(one -> one.id().equals(wanted)).findFirst();
        RecordedRun recorded;
        try {
            recorded = runs.read(exact.map(StoredRun::id).orElse(wanted));
        } catch (JournalException e) {
            Optional<StoredRun> only = exact.isPresent() || stored.size() != 1 ? exact : Optional.of(stored.getFirst());
            // Report a damaged journal even if the database has the run.
            if (only.isPresent() && !runs.ids().contains(only.get().id())) {
                show(only.get());
                return;
            }
            throw e;
        }
        String id = recorded.id();
        if (!id.equals(wanted)) {
            Optional<StoredRun> other =
                    stored.stream().filter(one -> !one.id().equals(id)).findFirst();
            if (other.isPresent()) {
                throw new UsageError("run ID prefix '%s' is ambiguous: %s, %s"
                        .formatted(wanted, id, other.get().id()));
            }
        }
        Optional<StoredRun> same =
                stored.stream().filter(one -> one.id().equals(id)).findFirst();
        Optional<RecordedMaintenance> maintenance = Optional.empty();
        if (recorded.started().command().equals(MaintenanceState.COMMAND)) {
            maintenance = RunLock.maintenances(environment, runs.all(broken -> {}), broken -> {}).stream()
                    .filter(one -> one.includes(id))
                    .findFirst();
        }
        if (maintenance.isPresent()) {
            recorded = maintenance.get().joined();
            same = opened.isPresent() ? latestStored(opened.get(), maintenance.get()) : Optional.empty();
        }
        if (format.json()) {
            terminal.out().document(HistoryJson.one(recorded, same, maintenance, isRunning(recorded.summary())));
        } else {
            view().one(environment.builtInChecks().get(), recorded, runs.undone(recorded), same, maintenance);
        }
    }

    /** A part that was killed or is still running is not stored. */
    private static Optional<StoredRun> latestStored(Store opened, RecordedMaintenance maintenance)
            throws StoreException {
        for (RecordedRun part : maintenance.parts().reversed()) {
            Optional<StoredRun> stored = opened.findByPrefix(part.id()).stream().findFirst();
            if (stored.isPresent()) {
                return stored;
            }
        }
        return Optional.empty();
    }

    private void show(StoredRun run) {
        if (format.json()) {
            terminal.out().document(HistoryJson.one(run));
        } else {
            view().one(run);
        }
    }
}
