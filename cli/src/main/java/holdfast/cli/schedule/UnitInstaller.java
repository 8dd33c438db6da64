package holdfast.cli.schedule;

import holdfast.base.template.Templates;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.output.schedule.Schedule;
import holdfast.output.schedule.UnitFile;
import holdfast.output.schedule.Units;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Writes a schedule's units and enables its timer. If a step fails, the previous units are restored. */
record UnitInstaller(Systemd systemd, Schedule schedule, Terminal terminal) {

    /** Returns the contents of the units by file. */
    Map<Path, String> units() {
        Units units = new Units(new Templates(Units.class.getClassLoader()));
        Map<Path, String> wanted = new LinkedHashMap<>();
        wanted.put(systemd.file(schedule.service()), units.service(schedule));
        wanted.put(systemd.file(schedule.timer()), units.timer(schedule));
        return wanted;
    }

    /** Checks that systemd is running and that the existing units may be replaced. */
    void check(boolean force) throws IOException {
        systemd.require();
        for (Path file : units().keySet()) {
            refuseForeign(file, force);
        }
    }

    /** Returns the installed units. */
    Map<Path, Optional<String>> installed() throws IOException {
        Map<Path, Optional<String>> before = new LinkedHashMap<>();
        for (Path file : units().keySet()) {
            before.put(file, Files.exists(file) ? Optional.of(Files.readString(file)) : Optional.empty());
        }
        return before;
    }

    /** Installs the units and prints the next run. Takes the file of each notification command. */
    void install(Map<Path, Optional<String>> before, Map<String, Path> commands) throws IOException {
        boolean done = false;
        try {
            commands.forEach((command, file) -> {
                if (!CommandFiles.read(file).equals(Optional.of(command))) {
                    systemd.writePrivate(file, command + "\n");
                }
            });
            units().forEach(systemd::write);
            enable();
            done = true;
        } finally {
            if (!done) {
                restore(before);
            }
        }
        removeUnusedCommands();
        Map<String, String> timer = systemd.properties(schedule.timer(), "NextElapseUSecRealtime");
        terminal.out()
                .line("%s is active; next run: %s", schedule.timer(), timer.getOrDefault("NextElapseUSecRealtime", ""));
    }

    private void removeUnusedCommands() throws IOException {
        CommandFiles.ofUnit(systemd, schedule.name())
                .removeUnused(
                        systemd, InstalledTimer.read(systemd, schedule.name()).service());
    }

    private static void refuseForeign(Path file, boolean force) throws IOException {
        if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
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

    private void enable() {
        systemd.systemctl("daemon-reload").require("systemctl daemon-reload failed");
        for (String unit : List.of(schedule.service(), schedule.timer())) {
            Map<String, String> properties = systemd.properties(unit, "LoadState", "LoadError");
            if (!"loaded".equals(properties.get("LoadState"))) {
                throw new UsageError("systemd failed to load %s (%s %s); nothing was installed"
                        .formatted(unit, properties.get("LoadState"), properties.get("LoadError")));
            }
        }
        systemd.systemctl("enable", schedule.timer()).require("failed to enable the timer");
        // An active timer recalculates its next run only when it is restarted.
        systemd.systemctl("restart", schedule.timer()).require("failed to start the timer");
        Map<String, String> timer = systemd.properties(schedule.timer(), "ActiveState", "NextElapseUSecRealtime");
        if (!"active".equals(timer.get("ActiveState"))
                || timer.getOrDefault("NextElapseUSecRealtime", "").isEmpty()) {
            throw new UsageError("%s has no next run scheduled (state: %s); nothing was installed"
                    .formatted(schedule.timer(), timer.get("ActiveState")));
        }
    }

    /** Restores the previous units after a failed installation. */
    private void restore(Map<Path, Optional<String>> before) {
        boolean fresh = before.values().stream().allMatch(Optional::isEmpty);
        try {
            if (fresh) {
                systemd.systemctl("disable", "--now", schedule.timer());
            }
            for (Map.Entry<Path, Optional<String>> file : before.entrySet()) {
                if (file.getValue().isPresent()) {
                    systemd.write(file.getKey(), file.getValue().get());
                } else {
                    systemd.delete(file.getKey());
                }
            }
            removeUnusedCommands();
            systemd.systemctl("daemon-reload");
            if (!fresh) {
                systemd.systemctl("restart", schedule.timer());
            }
        } catch (IOException | UsageError e) {
            terminal.err()
                    .line(
                            "holdfast: failed to restore the previous units: %s; check %s",
                            e.getMessage(), before.keySet());
        }
    }
}
