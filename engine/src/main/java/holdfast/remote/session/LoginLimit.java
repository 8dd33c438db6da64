package holdfast.remote.session;

import java.time.Duration;
import java.util.Arrays;

/**
 * The adaptive limit on concurrent logins, which dominate the cost of a scan on this machine. When logins are slow, or
 * take twice as long as at their best, this machine or the network is saturated and the limit is lowered.
 */
final class LoginLimit {

    private static final int MIN_LIMIT = 8;
    private static final int MAX_LIMIT = 200;

    /** The size of the largest cluster, so that querying a single cluster never waits. */
    private static final int INITIAL_LIMIT = 32;

    private static final double LONG = Duration.ofSeconds(2).toNanos();

    /** The number of logins per sample, since nodes vary. */
    private static final int WINDOW = 16;

    private final long[] latest = new long[WINDOW];
    private int count;
    private double best = Double.MAX_VALUE;
    private double limit = INITIAL_LIMIT;

    int limit() {
        return (int) limit;
    }

    /**
     * Records a completed login.
     *
     * @param nanos its duration
     * @param isFull whether the limit was reached; only then is there evidence for raising it
     */
    void recordLogin(long nanos, boolean isFull) {
        latest[count++] = nanos;
        if (count < WINDOW) {
            return;
        }
        count = 0;
        Arrays.sort(latest);
        double median = latest[WINDOW / 2];
        best = Math.min(best, median);
        boolean isSlow = median > 2 * best || median > LONG;
        if (isSlow && limit > MIN_LIMIT) {
            limit = Math.max(MIN_LIMIT, limit * 0.75);
        } else if (isSlow) {
            // So few logins cannot be the cause: these nodes are farther away than the earlier ones.
            best = median;
        } else if (isFull) {
            limit = Math.min(MAX_LIMIT, limit * 1.5);
        }
    }
}
