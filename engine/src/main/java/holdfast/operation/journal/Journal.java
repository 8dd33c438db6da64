package holdfast.operation.journal;

import holdfast.base.text.Digests;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The journal of a run in progress. Thread-safe. When {@link #add} returns, the line is on disk and the action it
 * records may proceed.
 */
public final class Journal implements AutoCloseable {

    /** The maximum size in bytes. A larger journal could not be read back, so its run could not be undone. */
    static final int LIMIT = 64 << 20;

    private final ReentrantLock lock = new ReentrantLock();
    private final String run;
    private final Path file;
    private FileChannel channel;
    private String previous = LineCodec.INITIAL_DIGEST;
    private long length;
    private boolean broken;

    Journal(String run, Path file, FileChannel channel) {
        this.run = run;
        this.file = file;
        this.channel = channel;
    }

    /** Returns the run id. */
    public String run() {
        return run;
    }

    /** Returns the journal's path, for display. */
    public Path file() {
        return file;
    }

    /**
     * Appends a line and syncs it to disk. A thread interrupt is preserved and does not damage the journal.
     *
     * @throws JournalException if the line could not be written, in which case the action must not proceed
     * @throws IllegalArgumentException for an {@link Entry.Other}
     */
    public void add(Entry entry) throws JournalException {
        lock.lock();
        try {
            if (broken) {
                throw new JournalException("cannot append to the journal %s because an earlier write failed", file);
            }
            byte[] line = LineCodec.write(entry, previous);
            if (length + line.length + 1 > LIMIT) {
                throw new JournalException(
                        "the journal %s would exceed 64 MiB; select fewer nodes with --limit and run again", file);
            }
            byte[] text = Arrays.copyOf(line, line.length + 1);
            text[line.length] = '\n';
            write(text);
            length += text.length;
            previous = Digests.sha256(line);
        } finally {
            lock.unlock();
        }
    }

    private void write(byte[] text) throws JournalException {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    ByteBuffer buffer = ByteBuffer.wrap(text);
                    while (buffer.hasRemaining()) {
                        channel.write(buffer);
                    }
                    channel.force(false);
                    return;
                } catch (ClosedByInterruptException e) {
                    // Java closes the channel when the thread is interrupted, but the line must still be written.
                    interrupted |= Thread.interrupted();
                    channel = FileChannel.open(
                            file, StandardOpenOption.WRITE, StandardOpenOption.APPEND, LinkOption.NOFOLLOW_LINKS);
                    channel.truncate(length);
                }
            }
        } catch (IOException e) {
            broken = true;
            cutTornLine();
            throw JournalErrors.of(e, "write", file);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void cutTornLine() {
        try {
            channel.truncate(length);
        } catch (IOException e) {
            // Readers tolerate an incomplete last line.
        }
    }

    /** Closes the file. No more entries can be added. */
    @Override
    public void close() throws JournalException {
        lock.lock();
        try {
            broken = true;
            channel.close();
        } catch (IOException e) {
            throw JournalErrors.of(e, "close", file);
        } finally {
            lock.unlock();
        }
    }
}
