package holdfast.cli.console;

import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Standard output or standard error. Everything but a finished document is printed as {@link SafeText}, so callers pass
 * a node's text as it is:
 *
 * <pre>{@code
 * out.line("%s could not be read: %s", terminal.bold(node), why);
 * out.line("to repair it: %s", SafeText.uncut("rm " + Shell.word(file)));
 * }</pre>
 */
public final class Printer {
    private final PrintStream stream;
    private final int columns;

    Printer(PrintStream stream, int columns) {
        this.stream = stream;
        this.columns = columns;
    }

    public void blankLine() {
        stream.println();
    }

    /** Prints one value, which is not a format. */
    public void line(CharSequence text) {
        stream.println(SafeText.of(text).withColors());
    }

    @FormatMethod
    public void line(@FormatString String format, @Nullable Object... arguments) {
        line(SafeText.format(format, arguments));
    }

    /** Prints lines that are laid out already, such as commands, a table or a file. None of them is cut. */
    public void lines(List<? extends CharSequence> lines) {
        lines.forEach(text -> line(SafeText.uncut(text)));
    }

    /** Prints text after a prefix, wrapped to the terminal's width with a hanging indent. */
    public void wrapped(CharSequence head, CharSequence text) {
        lines(SafeText.of(text).wrappedAfter(head, columns));
    }

    /** Prints a finished document, such as JSON, without cleaning it. Its format must have escaped every value. */
    public void document(String text) {
        stream.print(text);
    }

    /** Like {@link #document}, for a document that is written piece by piece. */
    public OutputStream documentStream() {
        return stream;
    }

    public void flush() {
        stream.flush();
    }

    /** Whether any output was lost. */
    public boolean hasFailed() {
        return stream.checkError();
    }

    /** The progress line moves the cursor, and so needs the stream itself. */
    PrintStream stream() {
        return stream;
    }
}
