package holdfast.remote.node.ssh;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A deadline that is paused while the user is being prompted. */
final class PausableDeadline {

    private final long limit;
    private long start = System.nanoTime();
    private long paused;
    private long pauseStart;
    private int pauses;

    PausableDeadline(Duration limit) {
        this.limit = limit.toNanos();
    }

    /** Runs a task that may wait for the user. */
    <T> T pausedWhile(Callable<T> work) throws Exception {
        pause();
        try {
            return work.call();
        } finally {
            resume();
        }
    }

    private synchronized void pause() {
        if (pauses++ == 0) {
            pauseStart = System.nanoTime();
        }
    }

    private synchronized void resume() {
        if (--pauses == 0) {
            paused += System.nanoTime() - pauseStart;
        }
    }

    synchronized void restart() {
        start = System.nanoTime();
        paused = 0;
    }

    /** The remaining time, never negative. */
    synchronized Duration left() {
        long now = System.nanoTime();
        long waiting = pauses > 0 ? now - pauseStart : 0;
        return Duration.ofNanos(Math.max(0, limit - (now - start - paused - waiting)));
    }

    /** Waits for a result. Unlike MINA's own wait methods, this is interruptible. */
    <T> T await(CompletableFuture<T> future) throws InterruptedException, ExecutionException, TimeoutException {
        while (true) {
            long nanos = left().toNanos();
            if (nanos <= 0) {
                if (future.isDone()) {
                    return future.get();
                }
                throw new TimeoutException();
            }
            try {
                return future.get(nanos, TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                // The deadline may have been paused in the meantime.
            }
        }
    }
}
