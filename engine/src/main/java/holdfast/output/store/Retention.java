package holdfast.output.store;

import java.time.Instant;

/**
 * Which runs pruning retains. It always retains approved runs and the newest run of each series and command, which the
 * next run is compared with.
 */
public sealed interface Retention {

    /** Returns the description that is stored in the pruning entry. */
    String description();

    /**
     * Retains runs that started at or after a given time.
     *
     * @param since the earliest start time to retain
     */
    record Since(Instant since) implements Retention {
        @Override
        public String description() {
            return "what began at %s or later".formatted(since);
        }
    }

    /**
     * Retains the newest runs of each series and command.
     *
     * @param count the number of runs, at least 1
     */
    record Last(int count) implements Retention {
        /**
         * Validates the count.
         *
         * @throws IllegalArgumentException if it is less than 1
         */
        public Last {
            if (count < 1) {
                throw new IllegalArgumentException("at least one run must be retained");
            }
        }

        @Override
        public String description() {
            return "the last %d of each series".formatted(count);
        }
    }
}
