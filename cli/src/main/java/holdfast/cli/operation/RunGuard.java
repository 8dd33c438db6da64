package holdfast.cli.operation;

import holdfast.base.text.Reasons;
import holdfast.cli.console.Environment;
import holdfast.cli.console.UsageError;
import holdfast.cli.history.RunLock;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Keeps two processes on this machine from working on the same run, which the nodes' locks would admit. */
public final class RunGuard implements AutoCloseable {

    private final RunLock lock;
    private boolean isAcquired;

    private RunGuard(RunLock lock) {
        this.lock = lock;
    }

    public static RunGuard of(Environment environment, String origin) {
        return new RunGuard(RunLock.of(environment, origin));
    }

    public void acquire() {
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
