package holdfast.cli.console;

import holdfast.cli.arguments.Repeated;
import holdfast.cli.arguments.Repeated.Hint;
import picocli.CommandLine.Option;

/** The {@code --no-color} option, which every command has. {@code Main} applies it before the commands get their terminal. */
public final class ColourOption {

    public static final String NAME = "--no-color";

    @Option(names = NAME, description = "Disable colors (same as NO_COLOR)")
    @Repeated(timer = true, hint = Hint.FIX_AFTER_SCAN)
    boolean isGiven;
}
