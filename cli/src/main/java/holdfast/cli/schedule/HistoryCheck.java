package holdfast.cli.schedule;

import holdfast.base.text.Shell;
import holdfast.base.text.UserName;
import holdfast.cli.arguments.FileUse;
import holdfast.cli.console.Environment;
import holdfast.cli.console.ProgramName;
import holdfast.output.schedule.Schedule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Finds the reasons why a scan with its own arguments is certain to fail on its history. */
final class HistoryCheck {

    private HistoryCheck() {}

    /**
     * Returns the first such reason.
     *
     * @param state the state directory of system timers
     */
    static Optional<String> error(ScheduleOptions.Planned planned, Environment environment, Path state)
            throws IOException {
        Schedule.Runner runner = planned.schedule().runner();
        ScanArguments.Parsed scan =
                planned.scan().parsed(environment, planned.schedule().credentials());
        boolean compares = scan.comparesWithApproved();
        Optional<Path> named = planned.scan().files().stream()
                .filter(file -> file.use() == FileUse.STORE)
                .map(ScanArguments.Word.Named::file)
                .findFirst();
        if (planned.scan().has("--store") && named.isEmpty()) {
            return Optional.empty();
        }
        Path history = named.orElseGet(
                () -> (runner instanceof Schedule.Runner.Self ? environment.state() : state).resolve("history.db"));
        // Only a history's owner can approve a run, and no person can act as a dynamic user.
        if (compares && (Files.notExists(history) || runner instanceof Schedule.Runner.Dynamic)) {
            return Optional.of(
                    "--since approved requires an approved run in the service's history (%s); remove that option, or omit the scan arguments to use your own history: %s schedule install"
                            .formatted(history, ProgramName.asTyped()));
        }
        // systemd changes the owner of the files in its state directory only if the directory itself has another owner.
        if (runner instanceof Schedule.Runner.Named(UserName user)
                && Files.exists(history)
                && !isOwner(user, history)
                && (!history.startsWith(state) || isOwner(user, state))) {
            return Optional.of("%s does not belong to %s, so the scan cannot open it; change its owner: chown -R %s: %s"
                    .formatted(
                            history,
                            user.text(),
                            user.text(),
                            Shell.word((history.startsWith(state) ? state.toRealPath() : history).toString())));
        }
        return Optional.empty();
    }

    private static boolean isOwner(UserName user, Path file) throws IOException {
        return Files.getOwner(file).getName().equals(user.text());
    }
}
