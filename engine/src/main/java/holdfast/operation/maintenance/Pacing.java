package holdfast.operation.maintenance;

import java.time.Instant;

/** The passage of time between two polls. */
public interface Pacing {

    Instant now();

    /**
     * Waits for one polling interval.
     *
     * @throws InterruptedException if the run was interrupted, before or during the wait
     */
    void pause() throws InterruptedException;

    /** Like {@link #pause}, at the beginning of a wait, when most conditions are about to hold. */
    default void pauseBriefly() throws InterruptedException {
        pause();
    }

    /** Throws if the run was interrupted. */
    void checkInterrupt() throws InterruptedException;
}
