package holdfast.run;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * How many members of one cluster may ask a server that they share at the same time: a few at first, one more for each that was
 * answered quickly, one fewer for each that was not.
 */
final class ClusterLimit {

    /** Never fewer: a server that is down is waited for once in each wave. */
    static final int FEW = 5;

    /** Twice as many may follow, and are still answered long before they give up. */
    static final Duration QUICK = Duration.ofSeconds(5);

    private final LongSupplier clock;
    private int limit = FEW;
    private int asking;

    /** @param clock in nanoseconds */
    ClusterLimit(LongSupplier clock) {
        this.clock = clock;
    }

    /** One member's right to ask. */
    final class Permit implements AutoCloseable {
        private final long begun = clock.getAsLong();

        private Permit() {}

        @Override
        public void close() {
            synchronized (ClusterLimit.this) {
                asking--;
                limit = clock.getAsLong() - begun < QUICK.toNanos() ? limit + 1 : Math.max(FEW, limit - 1);
                ClusterLimit.this.notifyAll();
            }
        }
    }

    synchronized Permit acquire() throws InterruptedException {
        while (!hasRoom()) {
            wait();
        }
        asking++;
        return new Permit();
    }

    synchronized boolean hasRoom() {
        return asking < limit;
    }
}
