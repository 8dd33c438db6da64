package holdfast.cli.console;

import com.google.errorprone.annotations.CompileTimeConstant;
import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;
import holdfast.base.process.UserLocale;
import holdfast.base.text.AdviceLayout;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The output streams and their capabilities. The launcher detects which streams are terminals, because Java cannot examine each one by itself.
 *
 * @param out for results
 * @param err for progress and diagnostics
 * @param outIsTerminal whether {@code out} is a terminal
 * @param errIsTerminal whether {@code err} is a terminal
 * @param colour whether to use colors: a terminal, and no {@code NO_COLOR}
 * @param unicode whether the locale supports non-ASCII symbols
 * @param columns the terminal width
 * @param input the source of answers to prompts; empty if standard input is not a terminal
 */
public record Terminal(
        Printer out,
        Printer err,
        boolean outIsTerminal,
        boolean errIsTerminal,
        boolean colour,
        boolean unicode,
        int columns,
        Optional<Input> input) {

    /** Reads the answers to prompts. Tests pass their own. */
    public interface Input {

        /** Returns the answer; empty at the end of the input. */
        Optional<String> line(String prompt);

        /** Like {@link #line}, without echo. */
        default Optional<char[]> secret(String prompt) {
            return line(prompt).map(String::toCharArray);
        }
    }

    /** Creates a terminal that prompts on this process's standard input. */
    public Terminal(
            PrintStream out,
            PrintStream err,
            boolean outIsTerminal,
            boolean errIsTerminal,
            boolean colour,
            boolean unicode,
            int columns) {
        this(
                new Printer(out, columns),
                new Printer(err, columns),
                outIsTerminal,
                errIsTerminal,
                colour,
                unicode,
                columns,
                Boolean.getBoolean("holdfast.stdin.terminal")
                        ? Optional.of(new ConsoleInput(System.in, err))
                        : Optional.empty());
    }

    /** The color of unknown results and warnings. Unlike yellow, magenta is readable on both white and black. */
    public static final String WARNING_COLOR = "35";

    public static Terminal ofProcess() {
        Map<String, String> environment = UserLocale.environment();
        boolean out = Boolean.getBoolean("holdfast.stdout.terminal");
        boolean err = Boolean.getBoolean("holdfast.stderr.terminal");
        String locale = Optional.ofNullable(environment.get("LC_ALL"))
                .filter(value -> !value.isEmpty())
                .or(() -> Optional.ofNullable(environment.get("LC_CTYPE")).filter(value -> !value.isEmpty()))
                .or(() -> Optional.ofNullable(environment.get("LANG")))
                .orElse("");
        // Only a terminal may lack UTF-8 support; files and pipes always get UTF-8.
        boolean unicode =
                !out || locale.toUpperCase(Locale.ROOT).replace("-", "").contains("UTF8");
        boolean dumb = "dumb".equals(environment.get("TERM"));
        String noColour = environment.getOrDefault("NO_COLOR", "");
        return new Terminal(
                stream(FileDescriptor.out),
                stream(FileDescriptor.err),
                out,
                err && !dumb,
                out && noColour.isEmpty() && !dumb,
                unicode,
                Math.max(60, Math.min(400, Integer.getInteger("holdfast.columns", 100))));
    }

    private static PrintStream stream(FileDescriptor descriptor) {
        return new ProcessStream(new FileOutputStream(descriptor));
    }

    /** A standard stream of the process. */
    static final class ProcessStream extends PrintStream {
        private final FileOutputStream file;

        ProcessStream(FileOutputStream file) {
            super(file, true, StandardCharsets.UTF_8);
            this.file = file;
        }

        /** A pipe has no position. The message of a write error would not do, because it depends on the locale. */
        boolean isPipe() {
            try {
                return file.getChannel().position() < 0;
            } catch (IOException e) {
                return true;
            }
        }
    }

    /** Whether output was lost. This is reported, unless a reader such as {@code head} has closed the pipe. */
    public boolean checkWriteError() {
        boolean failed = out.hasFailed();
        if (failed && !(out.stream() instanceof ProcessStream stream && stream.isPipe())) {
            err.line(
                    "holdfast: failed to write the result to standard output; check the free space and the permissions of its destination");
        }
        return failed;
    }

    public Terminal withoutColour() {
        return new Terminal(out, err, outIsTerminal, errIsTerminal, false, unicode, columns, input);
    }

    public Terminal withInput(Input other) {
        return new Terminal(out, err, outIsTerminal, errIsTerminal, colour, unicode, columns, Optional.of(other));
    }

    /** Returns this terminal with its results written to a buffer, which is printed here later. */
    public Terminal bufferedIn(PrintStream buffer) {
        return new Terminal(
                new Printer(buffer, columns), err, outIsTerminal, errIsTerminal, colour, unicode, columns, input);
    }

    /** Returns this terminal with its results written to a file, which has no colors and is always UTF-8. */
    public Terminal redirectedTo(PrintStream file) {
        return new Terminal(
                new Printer(file, columns),
                err,
                /* outIsTerminal= */ false,
                errIsTerminal,
                /* colour= */ false,
                /* unicode= */ true,
                columns,
                input);
    }

    /** Prints a sentence. A terminal would break it in the middle of a word. */
    public void say(CharSequence sentence) {
        SafeText safe = SafeText.of(sentence);
        String text = safe.toString();
        if (outIsTerminal
                && text.length() > columns
                && AdviceLayout.of(text).command().isEmpty()) {
            String indent =
                    text.substring(0, text.length() - text.stripLeading().length());
            out.wrapped(indent, SafeText.uncut(text.strip()));
        } else {
            out.line(safe);
        }
    }

    @FormatMethod
    public void say(@FormatString String format, Object... arguments) {
        say(SafeText.format(format, arguments));
    }

    public boolean canPrompt() {
        return input.isPresent();
    }

    /** Applies an SGR code such as {@code 31;1} if colors are enabled. */
    public SafeText paint(CharSequence text, @CompileTimeConstant String code) {
        return colour ? SafeText.of(text).painted(code) : SafeText.of(text);
    }

    public SafeText bold(CharSequence text) {
        return paint(text, "1");
    }

    /**
     * Prompts for a line, with echo.
     *
     * @throws UsageError if standard input is not a terminal
     */
    public String readLine(CharSequence prompt) {
        if (!canPrompt()) {
            throw new UsageError("cannot prompt for input: standard input is not a terminal");
        }
        return answer(prompt).orElse("").strip();
    }

    /** Prompts for a line; empty at the end of the input. */
    Optional<String> answer(CharSequence prompt) {
        return input.flatMap(source -> source.line(SafeText.uncut(prompt).toString()));
    }

    /**
     * Prompts for a secret, without echo.
     *
     * @throws UsageError if standard input is not a terminal
     */
    public char[] readPassword(String prompt) {
        return input.orElseThrow(() ->
                        new UsageError("cannot prompt for the %s: standard input is not a terminal".formatted(prompt)))
                .secret(SafeText.format("%s: ", prompt).toString())
                .orElseGet(() -> new char[0]);
    }
}
