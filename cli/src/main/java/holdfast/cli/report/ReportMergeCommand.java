package holdfast.cli.report;

import holdfast.audit.check.CheckRegistry;
import holdfast.audit.result.Run;
import holdfast.audit.result.ShardMerge;
import holdfast.base.problem.ExitCode;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.TypedCommand;
import holdfast.cli.console.UsageError;
import holdfast.cli.history.ReportData;
import holdfast.cli.history.RunLookup;
import holdfast.cli.history.ShardedRun;
import holdfast.cli.options.CheckSources;
import holdfast.cli.options.HeadingOptions;
import holdfast.cli.options.ResultOptions;
import holdfast.cli.options.ScreenOptions;
import holdfast.cli.scan.ConsoleView;
import holdfast.cli.scan.ShardOptions;
import holdfast.model.policy.PolicySummary;
import holdfast.output.report.ReportFormat;
import holdfast.output.report.ReportModel;
import holdfast.output.report.json.JsonReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Merges the reports of a run's shards. */
@Command(
        name = "merge",
        sortOptions = false,
        description = "Merge the JSON reports of a sharded scan into one report.",
        exitCodeList = {
            "0:success",
            "1:the report could not be written",
            "2:usage error, or the reports do not form the complete set of shards of one run",
            "3:merged, but a cluster split across shards has unknown results"
        },
        footer = {
            "",
            "Examples:",
            "  holdfast scan --shard 1/2 --report json=shard-1.json    # run 2/2 elsewhere",
            "  holdfast report merge shard-*.json",
            "  holdfast report merge shard-*.json -o fleet.html"
        })
final class ReportMergeCommand implements Callable<Integer> {

    @Parameters(paramLabel = "REPORT", arity = "1..*", description = "JSON report of each shard")
    private List<Path> files = List.of();

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description =
                    "Output format: console, json, html, junit, sarif, csv, csv-bom, markdown, prometheus or oscal (default: by file extension, otherwise console)",
            converter = ReportShowCommand.Formats.class,
            completionCandidates = ReportShowCommand.Formats.class)
    @NotRepeated
    private String requestedFormat = "";

    @Option(names = "--all", description = "Show every check on every node, not just failures")
    @NotRepeated
    private boolean all;

    @Mixin
    private HeadingOptions heading = new HeadingOptions();

    @Mixin
    private CheckSources sources;

    @Mixin
    private ResultOptions result = new ResultOptions();

    @Option(
            names = {"-v", "--verbose"},
            description = "Show evidence and passed checks")
    @NotRepeated
    private boolean verbose;

    @Mixin
    private ScreenOptions view = new ScreenOptions();

    private final Environment environment;
    private final Terminal terminal;

    ReportMergeCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() {
        String format = ReportShowCommand.format(result, requestedFormat);
        Optional<OutputFile> file = result.file();
        Map<String, Run> parts = new LinkedHashMap<>();
        JsonReader.BatchReader reports = new JsonReader.BatchReader();
        for (Path part : files) {
            if (parts.put(part.toString(), RunLookup.report(part, reports)) != null) {
                throw new UsageError("%s is specified twice".formatted(part));
            }
        }
        ShardMerge.mismatch(parts).ifPresent(why -> {
            throw new UsageError("cannot merge these reports: " + why);
        });
        CheckRegistry registry = sources.withFrameworksOfRun(
                sources.loadOrBuiltIn(new Notices(environment, view.quiet)),
                PolicySummary.merged(parts.values().stream()
                        .map(part -> part.context().policy())
                        .toList()),
                new Notices(environment, view.quiet));
        ShardMerge merge = ShardMerge.of(List.copyOf(parts.values()), ShardOptions.checks(registry));
        Duration span = Duration.between(merge.run().startedAt(), merge.run().finishedAt());
        if (span.toHours() >= 6) {
            new Notices(environment, view.quiet)
                    .error(
                            "these reports were created up to %d hours apart; check that they belong to the same run, and use the same --round for all shards"
                                    .formatted(span.toHours()));
        }
        int exitCode = ExitCode.OK;
        if (!merge.split().isEmpty()) {
            new Notices(environment, view.quiet).error(ShardedRun.splitClustersWarning(merge.split()));
            exitCode = ExitCode.INCOMPLETE;
        }
        Optional<ReportFormat> reportFormat = ReportFormat.of(format);
        if (reportFormat.isEmpty()) {
            new ConsoleView(terminal, registry, verbose, all, TypedCommand.NOTHING).show(merge.run());
            return exitCode;
        }
        ReportModel reported = heading.on(ReportData.of(registry, merge.run(), reportFormat.get())
                .withCheckOptions(sources.typedFor(merge.run())));
        return result.put(environment, file, reportFormat.get(), reported) ? exitCode : ExitCode.NEGATIVE;
    }
}
