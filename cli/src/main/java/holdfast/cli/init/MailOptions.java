package holdfast.cli.init;

import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.UsageError;
import holdfast.output.notify.MailChannel;
import holdfast.output.notify.SmtpServer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code init} that answer its questions about mail. */
final class MailOptions {

    @Option(names = "--mail", paramLabel = "ADDRESS", description = "Email address for notifications, or none")
    @NotRepeated
    @Nullable
    String address;

    @Option(
            names = "--notify-smtp",
            paramLabel = "SERVER",
            description =
                    "SMTP server for --mail: smtp://[USER@]HOST[:PORT] for STARTTLS, smtps:// for implicit TLS, smtp+plain:// for no encryption")
    @NotRepeated
    @Nullable
    String smtp;

    @Option(names = "--notify-password", paramLabel = "FILE", description = "File with the SMTP password")
    @NotRepeated
    @Nullable
    Path passwordFile;

    // picocli's annotation processor does not accept a negatable field of type @Nullable Boolean.
    @Option(
            names = "--notify-summary",
            negatable = true,
            description = "Also send a summary after seven days without mail")
    @NotRepeated
    void setSummary(boolean value) {
        summary = value;
    }

    @Nullable
    Boolean summary;

    /** Whether a prompt may decide on the summary. */
    boolean leavesSummaryOpen() {
        return summary == null && !Prompts.NONE.equalsIgnoreCase(address);
    }

    boolean isGiven() {
        return address != null;
    }

    /** Validates the options before any node is contacted. */
    void validate(Prompts prompts) {
        boolean mails = address != null
                && Prompts.unlessNone(address, MailOptions::address).isPresent();
        boolean logsIn = smtp != null && SmtpServer.of(server(smtp)).user().isPresent();
        if (passwordFile != null && !Files.isReadable(passwordFile)) {
            throw new UsageError("--notify-password: cannot read %s".formatted(passwordFile));
        }
        if (prompts.enabled()) {
            return;
        }
        if (mails != (smtp != null)) {
            throw new UsageError(
                    "--mail and --notify-smtp must be used together, because a scheduled scan cannot use sendmail");
        }
        if (logsIn != (passwordFile != null)) {
            throw new UsageError("a user name in --notify-smtp and --notify-password FILE must be specified together");
        }
    }

    static String address(String text) {
        if (!text.contains("@") || !MailChannel.isAddress(text)) {
            throw new UsageError("'%s' is not a valid email address".formatted(text));
        }
        return text;
    }

    static String server(String text) {
        String url = text.contains("://") ? text : "smtp://" + text;
        try {
            SmtpServer.of(url);
            return url;
        } catch (IllegalArgumentException e) {
            throw new UsageError("the SMTP server " + e.getMessage());
        }
    }
}
