package holdfast.audit.scan;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Holds data that may be needed again before a scan ends. Small amounts stay in memory. For a large fleet, the rest
 * goes to an unlinked file, which others cannot open and which disappears with the process. If that file cannot be
 * written, everything stays in memory.
 */
final class Spool implements AutoCloseable {

    /** Enough for more than a hundred nodes. */
    private static final int IN_MEMORY = 2 * 1024 * 1024;

    private final Path directory;
    private long room;
    private @Nullable RandomAccessFile file;
    private long end;

    /** Creates a spool in the temporary directory. */
    Spool() {
        this(
                Path.of(Optional.ofNullable(System.getenv("TMPDIR"))
                        .filter(name -> !name.isEmpty())
                        .orElseGet(() -> System.getProperty("java.io.tmpdir"))),
                IN_MEMORY);
    }

    /**
     * Creates a spool in a directory.
     *
     * @param room the number of bytes to hold in memory
     */
    Spool(Path directory, long room) {
        this.directory = directory;
        this.room = room;
    }

    /** A handle to stored data. */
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
                // Not a channel, which an interrupt of one thread would close for all.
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
        // A canceled collection may still deliver its data.
        room = Long.MAX_VALUE;
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            // The content is no longer needed.
        }
    }
}
