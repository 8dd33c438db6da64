package holdfast.ansible;

import holdfast.node.Secret;
import holdfast.process.Subprocess;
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

/** The password of a vault: a file's text, or what the file prints where it is a program. */
public final class VaultPassword {

    static final String DEFAULT_LABEL = "default";

    private static final int LIMIT = 64 << 10;

    /** Long enough for a person to find a password and type it. */
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private VaultPassword() {}

    /** @throws NotOpened with what is wrong with the file, as the end of a sentence that begins with its name */
    public static Secret read(Path file) throws NotOpened {
        return read(file, DEFAULT_LABEL);
    }

    /** @param label passed as {@code --vault-id} to a program whose name ends in {@code -client}, as Ansible does */
    public static Secret read(Path file, String label) throws NotOpened {
        return read(file, label, PATIENCE);
    }

    /** @param patience how long a program may take */
    static Secret read(Path file, String label, Duration patience) throws NotOpened {
        if (!Files.exists(file)) {
            throw new NotOpened("is not there");
        }
        try {
            byte[] bytes =
                    Files.isRegularFile(file) && Files.isExecutable(file) ? printed(file, label, patience) : kept(file);
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString()
                    .strip();
            if (text.isEmpty()) {
                throw new NotOpened("gives no password");
            }
            return Secret.of(text.toCharArray());
        } catch (CharacterCodingException e) {
            throw new NotOpened("gives a password that is not UTF-8 text");
        } catch (IOException e) {
            throw new NotOpened("cannot be read: " + e.getMessage());
        }
    }

    private static byte[] kept(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(LIMIT);
        }
    }

    /** Such a program often asks a person, so it has the terminal. */
    private static byte[] printed(Path program, String label, Duration patience) throws IOException, NotOpened {
        String name = program.toAbsolutePath().toString();
        ProcessBuilder builder = new ProcessBuilder(
                        name.matches(".*-client(\\.[^./]*)?") ? List.of(name, "--vault-id", label) : List.of(name))
                .redirectInput(ProcessBuilder.Redirect.INHERIT)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        try {
            Subprocess.Result result = Subprocess.run(builder, patience, LIMIT, 0);
            if (result.output().length > LIMIT) {
                throw new NotOpened("prints more than %d bytes, which is no password".formatted(LIMIT));
            }
            if (result.exitStatus() != 0) {
                throw new NotOpened("ended with exit status %d".formatted(result.exitStatus()));
            }
            return result.output();
        } catch (TimeoutException e) {
            throw new NotOpened("gave no password within %d s".formatted(patience.toSeconds()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NotOpened("was interrupted");
        }
    }
}
