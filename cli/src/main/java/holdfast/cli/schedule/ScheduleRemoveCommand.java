package holdfast.cli.schedule;

import holdfast.base.problem.ExitCode;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.output.schedule.Schedule;
import holdfast.output.schedule.UnitFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Removes a schedule and lists what is retained. */
@Command(
        name = "remove",
        sortOptions = false,
        description = "Stop a timer and remove its units.",
        exitCodeList = {"0:the schedule was removed", "2:the schedule could not be removed"},
        footer = {
            "",
            "A running scan is stopped, which is safe because scans are read-only. The history, your own credentials and drop-ins are retained.",
            "",
            "Examples:",
            "  sudo holdfast schedule remove nightly",
            "  holdfast schedule remove --user-unit"
        })
final class ScheduleRemoveCommand implements Callable<Integer> {

    @Parameters(arity = "0..1", paramLabel = "NAME", description = "Schedule name (default: this project's, or scan)")
    private @Nullable String given;

    @Option(names = "--user-unit", description = "Remove a systemd user unit instead of a system unit")
    @NotRepeated
    private boolean userUnit;

    @Option(names = "--force", description = "Also remove units that were edited manually or not written by holdfast")
    @NotRepeated
    private boolean force;

    private final Environment environment;
    private final Terminal terminal;

    ScheduleRemoveCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() throws IOException {
        Systemd systemd = Systemd.of(userUnit);
        String name =
                given != null ? given : ProjectTimers.here(systemd, environment).nameToRemove();
        ScheduleStatusCommand.checked(systemd, name);
        String timer = Schedule.timer(name);
        String service = Schedule.service(name);
        List<Path> files = new ArrayList<>();
        for (String unit : List.of(timer, service)) {
            Path file = systemd.file(unit);
            if (!Files.exists(file)) {
                continue;
            }
            UnitFile state = UnitFile.of(Files.readString(file));
            if (state != UnitFile.UNMODIFIED && !force) {
                throw new UsageError("%s %s, so nothing was removed; use --force to remove it anyway"
                        .formatted(
                                file,
                                state == UnitFile.CHANGED ? "was edited manually" : "was not written by holdfast"));
            }
            files.add(file);
        }
        if (!Files.isWritable(systemd.units())) {
            throw new UsageError("%s is not writable, so nothing was removed; %s"
                    .formatted(systemd.units(), userUnit ? "correct its permissions" : "repeat the command with sudo"));
        }
        systemd.require();
        Path retained = InstalledService.read(systemd.file(service)).state(systemd, environment);
        String dropIns = systemd.properties(service, "DropInPaths").getOrDefault("DropInPaths", "");
        requireSuccess(systemd.systemctl("disable", "--now", timer), "failed to stop the timer");
        requireSuccess(systemd.systemctl("stop", service), "failed to stop the running scan");
        // Removes only the timer's last-run timestamp, not any service state.
        systemd.systemctl("clean", "--what=state", timer);
        for (Path file : files) {
            Files.deleteIfExists(file);
            terminal.out().line("removed %s", file);
        }
        CommandFiles.ofUnit(systemd, name).removeUnused(systemd, /* service= */ "");
        requireSuccess(
                systemd.systemctl("daemon-reload"), "the units were removed, but systemctl daemon-reload failed");
        // This fails harmlessly if the service is not in a failed state.
        systemd.systemctl("reset-failed", service);
        if (!"not-found".equals(systemd.properties(timer, "LoadState").get("LoadState"))) {
            throw new UsageError("%s is still loaded; check it with: systemctl status %s".formatted(timer, timer));
        }
        terminal.out().line("retained: the history and reports in %s, and the credential files", retained);
        if (!dropIns.isEmpty()) {
            terminal.out().line("also retained: the drop-ins %s", dropIns);
        }
        return ExitCode.OK;
    }

    private static void requireSuccess(Systemd.CommandOutcome result, String failure) {
        if (!result.succeeded()) {
            throw new UsageError("%s: %s".formatted(failure, result.why()));
        }
    }
}
