package holdfast.cli.maintain;

import holdfast.base.text.Reasons;
import holdfast.cli.console.Environment;
import holdfast.cli.console.UsageError;
import holdfast.cli.history.MaintenanceLock;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Keeps two processes on this machine from working on the same maintenance, which the cluster's lock would admit. */
final class RunGuard implements AutoCloseable {

    private final MaintenanceLock lock;
    private boolean isAcquired;

    private RunGuard(MaintenanceLock lock) {
        this.lock = lock;
    }

    static RunGuard of(Environment environment, String origin) {
        return new RunGuard(MaintenanceLock.of(environment, origin));
    }

    void acquire() {
        try {
            isAcquired = isAcquired || lock.acquire();
            if (!isAcquired) {
                throw new UsageError("run %s is still in progress on this machine; wait for it, or interrupt it first"
                        .formatted(lock.origin()));
            }
        } catch (IOException e) {
            throw new UsageError("cannot lock %s: %s".formatted(lock.file(), Reasons.of(e)));
        }
    }

    @Override
    public void close() {
        try {
            if (isAcquired) {
                lock.release();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
