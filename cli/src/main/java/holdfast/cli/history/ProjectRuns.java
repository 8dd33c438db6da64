package holdfast.cli.history;

import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.cli.console.Environment;
import holdfast.cli.options.InventoryLoader;
import holdfast.cli.options.RunIdentity;
import holdfast.cli.settings.Settings;
import holdfast.output.store.RunFilter;
import holdfast.output.store.Store;
import holdfast.output.store.StoreException;
import holdfast.output.store.StoredRun;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Recognizes the runs of the project in the working directory, in a history that several projects share.
 *
 * @param series the series of the project's complete scans
 * @param inventory its sources; empty if a limit makes the project only a part of them
 */
public record ProjectRuns(Series series, List<String> inventory) {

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
        return Optional.of(new ProjectRuns(RunIdentity.seriesOf(sources), isPart ? List.of() : sources));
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

    /** Returns the project's latest scan, whatever hosts and checks it selected. */
    Optional<Run> lastScan(Store store) throws StoreException {
        Set<String> otherProjects = new HashSet<>();
        for (StoredRun scan : store.list(RunFilter.ALL.ofCommand("scan")).reversed()) {
            if (otherProjects.contains(scan.series().fleet())) {
                continue;
            }
            Run run = store.read(scan.id());
            if (includes(scan.series(), run.context().inventory())) {
                return Optional.of(run);
            }
            otherProjects.add(scan.series().fleet());
        }
        return Optional.empty();
    }
}
