package holdfast.cli.status;

import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.audit.result.TrendPoint;
import holdfast.base.problem.Problem;
import holdfast.base.problem.Problems;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.UsageError;
import holdfast.cli.history.ProjectRuns;
import holdfast.cli.options.ProjectName;
import holdfast.cli.options.StoreOptions;
import holdfast.cli.schedule.TimerState;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.model.policy.Policies;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.JournalException;
import holdfast.output.store.RunFilter;
import holdfast.output.store.Store;
import holdfast.output.store.StoreException;
import holdfast.output.store.StoredRun;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reads the status of one fleet from the history, the journals and systemd. It runs nothing that a project names.
 *
 * @param sources the inventory of the command line; empty if it is that of the settings
 */
record StatusReader(Environment environment, Settings settings, StoreOptions store, List<String> sources) {

    private static final int TREND = 14;

    /** Reads the status of a series, or else of the series that was scanned last, with all work and timers. */
    Status read(Optional<Series> wanted) throws IOException {
        try {
            if (!store.address().exists()) {
                Series series = wanted.orElse(Series.NONE);
                return status(series, project(series, Optional.empty()), Scans.NONE, Optional.empty());
            }
            try (Store history = store.open()) {
                Series series = wanted.filter(one -> !one.equals(Series.NONE)).orElse(latestSeries(history));
                Scans scans = scans(history, series);
                Optional<ProjectRuns> project = wanted.flatMap(chosen -> project(chosen, scans.last()));
                return status(series, project, scans, newer(history, project, scans));
            }
        } catch (JournalException e) {
            throw new UsageError(e.why());
        } catch (StoreException e) {
            throw new UsageError(e.why());
        }
    }

    /** @param sequence the position of the last one in the history */
    private record Scans(List<TrendPoint> trend, Optional<Run> last, long sequence) {
        static final Scans NONE = new Scans(List.of(), Optional.empty(), 0);
    }

    private static Series latestSeries(Store history) throws StoreException {
        return history.list(RunFilter.ALL.ofCommand("scan").newest(1)).stream()
                .map(StoredRun::series)
                .findFirst()
                .orElse(Series.NONE);
    }

    /** A fix ends with a scan, so its results replace those of an earlier one. */
    private static Scans scans(Store history, Series series) throws StoreException {
        List<StoredRun> runs = new ArrayList<>();
        for (String command : List.of("scan", "fix")) {
            runs.addAll(history.list(
                    RunFilter.ALL.ofSeries(series).ofCommand(command).newest(TREND)));
        }
        runs.sort(Comparator.comparingLong(StoredRun::sequence));
        List<TrendPoint> trend = runs.stream().flatMap(StatusReader::point).toList();
        long sequence = runs.isEmpty() ? 0 : runs.getLast().sequence();
        Optional<Run> last = trend.isEmpty()
                ? Optional.empty()
                : Optional.of(history.read(trend.getLast().run()));
        return new Scans(trend.subList(Math.max(0, trend.size() - TREND), trend.size()), last, sequence);
    }

    private static Stream<TrendPoint> point(StoredRun run) {
        boolean isFix = run.command().equals("fix");
        return run.counts().map(counts -> new TrendPoint(run.id(), run.startedAt(), counts, isFix)).stream();
    }

    /** Returns empty if nothing identifies a fleet, so that every run and timer is shown. */
    private Optional<ProjectRuns> project(Series series, Optional<Run> last) {
        if (series.equals(Series.NONE)) {
            return Optional.empty();
        }
        List<String> inventory = last.filter(_ -> sources.isEmpty())
                .map(run -> run.context().inventory())
                .filter(stored -> stored.stream().allMatch(source -> source.startsWith("/")))
                .orElse(sources);
        return ProjectRuns.of(settings)
                .filter(configured -> configured.series().fleet().equals(series.fleet()))
                .or(() -> Optional.of(new ProjectRuns(series.plain(), inventory, Optional.empty())));
    }

    private static Optional<Run> newer(Store history, Optional<ProjectRuns> project, Scans own) throws StoreException {
        List<StoredRun> later = history.list(RunFilter.ALL.ofCommand("scan")).stream()
                .filter(run -> run.sequence() > own.sequence())
                .toList();
        return project.isPresent() ? project.get().last(history, later) : Optional.empty();
    }

    private Status status(Series series, Optional<ProjectRuns> project, Scans scans, Optional<Run> newer)
            throws IOException, JournalException {
        Predicate<Entry.Started> isOwn =
                project.map(runs -> runs.journals(store)).orElse(_ -> true);
        return new Status(
                environment.now(),
                ProjectName.of(
                        settings,
                        series,
                        scans.last().map(run -> run.context().inventory()).orElse(sources)),
                series,
                scans.last(),
                newer,
                scans.trend(),
                OpenWork.read(environment, isOwn, scans.last(), new Notices(environment, false)),
                TimerState.of(environment, settings, project),
                policyErrors(),
                limit().map(Setting::value));
    }

    private Optional<Setting> limit() {
        if (!sources.isEmpty()) {
            return Settings.limitOf(sources);
        }
        List<String> configured =
                settings.get(SettingKey.INVENTORY).map(Setting::values).orElse(List.of());
        return settings.ofOwnInventory(SettingKey.LIMIT).or(() -> Settings.limitOf(configured));
    }

    /** The inventory is not loaded, because it may run a program or prompt for a password. */
    private List<String> policyErrors() {
        Problems problems = new Problems();
        settings.get(SettingKey.POLICY).ifPresent(policy -> Policies.read(policy.files(), problems));
        return problems.list().stream().map(Problem::toString).toList();
    }
}
