package holdfast.operation.fix.plan;

import holdfast.operation.journal.Entry;
import holdfast.remote.remedy.Lockout;
import java.util.List;
import java.util.Optional;

/**
 * The result for one target.
 *
 * @param plan the planned change
 * @param state the final state
 * @param message one sentence
 * @param causes after a rollback, the ids of the checks whose fixes caused it; empty if that is not known
 * @param lostAccess what no longer works although the change was rolled back
 * @param isUnflushed whether a revocation was confirmed although it could not be written to disk
 */
public record Outcome(
        TargetPlan plan,
        Entry.State state,
        String message,
        List<String> causes,
        Optional<LostAccess> lostAccess,
        boolean isUnflushed) {

    /**
     * Logins or the API that worked before a change, and do not work after its rollback.
     *
     * @param losses a sentence for each
     * @param repair the steps for the node's console
     */
    public record LostAccess(List<String> losses, List<String> repair) {}

    public Outcome {
        causes = List.copyOf(causes);
    }

    public Outcome(TargetPlan plan, Entry.State state, String message) {
        this(plan, state, message, List.of());
    }

    public Outcome(TargetPlan plan, Entry.State state, String message, List<String> causes) {
        this(plan, state, message, causes, Optional.empty(), false);
    }

    public static Outcome unflushed(TargetPlan plan, String message) {
        return new Outcome(plan, Entry.State.APPLIED, message, List.of(), Optional.empty(), true);
    }

    /** Returns the outcome of a rollback that has not restored the access. */
    public Outcome losing(LostAccess access) {
        return new Outcome(plan, Entry.State.UNCONFIRMED, message, List.of(), Optional.of(access), false);
    }

    /** Returns the message for journals and reports, which starts with a lost access and its repair. */
    public String fullMessage() {
        return lostAccess
                .map(access -> "after the rollback, %s; on the console, %s; reason for the rollback: %s"
                        .formatted(String.join("; ", access.losses()), String.join("; ", access.repair()), message))
                .orElse(message);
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

    /** Whether the target now has the planned state, with or without a change. */
    public boolean isDone() {
        return state == Entry.State.APPLIED || state == Entry.State.UNCHANGED;
    }

    /** Whether it counts against {@code --max-fail}. */
    public boolean failed() {
        return switch (state) {
            case APPLIED, UNCHANGED, NOT_TOUCHED -> false;
            case ROLLED_BACK, UNCONFIRMED, REFUSED -> true;
        };
    }
}
