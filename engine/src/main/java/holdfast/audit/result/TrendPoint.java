package holdfast.audit.result;

import java.time.Instant;

/**
 * One run in a trend.
 *
 * @param run the run id
 * @param at the start time
 * @param counts the finding counts
 */
public record TrendPoint(String run, Instant at, Counts counts) {}
