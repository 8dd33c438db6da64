package holdfast.cli.schedule;

import holdfast.cli.console.Environment;
import holdfast.cli.console.ExitCode;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.console.Version;
import holdfast.cli.options.RunOptions;
import holdfast.schedule.Schedule;
import holdfast.schedule.UnitFile;
import holdfast.schedule.Units;
import holdfast.store.StoreException;
import holdfast.template.Templates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Writes the units, enables the timer, and verifies that it is active. */
@Command(
        name = "install",
        description = "Install a systemd timer that runs a scan.",
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        sortOptions = false,
        exitCodeListHeading = ExitCode.HEADING,
        exitCodeList = {"0:the timer is installed and active", "2:nothing was installed"},
        footer = {
            "",
            "Everything, including the scan arguments, is validated first. If a step fails, the previous units are restored. Installing again replaces the units unless they were edited manually.",
            "",
            "Examples:",
            "  sudo holdfast schedule install --on-calendar 04:30 --credential ssh-key=/root/.ssh/id_ed25519 \\",
            "      -- -i /etc/holdfast/fleet.yml -F /etc/holdfast/ssh_config --private-key %%d/ssh-key",
            "  holdfast schedule install --user-unit --on-calendar hourly -- -i fleet.yml --notify mail=ops@example.com"
        })
final class ScheduleInstallCommand implements Callable<Integer> {

    @Mixin
    private ScheduleOptions options = new ScheduleOptions();

    @Option(names = "--force", description = "Overwrite units that were edited manually or not written by holdfast")
    private boolean force;

    private final Environment environment;
    private final Terminal terminal;

    ScheduleInstallCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() throws IOException {
        ScheduleOptions.Planned planned = options.planned(environment);
        Schedule schedule = planned.schedule();
        Systemd systemd = Systemd.of(options.userUnit);
        List<String> errors = ScheduleOptions.errors(planned);
        if (!errors.isEmpty()) {
            errors.forEach(error -> terminal.err().println("holdfast: " + error));
            throw new UsageError("the scheduled scan would fail because of the errors above; nothing was installed");
        }
        Units units = new Units(new Templates(Units.class.getClassLoader()));
        Map<Path, String> wanted = new LinkedHashMap<>();
        wanted.put(systemd.file(schedule.service()), units.service(schedule));
        wanted.put(systemd.file(schedule.timer()), units.timer(schedule));
        if (options.userUnit) {
            Files.createDirectories(systemd.units());
        }
        if (!Files.isWritable(systemd.units())) {
            throw new UsageError(
                    "%s is not writable; run as root, or use --user-unit for a user timer".formatted(systemd.units()));
        }
        systemd.require();
        for (Path file : wanted.keySet()) {
            refuseForeign(file);
        }
        ScheduleOptions.notes(planned).forEach(note -> terminal.err().println("note: " + note));
        Map<Path, Optional<String>> before = new LinkedHashMap<>();
        for (Path file : wanted.keySet()) {
            before.put(file, Files.exists(file) ? Optional.of(Files.readString(file)) : Optional.empty());
        }
        Map<Path, String> legacyServices =
                options.userUnit ? Map.of() : LegacyScheduleState.services(systemd, wanted.keySet());
        if (!options.userUnit && (LegacyScheduleState.ofThisMachine().isPresent() || !legacyServices.isEmpty())) {
            migrateLegacyState(systemd, legacyServices);
            before.replaceAll(
                    (file, text) -> text.map(old -> UnitFile.of(old) == UnitFile.UNMODIFIED ? Units.moved(old) : old));
        }
        boolean done = false;
        try {
            wanted.forEach(this::write);
            enable(systemd, schedule);
            done = true;
        } finally {
            if (!done) {
                restore(systemd, schedule, before);
            }
        }
        Map<String, String> timer = systemd.properties(schedule.timer(), "NextElapseUSecRealtime");
        terminal.out()
                .println("%s is active; next run: %s"
                        .formatted(schedule.timer(), timer.getOrDefault("NextElapseUSecRealtime", "")));
        terminal.out()
                .println("to run it now: systemctl%s start %s; to check it: %s schedule status%s"
                        .formatted(
                                options.userUnit ? " --user" : "",
                                schedule.service(),
                                RunOptions.program(),
                                options.userUnit ? " --user-unit" : ""));
        if (options.userUnit) {
            terminal.out()
                    .println("the timer runs only while you are logged in; to keep it running: loginctl enable-linger");
        }
        return 0;
    }

    /** Other schedules share the history and are migrated with it. */
    private void migrateLegacyState(Systemd systemd, Map<Path, String> services) throws IOException {
        for (String name : systemd.schedules()) {
            requireSuccess(systemd.systemctl("stop", Schedule.service(name)), "failed to stop a running scan");
        }
        try {
            // If a migration was interrupted at the very end, only the services remain to be updated.
            if (LegacyScheduleState.ofThisMachine().isPresent()) {
                LegacyScheduleState.ofThisMachine().move();
            }
        } catch (StoreException e) {
            throw new UsageError(e.why());
        }
        services.forEach((file, text) -> new OutputFile("install", file).write(text, true));
        requireSuccess(systemd.systemctl("daemon-reload"), "systemctl daemon-reload failed");
        terminal.out()
                .println("moved the history and reports of scheduled scans from %s (reserved for fixes) to %s"
                        .formatted(Schedule.FIXES, Schedule.OWN_STATE));
    }

    private void refuseForeign(Path file) throws IOException {
        if (!Files.exists(file, java.nio.file.LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        if (!Files.isRegularFile(file, java.nio.file.LinkOption.NOFOLLOW_LINKS)) {
            throw new UsageError("%s is not a regular file; remove it first".formatted(file));
        }
        switch (UnitFile.of(Files.readString(file))) {
            case UNMODIFIED -> {}
            case CHANGED -> {
                if (!force) {
                    throw new UsageError(
                            "%s was edited manually; move the changes to a drop-in (systemctl edit %s), then overwrite the file with --force"
                                    .formatted(file, file.getFileName()));
                }
            }
            case FOREIGN -> {
                if (!force) {
                    throw new UsageError(
                            "%s was not written by holdfast; choose another --name, or overwrite it with --force"
                                    .formatted(file));
                }
            }
        }
    }

    private void write(Path file, String text) {
        terminal.out().println("# " + file);
        terminal.out().println(text);
        new OutputFile("install", file).write(text, true);
    }

    private static void enable(Systemd systemd, Schedule schedule) {
        requireSuccess(systemd.systemctl("daemon-reload"), "systemctl daemon-reload failed");
        for (String unit : List.of(schedule.service(), schedule.timer())) {
            Map<String, String> properties = systemd.properties(unit, "LoadState", "LoadError");
            if (!"loaded".equals(properties.get("LoadState"))) {
                throw new UsageError("systemd failed to load %s (%s %s); nothing was installed"
                        .formatted(unit, properties.get("LoadState"), properties.get("LoadError")));
            }
        }
        requireSuccess(systemd.systemctl("enable", schedule.timer()), "failed to enable the timer");
        // An active timer recalculates its next run only when it is restarted.
        requireSuccess(systemd.systemctl("restart", schedule.timer()), "failed to start the timer");
        Map<String, String> timer = systemd.properties(schedule.timer(), "ActiveState", "NextElapseUSecRealtime");
        if (!"active".equals(timer.get("ActiveState"))
                || timer.getOrDefault("NextElapseUSecRealtime", "").isEmpty()) {
            throw new UsageError("%s has no next run scheduled (state: %s); nothing was installed"
                    .formatted(schedule.timer(), timer.get("ActiveState")));
        }
    }

    private static void requireSuccess(Systemd.CommandOutcome result, String failure) {
        if (!result.succeeded()) {
            throw new UsageError("%s: %s; nothing was installed".formatted(failure, result.why()));
        }
    }

    /** Restores the previous units after a failed installation. */
    private void restore(Systemd systemd, Schedule schedule, Map<Path, Optional<String>> before) {
        boolean fresh = before.values().stream().allMatch(Optional::isEmpty);
        try {
            if (fresh) {
                systemd.systemctl("disable", "--now", schedule.timer());
            }
            for (Map.Entry<Path, Optional<String>> file : before.entrySet()) {
                if (file.getValue().isPresent()) {
                    new OutputFile("install", file.getKey())
                            .write(file.getValue().get(), true);
                } else {
                    Files.deleteIfExists(file.getKey());
                }
            }
            systemd.systemctl("daemon-reload");
            if (!fresh) {
                systemd.systemctl("restart", schedule.timer());
            }
        } catch (IOException | UsageError e) {
            terminal.err()
                    .println("holdfast: failed to restore the previous units: %s; check %s"
                            .formatted(e.getMessage(), before.keySet()));
        }
    }
}
