package holdfast.operation.fix;

import holdfast.operation.journal.Entry;
import holdfast.remote.remedy.Lockout;
import java.util.List;

/**
 * The result for one target.
 *
 * @param plan the planned change
 * @param state the final state
 * @param message one sentence
 * @param causes after a rollback, the ids of the checks whose fixes caused it; empty if that is not known
 */
public record Outcome(TargetPlan plan, Entry.State state, String message, List<String> causes) {

    public Outcome {
        causes = List.copyOf(causes);
    }

    public Outcome(TargetPlan plan, Entry.State state, String message) {
        this(plan, state, message, List.of());
    }

    /** Returns the causes, or if they are not known, the checks whose fixes can affect logins. */
    public List<String> suspects() {
        return !causes.isEmpty()
                ? causes
                : plan.checks().stream()
                        .filter(check ->
                                check.guarded() && check.changes().stream().anyMatch(Lockout::isPossible))
                        .map(check -> check.check().id())
                        .distinct()
                        .toList();
    }

    /** Whether it counts against {@code --max-fail}. */
    public boolean failed() {
        return switch (state) {
            case APPLIED, UNCHANGED, NOT_TOUCHED -> false;
            case ROLLED_BACK, UNCONFIRMED, REFUSED -> true;
        };
    }
}
