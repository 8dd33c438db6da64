package holdfast.remote.remedy;

import com.google.errorprone.annotations.FormatMethod;

/** Thrown when a file cannot be edited. The message says what is wrong, where, and what to do. */
public final class EditException extends Exception {

    private static final long serialVersionUID = 1L;

    @FormatMethod
    public EditException(String message, Object... args) {
        super(message.formatted(args));
    }

    /** The message, never null. */
    public String why() {
        return String.valueOf(getMessage());
    }
}
