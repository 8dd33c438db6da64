package holdfast.store;

import java.util.Optional;

/**
 * Selects runs from the history.
 *
 * @param series only runs of this series
 * @param command only runs of this command
 * @param before only runs stored before the run with this id
 * @param limit the maximum number of runs; the newest are returned
 */
public record Filter(Optional<String> series, Optional<String> command, Optional<String> before, int limit) {

    /** Selects all runs. */
    public static final Filter ALL =
            new Filter(Optional.empty(), Optional.empty(), Optional.empty(), Integer.MAX_VALUE);

    /**
     * Validates the filter.
     *
     * @throws IllegalArgumentException if the limit is less than 1
     */
    public Filter {
        if (limit < 1) {
            throw new IllegalArgumentException("the limit must be at least 1");
        }
    }

    /** Returns a copy limited to one series. */
    public Filter ofSeries(String wanted) {
        return new Filter(Optional.of(wanted), command, before, limit);
    }

    /** Returns a copy limited to one command. */
    public Filter ofCommand(String wanted) {
        return new Filter(series, Optional.of(wanted), before, limit);
    }

    /** Returns a copy limited to runs stored before this run. */
    public Filter before(String run) {
        return new Filter(series, command, Optional.of(run), limit);
    }

    /** Returns a copy limited to the newest runs. */
    public Filter newest(int count) {
        return new Filter(series, command, before, count);
    }
}
