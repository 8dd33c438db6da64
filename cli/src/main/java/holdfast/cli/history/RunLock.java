package holdfast.cli.history;

import holdfast.cli.console.Environment;
import holdfast.operation.journal.JournalException;
import holdfast.operation.journal.RecordedRun;
import holdfast.operation.maintenance.RecordedMaintenance;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The file lock of the process that works on a run. The system releases it when the process dies.
 *
 * <p>Each run has two bytes of the file. The first excludes other processes. The second is for readers, which
 * can test a lock only by taking it, and would otherwise make a concurrent resume fail.
 *
 * @param origin the run's ID; for a maintenance, that of the run that began it
 */
public record RunLock(Path file, String origin) {

    private static final long FOR_READERS = 1L << 32;

    /** Closing any channel of a file releases all locks of the process on it, so a holder must not open another. */
    private static final Map<RunLock, FileChannel> HELD = new HashMap<>();

    public static RunLock of(Environment environment, String origin) {
        return new RunLock(environment.state().resolve("maintenance.lock"), origin);
    }

    /** Returns the maintenances among these runs, of which those with a held lock are running. */
    public static List<RecordedMaintenance> maintenances(
            Environment environment, List<RecordedRun.Summary> recorded, Consumer<JournalException> broken)
            throws JournalException {
        return RecordedMaintenance.all(
                environment.runs(), recorded, origin -> of(environment, origin).isHeld(), broken);
    }

    /** Returns false if the lock is held already. */
    public boolean acquire() throws IOException {
        synchronized (HELD) {
            if (HELD.containsKey(this)) {
                return false;
            }
            Files.createDirectories(
                    file.getParent(),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            try {
                if (channel.tryLock(position(), 1, false) == null) {
                    return false;
                }
                // This waits only for readers, which release the byte at once.
                channel.lock(FOR_READERS + position(), 1, false);
                HELD.put(this, channel);
                return true;
            } finally {
                if (!HELD.containsKey(this)) {
                    channel.close();
                }
            }
        }
    }

    public void release() throws IOException {
        synchronized (HELD) {
            FileChannel channel = HELD.remove(this);
            if (channel != null) {
                channel.close();
            }
        }
    }

    public boolean isHeld() {
        synchronized (HELD) {
            if (HELD.keySet().stream().anyMatch(held -> held.file.equals(file))) {
                return HELD.containsKey(this);
            }
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
                return channel.tryLock(FOR_READERS + position(), 1, true) == null;
            } catch (IOException e) {
                // No run can be in progress with a file that is missing or cannot be locked.
                return false;
            }
        }
    }

    private long position() {
        return Integer.toUnsignedLong(origin.hashCode());
    }
}
