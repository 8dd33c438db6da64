package holdfast.cli.console;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Runs an action if the process is terminated, for example by Ctrl-C, while work is in progress. Closing removes the
 * hook, so that a normal exit is not reported as an interruption and does not wait for finished work.
 */
public final class OnInterrupt implements AutoCloseable {

    private final CountDownLatch over = new CountDownLatch(1);
    private final Thread hook;
    private volatile boolean begun;

    /**
     * Installs the shutdown hook.
     *
     * @param react runs immediately
     * @param patience how long shutdown waits for this object to be closed
     * @param givingUp runs if it is not closed in time
     */
    public OnInterrupt(Runnable react, Duration patience, Runnable givingUp) {
        hook = new Thread(
                () -> {
                    begun = true;
                    react.run();
                    try {
                        if (!over.await(patience.toMillis(), TimeUnit.MILLISECONDS)) {
                            givingUp.run();
                        }
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                },
                "interrupted");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Prints a message on termination, without waiting for anything. */
    public static OnInterrupt saying(Runnable words) {
        return new OnInterrupt(words, Duration.ZERO, () -> {});
    }

    /** Whether the process is shutting down and waiting for this object to be closed. */
    public boolean begun() {
        return begun;
    }

    /**
     * Marks the work as finished. Idempotent.
     *
     * @return whether the process is already shutting down
     */
    public boolean ended() {
        over.countDown();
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
