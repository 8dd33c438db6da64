package holdfast.cli.console;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** Tracks the notes that this user has already seen, by digest. */
final class SeenNotes {

    private static final int MAX_ENTRIES = 500;

    private SeenNotes() {}

    /** Marks a note as seen and returns whether it is new. If the state cannot be saved, every note is new. */
    static boolean add(Environment environment, String notice) {
        try {
            String digest = digest(notice);
            Path file = environment.state().resolve("notes");
            List<String> known = new ArrayList<>(Files.exists(file) ? Files.readAllLines(file) : List.of());
            if (known.contains(digest)) {
                return false;
            }
            known.add(digest);
            Files.createDirectories(
                    file.getParent(),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            Path written = Files.createTempFile(file.getParent(), "notes", ".new");
            Files.write(written, known.subList(Math.max(0, known.size() - MAX_ENTRIES), known.size()));
            Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException | UsageError e) {
            return true;
        }
        return true;
    }

    private static String digest(String notice) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(notice.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(digest, 0, 8);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is required on every Java platform", e);
        }
    }
}
