package holdfast.cli.options;

import picocli.CommandLine.Option;

/** The {@code --no-color} option. */
public final class ColourOption {

    @Option(names = "--no-color", description = "Disable colors (same as NO_COLOR)")
    public boolean off;
}
