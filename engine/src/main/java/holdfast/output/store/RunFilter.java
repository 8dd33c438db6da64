package holdfast.output.store;

import holdfast.audit.result.Series;
import java.util.Optional;

/**
 * Selects runs from the history.
 *
 * @param series only runs of this series
 * @param command only runs of this command
 * @param before only runs stored before the run with this id
 * @param limit the maximum number of runs; the newest are returned
 */
public record RunFilter(Optional<Series> series, Optional<String> command, Optional<String> before, int limit) {

    /** Selects all runs. */
    public static final RunFilter ALL =
            new RunFilter(Optional.empty(), Optional.empty(), Optional.empty(), Integer.MAX_VALUE);

    /**
     * Validates the filter.
     *
     * @throws IllegalArgumentException if the limit is less than 1
     */
    public RunFilter {
        if (limit < 1) {
            throw new IllegalArgumentException("the limit must be at least 1");
        }
    }

    /** Returns a copy limited to one series. */
    public RunFilter ofSeries(Series wanted) {
        return new RunFilter(Optional.of(wanted), command, before, limit);
    }

    /** Returns a copy limited to one command. */
    public RunFilter ofCommand(String wanted) {
        return new RunFilter(series, Optional.of(wanted), before, limit);
    }

    /** Returns a copy limited to runs stored before this run. */
    public RunFilter before(String run) {
        return new RunFilter(series, command, Optional.of(run), limit);
    }

    /** Returns a copy limited to the newest runs. */
    public RunFilter newest(int count) {
        return new RunFilter(series, command, before, count);
    }
}
