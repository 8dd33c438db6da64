package holdfast.inventory.ansible;

import holdfast.base.process.Subprocess;
import holdfast.base.text.Shell;
import holdfast.remote.node.Secret;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;

/** Reads a vault password from a file, or from the file's output if it is executable. */
public final class VaultPassword {

    static final String DEFAULT_LABEL = "default";

    private static final int LIMIT = 64 << 10;

    /** Long enough for the user to look up a password and type it. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private VaultPassword() {}

    /**
     * Reads the password for a vault ID.
     *
     * @param label passed as {@code --vault-id} to a program whose name ends in {@code -client}, as Ansible does
     * @throws UnreadableValueException with the reason, phrased to follow the file's name
     */
    public static Secret read(Path file, String label) throws UnreadableValueException {
        return read(file, label, TIMEOUT);
    }

    /**
     * Reads the password with a custom timeout.
     *
     * @param timeout how long a program may run
     */
    static Secret read(Path file, String label, Duration timeout) throws UnreadableValueException {
        if (!Files.exists(file)) {
            throw new UnreadableValueException("does not exist");
        }
        boolean isProgram = Subprocess.isProgram(file);
        if (!isProgram && Files.isRegularFile(file) && Files.isExecutable(file)) {
            throw new UnreadableValueException(
                    "is executable, but is not a program; start a script with a line such as #!/bin/sh, or remove the execute permission of a plain file: chmod a-x "
                            + Shell.word(file.toString()));
        }
        try {
            byte[] bytes = isProgram ? printed(file, label, timeout) : readFile(file);
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString()
                    .strip();
            if (text.isEmpty()) {
                throw new UnreadableValueException("provided an empty password");
            }
            return Secret.of(text.toCharArray());
        } catch (CharacterCodingException e) {
            throw new UnreadableValueException("provided a password that is not UTF-8 text");
        } catch (IOException e) {
            throw new UnreadableValueException("cannot be read: " + e.getMessage());
        }
    }

    private static byte[] readFile(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(LIMIT);
        }
    }

    /** Password scripts often prompt the user, so they inherit the terminal. */
    private static byte[] printed(Path program, String label, Duration timeout)
            throws IOException, UnreadableValueException {
        String name = program.toAbsolutePath().toString();
        ProcessBuilder builder = new ProcessBuilder(
                        name.matches(".*-client(\\.[^./]*)?") ? List.of(name, "--vault-id", label) : List.of(name))
                .redirectInput(ProcessBuilder.Redirect.INHERIT)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        try {
            Subprocess.Result result = Subprocess.run(builder, timeout, LIMIT, 0);
            if (result.output().length > LIMIT) {
                throw new UnreadableValueException(
                        "printed more than %d bytes, which is too long for a password".formatted(LIMIT));
            }
            if (result.exitStatus() != 0) {
                throw new UnreadableValueException("failed with exit status %d".formatted(result.exitStatus()));
            }
            return result.output();
        } catch (TimeoutException e) {
            throw new UnreadableValueException("did not return a password within %d s".formatted(timeout.toSeconds()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnreadableValueException("was interrupted");
        }
    }
}
