package holdfast.cli.report;

import holdfast.cli.console.Environment;
import holdfast.cli.console.ExitCode;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.Version;
import holdfast.cli.history.Archive;
import holdfast.cli.history.RunLookup;
import holdfast.cli.options.DriftThreshold;
import holdfast.cli.options.FormatOption;
import holdfast.cli.options.ScreenOptions;
import holdfast.cli.options.StoreOptions;
import holdfast.cli.scan.DriftView;
import holdfast.drift.Drift;
import holdfast.report.json.DriftReport;
import holdfast.result.Run;
import holdfast.text.Clean;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Says what is different between two runs. */
@Command(
        name = "diff",
        description = "Says what is different between two stored runs: newly failing, changed, fixed, new, gone.",
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        sortOptions = false,
        exitCodeListHeading = ExitCode.HEADING,
        exitCodeList = {"0:shown", "1:with --fail-on-drift: something is different", "2:there is no such run"},
        footer = {
            "",
            "RUN is last, approved, a run's id or the beginning of it ('holdfast history' lists them), or a JSON report.",
            "",
            "Examples:",
            "  holdfast report diff approved last",
            "  holdfast report diff 20261121T04 20261122T04 --format json",
            "  holdfast report diff before.json after.json --fail-on-drift any"
        })
final class ReportDiffCommand implements Callable<Integer> {

    @Parameters(index = "0", paramLabel = "EARLIER", description = "the run to compare with")
    private String earlier = "";

    @Parameters(index = "1", paramLabel = "LATER", description = "the run that is compared")
    private String later = "";

    @Mixin
    private FormatOption format = new FormatOption();

    @Option(
            names = "--fail-on-drift",
            paramLabel = "worse|any",
            arity = "0..1",
            fallbackValue = "worse",
            description = "the exit code is 1 where something is worse (any: different)",
            converter = DriftThreshold.OfOption.class,
            completionCandidates = DriftThreshold.OfOption.class)
    @Nullable
    private DriftThreshold failOn;

    @Mixin
    private StoreOptions options;

    @Option(
            names = {"-v", "--verbose"},
            description = "show all differences, however many")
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
        Terminal screen = view.on(terminal);
        try (Archive archive = Archive.existing(options, new Notices(environment, view.quiet), earlier, later)) {
            Run after = archive.runs().run(later);
            RunLookup.Former former = archive.runs().comparedWith(earlier, after);
            Drift drift = Drift.between(former.run(), after, former.what());
            if (format.json()) {
                screen.out().print(DriftReport.render(after.id(), drift));
            } else {
                screen.out().println("run " + Clean.line(after.id(), 64));
                new DriftView(screen, verbose).show(drift);
            }
            return failOn != null && failOn.reached(drift) ? 1 : 0;
        }
    }
}
