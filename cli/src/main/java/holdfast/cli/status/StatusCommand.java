package holdfast.cli.status;

import holdfast.audit.result.Series;
import holdfast.base.problem.ExitCode;
import holdfast.base.text.Clean;
import holdfast.base.text.Shell;
import holdfast.base.text.TextSize;
import holdfast.cli.console.Environment;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.UsageError;
import holdfast.cli.history.ProjectRuns;
import holdfast.cli.options.FormatOption;
import holdfast.cli.options.SeriesOptions;
import holdfast.cli.options.StoreOptions;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
            "In a directory above several projects, it prints one line for each, worst first.",
            "Grants and unfinished runs come from this machine's journals. For those of other machines, use 'access grants' and 'history --from-nodes'.",
            "",
            "Examples:",
            "  holdfast status",
            "  holdfast status --format json | jq .lastScan.ageSeconds"
        })
public final class StatusCommand implements Callable<Integer> {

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

        Settings settings = Settings.ofProcess();
        boolean hasVariable = settings.get(SettingKey.INVENTORY)
                .filter(inventory -> inventory.level() == Setting.Level.VARIABLE)
                .isPresent();
        boolean isAboveProjects =
                !fleet.isGiven() && !hasVariable && settings.project().isEmpty();
        List<Path> directories = isAboveProjects ? ProjectDirectories.below(Path.of(".")) : List.of();
        if (directories.size() > 1) {
            showProjects(directories);
            return ExitCode.OK;
        }
        Optional<Series> wanted =
                fleet.wanted().or(() -> ProjectRuns.here(environment).map(ProjectRuns::series));
        Status status = new StatusReader(environment, settings, store, fleet.sources).read(wanted);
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

    private void showProjects(List<Path> directories) throws IOException {
        List<ProjectStatus> projects = new ArrayList<>();
        for (Path directory : directories) {
            projects.add(ProjectStatus.read(environment, directory.normalize(), store));
        }
        projects.sort(ProjectStatus.WORST_FIRST);
        if (format.json()) {
            environment.terminal().out().document(StatusJson.of(projects));
        } else {
            new ProjectsView(environment.terminal(), projects).show();
        }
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
