package holdfast.cli.options;

import holdfast.cli.arguments.Repeated;
import holdfast.cli.arguments.Repeated.Hint;
import picocli.CommandLine.Option;

/** The {@code --no-color} option. */
public final class ColourOption {

    @Option(names = "--no-color", description = "Disable colors (same as NO_COLOR)")
    @Repeated(timer = true, hint = Hint.FIX_AFTER_SCAN)
    public boolean off;
}
