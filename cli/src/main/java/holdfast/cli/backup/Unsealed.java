package holdfast.cli.backup;

import holdfast.backup.ConfigCopy;
import holdfast.backup.CopyReader;
import holdfast.backup.NoCopyException;
import holdfast.process.Subprocess;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Opens a copy by the program that it was encrypted with: its content comes by a pipe, and never lies on the disk. */
final class Unsealed {

    private Unsealed() {}

    /** The file is there, and what is in it cannot be seen. */
    static final class Locked extends Exception {
        private static final long serialVersionUID = 1;

        Locked(String why) {
            super(why);
        }

        String why() {
            return String.valueOf(getMessage());
        }
    }

    /**
     * @param identity the file of the secret key, for age
     * @throws Locked when it cannot be opened with what is here
     * @throws NoCopyException when it is no copy
     */
    static ConfigCopy read(Path file, @Nullable Path identity) throws Locked, NoCopyException, IOException {
        try (InputStream start = Files.newInputStream(file)) {
            byte[] head = start.readNBytes(64);
            String text = new String(head, StandardCharsets.ISO_8859_1);
            if (text.startsWith("age-encryption.org/") || text.startsWith("-----BEGIN AGE")) {
                if (identity == null) {
                    throw new Locked("it is encrypted: name the file of your secret key with --identity");
                }
                return by(List.of("age", "--decrypt", "--identity", identity.toString(), "--", file.toString()));
            }
            // A packet of a public key (RFC 9580, 4.2), or its armour.
            if (text.startsWith("\u0084")
                    || text.startsWith("\u0085")
                    || text.startsWith("\u00c1")
                    || text.startsWith("-----BEGIN PGP")) {
                return by(List.of(
                        "gpg",
                        "--quiet",
                        "--decrypt",
                        "--",
                        file.toAbsolutePath().toString()));
            }
        }
        try (InputStream content = new BufferedInputStream(Files.newInputStream(file))) {
            return CopyReader.read(content);
        }
    }

    private static ConfigCopy by(List<String> command) throws Locked, NoCopyException, IOException {
        Subprocess process;
        try {
            // It may ask for a passphrase on the terminal itself.
            process = Subprocess.start(new ProcessBuilder(command).redirectInput(ProcessBuilder.Redirect.INHERIT));
        } catch (IOException e) {
            throw new Locked("it is encrypted, and %s is not installed here".formatted(command.getFirst()));
        }
        try (process) {
            Subprocess.Capture errors = process.captureErrors();
            Optional<ConfigCopy> copy = Optional.empty();
            Optional<NoCopyException> none = Optional.empty();
            // Closed before the end is waited for: a program whose output nobody reads has none.
            try (BufferedInputStream content = new BufferedInputStream(process.stdout())) {
                content.mark(1);
                if (content.read() >= 0) {
                    content.reset();
                    copy = Optional.of(CopyReader.read(content));
                }
            } catch (NoCopyException e) {
                none = Optional.of(e);
            }
            boolean ended = process.waitFor() == 0;
            String why = errors.text()
                    .lines()
                    .filter(line -> !line.isBlank())
                    .findFirst()
                    .orElse("it does not say why");
            if (none.isPresent()) {
                throw none.get();
            }
            ConfigCopy read =
                    copy.orElseThrow(() -> new Locked("%s cannot decrypt it: %s".formatted(command.getFirst(), why)));
            return ended ? read : read.with("%s says: %s".formatted(command.getFirst(), why));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Locked("interrupted");
        }
    }
}
