package holdfast.cli.backup;

import holdfast.base.process.Subprocess;
import holdfast.output.backup.ConfigBackupReader;
import holdfast.output.backup.ConfigBackupSummary;
import holdfast.output.backup.InvalidBackupException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads a backup, decrypting it with age or gpg if necessary. The plaintext is piped and never written to disk. */
final class BackupDecryptor {

    private BackupDecryptor() {}

    /** The file exists but cannot be decrypted. */
    static final class DecryptionException extends Exception {
        private static final long serialVersionUID = 1;

        DecryptionException(String why) {
            super(why);
        }

        String why() {
            return String.valueOf(getMessage());
        }
    }

    /**
     * Reads a backup.
     *
     * @param identity the private key file for age
     * @throws DecryptionException if it cannot be decrypted on this machine
     * @throws InvalidBackupException if the file is not a configuration backup
     */
    static ConfigBackupSummary read(Path file, @Nullable Path identity)
            throws DecryptionException, InvalidBackupException, IOException {
        try (InputStream start = Files.newInputStream(file)) {
            byte[] head = start.readNBytes(64);
            String text = new String(head, StandardCharsets.ISO_8859_1);
            if (text.startsWith("age-encryption.org/") || text.startsWith("-----BEGIN AGE")) {
                if (identity == null) {
                    throw new DecryptionException(
                            "the backup is encrypted; specify your private key file with --identity");
                }
                return decryptWith(
                        List.of("age", "--decrypt", "--identity", identity.toString(), "--", file.toString()));
            }
            // A public-key encrypted session key packet (RFC 9580, 4.2), or ASCII armor.
            if (text.startsWith("\u0084")
                    || text.startsWith("\u0085")
                    || text.startsWith("\u00c1")
                    || text.startsWith("-----BEGIN PGP")) {
                return decryptWith(List.of(
                        "gpg",
                        "--quiet",
                        "--decrypt",
                        "--",
                        file.toAbsolutePath().toString()));
            }
        }
        try (InputStream content = new BufferedInputStream(Files.newInputStream(file))) {
            return ConfigBackupReader.read(content);
        }
    }

    private static ConfigBackupSummary decryptWith(List<String> command)
            throws DecryptionException, InvalidBackupException, IOException {
        Subprocess process;
        try {
            // The program may prompt for a passphrase on the terminal.
            process = Subprocess.start(new ProcessBuilder(command).redirectInput(ProcessBuilder.Redirect.INHERIT));
        } catch (IOException e) {
            throw new DecryptionException(
                    "the backup is encrypted and %s is not installed".formatted(command.getFirst()));
        }
        try (process) {
            Subprocess.Capture errors = process.captureErrors();
            Optional<ConfigBackupSummary> copy = Optional.empty();
            Optional<InvalidBackupException> notABackup = Optional.empty();
            // Close the stream before waiting: a process never exits while its output is unread.
            try (BufferedInputStream content = new BufferedInputStream(process.stdout())) {
                content.mark(1);
                if (content.read() >= 0) {
                    content.reset();
                    copy = Optional.of(ConfigBackupReader.read(content));
                }
            } catch (InvalidBackupException e) {
                notABackup = Optional.of(e);
            }
            boolean succeeded = process.waitFor() == 0;
            String why = errors.text()
                    .lines()
                    .filter(line -> !line.isBlank())
                    .findFirst()
                    .orElse("no error message");
            if (notABackup.isPresent()) {
                throw notABackup.get();
            }
            ConfigBackupSummary read = copy.orElseThrow(() ->
                    new DecryptionException("%s failed to decrypt the backup: %s".formatted(command.getFirst(), why)));
            return succeeded ? read : read.with("%s reported: %s".formatted(command.getFirst(), why));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DecryptionException("interrupted");
        }
    }
}
