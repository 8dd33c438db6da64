package holdfast.cli.options;

import holdfast.cli.arguments.Repeated;
import holdfast.cli.arguments.Repeated.Hint;
import holdfast.cli.console.Terminal;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options for colors and progress output. */
public final class ScreenOptions {

    @Mixin
    private ColourOption colours = new ColourOption();

    @Option(
            names = {"-q", "--quiet"},
            description = "Suppress progress and notes on standard error")
    @Repeated(timer = true, hint = Hint.FIX_AFTER_SCAN)
    public boolean quiet;

    /** Applies these options to the terminal. */
    public Terminal on(Terminal terminal) {
        return colours.off ? terminal.withoutColour() : terminal;
    }
}
