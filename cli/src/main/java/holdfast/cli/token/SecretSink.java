package holdfast.cli.token;

import holdfast.base.process.Subprocess;
import holdfast.base.text.AtomicFile;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.model.access.Principal;
import holdfast.remote.node.Secret;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URLEncoder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Delivers a new token's secret once: to a file that only its owner can read, to the standard input of a command such
 * as a vault client, or to the terminal.
 */
final class SecretSink {

    private static final int TIMEOUT_SECONDS = 60;

    @Option(
            names = "--secret-file",
            paramLabel = "FILE",
            description = "Write the secret to a new file that only you can read")
    @NotRepeated
    @Nullable
    private Path file;

    @Option(
            names = "--secret-command",
            paramLabel = "COMMAND",
            description =
                    "Pipe the secret to a command, such as 'vault kv put secret/ci value=-'; HOLDFAST_TOKEN is set to the token ID")
    @NotRepeated
    @Nullable
    private String command;

    @Option(
            names = "--secret-dir",
            paramLabel = "DIR",
            description = "Write the secret to a new file in this directory, named after the token")
    @NotRepeated
    @Nullable
    private Path directory;

    /** Like {@link #validate}, for a run that can create several secrets. */
    void validateForSeveral(Terminal screen) {
        if (file != null || (directory == null && command == null)) {
            throw new UsageError(
                    "--due needs a destination for each secret; use --secret-dir DIR or --secret-command COMMAND");
        }
        validate(screen);
    }

    /** Reports the usage errors that can be detected before a secret exists. */
    void validate(Terminal screen) {
        if (file != null && command != null) {
            throw new UsageError(
                    "--secret-file and --secret-command cannot be combined: the secret is delivered only once");
        }
        if (directory != null) {
            if (file != null || command != null) {
                throw new UsageError(
                        "--secret-dir cannot be combined with --secret-file or --secret-command: the secret is delivered only once");
            }
            if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
                throw new UsageError("--secret-dir: %s is not a writable directory".formatted(directory));
            }
            return;
        }
        if (file != null) {
            Path parent = file.toAbsolutePath().getParent();
            if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
                throw new UsageError("--secret-file: %s already exists and will not be overwritten".formatted(file));
            }
            if (parent == null || !Files.isDirectory(parent) || !Files.isWritable(parent)) {
                throw new UsageError("--secret-file: %s is not a writable directory".formatted(parent));
            }
        }
        if (file == null && command == null && !screen.outIsTerminal()) {
            throw new UsageError(
                    "the secret is printed only to a terminal; use --secret-file FILE or --secret-command COMMAND");
        }
    }

    /**
     * Delivers the secret.
     *
     * @throws IOException if delivery failed
     */
    void deliver(Terminal screen, Principal token, Secret secret) throws IOException {
        if (file != null) {
            write(file, secret);
        } else if (directory != null) {
            Path named = fileIn(directory, token);
            if (Files.exists(named, LinkOption.NOFOLLOW_LINKS)) {
                throw new IOException(named + " already exists and will not be overwritten");
            }
            write(named, secret);
        } else if (command != null) {
            run(command, token, secret);
        } else {
            screen.out().line("%s=%s", token.id(), secret.reveal());
            if (screen.out().hasFailed()) {
                throw new IOException("cannot write to the terminal");
            }
        }
    }

    /** Describes where the secret was delivered. */
    String destination(Principal token) {
        Path file = directory == null ? this.file : fileIn(directory, token);
        return file != null
                ? "written to " + file + ", which only you can read"
                : command != null ? "piped to the command" : "shown above and is not stored anywhere";
    }

    /** A user name comes from the node, and can contain almost any character. */
    private static Path fileIn(Path directory, Principal token) {
        return directory.resolve(
                URLEncoder.encode(token.id(), StandardCharsets.UTF_8)
                                .replace("%40", "@")
                                .replace("%21", "!") + ".secret");
    }

    private static void write(Path file, Secret secret) throws IOException {
        try (FileChannel channel = FileChannel.open(
                        file,
                        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS),
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
                OutputStream out = Channels.newOutputStream(channel)) {
            out.write((secret.reveal() + "\n").getBytes(StandardCharsets.UTF_8));
            channel.force(true);
            AtomicFile.flushName(file);
        } catch (FileAlreadyExistsException e) {
            throw new IOException(file + " was created by another process in the meantime", e);
        }
    }

    private static void run(String command, Principal token, Secret secret) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", command);
        builder.environment().put("HOLDFAST_TOKEN", token.id());
        // Pass on only the command's error output, because standard output is reserved for holdfast.
        builder.redirectOutput(ProcessBuilder.Redirect.DISCARD).redirectError(ProcessBuilder.Redirect.INHERIT);
        try (Subprocess process = Subprocess.start(builder)) {
            process.write(secret.reveal() + "\n");
            int status = process.waitFor(Duration.ofSeconds(TIMEOUT_SECONDS));
            if (status != 0) {
                throw new IOException("--secret-command exited with status %d".formatted(status));
            }
        } catch (TimeoutException e) {
            throw new IOException("--secret-command timed out after %d s".formatted(TIMEOUT_SECONDS), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
