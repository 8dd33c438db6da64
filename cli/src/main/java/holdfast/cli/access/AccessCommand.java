package holdfast.cli.access;

import holdfast.cli.console.UsageError;
import holdfast.cli.console.Version;
import picocli.CommandLine.Command;

/** The parent of the {@code access} subcommands. */
@Command(
        name = "access",
        description = "Inspect a cluster's users, groups, tokens, roles and ACLs (read-only).",
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        subcommands = {
            AccessMatrixCommand.class,
            AccessCanCommand.class,
            AccessExportCommand.class,
            AccessDiffCommand.class,
            AccessFailuresCommand.class
        },
        footer = {
            "",
            "Examples:",
            "  holdfast access matrix -i fleet.yml",
            "  holdfast access can 'ci@pve!deploy' VM.PowerMgmt /vms/100 -i fleet.yml",
            "  holdfast access export -i fleet.yml -o access.yml && $EDITOR access.yml",
            "  holdfast access diff -i fleet.yml --policy access.yml",
            "  holdfast access failures --since 2h -i fleet.yml"
        })
public final class AccessCommand implements Runnable {

    @Override
    public void run() {
        throw new UsageError("access requires a subcommand: matrix, can, export, diff or failures");
    }
}
