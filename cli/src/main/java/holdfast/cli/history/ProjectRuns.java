package holdfast.cli.history;

import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.cli.console.Environment;
import holdfast.cli.options.InventoryLoader;
import holdfast.cli.options.RunIdentity;
import holdfast.cli.options.StoreOptions;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.operation.journal.Entry;
import holdfast.output.store.RunFilter;
import holdfast.output.store.Store;
import holdfast.output.store.StoreException;
import holdfast.output.store.StoredRun;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Recognizes the runs of the project in the working directory, in a history that several projects share.
 *
 * @param series the series of the project's complete scans
 * @param inventory its sources; empty if a limit makes the project only a part of them
 * @param directory empty for a fleet without a project file
 */
public record ProjectRuns(Series series, List<String> inventory, Optional<Path> directory) {

    /** Returns empty outside a project, and in one that names no inventory. */
    public static Optional<ProjectRuns> here(Environment environment) {
        if (Settings.ofProcess().project().isEmpty()) {
            return Optional.empty();
        }
        List<String> sources = new InventoryLoader(environment).configuredSources();
        if (sources.isEmpty()) {
            return Optional.empty();
        }
        boolean isPart = Settings.limitOf(sources).isPresent();
        Optional<Path> directory = Settings.ofProcess().project().map(Path::getParent);
        return Optional.of(new ProjectRuns(RunIdentity.seriesOf(sources), isPart ? List.of() : sources, directory));
    }

    /** Returns empty if these settings name no inventory. */
    public static Optional<ProjectRuns> of(Settings settings) {
        List<String> sources =
                settings.get(SettingKey.INVENTORY).map(Setting::values).orElse(List.of());
        boolean isPart = settings.ofOwnInventory(SettingKey.LIMIT).isPresent();
        Optional<Path> directory = settings.project().map(Path::getParent);
        return RunIdentity.seriesOf(settings)
                .map(series -> new ProjectRuns(series, isPart ? List.of() : sources, directory));
    }

    /** Whether one of these inventory files is in this project's directory, and not in a project below it. */
    public boolean holds(List<String> sources) {
        return directory.isPresent()
                && sources.stream()
                        .filter(source -> source.startsWith("/"))
                        .anyMatch(source ->
                                Settings.projectAround(Path.of(source)).equals(directory));
    }

    /**
     * Whether a run belongs to this project. One with its own {@code --series} is recognized by its inventory.
     *
     * @param sources the run's inventory; a relative path can be that of any project
     */
    public boolean includes(Series runSeries, List<String> sources) {
        boolean hasSameInventory = !inventory.isEmpty()
                && sources.stream().allMatch(source -> source.startsWith("/"))
                && Settings.real(sources).equals(Settings.real(inventory));
        return runSeries.fleet().equals(series.text()) || hasSameInventory;
    }

    /** Selects the journals among which {@code last} is looked up: in a project its own, and elsewhere all. */
    public static Predicate<Entry.Started> journals(Environment environment, StoreOptions options) {
        return here(environment).map(project -> project.journals(options)).orElse(_ -> true);
    }

    /** Selects the journals of this project's runs. */
    public Predicate<Entry.Started> journals(StoreOptions options) {
        Map<String, Series> stored = storedSeries(options);
        return run -> Optional.ofNullable(stored.get(run.run()))
                .map(runSeries -> includes(runSeries, run.inventory()))
                .orElseGet(() -> includesUnstored(run));
    }

    /** The journals are usable without the history, and the command reports a database that it cannot open. */
    private static Map<String, Series> storedSeries(StoreOptions options) {
        Map<String, Series> byRun = new HashMap<>();
        try {
            Optional<Store> opened = options.none() ? Optional.empty() : options.existing();
            if (opened.isPresent()) {
                try (Store store = opened.get()) {
                    store.list(RunFilter.ALL).forEach(run -> byRun.put(run.id(), run.series()));
                }
            }
        } catch (StoreException e) {
            return Map.of();
        }
        byRun.values().removeIf(Series.NONE::equals);
        return byRun;
    }

    /** A journal has no series, and projects that share an inventory differ only in their directories. */
    private boolean includesUnstored(Entry.Started run) {
        boolean ranHere = directory.isEmpty()
                || run.directory()
                        .map(Path::of)
                        .filter(started -> started.startsWith(directory.get()))
                        .isPresent();
        if (ranHere && hasConfiguredInventory(run)) {
            return true;
        }
        boolean hasOwnSeries = ranHere || holds(run.inventory());
        return includes(hasOwnSeries ? RunIdentity.seriesOf(run.inventory()) : Series.NONE, run.inventory());
    }

    private boolean hasConfiguredInventory(Entry.Started run) {
        return directory
                .flatMap(project -> Settings.in(project).get(SettingKey.INVENTORY))
                .filter(configured -> Settings.real(configured.values()).equals(Settings.real(run.inventory())))
                .isPresent();
    }

    /** Returns the project's latest scan, whatever hosts and checks it selected. */
    Optional<Run> lastScan(Store store) throws StoreException {
        return last(store, store.list(RunFilter.ALL.ofCommand("scan")));
    }

    /** Returns the last of these runs that belongs to the project. */
    public Optional<Run> last(Store store, List<StoredRun> runs) throws StoreException {
        Set<String> otherProjects = new HashSet<>();
        for (StoredRun stored : runs.reversed()) {
            if (otherProjects.contains(stored.series().fleet())) {
                continue;
            }
            Run run = store.read(stored.id());
            if (includes(stored.series(), run.context().inventory())) {
                return Optional.of(run);
            }
            if (!stored.series().equals(Series.NONE)) {
                otherProjects.add(stored.series().fleet());
            }
        }
        return Optional.empty();
    }
}
