package holdfast.maintenance;

import java.util.List;

/**
 * A check that failed or is unknown, and is not waived.
 *
 * @param severe whether its severity is high or critical
 */
public record OpenFinding(String check, boolean failed, boolean severe, String message) {

    String key() {
        return check + (failed ? " fail" : " unknown");
    }

    /** Whether it is severe, and worse than before. A check that can no longer be evaluated has not passed. */
    boolean isNew(List<String> before) {
        return severe && !before.contains(key()) && !before.contains(check + " fail");
    }

    String describe() {
        return "%s %s: %s".formatted(check, failed ? "fails" : "is unknown", message);
    }
}
