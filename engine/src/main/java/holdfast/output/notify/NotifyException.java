package holdfast.output.notify;

import com.google.errorprone.annotations.FormatMethod;

/** Thrown if a notice cannot be delivered. The message names the channel and says what to do. */
public final class NotifyException extends Exception {

    private static final long serialVersionUID = 1L;

    private final boolean isRejection;

    @FormatMethod
    NotifyException(String message, Object... args) {
        this(false, message.formatted(args));
    }

    NotifyException(boolean isRejection, String message) {
        super(message);
        this.isRejection = isRejection;
    }

    /** Whether the server may have refused only this content. */
    boolean isRejection() {
        return isRejection;
    }

    /** Returns the message, never null. */
    public String why() {
        return String.valueOf(getMessage());
    }
}
