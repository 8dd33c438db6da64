package holdfast.cli.options;

import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.cli.arguments.Repeated;
import holdfast.cli.arguments.Repeated.Hint;
import holdfast.output.report.Heading;
import holdfast.output.report.ReportModel;
import java.util.List;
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

    /** A timer does not run in its project's directory. */
    @Option(names = "--project-name", paramLabel = "NAME", hidden = true)
    @Repeated(timer = true, hint = Hint.NEVER)
    private @Nullable String project;

    /** Returns the name of the site of a run with this series and inventory. */
    public Optional<String> projectName(Series series, List<String> inventory) {
        return present(project).or(() -> ProjectName.of(series, inventory));
    }

    /** Applies the heading to a report. */
    public ReportModel on(ReportModel reported) {
        Run.Context context = reported.run().context();
        return reported.withHeading(heading(context.series(), context.inventory()));
    }

    public Heading heading(Series series, List<String> inventory) {
        return new Heading(present(title), present(organisation), projectName(series, inventory));
    }

    private static Optional<String> present(@Nullable String text) {
        return Optional.ofNullable(text).map(String::strip).filter(words -> !words.isEmpty());
    }
}
