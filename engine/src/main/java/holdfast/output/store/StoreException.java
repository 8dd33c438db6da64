package holdfast.output.store;

import com.google.errorprone.annotations.FormatMethod;

/**
 * Thrown if a history database cannot be opened, read or written. The message says what failed, why, and what to do.
 */
public final class StoreException extends Exception {

    private static final long serialVersionUID = 1L;

    @FormatMethod
    public StoreException(String message, Object... args) {
        super(message.formatted(args));
    }

    @FormatMethod
    public StoreException(Throwable cause, String message, Object... args) {
        super(message.formatted(args), cause);
    }

    /** Returns the message, never null. */
    public String why() {
        return String.valueOf(getMessage());
    }
}
