package holdfast.session;

import java.time.Duration;
import java.util.Arrays;

/**
 * The adaptive limit on concurrent logins, which dominate the cost of a scan on this machine. When logins are slow, or
 * take twice as long as at their best, this machine or the network is saturated and the limit is lowered.
 */
final class Pace {

    private static final int FEWEST = 8;
    private static final int MOST = 200;

    /** The size of the largest cluster, so that querying a single cluster never waits. */
    private static final int FIRST = 32;

    private static final double LONG = Duration.ofSeconds(2).toNanos();

    /** The number of logins per sample, since nodes vary. */
    private static final int WINDOW = 16;

    private final long[] latest = new long[WINDOW];
    private int count;
    private double best = Double.MAX_VALUE;
    private double limit = FIRST;

    int limit() {
        return (int) limit;
    }

    /**
     * Records a completed login.
     *
     * @param nanos its duration
     * @param isFull whether the limit was reached; only then is there evidence for raising it
     */
    void learn(long nanos, boolean isFull) {
        latest[count++] = nanos;
        if (count < WINDOW) {
            return;
        }
        count = 0;
        Arrays.sort(latest);
        double usual = latest[WINDOW / 2];
        best = Math.min(best, usual);
        boolean isSlow = usual > 2 * best || usual > LONG;
        if (isSlow && limit > FEWEST) {
            limit = Math.max(FEWEST, limit * 0.75);
        } else if (isSlow) {
            // So few logins cannot be the cause: these nodes are farther away than the earlier ones.
            best = usual;
        } else if (isFull) {
            limit = Math.min(MOST, limit * 1.5);
        }
    }
}
