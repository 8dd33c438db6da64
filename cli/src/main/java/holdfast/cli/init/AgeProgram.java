package holdfast.cli.init;

import holdfast.base.process.Subprocess;
import holdfast.base.text.Clean;
import holdfast.base.text.Reasons;
import holdfast.base.text.Recipient;
import holdfast.base.text.TextSize;
import holdfast.cli.console.UsageError;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;

/** Runs {@code age} and {@code age-keygen} on this machine. A failure is a {@link UsageError}. */
final class AgeProgram {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final int MAX_OUTPUT = 1 << 16;

    private AgeProgram() {}

    static boolean isInstalled() {
        try {
            run("", "age", "--version");
            return true;
        } catch (UsageError e) {
            return false;
        }
    }

    /** Creates a key that only its owner can read. It is flushed, because the backups are lost without it. */
    static void createKey(Path file) {
        Path directory = file.resolveSibling(".");
        try {
            Files.createDirectories(
                    directory.normalize(),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            if (knowsPostQuantumKeys()) {
                run("", "age-keygen", "-pq=false", "-o", file.toString());
            } else {
                run("", "age-keygen", "-o", file.toString());
            }
            for (Path written : List.of(file, directory)) {
                try (FileChannel channel = FileChannel.open(written)) {
                    channel.force(true);
                }
            }
        } catch (IOException e) {
            throw new UsageError("cannot write %s: %s".formatted(file, Reasons.of(e)));
        }
    }

    /** Such keys are the default since age 1.4, and the nodes cannot use them. */
    private static boolean knowsPostQuantumKeys() {
        return execute("", "age-keygen", "-pq=false", "--version").exitStatus() == 0;
    }

    static Recipient publicKey(Path file) {
        String key = run("", "age-keygen", "-y", file.toString()).strip();
        if (Recipient.isPostQuantum(key)) {
            throw new UsageError(Recipient.POST_QUANTUM);
        }
        return Recipient.parse(key)
                .orElseThrow(() -> new UsageError("%s does not contain exactly one age key".formatted(file)));
    }

    /** Returns the encrypted text in ASCII armor. */
    static String encrypt(String text, Recipient key) {
        return run(text, "age", "--armor", "--recipient", key.text());
    }

    static String decrypt(String armored, Path file) {
        return run(armored, "age", "--decrypt", "--identity", file.toString());
    }

    private static String run(String input, String... command) {
        Subprocess.Result result = execute(input, command);
        if (result.exitStatus() != 0) {
            String errors = new String(result.errors(), StandardCharsets.UTF_8);
            throw new UsageError("%s failed: %s"
                    .formatted(
                            command[0],
                            Clean.line(errors.lines().findFirst().orElse("no error message"), TextSize.VALUE)));
        }
        return new String(result.output(), StandardCharsets.UTF_8);
    }

    private static Subprocess.Result execute(String input, String... command) {
        try {
            return Subprocess.run(new ProcessBuilder(command), input, LIMIT, MAX_OUTPUT, MAX_OUTPUT);
        } catch (IOException e) {
            throw new UsageError("cannot run %s: %s".formatted(command[0], Reasons.of(e)));
        } catch (TimeoutException e) {
            throw new UsageError("%s timed out".formatted(command[0]));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UsageError("%s was interrupted".formatted(command[0]));
        }
    }
}
