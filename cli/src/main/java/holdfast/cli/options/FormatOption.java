package holdfast.cli.options;

import holdfast.cli.arguments.NotRepeated;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Option;

/** Selects console or JSON output. */
public final class FormatOption {

    enum Format {
        CONSOLE,
        JSON
    }

    static final class Formats extends Choice<Format> {
        Formats() {
            super(List.of(Format.values()), format -> format.name().toLowerCase(Locale.ROOT));
        }
    }

    @Option(
            names = "--format",
            paramLabel = "console|json",
            description = "Output format (default: console)",
            converter = Formats.class,
            completionCandidates = Formats.class)
    @NotRepeated
    private Format format = Format.CONSOLE;

    public boolean json() {
        return format == Format.JSON;
    }
}
