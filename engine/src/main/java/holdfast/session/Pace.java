package holdfast.session;

import java.time.Duration;
import java.util.Arrays;

/**
 * How many logins may be under way at once. They are what a scan costs this machine; when they take long, or twice as long as they
 * did at their best, it has no more to give, or something on the way has not, and fewer are begun.
 */
final class Pace {

    private static final int FEWEST = 8;
    private static final int MOST = 200;

    /** As many as the largest cluster has members: a question about one does not wait. */
    private static final int FIRST = 32;

    private static final double LONG = Duration.ofSeconds(2).toNanos();

    /** So many logins are looked at together, since nodes differ. */
    private static final int WINDOW = 16;

    private final long[] latest = new long[WINDOW];
    private int count;
    private double best = Double.MAX_VALUE;
    private double limit = FIRST;

    int limit() {
        return (int) limit;
    }

    /**
     * A login has ended.
     *
     * @param nanos from its begin to its end
     * @param isFull whether as many were under way as may be: nothing else shows that more would do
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
            // So few are not what makes them slow: these nodes are farther away than those before.
            best = usual;
        } else if (isFull) {
            limit = Math.min(MOST, limit * 1.5);
        }
    }
}
