package holdfast.cli.report;

import holdfast.audit.drift.Drift;
import holdfast.audit.result.Run;
import holdfast.base.problem.ExitCode;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Terminal;
import holdfast.cli.history.Archive;
import holdfast.cli.history.RunLookup;
import holdfast.cli.options.DriftThreshold;
import holdfast.cli.options.FormatOption;
import holdfast.cli.options.ScreenOptions;
import holdfast.cli.options.StoreOptions;
import holdfast.cli.scan.DriftView;
import holdfast.output.report.json.DriftReport;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows the differences between two runs. */
@Command(
        name = "diff",
        sortOptions = false,
        description = "Compare two stored runs and show what is newly failing, changed, fixed, new or removed.",
        exitCodeList = {"0:success", "1:drift found (with --fail-on-drift)", "2:run not found"},
        footer = {
            "",
            "A run is 'last', 'approved', a run ID or ID prefix (see 'holdfast history'), or a JSON report file.",
            "",
            "Examples:",
            "  holdfast report diff approved last",
            "  holdfast report diff 20261121T04 20261122T04 --format json",
            "  holdfast report diff before.json after.json --fail-on-drift any"
        })
final class ReportDiffCommand implements Callable<Integer> {

    @Parameters(index = "0", paramLabel = "EARLIER", description = "The earlier run")
    private String earlier = "";

    @Parameters(index = "1", paramLabel = "LATER", description = "The later run")
    private String later = "";

    @Mixin
    private FormatOption format = new FormatOption();

    @Option(
            names = "--fail-on-drift",
            paramLabel = "worse|any",
            arity = "0..1",
            fallbackValue = "worse",
            description = "Exit with code 1 if any result got worse; with 'any', if anything changed",
            converter = DriftThreshold.OfOption.class,
            completionCandidates = DriftThreshold.OfOption.class)
    @NotRepeated
    @Nullable
    private DriftThreshold failOn;

    @Mixin
    private StoreOptions options;

    @Option(
            names = {"-v", "--verbose"},
            description = "Show all differences without truncating")
    @NotRepeated
    private boolean verbose;

    @Mixin
    private ScreenOptions view = new ScreenOptions();

    private final Environment environment;
    private final Terminal terminal;

    ReportDiffCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() {
        try (Archive archive = Archive.existing(options, new Notices(environment, view.quiet), earlier, later)) {
            Run after = archive.runs().run(later);
            RunLookup.ReferenceRun reference = archive.runs().comparedWith(earlier, after);
            Drift drift = Drift.between(reference.run(), after, reference.what());
            if (format.json()) {
                terminal.out().document(DriftReport.render(after.id(), drift));
            } else {
                terminal.out().line("run %s", after.id());
                new DriftView(terminal, verbose).show(drift, after);
            }
            return failOn != null && failOn.reached(drift) ? ExitCode.NEGATIVE : ExitCode.OK;
        }
    }
}
