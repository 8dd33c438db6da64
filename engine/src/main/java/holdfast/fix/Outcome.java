package holdfast.fix;

import holdfast.journal.Entry;

/**
 * The result for one target.
 *
 * @param plan the planned change
 * @param state the final state
 * @param message one sentence
 */
public record Outcome(TargetPlan plan, Entry.State state, String message) {

    /** Whether it counts against {@code --max-fail}. */
    public boolean failed() {
        return switch (state) {
            case APPLIED, UNCHANGED, NOT_TOUCHED -> false;
            case ROLLED_BACK, UNCONFIRMED, REFUSED -> true;
        };
    }
}
