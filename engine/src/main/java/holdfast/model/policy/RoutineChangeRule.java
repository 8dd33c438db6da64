package holdfast.model.policy;

import java.util.Locale;

/** What {@code config.drift} does with a routine change, such as a new guest on an approved network. */
public enum RoutineChangeRule {
    /** The check fails. */
    REPORT,
    /** The check only lists the change. */
    ACCEPT;

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
