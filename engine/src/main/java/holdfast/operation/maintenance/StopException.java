package holdfast.operation.maintenance;

import java.util.List;

/** A step cannot be completed. The message says why and what to do. */
final class StopException extends Exception {

    private static final long serialVersionUID = 1L;

    StopException(String reason) {
        super(reason);
    }

    static void throwIfAny(List<String> reasons) throws StopException {
        if (!reasons.isEmpty()) {
            throw new StopException(String.join("\n", reasons));
        }
    }
}
