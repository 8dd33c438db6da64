package holdfast.cli.options;

import holdfast.audit.check.Severity;
import holdfast.base.text.Shell;
import holdfast.cli.arguments.Arguments;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.arguments.Repeated;
import holdfast.cli.arguments.Repeated.Hint;
import holdfast.cli.arguments.ValueKind;
import holdfast.cli.console.TypedCommand;
import holdfast.cli.console.UsageError;
import holdfast.cli.settings.SettingKey;
import holdfast.output.report.ReportFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The execution and output options shared by all commands that connect to nodes. */
public final class RunOptions {

    @Mixin
    public ForksOption forks = new ForksOption();

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "Output format: console, or any --report format (default: console)",
            converter = Choice.OfOutput.class,
            completionCandidates = Choice.OfOutput.class)
    @Repeated(timer = true, hint = Hint.FIX_AFTER_SCAN)
    private Choice.Output format = Choice.Output.CONSOLE;

    @Option(
            names = "--report",
            paramLabel = "FORMAT=FILE",
            description =
                    "Also write a report, such as html=fleet.html. Formats: json, html, junit, sarif, csv, csv-bom, markdown, prometheus, oscal (repeatable)")
    @Repeated(value = ValueKind.REPORT, timer = true, hint = Hint.NEVER)
    List<String> reports = new ArrayList<>();

    @Mixin
    public HeadingOptions heading = new HeadingOptions();

    @Option(
            names = "--fail-on",
            paramLabel = "SEVERITY",
            description = "Minimum severity that causes exit code 1: low, medium, high or critical (default: low)",
            converter = Choice.OfSeverity.class,
            completionCandidates = Choice.OfSeverity.class)
    @Repeated(timer = true, hint = Hint.FIX_AFTER_SCAN)
    public Severity failOn = Severity.LOW;

    @Option(
            names = {"-v", "--verbose"},
            description = "Show evidence and passed checks")
    @Repeated(timer = true, hint = Hint.FIX_AFTER_SCAN)
    boolean[] verbosity = new boolean[0];

    @Option(names = "--all", description = "Show every check on every node, not just failures")
    @Repeated(timer = true, hint = Hint.FIX_AFTER_SCAN)
    public boolean all;

    @Option(
            names = "--series",
            paramLabel = "NAME",
            description =
                    "Name of the series of runs to compare with (default: the series setting, or the inventory path)")
    @Repeated(timer = true, hint = Hint.FIX_AFTER_SCAN)
    @Nullable
    String series;

    @Mixin
    public ScreenOptions screen = new ScreenOptions();

    @Option(names = "--called-as", hidden = true, description = "Command line to use in the next-step hint")
    @NotRepeated
    @Nullable
    String calledAs;

    /** Validates the options before any node is contacted. */
    public void validate() {
        if (series != null && !SettingKey.SERIES.accepts(series)) {
            throw new UsageError("--series must contain only letters, digits, dots, hyphens and slashes, not '%s'"
                    .formatted(series));
        }
    }

    public boolean verbose() {
        return verbosity.length > 0;
    }

    /** Returns the report format for standard output; empty for console output. */
    public Optional<ReportFormat> printed() {
        return format.report();
    }

    /** Returns the report files, with their directories validated before any node is contacted. */
    public List<ReportFile> files() {
        return reports.stream().map(ReportFile::writable).toList();
    }

    public Optional<String> seriesName() {
        return Optional.ofNullable(series);
    }

    /** Returns the command line on which hints are based. */
    public TypedCommand typed(CommandSpec spec) {
        TypedCommand typed = TypedCommand.of(spec);
        return calledAs == null
                ? typed
                : typed.with(
                        Arguments.plain(Shell.words(calledAs).stream().skip(1).toArray(String[]::new)),
                        typed.targets());
    }
}
