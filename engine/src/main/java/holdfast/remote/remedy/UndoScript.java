package holdfast.remote.remedy;

import holdfast.base.text.Clean;
import java.util.Optional;

/**
 * An undo command and what it does. The purpose is a comment on the first line, so it is stored with the command.
 *
 * @param purpose in the imperative
 * @param command POSIX shell text
 */
public record UndoScript(String purpose, String command) {

    /** This text is compared with a saved plan, so its limit must not change. */
    private static final int SAVED_PLAN_PURPOSE_LENGTH = 400;

    private static final String PREFIX = "# purpose: ";

    /** Returns the shell text for {@link Change.Run#undo}. */
    public String text() {
        return PREFIX + Clean.line(purpose.replace('\n', ' '), SAVED_PLAN_PURPOSE_LENGTH) + "\n" + command;
    }

    /** Returns empty if the text states no purpose. */
    public static Optional<UndoScript> parse(String text) {
        int end = text.indexOf('\n');
        return text.startsWith(PREFIX) && end > 0
                ? Optional.of(new UndoScript(text.substring(PREFIX.length(), end), text.substring(end + 1)))
                : Optional.empty();
    }
}
