package holdfast.cli.report;

import holdfast.audit.check.CheckRegistry;
import holdfast.audit.drift.Drift;
import holdfast.audit.result.Run;
import holdfast.base.problem.ExitCode;
import holdfast.cli.arguments.Arguments;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.TypedCommand;
import holdfast.cli.console.UsageError;
import holdfast.cli.history.Archive;
import holdfast.cli.history.ReportData;
import holdfast.cli.history.RunLookup;
import holdfast.cli.options.CheckSources;
import holdfast.cli.options.Choice;
import holdfast.cli.options.HeadingOptions;
import holdfast.cli.options.ReportFile;
import holdfast.cli.options.ResultOptions;
import holdfast.cli.options.ScreenOptions;
import holdfast.cli.options.StoreOptions;
import holdfast.cli.scan.ConsoleView;
import holdfast.output.report.ReportFormat;
import holdfast.output.report.ReportModel;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows a stored run or converts it to another format. */
@Command(
        name = "show",
        sortOptions = false,
        aliases = "convert",
        description = "Show a stored run, or convert it to another format.",
        exitCodeList = {"0:success", "1:the report could not be written", "2:usage error, or run not found"},
        footer = {
            "",
            "RUN is 'last', 'approved', a run ID or ID prefix (see 'holdfast history'), or a JSON report file.",
            "",
            "Examples:",
            "  holdfast report show last -v",
            "  holdfast report show last --since approved --format html -o fleet.html",
            "  holdfast report show scan.json --format junit -o scan.xml"
        })
final class ReportShowCommand implements Callable<Integer> {

    private static final String CONSOLE = "console";

    static final class Formats extends Choice.OfWords {
        Formats() {
            super(Stream.concat(Stream.of(CONSOLE), ReportFormat.labels().stream())
                    .toArray(String[]::new));
        }
    }

    @Parameters(paramLabel = "RUN", arity = "0..1", description = "Run to show (default: last)")
    private String wanted = RunLookup.LAST;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description =
                    "Output format: console, json, html, junit, sarif, csv, csv-bom, markdown, prometheus or oscal (default: by file extension, otherwise console)",
            converter = Formats.class,
            completionCandidates = Formats.class)
    @NotRepeated
    private String requestedFormat = "";

    @Option(
            names = "--since",
            paramLabel = "RUN",
            description = "Show changes since this run (default for report files: the previous run in the series)")
    @NotRepeated
    @Nullable
    private String since;

    @Option(names = "--all", description = "Show every check on every node, not just failures")
    @NotRepeated
    private boolean all;

    @Mixin
    private HeadingOptions heading = new HeadingOptions();

    @Mixin
    private ResultOptions result = new ResultOptions();

    @Mixin
    private CheckSources sources;

    @Mixin
    private StoreOptions options;

    @Option(
            names = {"-v", "--verbose"},
            description = "Show evidence and passed checks")
    @NotRepeated
    private boolean verbose;

    @Mixin
    private ScreenOptions view = new ScreenOptions();

    private final Environment environment;
    private final Terminal terminal;

    ReportShowCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() {
        String format = format(result, requestedFormat);
        Optional<OutputFile> file = result.file();
        try (Archive archive = Archive.existing(options, new Notices(environment, view.quiet), wanted)) {
            Run run = archive.runs().run(wanted);
            Optional<RunLookup.ReferenceRun> reference = reference(archive, run, format);
            Optional<Drift> drift = reference.map(found -> Drift.between(found.run(), run, found.what()));
            CheckRegistry registry = sources.describing(run, new Notices(environment, view.quiet));
            if (format.equals(CONSOLE)) {
                // A report file may not be in the history.
                Arguments shown = RunLookup.isFile(wanted)
                        ? Arguments.plain("report", "show", wanted)
                        : Arguments.plain("report", "show", run.id()).plus(Arguments.of(options));
                new ConsoleView(terminal, registry, verbose, all, TypedCommand.of(shown.plus(Arguments.of(sources))))
                        .show(run, drift);
                return ExitCode.OK;
            }
            ReportFormat reportFormat = ReportFormat.of(format).orElseThrow();
            ReportModel report =
                    ReportData.of(registry, archive, run, drift, reportFormat).withCheckOptions(sources.typedFor(run));
            return result.put(environment, file, reportFormat, heading.on(report)) ? ExitCode.OK : ExitCode.NEGATIVE;
        }
    }

    /** Returns the requested format, else the one matching the file extension, else console. */
    static String format(ResultOptions result, String requestedFormat) {
        String extension = result.extension()
                .flatMap(ReportFile::formatOf)
                .map(ReportFormat::label)
                .orElse("");
        String format = result.format(requestedFormat.isEmpty() ? extension : requestedFormat, new Formats());
        if (format.equals(CONSOLE) && result.extension().isPresent()) {
            throw new UsageError("--output: cannot determine the report format; use --format with one of: %s"
                    .formatted(String.join(", ", new Formats())));
        }
        return format;
    }

    private Optional<RunLookup.ReferenceRun> reference(Archive archive, Run run, String format) {
        if (since != null) {
            return Optional.of(archive.runs().comparedWith(since, run));
        }
        // A JSON report includes a comparison only on request.
        boolean compares = !format.equals(CONSOLE) && !format.equals(ReportFormat.JSON.label());
        return compares ? archive.runs().before(run) : Optional.empty();
    }
}
