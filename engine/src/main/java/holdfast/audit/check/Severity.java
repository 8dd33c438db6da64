package holdfast.audit.check;

import java.util.Locale;

/** The severity of a failed check, in ascending order for {@code compareTo}. */
public enum Severity {
    LOW,
    MEDIUM,
    HIGH,
    CRITICAL;

    /** Returns the lowercase name used in options and reports. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
