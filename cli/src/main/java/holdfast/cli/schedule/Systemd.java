package holdfast.cli.schedule;

import holdfast.base.process.Subprocess;
import holdfast.base.text.Clean;
import holdfast.base.text.Reasons;
import holdfast.base.text.TextSize;
import holdfast.cli.console.Operator;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A local systemd service manager, controlled through its commands with a timeout.
 *
 * @param user whether this is the user's manager instead of the system's
 * @param units the directory for the administrator's units
 * @param sudo the prefix of commands that need root; empty if none is needed
 */
record Systemd(boolean user, Path units, List<String> sudo) {

    /** The values of properties are compared, so this limit is not one for display. */
    private static final int COMPARED_PROPERTY_LENGTH = 300;

    Systemd(boolean user, Path units) {
        this(user, units, List.of());
    }

    private static final Duration DEADLINE = Duration.ofSeconds(60);

    /**
     * Returns the system or user manager. Tests set the properties {@code holdfast.units} and
     * {@code holdfast.systemctl}.
     *
     * @throws UsageError if the user has no home directory
     */
    static Systemd of(boolean user) {
        String chosen = System.getProperty("holdfast.units", "");
        if (!chosen.isEmpty()) {
            return new Systemd(user, Path.of(chosen));
        }
        if (!user) {
            return new Systemd(false, Path.of("/etc/systemd/system"));
        }
        String configuration = System.getenv().getOrDefault("XDG_CONFIG_HOME", "");
        String home = System.getProperty("user.home", "");
        if (configuration.isEmpty() && !home.startsWith("/")) {
            throw new UsageError("--user-unit requires a home directory");
        }
        return new Systemd(
                true,
                (configuration.startsWith("/") ? Path.of(configuration) : Path.of(home, ".config"))
                        .resolve("systemd/user"));
    }

    /**
     * Returns a manager that makes its changes through sudo, if they need it. sudo may prompt for a password now.
     *
     * @throws UsageError if sudo is missing or refuses
     */
    Systemd elevated(Terminal terminal) throws InterruptedException {
        if (user || Files.isWritable(units)) {
            return this;
        }
        List<String> prefix = terminal.canPrompt() ? List.of("sudo") : List.of("sudo", "-n");
        terminal.out().line("using sudo to install the timer in %s", units);
        String why;
        try {
            if (interactive(Stream.concat(prefix.stream(), Stream.of("true")).toList()) == 0) {
                return new Systemd(false, units, prefix);
            }
            why = "sudo failed";
        } catch (IOException e) {
            why = "sudo is not installed";
        }
        throw new UsageError(
                "a system timer requires root, and %s; nothing was installed. A user timer needs no root: %s schedule install --user-unit"
                        .formatted(why, ProgramName.asTyped()));
    }

    /** Runs a program on this process's terminal and returns its exit code. */
    static int interactive(List<String> command) throws IOException, InterruptedException {
        try (Subprocess process = Subprocess.start(new ProcessBuilder(command).inheritIO())) {
            return process.waitFor();
        }
    }

    /** Runs a program that needs root, with this standard input. */
    CommandOutcome asRoot(String input, String... words) {
        return run(Stream.concat(sudo.stream(), Stream.of(words)).toList(), input, DEADLINE);
    }

    /** Replaces a unit file atomically. */
    void write(Path file, String text) {
        if (sudo.isEmpty()) {
            OutputFile.shared("install", file).write(text, true);
        } else {
            asRoot(text, "sh", "-c", "umask 022 && cat > \"$1.new\" && mv -f \"$1.new\" \"$1\"", "sh", file.toString())
                    .require("cannot write " + file);
        }
    }

    /** Creates a file that only the present user and root can read. */
    void writePrivate(Path file, String text) {
        if (sudo.isEmpty()) {
            new OutputFile("install", file).write(text, /* replace= */ false);
        } else {
            asRoot(
                            text,
                            "sh",
                            "-c",
                            "umask 077 && cat > \"$1.new\" && chown \"$2\" \"$1.new\" && mv -f \"$1.new\" \"$1\"",
                            "sh",
                            file.toString(),
                            Operator.name())
                    .require("cannot write " + file);
        }
    }

    /** Removes a unit file if it exists. */
    void delete(Path file) throws IOException {
        if (sudo.isEmpty()) {
            Files.deleteIfExists(file);
        } else {
            asRoot("", "rm", "-f", "--", file.toString()).require("cannot remove " + file);
        }
    }

    /** A command's exit code and output. */
    record CommandOutcome(int exit, String output) {
        boolean succeeded() {
            return exit == 0;
        }

        /** Ends the installation if the command failed. */
        void require(String failure) {
            if (!succeeded()) {
                throw new UsageError("%s: %s; nothing was installed".formatted(failure, why()));
            }
        }

        /** Returns the last line of output, for an error message. */
        String why() {
            return output.isBlank()
                    ? "exit code " + exit
                    : Clean.line(
                            output.strip().lines().reduce((one, later) -> later).orElse(""), TextSize.VALUE);
        }
    }

    /**
     * Runs systemctl.
     *
     * @throws UsageError if it is missing or times out
     */
    CommandOutcome systemctl(String... words) {
        return systemctl(DEADLINE, words);
    }

    /** Like {@link #systemctl(String...)}, with another timeout. */
    CommandOutcome systemctl(Duration deadline, String... words) {
        List<String> command = new ArrayList<>(words[0].equals("show") ? List.of() : sudo);
        command.add(System.getProperty("holdfast.systemctl", "systemctl"));
        if (user) {
            command.add("--user");
        }
        command.add("--no-pager");
        command.addAll(Arrays.asList(words));
        return run(command, deadline);
    }

    /**
     * Runs a local program.
     *
     * @throws UsageError if it is missing or times out
     */
    static CommandOutcome run(List<String> command, Duration deadline) {
        return run(command, "", deadline);
    }

    private static CommandOutcome run(List<String> command, String input, Duration deadline) {
        String shown = String.join(" ", command);
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectInput(
                        input.isEmpty()
                                ? ProcessBuilder.Redirect.from(
                                        Path.of("/dev/null").toFile())
                                : ProcessBuilder.Redirect.PIPE);
        builder.environment().put("LC_ALL", "C");
        try (Subprocess process = Subprocess.start(builder)) {
            Subprocess.Capture output = process.captureOutput();
            if (!input.isEmpty()) {
                process.write(input);
            }
            return new CommandOutcome(process.waitFor(deadline), output.text());
        } catch (TimeoutException e) {
            throw new UsageError("'%s' timed out after %d s; check the state of systemd on this machine"
                    .formatted(shown, deadline.toSeconds()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UsageError("interrupted while running '%s'".formatted(shown));
        } catch (IOException e) {
            throw new UsageError("cannot run '%s': %s".formatted(command.getFirst(), e.getMessage()));
        }
    }

    /**
     * Requires a running service manager.
     *
     * @throws UsageError if it is not running
     */
    void require() {
        CommandOutcome result = systemctl("show", "--property=Version");
        if (!result.succeeded()) {
            throw new UsageError(
                    user
                            ? "cannot connect to your systemd user instance (%s); log in again, or enable lingering: loginctl enable-linger"
                                    .formatted(result.why())
                            : "cannot connect to systemd (%s); on a machine without systemd, use: holdfast schedule print --format cron"
                                    .formatted(result.why()));
        }
    }

    /** Returns the requested properties of a unit, including empty ones. */
    Map<String, String> properties(String unit, String... names) {
        CommandOutcome result = systemctl("show", "--timestamp=utc", "--property=" + String.join(",", names), unit);
        Map<String, String> properties = new LinkedHashMap<>();
        Arrays.stream(names).forEach(name -> properties.put(name, ""));
        if (result.succeeded()) {
            result.output()
                    .lines()
                    .filter(line -> line.indexOf('=') > 0)
                    .forEach(line -> properties.put(
                            line.substring(0, line.indexOf('=')),
                            Clean.line(line.substring(line.indexOf('=') + 1), COMPARED_PROPERTY_LENGTH)));
        }
        return properties;
    }

    /** Returns the path of a unit file. */
    Path file(String unit) {
        return units.resolve(unit);
    }

    /** Returns the names of the schedules that have a timer. */
    List<String> schedules() {
        if (!Files.isDirectory(units)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(units)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.matches("holdfast-[a-z0-9][a-z0-9-]{0,40}\\.timer"))
                    .map(name -> name.substring("holdfast-".length(), name.length() - ".timer".length()))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UsageError("cannot list %s: %s".formatted(units, Reasons.of(e)));
        }
    }

    /** Looks up a local user's UID and groups. */
    static Optional<FilePermissionCheck> account(String name) {
        CommandOutcome number = run(List.of("id", "-u", name), DEADLINE);
        CommandOutcome groups = run(List.of("id", "-G", name), DEADLINE);
        if (!number.succeeded() || !groups.succeeded()) {
            return Optional.empty();
        }
        Set<Integer> numbers = Arrays.stream(groups.output().strip().split("\\s+"))
                .map(Integer::valueOf)
                .collect(Collectors.toSet());
        return Optional.of(new FilePermissionCheck(
                "user " + name, Integer.parseInt(number.output().strip()), numbers));
    }
}
