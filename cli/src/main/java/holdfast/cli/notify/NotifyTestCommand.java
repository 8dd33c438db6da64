package holdfast.cli.notify;

import holdfast.base.problem.ExitCode;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Operator;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.options.ColourOption;
import holdfast.output.notify.Channel;
import holdfast.output.notify.Notice;
import holdfast.output.notify.NotifyException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Sends a test notification to each channel. */
@Command(
        name = "test",
        sortOptions = false,
        description = "Send a test notification to each channel from --notify or the settings.",
        exitCodeList = {
            "0:all channels accepted the notification",
            "2:usage error in the command line or the settings; nothing was sent",
            "3:delivery to a channel failed"
        },
        footer = {
            "",
            "Examples:",
            "  holdfast notify test --notify mail=ops@example.com",
            "  holdfast notify test --notify 'command=logger -t holdfast'"
        })
final class NotifyTestCommand implements Callable<Integer> {

    @Mixin
    private NotifyOptions notify = new NotifyOptions();

    @Mixin
    private ColourOption colours = new ColourOption();

    private final Environment environment;
    private final Terminal terminal;

    NotifyTestCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() throws InterruptedException {
        Terminal screen = colours.off ? terminal.withoutColour() : terminal;
        List<Channel> channels = notify.channels();
        if (channels.isEmpty()) {
            throw new UsageError(
                    "no notification channel is configured: add --notify mail=ops@example.com, or set notify in ~/.config/holdfast/config.yml");
        }
        int code = ExitCode.OK;
        for (Channel channel : channels) {
            try {
                channel.send(Notice.test(Operator.machine(), environment.now()));
                screen.out()
                        .line(
                                "%s %s: test notification accepted",
                                screen.paint(screen.unicode() ? "✓" : "ok", "32"), channel.name());
            } catch (NotifyException e) {
                code = ExitCode.INCOMPLETE;
                List<String> lines = e.why().lines().toList();
                screen.out()
                        .wrapped(
                                SafeText.concat(screen.paint(screen.unicode() ? "✗" : "x", "31"), " "),
                                lines.getFirst());
                // A command must stay on one line.
                screen.out().lines(lines.subList(1, lines.size()));
            }
        }
        return code;
    }
}
