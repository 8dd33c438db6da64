package holdfast.cli.schedule;

import holdfast.base.problem.ExitCode;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.output.schedule.Schedule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Writes the units, enables the timer, and verifies that it is active. */
@Command(
        name = "install",
        sortOptions = false,
        description = "Install a systemd timer that runs a scan.",
        exitCodeList = {
            "0:the timer is installed and active",
            "1:the timer is installed, but its first run failed",
            "2:nothing was installed"
        },
        footer = {
            "",
            "Without scan arguments, the timer runs as your user and uses your history and this directory's inventory, policy, SSH key and notification settings. holdfast uses sudo where it needs root, offers to approve the current state as the baseline, and runs the scan once.",
            "",
            "Everything, including the scan arguments, is validated first. If a step fails, the previous units are restored. Installing again replaces the units unless they were edited manually.",
            "",
            "Examples:",
            "  holdfast schedule install",
            "  sudo holdfast schedule install --on-calendar 04:30 --credential ssh-key=/root/.ssh/id_ed25519 \\",
            "      -- -i /etc/holdfast/fleet.yml -F /etc/holdfast/ssh_config --private-key %%d/ssh-key",
            "  holdfast schedule install --user-unit --on-calendar hourly -- -i fleet.yml --notify mail=ops@example.com"
        })
final class ScheduleInstallCommand implements Callable<Integer> {

    static final String LINGER =
            "the timer runs only while you are logged in; to keep it running: loginctl enable-linger";

    @Mixin
    private ScheduleOptions options = new ScheduleOptions();

    @Mixin
    private ProjectInstall.Options project = new ProjectInstall.Options();

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    @Option(
            names = "--force",
            description =
                    "Overwrite units that were edited manually, were not written by holdfast, or have a different scan or schedule; also skip the history and sendmail checks")
    @NotRepeated
    private boolean force;

    private final Environment environment;
    private final Terminal terminal;

    ScheduleInstallCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (options.isProject()) {
            ProjectTimers timers = ProjectTimers.here(Systemd.of(options.userUnit), environment);
            if (!spec.commandLine().getParseResult().hasMatchedOption("--name")) {
                options.name = timers.name();
            }
            return new ProjectInstall(environment, options, project, force)
                    .run(spec.root().commandLine().getParseResult().originalArgs());
        }
        project.refuseWithArguments();
        ScheduleOptions.Planned planned = options.planned(environment);
        Schedule schedule = planned.schedule();
        Systemd systemd = Systemd.of(options.userUnit);
        List<String> errors = new ArrayList<>(ScheduleOptions.errors(planned));
        if (errors.isEmpty() && !force) {
            HistoryCheck.error(planned, environment, Schedule.OWN_STATE).ifPresent(errors::add);
        }
        ScheduleOptions.refuse(errors, terminal);
        UnitInstaller installer = new UnitInstaller(systemd, schedule, terminal);
        Map<Path, String> wanted = installer.units();
        if (options.userUnit) {
            Files.createDirectories(systemd.units());
        }
        if (!Files.isWritable(systemd.units())) {
            throw new UsageError(
                    "%s is not writable; run as root, or use --user-unit for a user timer".formatted(systemd.units()));
        }
        installer.check(force);
        InstalledService present = InstalledService.read(systemd.file(schedule.service()));
        InstalledService after = InstalledService.of(wanted.getOrDefault(systemd.file(schedule.service()), ""));
        if (!force && present.scansProject() && !present.hasFleetOf(after)) {
            throw ProjectTimers.belongsToOther(schedule.name(), present);
        }
        ScheduleOptions.notes(planned).forEach(note -> terminal.err().line("note: %s", note));
        Map<Path, Optional<String>> before = installer.installed();
        wanted.forEach((file, text) -> terminal.out().line("# %s\n%s", file, SafeText.block(text)));
        installer.install(before, planned.commands());
        terminal.out()
                .line(
                        "to run it now: systemctl%s start %s; to check it: %s schedule status%s",
                        options.userUnit ? " --user" : "",
                        schedule.service(),
                        ProgramName.asTyped(),
                        options.userUnit ? " --user-unit" : "");
        if (options.userUnit) {
            terminal.out().line(LINGER);
        }
        return ExitCode.OK;
    }
}
