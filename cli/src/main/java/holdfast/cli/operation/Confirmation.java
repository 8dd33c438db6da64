package holdfast.cli.operation;

import holdfast.cli.console.SafeText;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;

/**
 * Whether a command may change anything, and whether it must prompt first.
 *
 * @param isDryRun {@code --check}
 * @param isGiven {@code --yes}
 */
public record Confirmation(boolean isDryRun, boolean isGiven) {

    public boolean needsPrompt() {
        return !isDryRun && !isGiven;
    }

    /**
     * Fails before any node is contacted if the prompt will be impossible.
     *
     * @param action what {@code --yes} does, such as "start"
     */
    public void requireTerminal(Terminal terminal, String action) {
        if (needsPrompt() && !terminal.canPrompt()) {
            throw new UsageError(
                    "cannot prompt for confirmation: standard input is not a terminal; use --check to preview or --yes to "
                            + action);
        }
    }

    /** Ignores {@code --yes}, for a change that a person must review. */
    public Confirmation alwaysPrompting(Terminal terminal) {
        if (!isDryRun && !terminal.canPrompt()) {
            throw new UsageError(
                    "this command prompts even with --yes, but standard input is not a terminal; run it in a terminal, or use --check to preview");
        }
        return new Confirmation(isDryRun, false);
    }

    /** Returns whether to proceed, and prompts with the question if necessary. */
    public boolean confirms(Terminal terminal, CharSequence question) {
        return confirms(terminal, SafeText.concat(question, " "), "continue");
    }

    /** Like {@link #confirms(Terminal, CharSequence)}, directly after a plan. */
    public boolean confirmsAction(Terminal terminal, String action) {
        return confirms(terminal, "", action);
    }

    private boolean confirms(Terminal terminal, CharSequence lead, String action) {
        if (!needsPrompt()) {
            return !isDryRun;
        }
        try {
            return terminal.readLine(SafeText.format("%sType 'yes' to %s: ", lead, action))
                    .equals("yes");
        } catch (UsageError e) {
            throw new UsageError(e.why() + "; use --yes to skip the confirmation");
        }
    }
}
