package holdfast.audit.result;

import holdfast.base.text.Plural;
import java.time.Instant;

/**
 * One run in a trend.
 *
 * @param run the run id
 * @param at the start time
 * @param counts the finding counts
 * @param isFix whether the run is a fix, which ends with a scan
 */
public record TrendPoint(String run, Instant at, Counts counts, boolean isFix) {

    public TrendPoint(String run, Instant at, Counts counts) {
        this(run, at, counts, false);
    }

    /** Counts runs with results. No command counts a fix as a scan. */
    public static String count(long runs, long fixes) {
        return Plural.count(runs - fixes, "scan") + (fixes == 0 ? "" : " and " + Plural.count(fixes, "fix run"));
    }
}
