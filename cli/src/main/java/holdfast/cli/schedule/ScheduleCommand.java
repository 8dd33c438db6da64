package holdfast.cli.schedule;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Groups the commands for scheduled scans. */
@Command(
        name = "schedule",
        description = "Schedule scans with a systemd timer, cron or a Kubernetes CronJob.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            SchedulePrintCommand.class,
            ScheduleInstallCommand.class,
            ScheduleStatusCommand.class,
            ScheduleRemoveCommand.class
        },
        footer = {
            "",
            "Examples:",
            "  holdfast schedule install    # in the directory that holdfast init set up",
            "  holdfast schedule print -- -i /etc/holdfast/fleet.yml --since approved",
            "  sudo holdfast schedule install --on-calendar 04:30 --credential ssh-key=/root/.ssh/id_ed25519 \\",
            "      -- -i /etc/holdfast/fleet.yml -F /etc/holdfast/ssh_config --private-key %%d/ssh-key",
            "  holdfast schedule status",
            "  sudo holdfast schedule remove"
        })
public final class ScheduleCommand implements Runnable {

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getErr());
        throw new ParameterException(
                spec.commandLine(), "schedule requires a subcommand: print, install, status or remove");
    }
}
