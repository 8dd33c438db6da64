package holdfast.cli.schedule;

import holdfast.base.text.Shell;
import holdfast.cli.console.ProgramName;
import holdfast.cli.options.Credentials;
import holdfast.cli.settings.SettingKey;
import holdfast.output.schedule.Schedule;
import holdfast.output.schedule.TimerSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The two units of a schedule.
 *
 * @param service the text of the service unit; empty if it is missing
 * @param timer the text of the timer unit; empty if it is missing
 */
record InstalledTimer(String name, boolean userUnit, String service, String timer) {

    static InstalledTimer read(Systemd systemd, String name) throws IOException {
        return new InstalledTimer(
                name,
                systemd.user(),
                text(systemd.file(Schedule.service(name))),
                text(systemd.file(Schedule.timer(name))));
    }

    private static String text(Path file) throws IOException {
        return Files.exists(file) ? Files.readString(file) : "";
    }

    /** Returns why installing a project's timer in place of this one is more than a refresh, if so. */
    Optional<String> conflictWith(InstalledTimer next) {
        if (!service.isEmpty()) {
            InstalledService before = InstalledService.of(service);
            List<String> inventory = before.values(SettingKey.INVENTORY);
            if (before.stateHome().isEmpty()) {
                return Optional.of(
                        "was installed with its own scan arguments; replacing it discards those arguments and its user, credentials and schedule, and may switch to a different history");
            }
            if (!user().equals(next.user())) {
                return Optional.of(
                        "runs as %s, with that user's settings and history".formatted(user().orElse("another user")));
            }
            if (!inventory.equals(InstalledService.of(next.service).values(SettingKey.INVENTORY))) {
                return Optional.of("already scans " + String.join(", ", inventory));
            }
        }
        return calendar()
                .filter(when -> !next.calendar().equals(Optional.of(when)))
                .map(when -> "runs at %s, which would change to %s (to keep the time, add --on-calendar %s)"
                        .formatted(when, next.calendar().orElse(""), Shell.word(when)));
    }

    /** Returns the command that installs this timer again with the current settings. */
    String installCommand() {
        return ProgramName.asTyped() + " " + installArguments();
    }

    String installArguments() {
        StringBuilder command = new StringBuilder("schedule install");
        if (!name.equals("scan")) {
            command.append(" --name ").append(name);
        }
        calendar()
                .filter(when -> !when.equals(TimerSpec.of("daily").event().text()))
                .ifPresent(when -> command.append(" --on-calendar ").append(Shell.word(when)));
        InstalledService.line(service, "Environment=SSH_AUTH_SOCK=")
                .ifPresent(socket -> command.append(" --agent-socket ").append(Shell.word(socket)));
        for (String id : List.of(Credentials.VAULT_PASSWORD, Credentials.SUDO_PASSWORD)) {
            for (String kind : List.of("", "Encrypted")) {
                InstalledService.line(service, "LoadCredential%s=%s:".formatted(kind, id))
                        .ifPresent(
                                file -> command.append(kind.isEmpty() ? " --credential " : " --encrypted-credential ")
                                        .append(Shell.word(id + "=" + file)));
            }
        }
        return command + (userUnit ? " --user-unit" : "");
    }

    private Optional<String> user() {
        return InstalledService.line(service, "User=");
    }

    private Optional<String> calendar() {
        return InstalledService.line(timer, "OnCalendar=");
    }
}
