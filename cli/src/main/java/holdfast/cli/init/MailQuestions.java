package holdfast.cli.init;

import holdfast.cli.console.Prompts;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.notify.NotifyOptions;
import holdfast.cli.settings.SettingKey;
import holdfast.cli.settings.Settings;
import holdfast.output.notify.NotifyException;
import holdfast.output.notify.SmtpServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/** Decides on the mail notifications, by option or by prompt. */
record MailQuestions(MailOptions options, Prompts prompts) {
    /** Prompts for the values that no option sets, and returns the settings. */
    Map<SettingKey, String> decide(boolean isSummaryAccepted) throws IOException, InterruptedException {
        Optional<String> to = options.address != null
                ? Prompts.unlessNone(options.address, MailOptions::address)
                : prompts.optional("Email address for notifications", Optional.empty(), MailOptions::address);
        if (to.isEmpty()) {
            return Map.of();
        }
        Map<SettingKey, String> settings = new EnumMap<>(SettingKey.class);
        settings.put(SettingKey.NOTIFY, "mail=" + to.get());
        Optional<Path> password;
        String server;
        do {
            server = options.smtp != null
                    ? MailOptions.server(options.smtp)
                    : prompts.value(
                            "SMTP server (smtp://[USER@]HOST[:PORT], or smtp+plain://HOST without TLS)",
                            Files.exists(Path.of("/usr/sbin/sendmail")) ? "smtp+plain://localhost" : "",
                            MailOptions::server);
            password = SmtpServer.of(server).user().isEmpty()
                    ? Optional.empty()
                    : Optional.of(
                            options.passwordFile != null ? options.passwordFile : savePassword(prompts.terminal()));
        } while (options.smtp == null && !isAccepted(to.get(), server, password));
        settings.put(SettingKey.NOTIFY_SMTP, server);
        password.ifPresent(file -> settings.put(
                SettingKey.NOTIFY_PASSWORD, file.toAbsolutePath().normalize().toString()));
        if (options.summary != null
                ? options.summary
                : isSummaryAccepted
                        || prompts.confirm(
                                "Send a summary after seven days without mail, as a sign that scans still run?",
                                false)) {
            settings.put(SettingKey.NOTIFY_SUMMARY, "true");
        }
        return settings;
    }

    /** Tests a typed server without sending mail. The password of a server that is not kept is deleted. */
    private boolean isAccepted(String to, String server, Optional<Path> password)
            throws IOException, InterruptedException {
        try {
            NotifyOptions.mail(to, server, password).checkConnection();
            prompts.terminal().out().line("the server accepts mail to %s", to);
            return true;
        } catch (NotifyException e) {
            prompts.terminal().err().line(e.why());
            if (server.startsWith("smtp://")) {
                prompts.terminal()
                        .err()
                        .line(
                                "smtp:// means STARTTLS, on port 587 by default; for a relay on port 25 without TLS, use smtp+plain://HOST");
            }
        }
        boolean isKept = prompts.confirm("Keep this server anyway?", false);
        if (!isKept && options.passwordFile == null && password.isPresent()) {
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
        terminal.out().line("wrote %s", file);
        return file;
    }
}
