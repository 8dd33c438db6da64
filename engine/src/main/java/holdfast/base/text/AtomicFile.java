package holdfast.base.text;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Replaces a file so that a reader sees either its old or its new content. */
public final class AtomicFile {

    /** Fills a temporary file, which only its owner can read. */
    public interface Content {
        void to(Path temporary) throws IOException;
    }

    private AtomicFile() {}

    public static void replace(Path file, Content content) throws IOException {
        Path temporary = Files.createTempFile(file.toAbsolutePath().getParent(), ".holdfast-", ".tmp");
        try {
            content.to(temporary);
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }
}
