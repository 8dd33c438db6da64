package holdfast.cli.notify;

import holdfast.audit.result.Series;
import holdfast.cli.arguments.Repeated;
import holdfast.cli.arguments.Repeated.Hint;
import holdfast.cli.console.UsageError;
import holdfast.cli.settings.SettingKey;
import picocli.CommandLine.Option;

/** Whether a scan shows a quiet channel that scans are still running. */
public final class SummaryOption {

    @Option(
            names = "--notify-summary",
            description = "Send a summary to each channel that has received nothing for seven days")
    @Repeated(timer = true, hint = Hint.NEVER)
    private boolean isGiven;

    public void validate(NotifyOptions notify) {
        if (isGiven && !notify.isConfigured()) {
            throw new UsageError("--notify-summary requires a notification channel: add --notify");
        }
    }

    /** Whether a scan sends summaries. The setting applies only to scans of all hosts and checks. */
    public boolean isWanted(Series series, NotifyOptions notify) {
        return isGiven
                || notify.setting(SettingKey.NOTIFY_SUMMARY)
                        .filter(setting -> setting.isOn() && series.isComplete())
                        .isPresent();
    }
}
