package holdfast.cli.init;

import holdfast.base.text.Clean;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Prompts;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.notify.NotifyOptions;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.output.notify.MailChannel;
import holdfast.output.notify.NotifyException;
import holdfast.output.notify.SmtpServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The notification settings of {@code init}, from options or prompts. */
public final class MailOptions {

    @Option(names = "--mail", paramLabel = "ADDRESS", description = "Email address for notifications, or none")
    @NotRepeated
    private @Nullable String address;

    @Option(
            names = "--notify-smtp",
            paramLabel = "SERVER",
            description =
                    "SMTP server for --mail: smtp://[USER@]HOST[:PORT] for STARTTLS, smtps:// for implicit TLS, smtp+plain:// for no encryption")
    @NotRepeated
    private @Nullable String smtp;

    @Option(names = "--notify-password", paramLabel = "FILE", description = "File with the SMTP password")
    @NotRepeated
    private @Nullable Path passwordFile;

    // picocli's annotation processor does not accept a negatable field of type @Nullable Boolean.
    @Option(
            names = "--notify-summary",
            negatable = true,
            description = "Also send a summary after seven days without mail")
    @NotRepeated
    void setSummary(boolean value) {
        summary = value;
    }

    private @Nullable Boolean summary;

    /** Whether a prompt may decide on the summary. */
    public boolean leavesSummaryOpen() {
        return summary == null && !Prompts.NONE.equalsIgnoreCase(address);
    }

    /** Records that the operator has accepted the recommended summary. */
    public void acceptSummary() {
        summary = true;
    }

    public boolean isGiven() {
        return address != null;
    }

    /** Validates the options before any node is contacted. */
    public void validate(Prompts prompts) {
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

    /** Prompts for the values that no option sets, and returns the settings. */
    public Map<SettingKey, String> settings(Prompts prompts) throws IOException, InterruptedException {
        Optional<String> to = address != null
                ? Prompts.unlessNone(address, MailOptions::address)
                : prompts.optional("Email address for notifications", Optional.empty(), MailOptions::address);
        if (to.isEmpty()) {
            return Map.of();
        }
        Map<SettingKey, String> settings = new EnumMap<>(SettingKey.class);
        settings.put(SettingKey.NOTIFY, "mail=" + to.get());
        Optional<Path> password;
        String server;
        do {
            server = smtp != null
                    ? server(smtp)
                    : prompts.value(
                            "SMTP server (smtp://[USER@]HOST[:PORT], or smtp+plain://HOST without TLS)",
                            Files.exists(Path.of("/usr/sbin/sendmail")) ? "smtp+plain://localhost" : "",
                            MailOptions::server);
            password = SmtpServer.of(server).user().isEmpty()
                    ? Optional.empty()
                    : Optional.of(passwordFile != null ? passwordFile : savePassword(prompts.terminal()));
        } while (smtp == null && !isAccepted(to.get(), server, password, prompts));
        settings.put(SettingKey.NOTIFY_SMTP, server);
        password.ifPresent(file -> settings.put(
                SettingKey.NOTIFY_PASSWORD, file.toAbsolutePath().normalize().toString()));
        if (summary != null
                ? summary
                : prompts.confirm(
                        "Send a summary after seven days without mail, as a sign that scans still run?", false)) {
            settings.put(SettingKey.NOTIFY_SUMMARY, "true");
        }
        return settings;
    }

    /** Tests a typed server without sending mail. The password of a server that is not kept is deleted. */
    private boolean isAccepted(String to, String server, Optional<Path> password, Prompts prompts)
            throws IOException, InterruptedException {
        try {
            NotifyOptions.mail(to, server, password).checkConnection();
            prompts.terminal().out().println("the server accepts mail to " + to);
            return true;
        } catch (NotifyException e) {
            prompts.terminal().err().println(Clean.line(e.why(), 600));
            if (server.startsWith("smtp://")) {
                prompts.terminal()
                        .err()
                        .println(
                                "smtp:// means STARTTLS, on port 587 by default; for a relay on port 25 without TLS, use smtp+plain://HOST");
            }
        }
        boolean isKept = prompts.confirm("Keep this server anyway?", false);
        if (!isKept && passwordFile == null && password.isPresent()) {
            Files.deleteIfExists(password.get());
        }
        return isKept;
    }

    /** Stores the password in a new private file outside the project, which may be under version control. */
    private static Path savePassword(Terminal terminal) throws IOException {
        Path directory = Settings.ofProcess()
                .userFile()
                .map(file -> file.toAbsolutePath().getParent())
                .orElseThrow(() -> new UsageError(
                        "cannot store the SMTP password without a home directory; use --notify-password FILE"));
        String password = new String(terminal.readPassword("SMTP password"));
        if (password.isBlank()) {
            throw new UsageError("the SMTP password is empty; run the command again to continue");
        }
        Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Path file = Files.writeString(Files.createTempFile(directory, "smtp-", ".password"), password + "\n");
        terminal.out().println("wrote " + file);
        return file;
    }

    private static String address(String text) {
        if (!text.contains("@") || !MailChannel.isAddress(text)) {
            throw new UsageError("'%s' is not a valid email address".formatted(text));
        }
        return text;
    }

    private static String server(String text) {
        String url = text.contains("://") ? text : "smtp://" + text;
        try {
            SmtpServer.of(url);
            return url;
        } catch (IllegalArgumentException e) {
            throw new UsageError("the SMTP server " + e.getMessage());
        }
    }
}
