package holdfast.output.store;

import java.util.List;
import java.util.Optional;

/**
 * The result of verifying the entire hash chain.
 *
 * @param runs the number of stored runs
 * @param findings the total number of findings in their reports
 * @param approvals the number of approvals
 * @param prunings the number of pruning entries
 * @param pruned the number of pruned runs
 * @param journals the number of this controller's journals that match the history
 * @param head the digest of the last entry; empty for an empty history
 * @param faults the integrity violations; empty if the history is intact
 * @param notes anomalies that are not violations
 */
public record Verification(
        int runs,
        long findings,
        int approvals,
        int prunings,
        int pruned,
        int journals,
        Optional<String> head,
        List<Fault> faults,
        List<String> notes) {

    public Verification {
        faults = List.copyOf(faults);
        notes = List.copyOf(notes);
    }

    /** Whether no violations were found. */
    public boolean intact() {
        return faults.isEmpty();
    }

    /**
     * An integrity violation.
     *
     * @param where the affected run or other entry
     * @param what one sentence that describes the problem
     */
    public record Fault(String where, String what) {}
}
