package holdfast.output.notify;

import com.google.errorprone.annotations.FormatMethod;

/** Thrown if a notice cannot be delivered. The message names the channel and says what to do. */
public final class NotifyException extends Exception {

    private static final long serialVersionUID = 1L;

    @FormatMethod
    NotifyException(String message, Object... args) {
        super(message.formatted(args));
    }

    /** Returns the message, never null. */
    public String why() {
        return String.valueOf(getMessage());
    }
}
