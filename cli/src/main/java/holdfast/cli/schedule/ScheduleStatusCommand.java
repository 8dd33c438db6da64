package holdfast.cli.schedule;

import holdfast.base.problem.ExitCode;
import holdfast.base.problem.ProblemsException;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Printer;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.settings.Settings;
import holdfast.output.schedule.Schedule;
import holdfast.output.schedule.UnitFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows whether the timers are active and the results of their last runs. */
@Command(
        name = "status",
        sortOptions = false,
        description = "Show the installed timers with their next run and last result.",
        exitCodeList = {
            "0:all timers are active and their last runs succeeded (with or without findings)",
            "1:a timer is inactive, or its last run failed",
            "2:schedule not found"
        },
        footer = {"", "Examples:", "  holdfast schedule status", "  holdfast schedule status nightly"})
final class ScheduleStatusCommand implements Callable<Integer> {

    @Parameters(arity = "0..1", paramLabel = "NAME", description = "Schedule name (default: all)")
    @Nullable
    private String name;

    @Option(names = "--user-unit", description = "Show systemd user units instead of system units")
    @NotRepeated
    private boolean userUnit;

    private final Environment environment;
    private final Terminal terminal;

    ScheduleStatusCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() throws IOException {
        Systemd systemd = Systemd.of(userUnit);
        List<String> names = name == null ? systemd.schedules() : List.of(checked(systemd, name));
        if (names.isEmpty()) {
            terminal.out()
                    .line("no schedules found in %s; install one with: holdfast schedule install", systemd.units());
            return ExitCode.OK;
        }
        systemd.require();
        boolean healthy = true;
        for (String one : names) {
            healthy &= show(systemd, one);
        }
        return healthy ? ExitCode.OK : ExitCode.NEGATIVE;
    }

    /**
     * Returns the name if that schedule exists.
     *
     * @throws UsageError if it does not
     */
    static String checked(Systemd systemd, String name) {
        try {
            Schedule.valid(name);
        } catch (IllegalArgumentException e) {
            throw new UsageError(String.valueOf(e.getMessage()));
        }
        if (!Files.exists(systemd.file(Schedule.timer(name))) && !Files.exists(systemd.file(Schedule.service(name)))) {
            throw new UsageError("schedule '%s' not found in %s%s"
                    .formatted(
                            name,
                            systemd.units(),
                            systemd.schedules().isEmpty()
                                    ? ""
                                    : "; installed schedules: " + String.join(", ", systemd.schedules())));
        }
        return name;
    }

    private boolean show(Systemd systemd, String one) throws IOException {
        String timerUnit = Schedule.timer(one);
        String serviceUnit = Schedule.service(one);
        Map<String, String> timer = systemd.properties(timerUnit, "ActiveState", "UnitFileState", "DropInPaths");
        Map<String, String> service = systemd.properties(serviceUnit, "DropInPaths");
        TimerState state = TimerState.read(systemd, one, environment);

        boolean enabled = "enabled".equals(timer.get("UnitFileState"));

        Printer out = terminal.out();
        out.line("%s: %s", one, scanned(systemd.file(serviceUnit)));
        out.line("  timer       %s, %s", timer.get("ActiveState"), timer.get("UnitFileState"));
        out.line("  next run    %s", state.nextRun().isEmpty() ? "none" : state.nextRun());
        out.line("  last run    %s", state.lastRun());
        state.reason().ifPresent(why -> out.line("  reason      %s", why));
        InstalledService installed = InstalledService.read(systemd.file(serviceUnit));
        describe(systemd, one, installed, InstalledTimer.read(systemd, one).installCommand())
                .forEach(line -> out.line("  %s", SafeText.uncut(line)));
        for (String unit : List.of(serviceUnit, timerUnit)) {
            Path file = systemd.file(unit);
            String text = Files.exists(file) ? Files.readString(file) : "";
            switch (UnitFile.of(text)) {
                case UNMODIFIED -> {}
                case CHANGED -> out.line("  modified    %s was edited manually", file);
                case FOREIGN -> out.line("  unmanaged   %s is missing or was not written by holdfast", file);
            }
        }
        for (Map<String, String> unit : List.of(service, timer)) {
            String paths = unit.getOrDefault("DropInPaths", "");
            if (!paths.isEmpty()) {
                out.line("  drop-ins    %s", paths);
            }
        }
        out.line(
                "  history     %s; for the last run's output: journalctl%s -u %s",
                installed.history(systemd, environment), userUnit ? " --user" : "", serviceUnit);
        if (!enabled) {
            out.line(
                    "  action      enable the timer: systemctl%s enable --now %s",
                    userUnit ? " --user" : "", timerUnit);
        }
        return state.isActive() && !state.hasFailed();
    }

    /** An error in the settings must not hide the state of the timers. */
    private List<String> describe(Systemd systemd, String schedule, InstalledService installed, String install)
            throws IOException {
        try {
            return installed.describe(
                    ProjectTimers.here(systemd, environment).isForeign(schedule) ? Settings.NONE : Settings.ofProcess(),
                    install);
        } catch (ProblemsException e) {
            terminal.err()
                    .line(
                            "note: the current settings are invalid and were not compared with the timer's; for details, run: holdfast config");
            return installed.describe(Settings.NONE, install);
        }
    }

    /** Returns the unit's command line. */
    private static String scanned(Path file) throws IOException {
        if (!Files.exists(file)) {
            return file + " does not exist";
        }
        return Files.readString(file)
                .lines()
                .filter(line -> line.startsWith("ExecStart="))
                .map(line -> line.substring("ExecStart=".length()))
                .findFirst()
                .orElse("no command");
    }
}
