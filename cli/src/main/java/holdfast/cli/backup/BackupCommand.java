package holdfast.cli.backup;

import holdfast.cli.console.UsageError;
import picocli.CommandLine.Command;

/** Groups the commands for configuration backups. */
@Command(
        name = "backup",
        description = "Verify the configuration backups set up by the backup.cluster-config fix.",
        subcommands = BackupCheckCommand.class,
        footer = {
            "",
            "Examples:",
            "  holdfast backup check holdfast-pve1-20261221T020000Z.tar.gz",
            "  holdfast backup check --identity ~/.config/age/key.txt /srv/pve/*.age"
        })
public final class BackupCommand implements Runnable {

    @Override
    public void run() {
        throw new UsageError("backup requires a subcommand: check");
    }
}
