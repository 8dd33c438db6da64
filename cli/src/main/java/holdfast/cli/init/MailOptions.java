package holdfast.cli.init;

import holdfast.cli.console.Prompts;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.output.notify.MailChannel;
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
    private @Nullable String address;

    @Option(
            names = "--notify-smtp",
            paramLabel = "SERVER",
            description =
                    "SMTP server for --mail: smtp://[USER@]HOST[:PORT] for STARTTLS, smtps:// for implicit TLS, smtp+plain:// for no encryption")
    private @Nullable String smtp;

    @Option(names = "--notify-password", paramLabel = "FILE", description = "File with the SMTP password")
    private @Nullable Path passwordFile;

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
    public Map<SettingKey, String> settings(Prompts prompts) throws IOException {
        Optional<String> to = address != null
                ? Prompts.unlessNone(address, MailOptions::address)
                : prompts.optional("Email address for notifications", Optional.empty(), MailOptions::address);
        if (to.isEmpty()) {
            return Map.of();
        }
        String server = smtp != null
                ? server(smtp)
                : prompts.value(
                        "SMTP server (smtp://[USER@]HOST[:PORT], or smtp+plain://HOST without TLS)",
                        Files.exists(Path.of("/usr/sbin/sendmail")) ? "smtp+plain://localhost" : "",
                        MailOptions::server);
        Map<SettingKey, String> settings = new EnumMap<>(SettingKey.class);
        settings.put(SettingKey.NOTIFY, "mail=" + to.get());
        settings.put(SettingKey.NOTIFY_SMTP, server);
        if (SmtpServer.of(server).user().isPresent()) {
            Path file = passwordFile != null ? passwordFile : savePassword(prompts.terminal());
            settings.put(
                    SettingKey.NOTIFY_PASSWORD,
                    file.toAbsolutePath().normalize().toString());
        }
        return settings;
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
