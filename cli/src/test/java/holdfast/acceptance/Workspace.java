package holdfast.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.base.process.Subprocess;
import holdfast.lab.container.ExecOutcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** The directory of a run on this machine. Runs local programs, and logs them in {@code commands.log}. */
public record Workspace(Path directory) {

    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final int MAX_OUTPUT = 16 << 20;
    private static final int MAX_LOGGED = 20_000;

    /** Writes a file, and its directories. */
    public Path write(String name, String content) {
        try {
            Path file = directory.resolve(name);
            Files.createDirectories(file.getParent());
            return Files.writeString(file, content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public String read(String name) {
        try {
            return Files.readString(directory.resolve(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Creates an SSH key pair, and returns its public key. The name is also the key's comment. */
    public String createKey(String name) {
        run(
                "ssh-keygen",
                "-q",
                "-t",
                "ed25519",
                "-N",
                "",
                "-C",
                name,
                "-f",
                directory.resolve(name).toString());
        return read(name + ".pub").strip();
    }

    public ExecOutcome run(String... command) {
        return logged(String.join(" ", command), () -> runUnlogged(new ProcessBuilder(command), ""));
    }

    /** Runs a program with an input. */
    public ExecOutcome run(ProcessBuilder program, String input) {
        return logged(String.join(" ", program.command()), () -> runUnlogged(program, input));
    }

    ExecOutcome logged(String command, Supplier<ExecOutcome> run) {
        log(command);
        ExecOutcome outcome = run.get();
        String output = outcome.out() + outcome.err();
        log("exit " + outcome.exit() + "\n" + output.substring(0, Math.min(output.length(), MAX_LOGGED)));
        return outcome;
    }

    static ExecOutcome runUnlogged(ProcessBuilder program, String input) {
        if (input.isEmpty()) {
            program.redirectInput(Path.of("/dev/null").toFile());
        }
        try {
            Subprocess.Result result = Subprocess.run(program, input, LIMIT, MAX_OUTPUT, MAX_OUTPUT);
            return new ExecOutcome(
                    result.exitStatus(), new String(result.output(), UTF_8), new String(result.errors(), UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        } catch (TimeoutException e) {
            throw new AssertionError("Timed out waiting for " + program.command(), e);
        }
    }

    public Path logFile() {
        return directory.resolve("commands.log");
    }

    public void log(String text) {
        String entry = "[%s] %s\n".formatted(Instant.now().truncatedTo(ChronoUnit.SECONDS), text.stripTrailing());
        try {
            Files.writeString(logFile(), entry, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
