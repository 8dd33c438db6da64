package holdfast.cli;

import holdfast.cli.access.AccessCanCommand;
import holdfast.cli.access.AccessDiffCommand;
import holdfast.cli.access.AccessExportCommand;
import holdfast.cli.access.AccessFailuresCommand;
import holdfast.cli.access.AccessGrantsCommand;
import holdfast.cli.access.AccessLogCommand;
import holdfast.cli.access.AccessMatrixCommand;
import holdfast.cli.console.UsageError;
import holdfast.cli.grant.AccessGrantCommand;
import holdfast.cli.grant.AccessOffboardCommand;
import holdfast.cli.grant.AccessRevokeCommand;
import picocli.CommandLine.Command;

/** The parent of the {@code access} subcommands. */
@Command(
        name = "access",
        description = "Inspect users, groups, tokens, roles and ACLs. Only grant, revoke and offboard change anything.",
        subcommands = {
            AccessMatrixCommand.class,
            AccessCanCommand.class,
            AccessExportCommand.class,
            AccessDiffCommand.class,
            AccessLogCommand.class,
            AccessFailuresCommand.class,
            AccessGrantCommand.class,
            AccessGrantsCommand.class,
            AccessRevokeCommand.class,
            AccessOffboardCommand.class
        },
        footer = {
            "",
            "Examples:",
            "  holdfast access matrix",
            "  holdfast access can 'ci@pve!deploy' VM.PowerMgmt /vms/100",
            "  holdfast access export -o access.yml && $EDITOR access.yml",
            "  holdfast access diff --policy access.yml",
            "  holdfast access log --since 7d --path /vms/100",
            "  holdfast access failures --since 2h",
            "  holdfast access grant alice@pve PVEVMAdmin /vms/100 --for 2h --why INC-1234",
            "  holdfast access offboard alice@pve --check"
        })
public final class AccessCommand implements Runnable {

    @Override
    public void run() {
        throw new UsageError(
                "access requires a subcommand: matrix, can, export, diff, log, failures, grant, grants, revoke or offboard");
    }
}
