package holdfast.operation.journal;

import com.google.errorprone.annotations.FormatMethod;

/** Thrown if a journal cannot be written or read, or is corrupt. The message names the journal and says what to do. */
public final class JournalException extends Exception {

    private static final long serialVersionUID = 1L;

    @FormatMethod
    public JournalException(String message, Object... args) {
        super(message.formatted(args));
    }

    @FormatMethod
    public JournalException(Throwable cause, String message, Object... args) {
        super(message.formatted(args), cause);
    }

    /** Returns the message, never null. */
    public String why() {
        return String.valueOf(getMessage());
    }
}
