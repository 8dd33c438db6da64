package holdfast.token;

/** Something could not be done; the message says what, where, and how it stands now. */
public final class TokenException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean changed;

    TokenException(boolean changed, String message) {
        super(message);
        this.changed = changed;
    }

    /** Refuses, with nothing changed. */
    public static TokenException refused(String why) {
        return new TokenException(false, "nothing was changed: " + why);
    }

    /** The message, never null. */
    public String why() {
        return String.valueOf(getMessage());
    }

    /** Whether something is changed that was not put back. */
    public boolean changed() {
        return changed;
    }
}
