package holdfast.cli.notify;

import holdfast.cli.console.UsageError;
import picocli.CommandLine.Command;

/** The {@code notify} command group. Notifications themselves are sent by scans. */
@Command(
        name = "notify",
        description = "Test notification channels.",
        subcommands = NotifyTestCommand.class,
        footer = {
            "",
            "Examples:",
            "  holdfast notify test --notify mail=ops@example.com",
            "  holdfast notify test --notify mail=ops@example.com --notify-smtp smtp://mail.example.com"
        })
public final class NotifyCommand implements Runnable {

    @Override
    public void run() {
        throw new UsageError("notify requires a subcommand: test");
    }
}
