package holdfast.remote.remedy;

import java.util.Locale;

/** The risk of a fix, in ascending order; the risk of several fixes is their maximum. */
public enum FixRisk {
    /** Does not affect access. */
    SAFE,
    /** Can cut off access: a timer on the node rolls it back unless new logins succeed. */
    GUARDED;

    /** Returns the lowercase name used in plans and reports. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
