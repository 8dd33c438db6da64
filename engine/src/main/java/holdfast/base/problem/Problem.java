package holdfast.base.problem;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;

/** An error in user input: its location and a message that says what is wrong and what is expected. */
public record Problem(SourceLocation where, String message) {

    /** Returns {@code file:line:column: message}, safe to print. */
    @Override
    public String toString() {
        return where + ": " + Clean.unambiguousLine(message, TextSize.MESSAGE);
    }
}
