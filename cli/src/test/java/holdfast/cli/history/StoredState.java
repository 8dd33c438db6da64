package holdfast.cli.history;

import holdfast.base.text.Digests;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** State directories that earlier releases wrote. */
final class StoredState {

    private StoredState() {}

    /** Unpacks an archive from the resource directory {@code stored}. */
    static void unpack(String name, Path directory) throws IOException {
        try (InputStream in = Objects.requireNonNull(StoredState.class.getResourceAsStream("/stored/" + name));
                ZipInputStream zip = new ZipInputStream(in)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.write(file, zip.readAllBytes());
            }
        }
        // The chain head identifies the history by its path, which is different here.
        Path history = directory.resolve("history.db");
        Path heads = directory.resolve("history-heads");
        try (Stream<Path> all = Files.list(heads)) {
            Path head = all.findFirst().orElseThrow();
            Files.writeString(
                    heads.resolve(Digests.sha256(history.toString()).substring(0, 16)),
                    Files.readString(head).replaceFirst("/\\S+\n", history + "\n"));
            Files.delete(head);
        }
    }
}
