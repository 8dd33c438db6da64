package holdfast.operation.token;

/** A token operation failed. The message states what failed, where, and the resulting state. */
public final class TokenException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean changed;

    TokenException(boolean changed, String message) {
        super(message);
        this.changed = changed;
    }

    /** Creates a failure that occurred before any change. */
    public static TokenException refused(String why) {
        return new TokenException(false, "nothing was changed: " + why);
    }

    /** The message, never null. */
    public String why() {
        return String.valueOf(getMessage());
    }

    /** Whether a change was made that was not rolled back. */
    public boolean changed() {
        return changed;
    }
}
