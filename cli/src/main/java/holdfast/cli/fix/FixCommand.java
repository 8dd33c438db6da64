package holdfast.cli.fix;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckRegistry;
import holdfast.audit.result.PlanDocument;
import holdfast.audit.scan.Scan;
import holdfast.base.problem.ExitCode;
import holdfast.base.template.Templates;
import holdfast.checks.sshd.BreakGlass;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.arguments.Repeated.Journal;
import holdfast.cli.baseline.BaselineOptions;
import holdfast.cli.baseline.ProjectBaseline;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.PipelineJob;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.history.Archive;
import holdfast.cli.history.CacheUse;
import holdfast.cli.history.StoredScanCache;
import holdfast.cli.operation.FleetContext;
import holdfast.cli.operation.JournaledRun;
import holdfast.cli.options.CheckSelection;
import holdfast.cli.options.CheckSources;
import holdfast.cli.options.Connections;
import holdfast.cli.options.FailedRuns;
import holdfast.cli.options.InventoryLoader;
import holdfast.cli.options.ReportFile;
import holdfast.cli.options.RunIdentity;
import holdfast.cli.options.RunOptions;
import holdfast.cli.options.StoreOptions;
import holdfast.cli.options.TemplatesOption;
import holdfast.cli.scan.HostArguments;
import holdfast.inventory.Assignment;
import holdfast.inventory.ForcedLogin;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.inventory.Login;
import holdfast.inventory.ansible.AnsibleConfig;
import holdfast.model.policy.Policy;
import holdfast.operation.fix.FixRequest;
import holdfast.operation.fix.FixWorkflow;
import holdfast.operation.fix.apply.InterruptedRun;
import holdfast.operation.fix.plan.Outcome;
import holdfast.operation.journal.RecordedRun;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.session.Sessions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Fixes failed checks, with protection against lockout. */
@Command(
        name = "fix",
        sortOptions = false,
        description = "Fix failed checks: show the plan, confirm once, and verify each change with a new login.",
        exitCodeList = {
            "0:all nodes now comply with the policy",
            "1:a check still fails, a change was refused or not started, or the plan differs from --plan",
            "2:usage, inventory or policy error; no node was contacted",
            "3:a node is unreachable, a result is unknown, or storing the run or writing a report failed",
            "4:a change was rolled back",
            "5:the outcome is unknown, or a login or the API is down after the rollback",
            "6:changes are pending (only with --check and --detailed-exitcode)",
            "130:interrupted"
        },
        footer = {
            "",
            "Before changing a node, holdfast arms a rollback timer on it. The timer is canceled only after a new login and the checks have verified the change. See docs/reference/fixes.md for details, and docs/guides/recover.md for manual recovery.",
            "",
            "Examples:",
            "  holdfast fix --check --diff",
            "  holdfast fix root@pve1.example.com",
            "  holdfast fix --check --out plan.json --report markdown=plan.md",
            "  holdfast fix --plan plan.json --yes --detailed-exitcode",
            "  holdfast fix --plan plan.json -l pve1",
            "  holdfast fix --reconcile",
            "  holdfast fix -l canary -t sshd",
            "  holdfast fix --yes --serial 1,5,20%% --max-fail 2"
        })
public final class FixCommand implements Callable<Integer> {

    @Mixin
    private HostArguments named = new HostArguments("fix");

    @Mixin
    private InventoryLoader inventory;

    @Mixin
    private CheckSelection selection = new CheckSelection();

    @Mixin
    private CheckSources sources;

    @Mixin
    private Connections ssh;

    @Mixin
    private FixOptions fixing = new FixOptions();

    @Mixin
    private ReconcileOptions reconcile = new ReconcileOptions();

    @Mixin
    private PlanOptions review = new PlanOptions();

    @Mixin
    private TemplatesOption customTemplates = new TemplatesOption();

    @Mixin
    private RunOptions options = new RunOptions();

    @Mixin
    private StoreOptions store;

    @Mixin
    private BaselineOptions baselineOptions = new BaselineOptions();

    @Option(
            names = "--resume",
            paramLabel = "RUN",
            description =
                    "Resume an unfinished run with its inventory, checks, pace and remaining nodes; first confirms or rolls back its pending change")
    @NotRepeated
    private @Nullable String resume;

    @Option(
            names = "--revoke",
            description =
                    "Also remove expired API tokens that are marked in_use or expired less than 90 days ago; their secrets cannot be restored")
    @NotRepeated
    private boolean revoke;

    @Mixin
    private EntryOptions entries = new EntryOptions();

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    private final Environment environment;
    private final Terminal terminal;
    private RecordedOptions recorded = RecordedOptions.NONE;

    FixCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() throws InterruptedException {
        // Validate the options.
        options.validate();
        fixing.validate(terminal);
        entries.validate();
        List<ReportFile> files = options.files();
        if (resume != null && !named.words().isEmpty()) {
            throw new UsageError("--resume uses the hosts of its run; omit HOST, or select some of them with -l");
        }
        if (resume == null) {
            return load(terminal, files, Optional.empty());
        }
        try (ResumedFix resumed = ResumedFix.take(environment, resume)) {
            restoreOptions(resumed.run());
            return load(terminal, files, Optional.of(resumed));
        }
    }

    private int load(Terminal screen, List<ReportFile> files, Optional<ResumedFix> resumed)
            throws InterruptedException {
        ssh.options.validate();

        // Read the files that they name.
        Notices notices = new Notices(environment, options.screen.quiet);
        CheckRegistry available = sources.load();
        Inventory loaded = named.load(inventory, available);
        review.validate(fixing.confirmation().isDryRun(), resumed.isPresent());
        Optional<SavedPlan> saved = Optional.ofNullable(review.plan)
                .map(file -> SavedPlan.read(file, loaded, inventory, selection, unsuppliedOptions()));
        List<Host> hosts = inventory.select(loaded);
        List<String> otherMembers = saved.map(SavedPlan::otherMembers).orElse(List.of());
        List<Host> read = otherMembers.isEmpty() ? hosts : withMembers(hosts, otherMembers, loaded);
        reconcile.validate(loaded, read);
        CheckRegistry registry = selection.withFrameworks(available, read, sources);
        List<Check<?>> checks = sources.select(selection, registry, inventory.options.sources, notices);
        List<String> quorumOverrides = fixing.overrides(screen);
        Templates templates = customTemplates.load();
        Consumer<String> notes = notices.once(options.verbose());
        // Always show which inventory and policy a changing command uses.
        inventory.chosen().forEach(notices);
        loaded.notices(hosts).forEach(notes);
        sources.ignored(inventory.options.sources).forEach(notes);
        sources.validate(hosts, notices);

        UnaryOperator<Policy> adjusted = policyAdjustment();

        // Run the workflow.
        try (Sessions sessions = ssh.sessions(hosts, notices);
                JournaledRun run = new JournaledRun(
                        new FleetContext(spec, screen, notices, inventory, ssh, store, hosts, sessions), "fix")) {
            List<Assignment> nodes = recorded.resolveKeys(ssh.assignments(read, notices, notes)).stream()
                    .map(node -> new Assignment(node.target(), adjusted.apply(node.policy())))
                    .toList();
            FixRequest request = new FixRequest(
                    loaded,
                    nodes,
                    Set.copyOf(otherMembers),
                    recorded.resolveKeys(others(loaded, nodes)),
                    checks,
                    templates,
                    reconcile.isEnabled(),
                    reconcile.overwritten(),
                    ProjectPast.of(inventory.options, loaded, environment.runs()),
                    entries.overrides(),
                    quorumOverrides,
                    fixing.isConsoleOnly,
                    options.forks.reads(),
                    options.forks.changes());
            try (Archive archive = run.fleet().openArchive()) {
                List<InterruptedRun.Settled> settled = List.of();
                if (resumed.isPresent() && !fixing.confirmation().isDryRun()) {
                    settled = resumed.get()
                            .settle(run, scope(run.fleet(), request), request, fixing.timer(sessions.factor()));
                    settled.forEach(change -> archive.saveConfigChanges(change.configChanges()));
                }
                return fix(run, archive, request, registry, saved, settled, files);
            }
        }
    }

    /** A job without a shared history plans with the results that the scheduled scan will have on such a runner. */
    private UnaryOperator<Policy> policyAdjustment() {
        boolean lacksHistory = PipelineJob.isRunning() && !store.isShared();
        return policy -> {
            Policy revoking = revoke ? policy.revokingInUse() : policy;
            return lacksHistory ? revoking.withoutHistory() : revoking;
        };
    }

    /** Keeps the order of the inventory, in which the dry run has read these hosts. */
    private List<Host> withMembers(List<Host> selected, List<String> members, Inventory loaded) {
        Set<String> names = new HashSet<>(members);
        selected.forEach(host -> names.add(host.name()));
        return inventory.selectFleet(loaded).stream()
                .filter(host -> names.contains(host.name()))
                .toList();
    }

    /** Returns the options that widen a fix, and that a saved plan therefore never supplies. */
    private List<String> unsuppliedOptions() {
        List<String> given = new ArrayList<>();
        if (reconcile.isEnabled()) {
            given.add("--reconcile");
        }
        if (revoke) {
            given.add("--revoke");
        }
        reconcile.overwritten().stream().sorted().forEach(file -> given.add("--overwrite=" + file));
        given.addAll(entries.removals());
        return given;
    }

    private int fix(
            JournaledRun run,
            Archive archive,
            FixRequest request,
            CheckRegistry registry,
            Optional<SavedPlan> saved,
            List<InterruptedRun.Settled> settled,
            List<ReportFile> files)
            throws InterruptedException {
        FleetContext fleet = run.fleet();
        ProjectBaseline baseline = baselineOptions.open(inventory.options.sources);
        StoredScanCache past = archive.past(cacheUse(request, registry))
                .approvedIn(RunIdentity.series(options.seriesName(), inventory, selection));
        Scan ofFleet = new Scan(
                        fleet.sessions(),
                        request.checks(),
                        request.readForks(),
                        fleet.notices().progress(),
                        request.templates())
                .remembering(baseline.before(past))
                .against(request.inventory(), inventory.options.sources);
        // The reviewer of a saved plan is warned of what the next scan will report against the baseline file.
        Scan scan = review.out != null && baseline.file().isPresent() ? ofFleet.forDryRunWithDrift() : ofFleet.forFix();
        Inventory shared = inventory.withoutExtraVars(request.inventory());
        AnsibleConfig ansible = inventory.options.ansible.configurationOfAnsible();
        InventoryEditor editor = new InventoryEditor(
                request.inventory(),
                fleet.hostNames(),
                inventory::load,
                ssh.options.personalUser(),
                review.hasSavedPlan(),
                name -> shared.host(name).map(host -> ForcedLogin.forAnsible(host, ansible)));
        ChangeReport report = new ChangeReport(run, options, fixing, registry);
        report.select(named);
        PlanDocument.Selection selected = new PlanDocument.Selection(
                inventory.options.limit == null ? List.of() : fleet.hostNames(),
                List.of(),
                selection.saved(),
                unsuppliedOptions());
        FixConsole console = new FixConsole(
                run,
                scope(fleet, request),
                archive,
                request,
                registry,
                editor,
                report,
                options,
                fixing,
                review,
                selected,
                saved);
        FixWorkflow.Result<FixConsole.Shown> result = new FixWorkflow(
                        fleet.sessions(), scan, editor, request, new BreakGlass(), past::accessLedger)
                .run(console);
        if (!fixing.confirmation().isDryRun()) {
            past.saveAuthorities();
        }
        List<Outcome> earlier =
                settled.stream().map(InterruptedRun.Settled::outcome).toList();
        int code = console.finish(result, earlier, selection, reconcile, files, baseline.file());
        List<ConfigChange> configChanges = new ArrayList<>();
        settled.forEach(change -> configChanges.addAll(change.configChanges()));
        configChanges.addAll(result.applied().done().configChanges());
        boolean isSaved = fixing.confirmation().isDryRun()
                || baseline.afterFix(
                        result.planned().before(), result.after(), configChanges, request.nodes(), fleet.notices());
        return isSaved ? code : ExitCode.withUnsavedResult(code);
    }

    /** The user's own fixes and templates can change anything, so no probe's inputs would show that its output is outdated. */
    private CacheUse cacheUse(FixRequest request, CheckRegistry registry) {
        boolean hasOwnFixes = customTemplates.hasDirectory()
                || !request.checks().stream().map(Check::id).allMatch(registry::isBuiltIn);
        return hasOwnFixes && !fixing.confirmation().isDryRun() ? CacheUse.NONE : CacheUse.FOR_FIX;
    }

    /** Returns the hosts that --limit or the project's limit leaves out. */
    private List<Assignment> others(Inventory loaded, List<Assignment> nodes) {
        Set<String> selected = nodes.stream().map(node -> node.target().name()).collect(Collectors.toSet());
        Login login = ssh.options.login();
        return loaded.hosts().stream()
                .filter(host -> !selected.contains(host.name())
                        && !host.access().foreign()
                        && host.unusable().isEmpty())
                .map(host -> host.assignment(login))
                .toList();
    }

    private JournaledRun.Scope scope(FleetContext fleet, FixRequest request) {
        return new JournaledRun.Scope(
                fleet.hostNames(),
                request.checks().stream().map(Check::id).toList(),
                Optional.empty(),
                recorded.directory());
    }

    private void restoreOptions(RecordedRun run) {
        recorded = RecordedOptions.restore(run.started(), Journal.RESUME, this, inventory);
        if (inventory.options.limit == null) {
            inventory.options.limit = String.join(",", FailedRuns.remainingNodes(run));
        }
        selection.unlessGiven(run.started().checks());
    }
}
