package holdfast.cli.options;

import holdfast.cli.arguments.Repeated;
import holdfast.cli.arguments.Repeated.Hint;
import picocli.CommandLine.Option;

/** The option for progress output. */
public final class ScreenOptions {

    @Option(
            names = {"-q", "--quiet"},
            description = "Suppress progress and notes on standard error")
    @Repeated(timer = true, hint = Hint.FIX_AFTER_SCAN)
    public boolean quiet;
}
