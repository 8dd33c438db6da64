package holdfast.cli;

/**
 * Keeps the heap close to the size of the live data. The serial collector has no soft limit and lets the heap grow to
 * its maximum before it collects the old generation, where every connection that waits a second for its node ends up.
 */
final class HeapTrimmer {

    /** Small scans never reach this threshold. */
    private static final long MIN_THRESHOLD = 56L << 20;

    /** Room for the young generation, plus enough garbage to make a collection worthwhile. */
    private static final long SLACK = 28L << 20;

    private static final long PAUSE_MILLIS = 200;

    private HeapTrimmer() {}

    static void start() {
        Thread.ofPlatform().daemon().name("heap-trimmer").start(HeapTrimmer::watch);
    }

    private static void watch() {
        try {
            long limit = MIN_THRESHOLD;
            while (true) {
                Thread.sleep(PAUSE_MILLIS);
                if (used() > limit) {
                    System.gc();
                    long live = used();
                    // The cost of a collection grows with the live data.
                    limit = Math.max(MIN_THRESHOLD, live + live / 8 + SLACK);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static long used() {
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
