package holdfast.cli.status;

import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.audit.result.TrendPoint;
import holdfast.base.problem.ExitCode;
import holdfast.base.problem.Problem;
import holdfast.base.problem.Problems;
import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.FormatOption;
import holdfast.cli.options.SeriesOptions;
import holdfast.cli.options.StoreOptions;
import holdfast.cli.schedule.TimerState;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.model.policy.Policies;
import holdfast.operation.journal.JournalException;
import holdfast.output.store.RunFilter;
import holdfast.output.store.Store;
import holdfast.output.store.StoreException;
import holdfast.output.store.StoredRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows the state of a fleet on one screen, without contacting a node. */
@Command(
        name = "status",
        sortOptions = false,
        description = "Show the last scan's open results, unfinished work and the timer, without contacting a node.",
        exitCodeList = {"0:the status was shown, whatever it is", "2:usage error, or the history cannot be read"},
        footer = {
            "",
            "Grants and unfinished runs come from this machine's journals. For those of other machines, use 'access grants' and 'history --from-nodes'.",
            "",
            "Examples:",
            "  holdfast status",
            "  holdfast status --format json | jq .lastScan.ageSeconds"
        })
public final class StatusCommand implements Callable<Integer> {

    private static final int TREND = 14;

    @Mixin
    private SeriesOptions fleet = new SeriesOptions();

    @Mixin
    private FormatOption format = new FormatOption();

    @Mixin
    private StoreOptions store;

    private final Environment environment;

    StatusCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws IOException {

        Status status;
        try {

            List<TimerState> timers = TimerState.all(environment);
            if (store.address().exists()) {
                try (Store history = store.open()) {
                    status = read(history, timers);
                }
            } else {
                status = new Status(
                        environment.now(),
                        fleet.wanted().orElse(Series.NONE),
                        Optional.empty(),
                        Optional.empty(),
                        List.of(),
                        work(Optional.empty()),
                        timers,
                        policyErrors(),
                        limit());
            }
        } catch (JournalException e) {
            throw new UsageError(e.why());
        } catch (StoreException e) {
            throw new UsageError(e.why());
        }
        for (String source : fleet.sources) {
            if (status.run().isEmpty() && !source.matches(".*[,@].*") && !Files.exists(Path.of(source))) {
                throw new UsageError(
                        "-i: %s does not exist, and the history has no scan of it; list the series with 'holdfast history'"
                                .formatted(Clean.line(source, TextSize.VALUE)));
            }
        }
        Optional<String> next = next(status);
        if (format.json()) {
            environment.terminal().out().document(StatusJson.of(status, next));
        } else {
            new StatusView(environment.terminal(), status).show(next);
        }
        return ExitCode.OK;
    }

    /** A fix ends with a scan, so its results replace those of an earlier one. */
    private Status read(Store history, List<TimerState> timers) throws StoreException, JournalException {
        Series name = fleet.wanted().orElse(Series.NONE);
        if (name.equals(Series.NONE)) {
            name = history.list(RunFilter.ALL.ofCommand("scan").newest(1)).stream()
                    .map(StoredRun::series)
                    .findFirst()
                    .orElse(Series.NONE);
        }
        List<StoredRun> scans = new ArrayList<>();
        for (String command : List.of("scan", "fix")) {
            scans.addAll(
                    history.list(RunFilter.ALL.ofSeries(name).ofCommand(command).newest(TREND)));
        }
        List<TrendPoint> trend = scans.stream()
                .sorted(Comparator.comparingLong(StoredRun::sequence))
                .flatMap(run -> run
                        .counts()
                        .map(counts -> new TrendPoint(
                                run.id(), run.startedAt(), counts, run.command().equals("fix")))
                        .stream())
                .toList();
        Optional<Run> last = trend.isEmpty()
                ? Optional.empty()
                : Optional.of(history.read(trend.getLast().run()));
        return new Status(
                environment.now(),
                name,
                last,
                history.list(RunFilter.ALL.ofCommand("scan").newest(1)).stream()
                        .filter(other -> scans.stream().allMatch(own -> own.sequence() < other.sequence()))
                        .findFirst(),
                trend.subList(Math.max(0, trend.size() - TREND), trend.size()),
                work(last),
                timers,
                policyErrors(),
                limit());
    }

    private Optional<String> limit() {
        return Settings.limitOf(
                        fleet.sources.isEmpty()
                                ? Settings.ofProcess()
                                        .get(SettingKey.INVENTORY)
                                        .map(Setting::values)
                                        .orElse(List.of())
                                : fleet.sources)
                .map(Setting::value);
    }

    /** The inventory is not loaded, because it may run a program or prompt for a password. */
    private static List<String> policyErrors() {
        Problems problems = new Problems();
        Settings.ofProcess().get(SettingKey.POLICY).ifPresent(policy -> Policies.read(policy.files(), problems));
        return problems.list().stream().map(Problem::toString).toList();
    }

    private OpenWork work(Optional<Run> last) throws JournalException {
        Set<String> nodes = last.stream()
                .flatMap(run -> run.nodes().stream())
                .map(NodeResult::name)
                .collect(Collectors.toSet());
        return OpenWork.read(
                environment, node -> last.isEmpty() || nodes.contains(node), new Notices(environment, false));
    }

    /** Completes the suggested command with the options that select the same fleet. */
    private Optional<String> next(Status status) {
        if (status.series().equals(Series.NONE) && status.work().unfinished().isEmpty()) {
            return Optional.of(ProgramName.asTyped() + " init root@HOST");
        }
        boolean isConfigured = fleet.sources.isEmpty()
                && Settings.ofProcess().get(SettingKey.INVENTORY).isPresent();
        List<String> inventory = isConfigured
                ? List.of()
                : status.run()
                        .filter(run -> fleet.sources.isEmpty())
                        .map(run -> run.context().inventory())
                        .orElse(fleet.sources);
        String options = inventory.stream()
                .map(source -> " -i " + Shell.word(Clean.line(source)))
                .collect(Collectors.joining());
        return status.next()
                .map(command -> ProgramName.asTyped() + " " + command
                        + (command.matches("scan|fix|inventory sync") ? options : "")
                        + (command.matches("scan|fix") ? status.series().frameworkOption() : "")
                        + (command.matches("scan|fix|report .*") ? store.typed() : ""));
    }
}
