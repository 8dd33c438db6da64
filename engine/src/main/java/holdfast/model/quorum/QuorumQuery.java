package holdfast.model.quorum;

import java.util.Set;

/**
 * A quorum query for one cluster.
 *
 * @param without the IDs of the members that are about to be lost; empty for a status query
 * @param allPresent whether every configured vote must be present, so that rolling maintenance does not take a member
 *     down while the previous one is still offline
 * @param minMargin how many more votes the cluster must be able to lose; applies only if {@code without} is empty
 * @param minLinks how many links must remain where one is down; applies only if {@code without} is empty
 * @param requiresRejoin whether the faults of the members' next start count
 * @param maxSkewMillis the clock difference between members above which a note is added
 */
public record QuorumQuery(
        Set<Integer> without,
        boolean allPresent,
        int minMargin,
        int minLinks,
        boolean requiresRejoin,
        int maxSkewMillis) {
    /** Takes no member down, and requires nothing of the policy. */
    static final QuorumQuery STATUS_ONLY = new QuorumQuery(Set.of(), false, 0, 0, false, 0);

    public QuorumQuery {
        without = Set.copyOf(without);
    }
}
