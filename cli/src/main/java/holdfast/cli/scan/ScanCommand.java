package holdfast.cli.scan;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckRegistry;
import holdfast.audit.check.Severity;
import holdfast.audit.drift.Drift;
import holdfast.audit.result.Assessment;
import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.audit.result.Shard;
import holdfast.audit.scan.Alias;
import holdfast.audit.scan.Candidates;
import holdfast.audit.scan.OfflineWaivers;
import holdfast.audit.scan.Scan;
import holdfast.base.problem.ExitCode;
import holdfast.base.problem.ProblemsException;
import holdfast.base.template.Templates;
import holdfast.base.text.Shell;
import holdfast.checks.TemplatesIndex;
import holdfast.cli.arguments.Arguments;
import holdfast.cli.arguments.Repeated;
import holdfast.cli.baseline.BaselineOptions;
import holdfast.cli.baseline.ProjectBaseline;
import holdfast.cli.console.Environment;
import holdfast.cli.console.LiveProgress;
import holdfast.cli.console.Notices;
import holdfast.cli.console.OnInterrupt;
import holdfast.cli.console.PolicyAdvice;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.TypedCommand;
import holdfast.cli.console.UsageError;
import holdfast.cli.console.UsageErrorListener;
import holdfast.cli.history.Archive;
import holdfast.cli.history.CacheUse;
import holdfast.cli.history.ReportData;
import holdfast.cli.history.RunLookup;
import holdfast.cli.history.ShardedRun;
import holdfast.cli.history.StoredScanCache;
import holdfast.cli.notify.Notifier;
import holdfast.cli.notify.NotifyOptions;
import holdfast.cli.notify.PortableOptions;
import holdfast.cli.notify.SummaryOption;
import holdfast.cli.options.CheckSelection;
import holdfast.cli.options.CheckSources;
import holdfast.cli.options.Connections;
import holdfast.cli.options.InventoryLoader;
import holdfast.cli.options.ReportFile;
import holdfast.cli.options.RunIdentity;
import holdfast.cli.options.RunOptions;
import holdfast.cli.options.StoreOptions;
import holdfast.cli.options.VulnerabilityOptions;
import holdfast.inventory.Assignment;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.inventory.ShardAssignment;
import holdfast.inventory.discovery.InventoryComparison;
import holdfast.model.access.ApiUse;
import holdfast.output.report.ReportFormat;
import holdfast.output.report.ReportModel;
import holdfast.remote.session.Sessions;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Checks the selected nodes without changing anything. */
@Command(
        name = "scan",
        sortOptions = false,
        description = "Check the selected nodes against the policy (read-only).",
        exitCodeList = {
            "0:passed",
            "1:findings at or above --fail-on; with --fail-on-drift, only drift and expired waivers; with --discover, also a mismatch between the inventory and a cluster",
            "2:usage, inventory or policy error; no node was contacted",
            "3:a node is unreachable or not assessed, a result is unknown, or storing the run, writing a report or sending a notification failed",
            "130:interrupted"
        },
        footer = {
            "",
            "Examples:",
            "  holdfast scan root@pve1.example.com",
            "  holdfast scan -i inventories/fleet -l 'prod:!canary' --report json=scan.json",
            "  holdfast scan -i fleet.yml -u ops -b -t sshd,time -v",
            "  holdfast scan --discover    # find members missing from the inventory",
            "  holdfast scan --since approved --fail-on-drift --report html=fleet.html",
            "  holdfast scan --notify mail=ops@example.com --notify-on critical,waiver"
        })
public final class ScanCommand implements Callable<Integer>, UsageErrorListener {

    @Mixin
    private HostArguments named = new HostArguments("scan");

    @Mixin
    private InventoryLoader inventory;

    @Mixin
    private CheckSelection selection = new CheckSelection();

    @Mixin
    private CheckSources sources;

    @Mixin
    private Connections ssh;

    @Mixin
    private RunOptions options = new RunOptions();

    @Mixin
    private StoreOptions store;

    @Mixin
    private SinceOptions since = new SinceOptions();

    @Mixin
    private BaselineOptions baselineOptions = new BaselineOptions();

    @Mixin
    private NotifyOptions notify = new NotifyOptions();

    @Mixin
    private SummaryOption summary = new SummaryOption();

    @Mixin
    private ShardOptions shards = new ShardOptions();

    @Mixin
    private VulnerabilityOptions vulnerabilities;

    @Option(names = "--discover", description = "Also compare the inventory with each cluster's member list")
    @Repeated(timer = true)
    private boolean discover;

    @Option(names = "--deep", description = "Ignore the cache: re-run expensive probes and transfer all output in full")
    @Repeated(timer = true)
    private boolean deep;

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    private boolean isOwnCommand = true;
    private List<String> offline = List.of();

    private final Environment environment;
    private final Terminal terminal;

    public ScanCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    /** Returns a scan with the default checks, for a command that prints its own next steps. It notifies no channel. */
    public static ScanCommand of(
            Environment environment, InventoryLoader inventory, Connections ssh, StoreOptions store) {
        ScanCommand scan = new ScanCommand(environment);
        scan.inventory = inventory;
        scan.ssh = ssh;
        scan.store = store;
        scan.sources = new CheckSources(environment);
        scan.vulnerabilities = new VulnerabilityOptions(environment);
        scan.isOwnCommand = false;
        return scan;
    }

    /** Returns the hosts that were offline in the finished scan, and have no waiver for it. */
    public List<String> offline() {
        return offline;
    }

    private TypedCommand typed() {
        return isOwnCommand ? options.typed(spec) : TypedCommand.NOTHING;
    }

    @Override
    public Integer call() throws InterruptedException {
        Notices notices = new Notices(environment, options.screen.quiet);
        // Invalid channels are reported before anything else is done.
        selectChannels();
        notify.channels();
        try {
            return scan(notices);
        } catch (UsageError | ProblemsException e) {
            // Notify about the failure; otherwise it would look like a scan with nothing to report.
            notifier(notices)
                    .failed(
                            store,
                            series(),
                            e instanceof UsageError usage ? usage.why() : String.valueOf(e.getMessage()));
            throw e;
        }
    }

    @Override
    public void onUsageError(String why) throws InterruptedException {
        Notices notices = new Notices(environment, options.screen.quiet);
        try {
            notifier(notices).failed(store, series(), why);
        } catch (UsageError | ProblemsException e) {
            notices.error("the failure notification could not be sent: " + e.getMessage());
        }
    }

    /** The channels depend on the inventory, which a HOST argument can replace. */
    private void selectChannels() {
        if (isOwnCommand) {
            notify.limitTo(inventory.options.sources);
        } else {
            notify.ignoreSettings();
        }
    }

    private Notifier notifier(Notices notices) {
        selectChannels();
        Optional<String> project = options.heading.projectName(series(), inventory.options.sources);
        return new Notifier(notify.channels(), notify.topics(), project, notices);
    }

    private Series series() {
        return RunIdentity.series(options.seriesName(), inventory, selection);
    }

    private Integer scan(Notices notices) throws InterruptedException {
        Severity threshold = options.failOn;
        options.validate();
        since.validate();
        shards.validate();
        if (baselineOptions.proposes() && shards.shard().isPresent()) {
            throw new UsageError(
                    "--propose-baseline needs the results of all hosts, so it cannot be used with --shard; approve the merged run instead: holdfast approve RUN --why '…' --out FILE");
        }
        summary.validate(notify);
        if (store.none() && notify.isConfigured() && !notify.isGiven()) {
            throw new UsageError(
                    "with --store none, every scan would send all open failures to the channels of the notify setting; omit --store none, remove the setting ('holdfast config' shows where it is set), or name a channel with --notify");
        }
        List<ReportFile> files = options.files();
        ssh.options.validate();
        vulnerabilities.update(notices);
        CheckRegistry available = sources.load(vulnerabilities);
        Consumer<String> facts = notices.once(options.verbose());
        Inventory loaded = named.load(inventory, available);
        Notifier notifier = notifier(notices);
        if (isOwnCommand && notify.omitsProjectChannels()) {
            notices.accept(NotifyOptions.OMITTED);
        }
        List<Host> selected = inventory.select(loaded);
        CheckRegistry registry = selection.withFrameworks(available, selected, sources);
        List<Check<?>> checks = sources.select(selection, registry, inventory.options.sources, notices);
        selection.hint(registry).ifPresent(notices);
        sources.ignored(inventory.options.sources).forEach(facts);
        sources.validate(selected, notices);
        inventory.chosen().forEach(facts);
        loaded.notices(selected).forEach(facts);
        Run.Context fullContext = RunIdentity.context(inventory, selected, registry, series());
        Optional<Shard> shard = shards.shard().map(part -> part.withHosts(selected.size()));
        Run.Context context = shard.map(fullContext::of).orElse(fullContext);
        ProjectBaseline baseline = baselineOptions.open(inventory.options.sources);
        ScanReference earlierRun = new ScanReference(since, baseline.file(), baselineOptions.proposes());

        try (Archive archive = openHistory(earlierRun, shard.isPresent(), notices)) {
            List<Host> hosts = shard.map(part ->
                            beginShard(archive, part, selected, loaded, notices).of(part.number(), selected))
                    .orElse(selected);
            if (shard.isPresent() && hosts.isEmpty()) {
                notices.accept(
                        "shard %s has no hosts: all were assigned to other shards, because clusters are never split"
                                .formatted(shard.get().label()));
            }
            earlierRun.lookUp(archive, context.series(), notices);

            ScanResult scanned = collect(notices, archive, baseline, registry, checks, loaded, hosts, context);
            Run run = scanned.advice().placed(scanned.run());
            Optional<RunLookup.ReferenceRun> reference =
                    earlierRun.of(run).map(found -> shard.isEmpty() ? found : found.only(hosts));
            Optional<Drift> drift = reference.map(found -> Drift.between(found.run(), run, found.what()));
            // Look up the last run before this one is stored.
            Optional<Drift> compared = drift.or(() -> sinceLastRun(archive, run, files, shard.map(part -> hosts)));
            ShardedRun.StoreResult stored = store(archive, run, selected, shard, registry);
            archive.saveApiUsage(scanned.uses());
            Function<ReportFormat, ReportModel> reported = format -> options.heading.on(
                    ReportData.of(registry, archive, run, format == ReportFormat.JSON ? drift : compared, format)
                            .withCheckOptions(typed().checkOptions()));
            if (options.printed().isPresent()) {
                ReportFormat format = options.printed().get();
                ReportFile.print(environment, format, reported.apply(format));
            } else {
                TypedCommand typed = named.asOption(typed(), spec).with(scanned.advice());
                boolean hasPolicy = !inventory.options.policyFiles().isEmpty()
                        || hosts.stream().anyMatch(host -> host.vars().containsKey("holdfast"));
                new ConsoleView(
                                terminal,
                                registry,
                                options.verbose(),
                                options.all,
                                hasPolicy ? typed : typed.withoutProject())
                        .withSteps(isOwnCommand)
                        // One line of the console can be for several clusters, so it renders the entries itself.
                        .show(scanned.run(), drift, scanned.omitted(), offline);
            }
            boolean hasAllMembers = shard.isEmpty() && scanned.omitted().isEmpty();
            // The shard that finishes last sends the notifications for the entire run.
            boolean notified = true;
            if (stored.merged().isPresent()) {
                Run merged = stored.merged().get();
                notified = notify(
                        notifier, archive, merged, shard.isEmpty() ? reference : earlierRun.of(merged), hasAllMembers);
                if (stored.error().isPresent()) {
                    notifier.failed(store, context.series(), stored.error().get());
                }
            } else if (stored.error().or(archive::error).isPresent()) {
                // No merged run will have this shard, and its results cannot be compared with those of the entire run.
                stored.error().ifPresent(archive::abandon);
                notified = notify(notifier, archive, run, reference, hasAllMembers);
            }
            // Write the reports last, so that a write failure suppresses neither the result nor the notifications.
            boolean isReported = ReportFile.write(files, reported, notices);
            isReported &= baseline.afterScan(run, notices);
            // Without an earlier run to compare with, every failure counts.
            int code = since.threshold().isPresent() && drift.isPresent()
                    ? run.exitCodeByDrift(since.threshold().get().reached(drift.get()))
                    : run.exitCode(threshold);
            boolean isAssessed = Assessment.of(run, registry.frameworks()).stream()
                    .flatMap(assessment -> assessment.unassessed().keySet().stream())
                    .allMatch(node ->
                            run.unread().contains(node) && !run.missing().contains(node));
            return notified && isReported && isAssessed && !archive.broken() && !earlierRun.isMissing()
                    ? code
                    : ExitCode.combine(code, ExitCode.INCOMPLETE);
        }
    }

    private Archive openHistory(ScanReference earlierRun, boolean isShard, Notices notices) {
        if (!notify.isConfigured()) {
            return Archive.open(store, since.since != null && !earlierRun.isBaselineFile(), notices);
        }
        return store.none() && (earlierRun.isStored() || isShard)
                ? Archive.open(store, true, notices)
                : Archive.forNotifications(store, notices);
    }

    private ShardAssignment beginShard(
            Archive archive, Shard shard, List<Host> hosts, Inventory loaded, Notices notices) {
        try {
            return archive.shards().begin(shards.round(shard, series()), shard, hosts, loaded);
        } catch (UsageError e) {
            if (!notify.isConfigured()) {
                throw e;
            }
            notices.error("this run will not be stored: " + e.why());
            archive.abandon(e.why());
            return archive.shards().begin(shards.round(shard, series()), shard, hosts, loaded);
        }
    }

    private boolean notify(
            Notifier notifier,
            Archive archive,
            Run run,
            Optional<RunLookup.ReferenceRun> earlier,
            boolean hasAllMembers)
            throws InterruptedException {
        if (!notify.isConfigured()) {
            return true;
        }
        Arguments typed = isOwnCommand ? Arguments.typed(spec) : Arguments.NONE;
        Notifier withOptions = notifier.with(PortableOptions.of(
                        isOwnCommand ? named.asOption(typed(), spec).targets() : Arguments.NONE,
                        Arguments.of(sources).plus(typed.only("--framework")),
                        inventory.options.sources,
                        store)
                .proposing(baselineOptions.proposalName()));
        boolean isSent = withOptions.send(archive, run, earlier.map(RunLookup.ReferenceRun::run), hasAllMembers);
        return (!summary.isWanted(run.context().series(), notify) || withOptions.summarize(archive, run)) && isSent;
    }

    private ShardedRun.StoreResult store(
            Archive archive, Run run, List<Host> hosts, Optional<Shard> shard, CheckRegistry registry) {
        if (shard.isPresent()) {
            return archive.shards()
                    .storeShard(
                            shards.round(shard.get(), run.context().series()),
                            shard.get(),
                            run,
                            hosts,
                            ShardOptions.checks(registry));
        }
        archive.save(run, hosts, Optional.empty());
        return new ShardedRun.StoreResult(Optional.of(run), Optional.empty());
    }

    /**
     * Returns the changes since the last run, if a report shows them.
     *
     * @param ofShard the hosts, if the run is a shard
     */
    private Optional<Drift> sinceLastRun(
            Archive archive, Run run, List<ReportFile> files, Optional<List<Host>> ofShard) {
        return Stream.concat(files.stream().map(ReportFile::format), options.printed().stream())
                        .anyMatch(format -> format != ReportFormat.JSON)
                ? archive.runs()
                        .lastOf(run.context().series())
                        .map(last -> ofShard.map(last::only).orElse(last))
                        .map(last -> Drift.between(last.run(), run, last.what()))
                : Optional.empty();
    }

    /** The run, the API usage of its clusters, and the members that it left out. */
    private record ScanResult(Run run, Map<String, ApiUse> uses, List<String> omitted, PolicyAdvice advice) {}

    @SuppressWarnings("try") // the interrupt hook is only opened and closed
    private ScanResult collect(
            Notices notices,
            Archive archive,
            ProjectBaseline baseline,
            CheckRegistry registry,
            List<Check<?>> checks,
            Inventory loaded,
            List<Host> hosts,
            Run.Context context)
            throws InterruptedException {
        LiveProgress progress = notices.progress();
        // Ctrl-C exits with 130. Reassure the user that the nodes are unaffected.
        try (Sessions sessions = ssh.sessions(hosts, notices);
                OnInterrupt interrupted = OnInterrupt.printing(() ->
                        progress.interrupt("holdfast: interrupted; scans are read-only, so nothing was changed"));
                LiveProgress live = progress.start(hosts.size())) {
            Instant started = environment.now();
            StoredScanCache past =
                    archive.past(deep ? CacheUse.NONE : CacheUse.ALL).approvedIn(context.series());
            Scan scan = new Scan(
                            sessions,
                            checks,
                            options.forks.reads(),
                            live,
                            new Templates(TemplatesIndex.class.getClassLoader()))
                    .remembering(baseline.before(past))
                    .against(loaded, inventory.options.sources);
            boolean keepsNothing =
                    baseline.file().isPresent() && !archive.runs().hasScanOf(context.series());
            List<Assignment> assignments = ssh.assignments(hosts, notices, notices.once(options.verbose())).stream()
                    .map(node -> keepsNothing
                            ? new Assignment(node.target(), node.policy().withoutHistory())
                            : node)
                    .toList();
            OfflineWaivers absent =
                    new OfflineWaivers(scan.run(assignments), hosts, LocalDate.ofInstant(started, ZoneOffset.UTC));
            Scan.Result result = absent.applied();
            offline = absent.unwaived();
            past.finish();
            result.missedMembers(loaded).forEach(notices);
            result.expiringLogins().forEach(notices);
            Alias.describe(result.aliases()).ifPresent(notices);
            Run run = new Run(
                            RunIdentity.newId(started),
                            "scan",
                            started,
                            environment.now(),
                            context,
                            checks.stream().map(Check::id).toList(),
                            result.nodes(),
                            result.clusters())
                    .withGroups(Inventory.groupsOf(hosts))
                    .withWaivers(Waivers.reviewed(registry, loaded, assignments, result, started));
            if (discover) {
                run = run.withDiscovery(InventoryComparison.of(Candidates.of(loaded.hosts(), result)));
            }
            return new ScanResult(
                    run,
                    result.uses(),
                    OmittedMembers.of(result),
                    PolicyAdvice.of(
                            loaded, result, Shell.word(ProgramName.asTyped()), inventory.policyCommandOptions()));
        }
    }
}
