package holdfast.cli.fix;

import holdfast.audit.check.Check;
import holdfast.audit.check.CheckRegistry;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.PlanDocument;
import holdfast.audit.result.Run;
import holdfast.audit.scan.FixObstacles;
import holdfast.audit.scan.Scan;
import holdfast.base.problem.ExitCode;
import holdfast.base.template.Templates;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Operator;
import holdfast.cli.console.PolicyAdvice;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.history.Archive;
import holdfast.cli.operation.Confirmation;
import holdfast.cli.operation.FleetContext;
import holdfast.cli.operation.JournaledRun;
import holdfast.cli.options.CheckSelection;
import holdfast.cli.options.CheckSources;
import holdfast.cli.options.InventoryOptions;
import holdfast.cli.options.RunOptions;
import holdfast.cli.options.SshOptionGroup;
import holdfast.cli.options.StoreOptions;
import holdfast.cli.options.TemplatesOption;
import holdfast.cli.scan.HostArguments;
import holdfast.cli.scan.Waivers;
import holdfast.inventory.Assignment;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.inventory.ansible.AnsibleConfig;
import holdfast.operation.fix.Disputes;
import holdfast.operation.fix.KeyRemovals;
import holdfast.operation.fix.Outcome;
import holdfast.operation.fix.Plan;
import holdfast.operation.fix.Planner;
import holdfast.operation.fix.PolicyDifferences;
import holdfast.operation.fix.Rollout;
import holdfast.operation.fix.TargetPlan;
import holdfast.operation.journal.Entry.State;
import holdfast.operation.journal.JournalException;
import holdfast.operation.journal.RecordedRun;
import holdfast.remote.session.Sessions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
            "3:a node is unreachable or a result is unknown",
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
            "  holdfast fix --reconcile",
            "  holdfast fix -l canary -t sshd",
            "  holdfast fix --yes --serial 1,5,20%% --max-fail 2"
        })
public final class FixCommand implements Callable<Integer> {

    @Mixin
    private HostArguments named = new HostArguments("fix");

    @Mixin
    private InventoryOptions inventory;

    @Mixin
    private CheckSelection selection = new CheckSelection();

    @Mixin
    private CheckSources sources;

    @Mixin
    private SshOptionGroup ssh;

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

    @Option(
            names = "--resume",
            paramLabel = "RUN",
            description = "Resume an unfinished run with its inventory, checks, pace and remaining nodes")
    private @Nullable String resume;

    @Option(
            names = "--revoke",
            description =
                    "Also remove API tokens marked in_use in the policy's access list. Their clients lose access immediately, and the secrets cannot be restored")
    private boolean revoke;

    @Option(
            names = "--restore-key",
            paramLabel = "FINGERPRINT",
            description = "Restore this administrator key although a run has removed it; repeatable")
    private List<String> restoredKeys = new ArrayList<>();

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
        Terminal screen = options.screen.on(terminal);
        options.validate();
        fixing.validate(terminal);
        for (String key : restoredKeys) {
            if (!key.matches("SHA256:[A-Za-z0-9+/]{43}")) {
                throw new UsageError(
                        "--restore-key: '%s' is not a key's fingerprint; copy the SHA256:... value from the refusal"
                                .formatted(Clean.line(key, 80)));
            }
        }
        List<RunOptions.ReportFile> files = options.files();
        if (resume != null && !named.words().isEmpty()) {
            throw new UsageError("--resume uses the hosts of its run; omit HOST, or select some of them with -l");
        }
        recorded = resume == null ? RecordedOptions.NONE : resume(resume);
        ssh.validate();
        Notices notices = new Notices(environment, options.screen.quiet);
        CheckRegistry available = sources.load();
        Inventory loaded = named.load(inventory, available);
        List<Host> hosts = inventory.select(loaded);
        reconcile.validate(loaded, hosts);
        review.load(
                fixing.confirmation().isDryRun(),
                resume != null,
                hosts.stream().map(Host::name).toList(),
                host -> inventory.limit != null && loaded.host(host).isPresent());
        CheckRegistry registry = selection.withFrameworks(available, hosts, sources);
        List<Check<?>> checks = sources.select(selection, registry, inventory.sources, notices);
        List<String> quorumOverrides = fixing.overrides(screen);
        Templates templates = customTemplates.load();
        Consumer<String> facts = notices.once(options.verbose());
        // Always show which inventory and policy a changing command uses.
        inventory.chosen().forEach(notices);
        loaded.notices(hosts).forEach(facts);
        sources.ignored(inventory.sources).forEach(facts);
        sources.validate(hosts, notices);
        try (Sessions sessions = ssh.sessions(notices);
                JournaledRun run = new JournaledRun(
                        new FleetContext(spec, screen, notices, inventory, ssh, store, hosts, sessions), "fix")) {
            List<Assignment> nodes = ssh.assignments(hosts, notices, facts).stream()
                    .map(node -> new Assignment(
                            recorded.resolveKey(node.target()),
                            revoke ? node.policy().revokingInUse() : node.policy()))
                    .toList();
            try (Archive archive = run.fleet().openArchive()) {
                return fix(
                        run, archive, new Inputs(loaded, nodes, registry, checks, templates, quorumOverrides, files));
            }
        }
    }

    /** What the options name, loaded and validated. */
    private record Inputs(
            Inventory inventory,
            List<Assignment> nodes,
            CheckRegistry registry,
            List<Check<?>> checks,
            Templates templates,
            List<String> quorumOverrides,
            List<RunOptions.ReportFile> files) {

        List<String> checkIds() {
            return checks.stream().map(Check::id).toList();
        }
    }

    private int fix(JournaledRun run, Archive archive, Inputs in) throws InterruptedException {
        FleetContext fleet = run.fleet();
        int size = in.nodes().size();
        Scan scan = new Scan(
                        fleet.sessions(),
                        in.checks(),
                        options.forks.reads(),
                        fleet.notices().progress(),
                        in.templates())
                .remembering(archive.past(/* deep= */ true).approvedIn(options.series(inventory, selection.words())))
                .against(in.inventory(), inventory.sources)
                .forFix();
        InventoryEditor editor =
                new InventoryEditor(in.inventory(), fleet.hostNames(), inventory::load, ssh.personalUser());
        Scan.Result before = fleet.withProgress(size, () -> scan.run(in.nodes()));
        review.requireEntire(before, in.inventory());
        before.missedMembers(in.inventory()).forEach(fleet.notices());
        Planner planner = new Planner(
                fleet.sessions(),
                in.checks(),
                in.templates(),
                options.forks.changes(),
                in.quorumOverrides(),
                Operator.name(),
                Operator.machine());
        List<String> unreachable = before.nodes().stream()
                .filter(node -> node.state() != NodeResult.State.OK)
                .map(NodeResult::name)
                .toList();
        boolean isDryRun = fixing.confirmation().isDryRun();
        KeyRemovals removals = new KeyRemovals(
                fleet.sessions(),
                options.forks.changes(),
                Operator.name(),
                in.quorumOverrides(),
                // Nothing can be resumed if --limit left out the member that is down, or if a saved plan lacks it.
                RunOptions.program()
                        + (unreachable.isEmpty() || review.involvesFile()
                                ? " fix"
                                : " fix --resume " + (isDryRun ? "RUN" : run.id())));
        Disputes disputes = new Disputes(in.inventory(), before, in.checks());
        PolicyDifferences differences = fleet.withProgress(
                size,
                () -> PolicyDifferences.of(
                        before, in.checks(), fleet.sessions(), in.templates(), in.inventory(), options.forks.reads()));
        Plan plan = fleet.withProgress(size, () -> {
            Scan.Result wanted = disputes.withheld(scan);
            if (reconcile.isEnabled()) {
                wanted = differences.addTo(wanted, reconcile.overwritten(), disputes::againstReconciling);
            }
            Planner.Restoring restoring = new Planner.Restoring(Set.copyOf(restoredKeys), others(in));
            return removals.describe(disputes.addTo(planner.plan(wanted, editor, restoring)), before);
        });
        DifferenceView unchanged =
                new DifferenceView(reconcile.isEnabled() ? List.of() : differences.all(), differences.unknown());
        ChangeReport report = new ChangeReport(run, options, fixing, in.registry());
        report.select(named);
        PolicyAdvice entries = PolicyAdvice.of(
                in.inventory(), before, Shell.word(RunOptions.program()), inventory.policyCommandOptions());
        report.place(entries);
        report.name(unchanged);
        Inventory shared = inventory.withoutExtraVars(in.inventory());
        AnsibleConfig ansible = inventory.ansible.ofAnsible();
        List<PlanLine> advice = Stream.concat(
                        Stream.concat(notProxmox(plan, before).stream(), securityKey(before).stream()),
                        new AnsibleAdvice(plan.changing(), before, shared, ansible).summary(options.verbose()).stream())
                .toList();
        PlanDocument document = PlanDocuments.of(
                run.id(),
                plan,
                before,
                in.registry(),
                fixing.timer(fleet.sessions().factor()));
        boolean differs = review.differs(document, before, in.registry(), report.planView());
        // Recorded as a dry run, so that --resume cannot apply what was not reviewed.
        Confirmation confirmation = differs ? new Confirmation(true, false) : fixing.confirmation();
        Optional<String> saved = review.save(document.withTexts(entries::placed));
        List<PlanLine> placedAdvice = advice.stream()
                .map(line -> new PlanLine(line.label(), entries.placed(line.text(), line.hosts()), line.hosts()))
                .toList();
        if (confirmation.isDryRun()) {
            List<PlanLine> remarks = Stream.concat(placedAdvice.stream(), unchanged.lines().stream())
                    .toList();
            report.include(document.with(PlanRemarks.of(plan, in.registry(), remarks, unknownResults(before))));
        }
        if (!confirmation.isDryRun()) {
            report.plan(plan, unreachable, unknownResults(before), advice);
        } else if (options.printed().isPresent()) {
            placedAdvice.stream().flatMap(line -> line.text().lines()).forEach(fleet.notices());
        }
        Rollout.Settings settings = fixing.rollout(
                run,
                options.forks.changes(),
                in.quorumOverrides(),
                /* clustersFirst= */ false,
                /* restartsNothing= */ false);
        ChangeOperation.Result done = new ChangeOperation(run, confirmation, settings, editor)
                .loggingTargets()
                .withTemplates(in.templates().customNames())
                .resumingWith(partlyRead(before))
                .execute(plan, scope(fleet, in), unreachable);
        archive.saveConfigChanges(done.configChanges());
        Scan.Result after =
                done.touched() ? fleet.withProgress(size, () -> scan.run(switched(in.nodes(), done))) : before;
        if (after.seen().stream()
                .allMatch(seen -> seen.source().matches(source -> source.login().byKey()))) {
            report.omitPasswordOption();
        }
        Run result = run.result(
                        options.context(inventory, fleet.hosts(), in.registry(), selection.words()),
                        in.checkIds(),
                        Changes.onNodes(after.nodes(), plan, done.outcomes()),
                        Changes.onClusters(after.clusters(), plan, done.outcomes()))
                .withWaivers(Waivers.reviewed(in.registry(), in.inventory(), in.nodes(), after, run.started()));
        Runnable console = differs
                ? () -> {}
                : isDryRun
                        ? () -> report.dryRunOfFix(done, result, unknownResults(before), advice)
                        : () -> report.afterFix(done, result, unreachable, review.hasSavedPlan());
        int ofState = differs
                ? (unreachable.isEmpty() ? ExitCode.NEGATIVE : ExitCode.INCOMPLETE)
                : review.isDetailed
                        ? review.exitCode(document, before, result, selection.namesChecks(), isDryRun)
                        : result.exitCode(options.failOn);
        int code = report.finish(
                done,
                result,
                done.exitCode(reconcile.exitCode(ofState, differences, plan)),
                archive,
                in.files(),
                console);
        saved.or(review::rest).ifPresent(fleet.notices());
        new AnsibleAdvice(applied(done), before, shared, ansible).notices().forEach(fleet.notices());
        return code;
    }

    /** Returns the hosts of the clusters that have a member that was not read. */
    private static List<String> partlyRead(Scan.Result scan) {
        return scan.clusters().stream()
                .map(ClusterResult::members)
                .filter(hosts -> FixObstacles.unreadMembers(scan.seen().stream()
                                .filter(seen -> hosts.contains(
                                        seen.assignment().target().name()))
                                .flatMap(seen -> seen.membership().stream())
                                .toList())
                        .isPresent())
                .flatMap(List::stream)
                .toList();
    }

    /** An inventory that is shared with Ansible also lists guests and other servers. */
    private static Optional<PlanLine> notProxmox(Plan plan, Scan.Result scan) {
        Set<String> changed = plan.changing().stream()
                .map(target -> target.executor().target().name())
                .collect(Collectors.toSet());
        List<String> names = scan.nodes().stream()
                .filter(node -> node.facts().filter(facts -> !facts.isProxmox()).isPresent())
                .map(NodeResult::name)
                .filter(changed::contains)
                .toList();
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(new PlanLine(
                        "note",
                        "not Proxmox VE, but in this plan: %s; to leave hosts out, use -l, or set limit in holdfast.yml"
                                .formatted(Plural.list(names, 20))));
    }

    /** Returns the hosts that --limit or the project's limit leaves out. */
    private List<Assignment> others(Inputs in) {
        Set<String> selected =
                in.nodes().stream().map(node -> node.target().name()).collect(Collectors.toSet());
        return in.inventory().hosts().stream()
                .filter(host -> !selected.contains(host.name())
                        && !host.access().foreign()
                        && host.unusable().isEmpty())
                .map(host -> host.assignment(ssh.login()))
                .map(node -> new Assignment(recorded.resolveKey(node.target()), node.policy()))
                .toList();
    }

    private JournaledRun.Scope scope(FleetContext fleet, Inputs in) {
        return new JournaledRun.Scope(
                fleet.hostNames(),
                in.checkIds(),
                Optional.empty(),
                Stream.of(
                                customTemplates.arguments(),
                                sources.arguments(),
                                selection.frameworks.arguments(),
                                fixing.arguments(),
                                reconcile.arguments(),
                                options.forks.arguments(),
                                review.arguments())
                        .flatMap(List::stream)
                        .toList(),
                recorded.directory());
    }

    private static Optional<PlanLine> securityKey(Scan.Result scan) {
        return scan.seen().stream()
                .filter(seen -> seen.source().matches(source -> source.login().usesSecurityKey()))
                .findAny()
                .map(
                        seen -> new PlanLine(
                                "note",
                                "you log in with a security key: each of the many logins to each node needs a touch, and a missed one rolls that node's change back"));
    }

    /** Returns the nodes with the logins that the applied changes have given them. */
    private static List<Assignment> switched(List<Assignment> nodes, ChangeOperation.Result done) {
        return nodes.stream()
                .map(new Plan(applied(done), List.of(), List.of())::switched)
                .toList();
    }

    private static List<TargetPlan> applied(ChangeOperation.Result done) {
        return done.outcomes().stream()
                .filter(outcome -> outcome.state() == State.APPLIED)
                .map(Outcome::plan)
                .toList();
    }

    /** Nodes that could not be read are listed by name instead. */
    private static List<String> unknownResults(Scan.Result scan) {
        Map<String, List<String>> places = new TreeMap<>();
        BiConsumer<String, List<Finding>> add = (name, findings) -> findings.stream()
                .filter(finding -> finding.status() == Finding.Status.UNKNOWN)
                .forEach(finding -> places.computeIfAbsent(finding.check(), first -> new ArrayList<>())
                        .add(name));
        scan.nodes().stream()
                .filter(node -> node.state() == NodeResult.State.OK)
                .forEach(node -> add.accept(node.name(), node.findings()));
        scan.clusters().forEach(cluster -> add.accept("cluster " + cluster.name(), cluster.findings()));
        return places.entrySet().stream()
                .map(check -> check.getKey() + " on " + Plural.list(check.getValue(), 3))
                .toList();
    }

    private RecordedOptions resume(String wanted) {
        try {
            RecordedRun run = environment.runs().read(wanted);
            if (run.started().check() || !run.started().command().equals("fix")) {
                throw new UsageError("--resume: run %s is a dry run or is not a fix run".formatted(run.id()));
            }
            RecordedOptions recordedOptions = RecordedOptions.of(run.started());
            if (recordedOptions.hasSavedPlan()) {
                throw new UsageError(
                        "--resume: run %s applied a saved plan, which a resume would not compare; repeat its command: %s %s"
                                .formatted(
                                        run.id(),
                                        RunOptions.program(),
                                        run.started().arguments().stream()
                                                .map(Shell::word)
                                                .collect(Collectors.joining(" "))));
            }
            List<String> left = InventoryOptions.remainingNodes(run);
            if (left.isEmpty()) {
                throw new UsageError("--resume: run %s is already complete".formatted(run.id()));
            }
            recordedOptions.applyTo(fixing, options.forks);
            RecordedOptions.typed(run.started()).applyTo(fixing, options.forks);
            recordedOptions.applyTo(ssh);
            recordedOptions.applyTo(inventory);
            if (inventory.sources.isEmpty()) {
                inventory.sources = run.started().inventory();
            }
            recordedOptions.applyTo(customTemplates);
            recordedOptions.applyTo(reconcile);
            recordedOptions.applyTo(sources);
            recordedOptions.applyTo(selection.frameworks);
            if (inventory.limit == null) {
                inventory.limit = String.join(",", left);
            }
            selection.unlessGiven(run.started().checks());
            return recordedOptions;
        } catch (JournalException e) {
            throw new UsageError("--resume: " + e.why());
        }
    }
}
