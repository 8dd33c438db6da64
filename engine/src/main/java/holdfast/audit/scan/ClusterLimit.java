package holdfast.audit.scan;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Limits how many members of a cluster query a shared server concurrently. The limit starts low, rises by one for each
 * fast response and falls by one for each slow one. If the server times out even at the minimum, load is not the cause,
 * and the remaining members all query it at once.
 */
final class ClusterLimit {

    /** The minimum limit. */
    static final int MIN_LIMIT = 5;

    /** At this response time, twice as many queries would still finish well before the timeout. */
    static final Duration QUICK = Duration.ofSeconds(5);

    /** The timeout of a member's query (stored-backups.pl). */
    static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final LongSupplier clock;
    private int limit = MIN_LIMIT;
    private int active;
    private int timeoutsInARow;

    /**
     * Creates a limit.
     *
     * @param clock in nanoseconds
     */
    ClusterLimit(LongSupplier clock) {
        this.clock = clock;
    }

    /** A permit for one member's query. */
    final class Permit implements AutoCloseable {
        private final long begun = clock.getAsLong();
        private final boolean isAtMinimum = limit == MIN_LIMIT;

        private Permit() {}

        @Override
        public void close() {
            synchronized (ClusterLimit.this) {
                active--;
                long nanos = clock.getAsLong() - begun;
                // Above the minimum limit, load may have caused the timeout.
                timeoutsInARow = nanos >= TIMEOUT.toNanos() && isAtMinimum ? timeoutsInARow + 1 : 0;
                limit = nanos < QUICK.toNanos() ? limit + 1 : Math.max(MIN_LIMIT, limit - 1);
                ClusterLimit.this.notifyAll();
            }
        }
    }

    synchronized Permit acquire() throws InterruptedException {
        while (!hasRoom()) {
            wait();
        }
        active++;
        return new Permit();
    }

    synchronized boolean hasRoom() {
        return active < limit || timeoutsInARow >= MIN_LIMIT;
    }
}
