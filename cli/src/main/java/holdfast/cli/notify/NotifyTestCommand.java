package holdfast.cli.notify;

import holdfast.base.problem.ExitCode;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Operator;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.settings.Setting;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.cli.settings.Trust;
import holdfast.output.notify.Channel;
import holdfast.output.notify.Notice;
import holdfast.output.notify.NotifyException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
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

    private final Environment environment;
    private final Terminal terminal;

    NotifyTestCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() throws InterruptedException {
        Settings settings = Settings.ofProcess();
        Optional<String> project = settings.get(SettingKey.PROJECT_NAME).map(Setting::value);
        List<Channel> channels = notify.channels();
        if (channels.isEmpty()) {
            // The user's own settings apply to every project, so a site's contact does not belong there.
            String file = settings.project().map(Path::toString).orElse("the project's holdfast.yml");
            boolean isTrusted = settings.project().map(Trust::covers).orElse(true);
            String trust = isTrusted
                    ? ""
                    : ". That setting applies after you have reviewed the project and run: holdfast config --trust";
            throw new UsageError(
                    "no notification channel is configured: add --notify mail=ops@example.com, or set notify in " + file
                            + trust);
        }
        int code = ExitCode.OK;
        for (Channel channel : channels) {
            try {
                channel.send(Notice.test(Operator.machine(), environment.now()).about(project));
                terminal.out()
                        .line(
                                "%s %s: test notification accepted",
                                terminal.paint(terminal.unicode() ? "✓" : "ok", "32"), channel.name());
            } catch (NotifyException e) {
                code = ExitCode.INCOMPLETE;
                List<String> lines = e.why().lines().toList();
                terminal.out()
                        .wrapped(
                                SafeText.concat(terminal.paint(terminal.unicode() ? "✗" : "x", "31"), " "),
                                lines.getFirst());
                // A command must stay on one line.
                terminal.out().lines(lines.subList(1, lines.size()));
            }
        }
        return code;
    }
}
