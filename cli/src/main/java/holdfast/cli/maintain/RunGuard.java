package holdfast.cli.maintain;

import holdfast.base.text.Reasons;
import holdfast.cli.console.Environment;
import holdfast.cli.console.UsageError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;

/** Keeps two processes on this machine from working on the same maintenance, which the cluster's lock would admit. */
final class RunGuard implements AutoCloseable {

    private final Path file;
    private final String origin;
    private @Nullable FileChannel channel;

    private RunGuard(Path file, String origin) {
        this.file = file;
        this.origin = origin;
    }

    static RunGuard of(Environment environment, String origin) {
        return new RunGuard(environment.state().resolve("maintenance.lock"), origin);
    }

    /** Each maintenance locks one byte of the file. The system releases it when the process dies. */
    void acquire() {
        if (channel != null) {
            return;
        }
        try {
            Files.createDirectories(
                    file.getParent(),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (channel.tryLock(Integer.toUnsignedLong(origin.hashCode()), 1, false) == null) {
                throw new UsageError("run %s is still in progress on this machine; wait for it, or interrupt it first"
                        .formatted(origin));
            }
        } catch (IOException e) {
            throw new UsageError("cannot lock %s: %s".formatted(file, Reasons.of(e)));
        }
    }

    @Override
    public void close() {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
