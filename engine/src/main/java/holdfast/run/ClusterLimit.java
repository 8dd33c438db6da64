package holdfast.run;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * How many members of one cluster may ask a server that they share at the same time: a few at first, one more for each that was
 * answered quickly, one fewer for each that was not. Where it answers none of a few, their number is not the reason, and the rest
 * wait for it together.
 */
final class ClusterLimit {

    /** Never fewer. */
    static final int FEW = 5;

    /** Twice as many may follow, and are still answered long before they give up. */
    static final Duration QUICK = Duration.ofSeconds(5);

    /** After so long a member gives up (stored-backups.pl). */
    static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final LongSupplier clock;
    private int limit = FEW;
    private int asking;
    private int timeoutsInARow;

    /** @param clock in nanoseconds */
    ClusterLimit(LongSupplier clock) {
        this.clock = clock;
    }

    /** One member's right to ask. */
    final class Permit implements AutoCloseable {
        private final long begun = clock.getAsLong();
        private final boolean isAmongFew = limit == FEW;

        private Permit() {}

        @Override
        public void close() {
            synchronized (ClusterLimit.this) {
                asking--;
                long nanos = clock.getAsLong() - begun;
                // Among more than a few it may have been their number.
                timeoutsInARow = nanos >= TIMEOUT.toNanos() && isAmongFew ? timeoutsInARow + 1 : 0;
                limit = nanos < QUICK.toNanos() ? limit + 1 : Math.max(FEW, limit - 1);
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
        return asking < limit || timeoutsInARow >= FEW;
    }
}
