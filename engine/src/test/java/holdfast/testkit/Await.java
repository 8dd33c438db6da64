package holdfast.testkit;

import java.time.Duration;
import java.util.concurrent.Callable;

/** Waits for a condition. The timeout only ends a hung test and is far longer than a busy machine needs. */
public final class Await {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    private Await() {}

    public static void until(String what, Callable<Boolean> condition) throws Exception {
        long end = System.nanoTime() + LIMIT.toNanos();
        while (!condition.call()) {
            if (System.nanoTime() - end > 0) {
                throw new AssertionError("Timed out waiting until " + what);
            }
            Thread.sleep(10);
        }
    }

    /** A zombie counts as ended, because a container may have no process that reaps it. */
    public static void processEnded(String pid) throws Exception {
        long id = Long.parseLong(pid.strip());
        until(
                "process " + id + " has ended",
                () -> ProcessHandle.of(id)
                        .flatMap(process -> process.info().command())
                        .isEmpty());
    }
}
