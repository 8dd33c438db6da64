package holdfast.acceptance;

import java.util.List;

/** The suite must not use this cluster. */
final class RefusedException extends RuntimeException {

    RefusedException(List<String> reasons) {
        super("refusing to run the acceptance suite:\n  - " + String.join("\n  - ", reasons));
    }
}
