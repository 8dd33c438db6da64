package holdfast.cli;

/**
 * Keeps the process about as small as what it holds. The serial collector lets the heap grow to its limit before it looks at what is
 * old, and each connection that waits a second for its node is old; it has no option for a soft limit.
 */
final class HeapTrimmer {

    /** A small scan never gets there. */
    private static final long LEAST = 56L << 20;

    /** The young generation, and enough garbage for a collection to be worth its time. */
    private static final long SLACK = 28L << 20;

    private static final long PAUSE_MILLIS = 200;

    private HeapTrimmer() {}

    static void start() {
        Thread.ofPlatform().daemon().name("heap-trimmer").start(HeapTrimmer::watch);
    }

    private static void watch() {
        try {
            long limit = LEAST;
            while (true) {
                Thread.sleep(PAUSE_MILLIS);
                if (used() > limit) {
                    System.gc();
                    long live = used();
                    // A collection takes as long as there is something alive.
                    limit = Math.max(LEAST, live + live / 8 + SLACK);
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
