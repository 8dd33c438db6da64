package holdfast.operation.maintenance.run;

import java.util.List;

/** A step cannot be completed. The message says why and what to do. */
final class StopException extends Exception {

    private static final long serialVersionUID = 1L;

    private final String reason;

    StopException(String reason) {
        super(reason);
        this.reason = reason;
    }

    /** The advice says how to continue the run. */
    StopException(String reason, String advice) {
        super(reason + "\n" + advice);
        this.reason = reason;
    }

    /** The lines for a run that ends in spite of this stop. */
    List<String> withoutAdvice() {
        return reason.lines().toList();
    }

    static void throwIfAny(List<String> reasons) throws StopException {
        if (!reasons.isEmpty()) {
            throw new StopException(String.join("\n", reasons));
        }
    }
}
