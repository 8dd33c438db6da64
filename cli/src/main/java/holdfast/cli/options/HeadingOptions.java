package holdfast.cli.options;

import holdfast.cli.arguments.Repeated;
import holdfast.cli.arguments.Repeated.Hint;
import holdfast.output.report.Heading;
import holdfast.output.report.ReportModel;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The title and organization shown in a report. */
public final class HeadingOptions {

    @Option(names = "--title", paramLabel = "TEXT", description = "Title of the HTML report")
    @Repeated(timer = true, hint = Hint.FIX_AFTER_SCAN)
    private @Nullable String title;

    @Option(
            names = {"--organisation", "--organization"},
            paramLabel = "TEXT",
            description = "Organization name, shown above the title")
    @Repeated(timer = true, hint = Hint.FIX_AFTER_SCAN)
    private @Nullable String organisation;

    /** Applies the heading to a report. */
    public ReportModel on(ReportModel reported) {
        return reported.withHeading(heading());
    }

    public Heading heading() {
        return new Heading(present(title), present(organisation));
    }

    private static Optional<String> present(@Nullable String text) {
        return Optional.ofNullable(text).map(String::strip).filter(words -> !words.isEmpty());
    }
}
