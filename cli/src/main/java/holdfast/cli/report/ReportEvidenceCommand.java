package holdfast.cli.report;

import holdfast.audit.framework.Framework;
import holdfast.audit.query.RecordsPoll;
import holdfast.audit.result.Series;
import holdfast.base.problem.ExitCode;
import holdfast.base.text.Plural;
import holdfast.cli.arguments.Arguments;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.baseline.BaselineFile;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Operator;
import holdfast.cli.console.OutputFile;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.UsageError;
import holdfast.cli.console.Version;
import holdfast.cli.options.CheckSources;
import holdfast.cli.options.Connections;
import holdfast.cli.options.DateOrDuration;
import holdfast.cli.options.ForksOption;
import holdfast.cli.options.FrameworkOption;
import holdfast.cli.options.HeadingOptions;
import holdfast.cli.options.InventoryLoader;
import holdfast.cli.options.RunIdentity;
import holdfast.cli.options.SeriesOptions;
import holdfast.cli.options.StoreOptions;
import holdfast.operation.journal.JournalException;
import holdfast.output.evidence.Evidence;
import holdfast.output.evidence.EvidenceArchive;
import holdfast.output.evidence.Export;
import holdfast.output.evidence.Period;
import holdfast.output.store.Chronology;
import holdfast.output.store.Store;
import holdfast.output.store.StoreException;
import holdfast.output.store.StoredRun;
import holdfast.output.store.Verification;
import holdfast.output.store.VerificationInputs;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Exports what the history holds about a period. */
@Command(
        name = "evidence",
        sortOptions = false,
        description = "Export the scans, failures, waivers and changes of a period for an audit.",
        exitCodeList = {
            "0:the archive was written",
            "1:the archive was written unsigned, because the history failed its verification",
            "2:usage error, no scan in the period, or the history cannot be read"
        },
        footer = {
            "",
            "The archive has a page, CSV tables and a manifest. It contains host and account names. Only --from-nodes contacts the nodes. See docs/guides/audit.md.",
            "",
            "Examples:",
            "  holdfast report evidence --from 2026-01-01 -o evidence.zip",
            "  holdfast report evidence --from 2026-01-01 --to 2026-06-30 --framework iso27001 --sign ~/.ssh/id_ed25519 -o h1.zip"
        })
final class ReportEvidenceCommand implements Callable<Integer> {

    private static final int MAX_YEARS = 10;

    @Option(
            names = "--from",
            required = true,
            paramLabel = "DATE",
            description = "First day, as YYYY-MM-DD in UTC or a number of days ago such as 30d")
    @NotRepeated
    private String from = "";

    @Option(names = "--to", paramLabel = "DATE", description = "Last day, in the same forms (default: today)")
    @NotRepeated
    private @Nullable String to;

    @Option(
            names = {"-o", "--output"},
            required = true,
            paramLabel = "FILE",
            description = "ZIP file to write")
    @NotRepeated
    private Path output = Path.of("");

    @Option(names = "--force", description = "Overwrite FILE if it exists")
    @NotRepeated
    private boolean force;

    @Option(
            names = "--sign",
            paramLabel = "KEY",
            description = "Sign the manifest with this SSH key, or with the agent's key for this public key")
    @NotRepeated
    private @Nullable Path key;

    @Option(
            names = "--from-nodes",
            description = "List the runs that the nodes have a record of, and that the history lacks")
    @NotRepeated
    private boolean readsNodes;

    @Mixin
    private FrameworkOption frameworks = new FrameworkOption();

    @Mixin
    private SeriesOptions fleet = new SeriesOptions();

    @Mixin
    private HeadingOptions heading = new HeadingOptions();

    @Mixin
    private CheckSources sources;

    @Mixin
    private StoreOptions options;

    @Mixin
    private Connections ssh;

    private final Environment environment;

    ReportEvidenceCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws InterruptedException {
        Period period = period();
        OutputFile file = new OutputFile("--output", output).check(force);
        Optional<EvidenceArchive.Signer> signer = Optional.ofNullable(key).map(ManifestSigner::new);
        List<Framework> selected = Arguments.of(frameworks).isEmpty()
                ? List.of()
                : frameworks
                        .addTo(sources.load(), List.of(), List.of(), sources)
                        .frameworks();
        if (!options.address().exists()) {
            throw new UsageError("there is no history in %s; run a scan first, or use --store"
                    .formatted(options.address().text()));
        }
        Evidence evidence;
        Verification verification;
        try (Store store = options.open()) {
            Chronology history = store.chronology();
            evidence = Evidence.read(store, history, environment.runs(), select(history, period));
            // Verified last, so that the head covers everything that was read.
            verification = store.verify(new VerificationInputs(
                    Optional.of(
                            new VerificationInputs.Journals(environment.runs(), Operator.name(), Operator.machine())),
                    Optional.empty()));
        } catch (StoreException e) {
            throw new UsageError(e.why());
        } catch (JournalException e) {
            throw new UsageError(e.why());
        }
        Notices notices = new Notices(environment, false);
        if (readsNodes) {
            evidence.compareWith(nodeRecords(notices));
        } else if (!options.isShared()
                && BaselineFile.ofInventory(fleet.inventory()).isPresent()) {
            // A project with a baseline file is usually changed by a pipeline or a team.
            evidence.noteUncompared();
        }
        Export export = new Export(
                environment.now(),
                RunIdentity.attribution(environment, List.of()).operator() + " on " + Operator.machine(),
                Version.number(),
                heading.heading(Series.parse(evidence.fleetName()), fleet.sources),
                selected,
                verification);
        boolean signs = signer.isPresent() && verification.intact();
        file.write(out -> EvidenceArchive.write(evidence, export, signs ? signer : Optional.empty(), out), force);
        environment
                .terminal()
                .out()
                .line("wrote %s (%s): %s", output, signs ? "signed" : "not signed", evidence.summary());
        evidence.omissions().forEach(notices);
        if (!verification.intact()) {
            notices.error(
                    "the history failed its verification, and the archive says so%s; for the details: %s history verify%s"
                            .formatted(
                                    signer.isPresent() ? "; --sign was refused" : "",
                                    ProgramName.asTyped(),
                                    options.typed()));
        }
        return verification.intact() ? ExitCode.OK : ExitCode.NEGATIVE;
    }

    private RecordsPoll nodeRecords(Notices notices) throws InterruptedException {
        ssh.options.validate();
        InventoryLoader inventory = new InventoryLoader(environment);
        inventory.options.sources = fleet.sources;
        int forks = new ForksOption().reads();
        return ssh.on(
                inventory.selectMembers(notices),
                notices,
                (sessions, nodes, progress) -> RecordsPoll.query(sessions, nodes, forks, progress));
    }

    /** Days after today are cut off, because they would count as gaps. */
    private Period period() {
        LocalDate today = Period.day(environment.now());
        LocalDate first = date("--from", from, today);
        LocalDate last = to == null ? today : date("--to", to, today);
        if (first.isAfter(today)) {
            throw new UsageError("--from %s is in the future; today is %s in UTC".formatted(first, today));
        }
        if (first.isAfter(last)) {
            throw new UsageError("--from %s is after --to %s; swap the dates".formatted(first, last));
        }
        Period period = new Period(first, last.isAfter(today) ? today : last);
        if (first.plusYears(MAX_YEARS).isBefore(period.to())) {
            throw new UsageError("the period is longer than %d years; choose a later --from".formatted(MAX_YEARS));
        }
        return period;
    }

    private static LocalDate date(String option, String text, LocalDate today) {
        if (text.matches("\\d{1,5}d")) {
            return today.minusDays(Long.parseLong(text.replace("d", "")));
        }
        return DateOrDuration.startOfDay(text)
                .map(Period::day)
                .orElseThrow(() -> new UsageError(
                        "%s expects an existing date as YYYY-MM-DD, such as 2026-01-31, or a number of days such as 30d, not '%s'"
                                .formatted(option, text)));
    }

    private Evidence.Selection select(Chronology history, Period period) {
        Set<String> fleets = new TreeSet<>();
        String latest = "";
        for (StoredRun run : history.runs()) {
            if (run.command().equals("scan")) {
                latest = run.series().fleet();
                fleets.add(latest);
            }
        }
        Evidence.Selection selection =
                new Evidence.Selection(period, fleet.wanted().map(Series::fleet).orElse(latest));
        List<StoredRun> scans = Evidence.scans(history, selection);
        if (scans.stream().noneMatch(run -> period.contains(run.startedAt()))) {
            throw new UsageError(
                    scans.isEmpty()
                            ? "the history has no scan of series '%s'; run a scan, or select one of these with --series: %s"
                                    .formatted(selection.fleet(), fleets.isEmpty() ? "none" : Plural.list(fleets, 10))
                            : "series '%s' has no scan in the period %s; its stored scans are from %s, so change --from or --to"
                                    .formatted(
                                            selection.fleet(),
                                            period,
                                            new Period(
                                                    Period.day(scans.getFirst().startedAt()),
                                                    Period.day(scans.getLast().startedAt()))));
        }
        if (fleet.wanted().isEmpty() && fleets.size() > 1) {
            new Notices(environment, false)
                    .accept("using series '%s' of the latest scan; to select another, use -i or --series"
                            .formatted(latest));
        }
        return selection;
    }
}
