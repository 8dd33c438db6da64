package holdfast.output.store;

import java.time.Instant;
import java.util.List;

/**
 * A round of shards that was never completed.
 *
 * @param began the start time of its first shard
 * @param present the stored shards
 */
public record IncompleteRound(ShardRound round, Instant began, List<Integer> present) {

    public IncompleteRound {
        present = List.copyOf(present);
    }
}
