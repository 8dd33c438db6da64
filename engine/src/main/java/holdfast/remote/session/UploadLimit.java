package holdfast.remote.session;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The limit on connections whose script has yet to arrive. A login is small, so its speed says nothing about the link's
 * bandwidth. But it is queued behind the scripts of other nodes, and times out if there are too many.
 */
final class UploadLimit {

    /** All pending scripts should arrive within this time, which is half the default connect timeout. */
    private static final Duration PERIOD = Duration.ofSeconds(5);

    /** 1 Mbit/s is assumed until the link has carried more. */
    private static final int BYTES_PER_SECOND = 125_000;

    /** Fewer connections would leave even a slow link idle during their logins. */
    private static final int MIN_LIMIT = 4;

    private final int assumed;
    private final Deque<Long> arrivals = new ArrayDeque<>();

    UploadLimit(int scriptBytes) {
        assumed = Math.max(MIN_LIMIT, (int) (PERIOD.toSeconds() * BYTES_PER_SECOND / Math.max(1, scriptBytes)));
    }

    void recordArrival(long nanos) {
        arrivals.add(nanos);
    }

    /** Returns how many scripts the link can carry in one period, as far as is known at this time. */
    int limit(long nanos) {
        while (!arrivals.isEmpty() && nanos - arrivals.getFirst() > PERIOD.toNanos()) {
            arrivals.removeFirst();
        }
        return Math.max(assumed, arrivals.size());
    }
}
