package holdfast.fix;

import java.util.List;

/** Thrown when a proposed plan cannot be created. */
final class PlanException extends Exception {
    private static final long serialVersionUID = 1L;
    private final transient RefusalReason reason;

    /** Why a plan cannot be created, and what to do about it. */
    record RefusalReason(String why, List<String> instead) {
        RefusalReason {
            instead = List.copyOf(instead);
        }
    }

    PlanException(String why, String... instead) {
        super(why);
        reason = new RefusalReason(why, List.of(instead));
    }

    RefusalReason reason() {
        return reason;
    }
}
