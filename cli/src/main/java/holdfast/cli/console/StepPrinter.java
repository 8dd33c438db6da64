package holdfast.cli.console;

import holdfast.base.text.AdviceLayout;
import holdfast.remote.remedy.Advice;
import java.util.List;

/**
 * Prints remediation steps. Commands are never wrapped, so that they can be copied; one that does not fit after its
 * sentence gets its own line.
 */
public final class StepPrinter {

    private final Terminal terminal;
    private final Printer out;
    private final CharSequence prefix;
    private final TypedCommand typed;

    /**
     * Creates a printer.
     *
     * @param prefix the prefix of each step, such as a bullet
     * @param typed the command line that produced the steps
     */
    public StepPrinter(Terminal terminal, Printer out, CharSequence prefix, TypedCommand typed) {
        this.typed = typed;
        this.terminal = terminal;
        this.out = out;
        this.prefix = prefix;
    }

    /** Returns a bullet that the terminal can display. */
    public static String bullet(Terminal terminal) {
        return terminal.unicode() ? "• " : "* ";
    }

    /**
     * Prints one step.
     *
     * @param text a sentence, a command, or both separated by a colon
     */
    public void print(CharSequence text) {
        print(text, List.of());
    }

    /** Prints one step for these nodes and clusters. */
    public void print(CharSequence text, List<String> places) {
        Advice step = typed.policy().placed(Advice.of(text), places);
        if (step.action() instanceof Advice.Holdfast command) {
            step = step.with(new Advice.OnNode(typed.completed(command)));
        }
        AdviceLayout layout = step.layout();
        boolean fitsOnOneLine =
                !step.toString().contains("\n") && prefix.length() + step.length() <= terminal.columns();
        if (fitsOnOneLine) {
            out.line(SafeText.concat(prefix, SafeText.uncut(step)));
        } else {
            print(SafeText.block(layout.instruction()), layout.command());
        }
        if (typed.lacksProject() && Advice.of(text).action() instanceof Advice.Entries) {
            out.line(
                    "%s# save this as policy.yml, and add --policy policy.yml to your commands",
                    " ".repeat(prefix.length()));
        }
    }

    /** Prints a subject, which can have colors, then a colon and a message that can end with a command. */
    public void printAbout(SafeText subject, String message) {
        SafeText oneLine = SafeText.concat(prefix, subject, ": ", message);
        if (oneLine.length() <= terminal.columns()) {
            out.line(oneLine);
            return;
        }
        AdviceLayout layout = AdviceLayout.of(SafeText.of(message).toString());
        String separator = layout.instruction().isEmpty() ? "" : ": ";
        print(SafeText.concat(subject, separator, layout.instruction()), layout.command());
    }

    private void print(SafeText instruction, String command) {
        String indent = " ".repeat(prefix.length());
        CharSequence head = prefix;
        if (!instruction.isEmpty()) {
            out.wrapped(head, SafeText.concat(instruction, command.isEmpty() ? "" : ":"));
            head = indent;
        }
        for (SafeText line : SafeText.block(command).lines()) {
            out.line(SafeText.concat(head, line));
            head = indent;
        }
    }
}
