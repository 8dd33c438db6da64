package holdfast.cli.token;

import holdfast.cli.console.UsageError;
import picocli.CommandLine.Command;

/** The parent of the {@code token} subcommands. */
@Command(
        name = "token",
        description =
                "List, create, verify, rotate, revoke, trace, narrow and diagnose API tokens, find leaks, or run a revocation drill.",
        subcommands = {
            TokenListCommand.class,
            TokenCreateCommand.class,
            TokenVerifyCommand.class,
            TokenRotateCommand.class,
            TokenRevokeCommand.class,
            TokenTraceCommand.class,
            TokenNarrowCommand.class,
            TokenDiagnoseCommand.class,
            TokenLeaksCommand.class,
            TokenDrillCommand.class
        },
        footer = {
            "",
            "Examples:",
            "  holdfast token list",
            "  holdfast token rotate 'ci@pve!deploy' -l prod --secret-file deploy.secret",
            "  holdfast token revoke 'ci@pve!deploy' -l prod --watch 5m"
        })
public final class TokenCommand implements Runnable {

    @Override
    public void run() {
        throw new UsageError(
                "token requires a subcommand: list, create, verify, rotate, revoke, trace, narrow, diagnose, leaks or drill");
    }
}
