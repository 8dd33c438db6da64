package holdfast.run;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Bytes that may be needed again before a scan ends. The first few stay in memory; a large fleet's go into a file without a name,
 * which nobody else can open and which is gone with the process. Where that cannot be written they stay in memory, too.
 */
final class Spool implements AutoCloseable {

    /** Enough for a hundred nodes and more. */
    private static final int IN_MEMORY = 2 * 1024 * 1024;

    private final Path directory;
    private long room;
    private @Nullable RandomAccessFile file;
    private long end;

    /** One among the temporary files. */
    Spool() {
        this(
                Path.of(Optional.ofNullable(System.getenv("TMPDIR"))
                        .filter(name -> !name.isEmpty())
                        .orElseGet(() -> System.getProperty("java.io.tmpdir"))),
                IN_MEMORY);
    }

    /** @param room how many bytes stay in memory */
    Spool(Path directory, long room) {
        this.directory = directory;
        this.room = room;
    }

    /** What was put there. */
    interface Entry {
        byte[] read() throws IOException;
    }

    synchronized Entry put(byte[] bytes) {
        if (bytes.length > room) {
            try {
                return written(bytes);
            } catch (IOException e) {
                room = Long.MAX_VALUE;
            }
        }
        room -= bytes.length;
        return () -> bytes;
    }

    private Entry written(byte[] bytes) throws IOException {
        if (file == null) {
            Path name = Files.createTempFile(directory, "holdfast-", ".spool");
            try {
                // Not a channel: one thread's interrupt would close that for all.
                file = new RandomAccessFile(name.toFile(), "rw");
            } finally {
                Files.delete(name);
            }
        }
        RandomAccessFile open = file;
        long start = end;
        int length = bytes.length;
        open.seek(start);
        open.write(bytes);
        end += length;
        return () -> read(open, start, length);
    }

    private synchronized byte[] read(RandomAccessFile open, long start, int length) throws IOException {
        byte[] bytes = new byte[length];
        open.seek(start);
        open.readFully(bytes);
        return bytes;
    }

    @Override
    public synchronized void close() {
        // A visit that was given up may still come.
        room = Long.MAX_VALUE;
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            // Nothing in it is needed any more.
        }
    }
}
