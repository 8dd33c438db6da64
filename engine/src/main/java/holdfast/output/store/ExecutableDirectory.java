package holdfast.output.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Finds a directory for temporary files that must be executable. Hardened machines mount {@code /tmp} with
 * {@code noexec}.
 */
public final class ExecutableDirectory {

    private ExecutableDirectory() {}

    /**
     * Returns the first usable temporary directory.
     *
     * @throws IOException if there is none; the message says why and what to do
     */
    public static Path temporary() throws IOException {
        List<String> candidates = Stream.of(
                        System.getProperty("java.io.tmpdir"),
                        System.getenv("TMPDIR"),
                        System.getenv("XDG_RUNTIME_DIR"),
                        "/var/tmp",
                        "/dev/shm",
                        System.getenv("HOME"))
                .filter(Objects::nonNull)
                .filter(name -> name.startsWith("/"))
                .distinct()
                .toList();
        return candidates.stream()
                .map(Path::of)
                .filter(ExecutableDirectory::isUsable)
                .findFirst()
                .orElseThrow(() -> new IOException(
                        "all temporary directories (%s) are read-only or mounted noexec; set TMPDIR to a writable directory that allows execution"
                                .formatted(String.join(", ", candidates))));
    }

    /** Whether a file can be written there and then executed. */
    public static boolean isUsable(Path directory) {
        try {
            Path file = Files.createTempFile(
                    directory,
                    ".holdfast-",
                    "",
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            boolean executable = Files.isExecutable(file);
            Files.delete(file);
            return executable;
        } catch (IOException e) {
            return false;
        }
    }
}
