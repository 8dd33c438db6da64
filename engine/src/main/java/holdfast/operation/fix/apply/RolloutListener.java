package holdfast.operation.fix.apply;

import java.time.Duration;

/** Receives the progress of each target. Called from multiple threads. */
public interface RolloutListener {

    /** Called when a target starts a step. */
    void step(String target, String step);

    /** Called when the rollback timer on the node is armed, with the time until it fires. */
    void armed(String target, Duration left);

    /** Called when the timer has been stopped or has fired. */
    void disarmed(String target);

    /** Called with a message to show to the operator immediately. */
    void note(String target, String sentence);

    /** Ignores all progress. */
    RolloutListener NONE = new RolloutListener() {
        @Override
        public void step(String target, String step) {}

        @Override
        public void armed(String target, Duration left) {}

        @Override
        public void disarmed(String target) {}

        @Override
        public void note(String target, String sentence) {}
    };
}
