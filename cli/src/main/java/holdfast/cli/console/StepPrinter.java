package holdfast.cli.console;

import holdfast.base.text.AdviceLayout;
import holdfast.remote.remedy.Advice;
import java.io.PrintStream;
import java.util.List;

/**
 * Prints remediation steps. Commands are never wrapped, so that they can be copied; one that does not fit after its
 * sentence gets its own line.
 */
public final class StepPrinter {

    private final Terminal terminal;
    private final PrintStream out;
    private final String prefix;
    private final TypedCommand typed;

    /**
     * Creates a printer.
     *
     * @param prefix the prefix of each step, such as a bullet
     * @param typed the command line that produced the steps
     */
    public StepPrinter(Terminal terminal, PrintStream out, String prefix, TypedCommand typed) {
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
        AdviceLayout advice = step.layout();
        String oneLine = prefix + step.toString();
        if (!oneLine.contains("\n") && Text.width(oneLine) <= terminal.columns()) {
            out.println(oneLine);
            return;
        }
        String head = prefix;
        if (!advice.instruction().isEmpty()) {
            Text.wrap(head, advice.instruction() + (advice.command().isEmpty() ? "" : ":"), terminal.columns())
                    .forEach(out::println);
            head = " ".repeat(Text.width(prefix));
        }
        for (String line : advice.command().lines().toList()) {
            out.println(head + line);
            head = " ".repeat(Text.width(prefix));
        }
    }
}
