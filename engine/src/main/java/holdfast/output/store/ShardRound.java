package holdfast.output.store;

import holdfast.audit.result.Series;
import java.time.Duration;

/**
 * The shards that together form one run.
 *
 * @param series the series of the run
 * @param name a name unique to these shards; empty to group shards by time
 * @param shards the number of shards
 */
public record ShardRound(Series series, String name, int shards) {

    /** How long an unnamed round stays open: longer than the shards of a nightly run take, but much less than a day. */
    private static final Duration UNNAMED_LIFETIME = Duration.ofHours(6);

    /** How long a named round stays open, which leaves time to repeat a failed shard. */
    private static final Duration NAMED_LIFETIME = Duration.ofDays(30);

    Duration lifetime() {
        return name.isEmpty() ? UNNAMED_LIFETIME : NAMED_LIFETIME;
    }
}
