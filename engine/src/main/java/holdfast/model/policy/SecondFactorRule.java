package holdfast.model.policy;

/** Which users must have a second factor. */
public enum SecondFactorRule {
    NOBODY,
    /** Users who can grant themselves any privilege. */
    ADMINISTRATORS,
    /** All users who can log in. */
    EVERYBODY;

    /** Returns the value used in policies: lower case. */
    public String label() {
        return name().toLowerCase(java.util.Locale.ROOT);
    }
}
