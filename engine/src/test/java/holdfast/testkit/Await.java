package holdfast.testkit;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for a condition. The timeout only ends a hung test and is far longer than a busy machine needs. */
public final class Await {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Duration PAUSE = Duration.ofMillis(200);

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

    /** For a condition that takes minutes to come true, or that starts a program. */
    public static void within(Duration limit, String what, BooleanSupplier condition) {
        long end = System.nanoTime() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                throw new AssertionError("Timed out waiting until " + what);
            }
            LockSupport.parkNanos(PAUSE.toNanos());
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
