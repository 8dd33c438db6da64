package holdfast.cli.console;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Runs an action if the process is terminated, for example by Ctrl-C, while work is in progress. Closing removes the
 * hook, so that a normal exit is not reported as an interruption and does not wait for finished work.
 */
public final class OnInterrupt implements AutoCloseable {

    private final CountDownLatch finished = new CountDownLatch(1);
    private final Thread hook;
    private volatile boolean interrupted;

    /**
     * Installs the shutdown hook.
     *
     * @param onInterrupt runs immediately
     * @param gracePeriod how long shutdown waits for this object to be closed
     * @param onTimeout runs if it is not closed in time
     */
    public OnInterrupt(Runnable onInterrupt, Duration gracePeriod, Runnable onTimeout) {
        hook = new Thread(
                () -> {
                    interrupted = true;
                    onInterrupt.run();
                    try {
                        if (!finished.await(gracePeriod.toMillis(), TimeUnit.MILLISECONDS)) {
                            onTimeout.run();
                        }
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                },
                "interrupted");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Prints a message on termination, without waiting for anything. */
    public static OnInterrupt printing(Runnable message) {
        return new OnInterrupt(message, Duration.ZERO, () -> {});
    }

    /** Whether the process is shutting down and waiting for this object to be closed. */
    public boolean interrupted() {
        return interrupted;
    }

    /**
     * Marks the work as finished. Idempotent.
     *
     * @return whether the process is already shutting down
     */
    public boolean ended() {
        finished.countDown();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
            return false;
        } catch (IllegalStateException e) {
            return true;
        }
    }

    @Override
    public void close() {
        ended();
    }
}
