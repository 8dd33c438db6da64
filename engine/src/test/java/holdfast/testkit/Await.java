package holdfast.testkit;

import java.time.Duration;
import java.util.concurrent.Callable;

/** Waits for a condition. The limit only ends a test that would hang, and is far above what a busy machine needs. */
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

    /** A zombie counts as ended: in a container, nothing may reap it. */
    public static void processEnded(String pid) throws Exception {
        long id = Long.parseLong(pid.strip());
        until(
                "process " + id + " has ended",
                () -> ProcessHandle.of(id)
                        .flatMap(process -> process.info().command())
                        .isEmpty());
    }
}
