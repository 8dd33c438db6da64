package holdfast.cli.console;

import holdfast.base.text.AtomicFile;
import holdfast.base.text.Digests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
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
            AtomicFile.replace(
                    file,
                    written ->
                            Files.write(written, known.subList(Math.max(0, known.size() - MAX_ENTRIES), known.size())));
        } catch (IOException | UsageError e) {
            return true;
        }
        return true;
    }

    private static String digest(String notice) {
        return Digests.sha256(notice).substring(0, 16);
    }
}
