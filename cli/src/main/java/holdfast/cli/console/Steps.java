package holdfast.cli.console;

import holdfast.text.Advice;
import java.io.PrintStream;

/**
 * Prints remediation steps. Commands are never wrapped, so that they can be copied; one that does not fit after its
 * sentence gets its own line.
 */
public final class Steps {

    private final Terminal terminal;
    private final PrintStream out;
    private final String lead;
    private final Typed typed;

    /**
     * Creates a printer.
     *
     * @param lead the prefix of each step, such as a bullet
     * @param typed the command line that produced the steps
     */
    public Steps(Terminal terminal, PrintStream out, String lead, Typed typed) {
        this.typed = typed;
        this.terminal = terminal;
        this.out = out;
        this.lead = lead;
    }

    /** Returns a bullet that the terminal can display. */
    public static String bullet(Terminal terminal) {
        return terminal.unicode() ? "• " : "* ";
    }

    /**
     * Prints one step.
     *
     * @param step a sentence, a command, or both separated by a colon
     */
    public void print(String step) {
        Advice told = Advice.of(step);
        Advice advice = new Advice(told.say(), typed.completed(told.copy()));
        String whole = lead + step.substring(0, step.length() - told.copy().length()) + advice.copy();
        if (!whole.contains("\n") && Text.width(whole) <= terminal.columns()) {
            out.println(whole);
            return;
        }
        String head = lead;
        if (!advice.say().isEmpty()) {
            Text.wrap(head, advice.say() + (advice.copy().isEmpty() ? "" : ":"), terminal.columns())
                    .forEach(out::println);
            head = " ".repeat(Text.width(lead));
        }
        for (String line : advice.copy().lines().toList()) {
            out.println(head + line);
            head = " ".repeat(Text.width(lead));
        }
    }
}
