package holdfast.cli.maintain;

import holdfast.audit.check.CheckRegistry;
import holdfast.audit.result.Run;
import holdfast.base.problem.ExitCode;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.checks.host.NextKernel;
import holdfast.cli.arguments.Arguments;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.arguments.Repeated.Journal;
import holdfast.cli.console.Environment;
import holdfast.cli.console.LiveProgress;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Operator;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.fix.RecordedOptions;
import holdfast.cli.history.Archive;
import holdfast.cli.history.RunLookup;
import holdfast.cli.notify.NotifyOptions;
import holdfast.cli.operation.ConfirmOptions;
import holdfast.cli.operation.Confirmation;
import holdfast.cli.operation.FleetContext;
import holdfast.cli.operation.JournaledRun;
import holdfast.cli.operation.WhyOption;
import holdfast.cli.options.CheckSelection;
import holdfast.cli.options.CheckSources;
import holdfast.cli.options.ForksOption;
import holdfast.cli.options.FormatOption;
import holdfast.cli.options.InventoryOptions;
import holdfast.cli.options.RunIdentity;
import holdfast.cli.options.ScreenOptions;
import holdfast.cli.options.SshOptionGroup;
import holdfast.cli.options.StoreOptions;
import holdfast.cli.options.TemplatesOption;
import holdfast.inventory.Assignment;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.model.proxmox.NodeFacts;
import holdfast.model.record.NodeRecord;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.JournalException;
import holdfast.operation.journal.RecordedRun;
import holdfast.operation.maintenance.ClusterReader;
import holdfast.operation.maintenance.Kernels;
import holdfast.operation.maintenance.LockTakeover;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.Maintenance;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.MaintenanceState;
import holdfast.operation.maintenance.NodeOutcome;
import holdfast.operation.maintenance.NodePlan;
import holdfast.operation.maintenance.Operations;
import holdfast.operation.maintenance.OperatorCommand;
import holdfast.operation.maintenance.SshOperations;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.Controller;
import holdfast.remote.session.Sessions;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Drains, upgrades and reboots nodes, one member of a cluster at a time. */
@Command(
        name = "maintain",
        sortOptions = false,
        description = {
            "Upgrade and reboot nodes, one cluster member at a time.",
            "For each node, holdfast checks the cluster, moves the guests away, sets noout, does the work, waits until the cluster is complete again, and moves the guests back. With --upgrade --in-place, the guests keep running where they are. The first failure stops that cluster. An upgrade cannot be undone."
        },
        exitCodeList = {
            "0:all nodes were maintained or needed nothing",
            "1:a node was refused or the plan was declined, and no flags or locks remain; or --abort --accept-changes has listed what it left",
            "2:usage, inventory or policy error; no node was changed",
            "3:the run could not be stored, or a notification could not be delivered",
            "4:a step failed; resume or abort the run",
            "6:paused by --pause or --deadline; resume or abort the run",
            "130:interrupted; resume or abort the run"
        },
        footer = {
            "",
            "Examples:",
            "  holdfast maintain --upgrade --in-place",
            "  holdfast maintain --upgrade --reboot if-needed --check",
            "  holdfast maintain --run './firmware.sh'",
            "  holdfast maintain -l pve2 --pause drained",
            "  holdfast maintain --resume last",
            "  holdfast maintain --abort 20261122T045259Z-a1b2c3 --from-nodes"
        })
public final class MaintainCommand implements Callable<Integer> {

    private static final Probe<Kernels> KERNELS = Probe.both(
            NodeFacts.PROBE,
            Probe.attempt(NextKernel.PROBE),
            (node, boot) -> new Kernels(
                    node.kernel(),
                    boot instanceof Reading.Known<NextKernel>(var kernel) && !kernel.isContainer()
                            ? kernel.next()
                            : Optional.empty()));

    @Mixin
    private InventoryOptions inventory;

    @Mixin
    private MaintainOptions options = new MaintainOptions();

    @Mixin
    private ConfirmOptions confirm = new ConfirmOptions();

    @Mixin
    private WhyOption why = new WhyOption();

    @Option(
            names = "--resume",
            paramLabel = "RUN",
            description = "Continue a run that stopped or was interrupted; RUN can be 'last'")
    @NotRepeated
    private @Nullable String resume;

    @Option(
            names = "--abort",
            paramLabel = "RUN",
            description = "End a stopped or interrupted run: clear its flags, return its guests and release its lock")
    @NotRepeated
    private @Nullable String abort;

    @Option(
            names = "--from-nodes",
            description =
                    "With --abort: use the progress in the cluster's lock instead of the run's journal; always prompts")
    @NotRepeated
    private boolean fromNodes;

    @Option(
            names = {"-v", "--verbose"},
            description = "List every package")
    @NotRepeated
    private boolean verbose;

    @Mixin
    private ForksOption forks = new ForksOption();

    @Mixin
    private FormatOption format = new FormatOption();

    @Mixin
    private ScreenOptions view = new ScreenOptions();

    @Mixin
    private CheckSources sources;

    @Mixin
    private NotifyOptions notify = new NotifyOptions();

    @Mixin
    private StoreOptions store;

    @Mixin
    private SshOptionGroup ssh;

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    private final Environment environment;
    private RecordedOptions recorded = RecordedOptions.NONE;
    private List<String> recordedTarget = List.of();

    MaintainCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws InterruptedException {
        Instant started = environment.now();
        String id = RunIdentity.newId(started);
        why.validate();
        if (resume != null && abort != null) {
            throw new UsageError("--resume and --abort cannot be combined");
        }
        String earlier = resume == null ? abort : resume;
        if (fromNodes && (abort == null || !NodeRecord.isRunId(abort))) {
            throw new UsageError(
                    "--from-nodes requires --abort with a complete run ID; a run cannot be resumed from the nodes");
        }
        if (earlier == null || fromNodes) {
            ZonedDateTime now = started.atZone(ZoneId.systemDefault());
            MaintenanceRequest request = fromNodes ? options.aborting(now) : options.request(now);
            try (RunGuard guard = RunGuard.of(environment, id)) {
                return maintain(id, started, request, Optional.empty(), guard);
            }
        }
        if (inventory.limit != null) {
            throw new UsageError(
                    "--limit cannot be changed for an existing run; omit it, or abort the run and start a new one");
        }
        try {
            RecordedRun run = earlier.equals(RunLookup.LAST)
                    ? MaintenanceState.last(environment.runs())
                    : environment.runs().read(earlier);
            try (RunGuard guard = RunGuard.of(
                    environment, MaintenanceState.read(environment.runs(), run).origin())) {
                // The state is read again under the guard, because another process may just have ended.
                guard.acquire();
                MaintenanceState state = MaintenanceState.read(environment.runs(), run);
                if (resume != null && state.wasAborted()) {
                    if (state.nodes().stream().anyMatch(node -> state.step(node).holdsNode())) {
                        throw new UsageError("run %s cannot be resumed, because its abort has begun; to finish that: %s"
                                .formatted(state.origin(), NextSteps.command("--abort", state.origin())));
                    }
                    throw new UsageError("run %s was aborted; start a new run".formatted(state.origin()));
                }
                List<String> commands = OperatorCommand.stillRunning(state.origin());
                if (!commands.isEmpty()) {
                    throw new UsageError(commands.getFirst());
                }
                inherit(run.started());
                MaintenanceRequest request = options.resumed(state.request(), started.atZone(ZoneId.systemDefault()));
                return maintain(id, started, request, Optional.of(state.continued(request, abort != null)), guard);
            }
        } catch (JournalException e) {
            throw new UsageError(e.why());
        }
    }

    private void inherit(Entry.Started run) {
        boolean usesRecordedInventory = inventory.sources.isEmpty();
        recorded = RecordedOptions.restore(run, Journal.RESUME, this, inventory);
        if (usesRecordedInventory) {
            recordedTarget = Stream.concat(
                            run.inventory().stream().flatMap(source -> Stream.of("-i", source)),
                            run.options().orElse(List.of()).stream())
                    .toList();
        }
    }

    /** Returns the options with which a new run reaches the same inventory. */
    private String target() {
        return recordedTarget.isEmpty()
                ? Arguments.typed(spec).targets().without("--limit").quoted()
                : recordedTarget.stream().map(word -> " " + Shell.word(word)).collect(Collectors.joining());
    }

    private int maintain(
            String id, Instant started, MaintenanceRequest request, Optional<MaintenanceState> earlier, RunGuard guard)
            throws InterruptedException {
        Terminal screen = view.on(environment.terminal());
        Confirmation confirmation = fromNodes ? confirm.confirmation().alwaysPrompting(screen) : confirm.confirmation();
        confirmation.requireTerminal(screen, "start");
        ssh.validate();
        Notices notices = new Notices(environment, view.quiet);
        MaintainNotifier notifier = new MaintainNotifier(notify.channels(), notify.topics(), notices);
        CheckRegistry registry = sources.load();
        Inventory loaded = inventory.load();
        List<Host> hosts = inventory.select(loaded).stream()
                .filter(host -> !host.access().foreign())
                .toList();
        inventory.chosen().forEach(notices);
        sources.validate(hosts, notices);
        List<Assignment> all = members(loaded, notices);
        try (Sessions sessions = ssh.sessions(notices);
                JournaledRun run = new JournaledRun(
                        new FleetContext(spec, screen, notices, inventory, ssh, store, hosts, sessions),
                        MaintenanceState.COMMAND,
                        started,
                        id)) {
            ClusterReader clusters = new ClusterReader(
                    sessions,
                    all,
                    inventory.outside(ssh.login()).stream()
                            .map(node -> new Assignment(recorded.resolveKey(node.target()), node.policy()))
                            .toList());
            SshOperations.Settings settings =
                    settings(earlier.map(MaintenanceState::origin).orElse(id), registry);
            Operations operations = new SshOperations(sessions, clusters, settings);
            MaintainView console = new MaintainView(screen, format.json(), verbose, request);
            Optional<ForeignAbort> foreign = fromNodes
                    ? Optional.of(new ForeignAbort(
                            LockTakeover.find(clusters, run.fleet().hostNames(), String.valueOf(abort)),
                            String.valueOf(abort),
                            console,
                            notices))
                    : Optional.empty();
            List<NodePlan> plans =
                    earlier.isPresent() || fromNodes ? List.of() : plan(run.fleet(), clusters, request, operations);
            MaintenanceState state = earlier.or(
                            () -> foreign.map(other -> other.takeover().state(id, request)))
                    .orElseGet(() -> MaintenanceState.of(id, request, Maintenance.possible(plans))
                            .reporting(plans));
            foreign.ifPresentOrElse(
                    ForeignAbort::show, () -> earlier.ifPresentOrElse(console::remaining, () -> console.plan(plans)));
            int code = foreign.map(ForeignAbort::exitCode)
                    .orElse(
                            plans.stream().anyMatch(plan -> !plan.refusals().isEmpty())
                                    ? ExitCode.NEGATIVE
                                    : ExitCode.OK);
            boolean isFinished = confirmation.isDryRun() || state.nodes().isEmpty();
            if (isFinished
                    || !confirmation.confirmsAction(screen, abort == null ? "continue" : "abort the run")
                    || (foreign.isPresent() && !foreign.get().takeLocks(settings))) {
                console.result(Optional.empty(), plans, List.of(), isFinished ? code : ExitCode.NEGATIVE);
                if (request.inPlace() && state.nodes().isEmpty()) {
                    console.next(NextSteps.reboots(plans, List.of(), target()));
                }
                return isFinished ? code : ExitCode.NEGATIVE;
            }
            guard.acquire();
            Run.Context context = RunIdentity.context(inventory, hosts, registry);
            try (Archive archive = run.fleet().openArchive()) {
                MaintainRun work = new MaintainRun(run, state, view.quiet, notifier, context.series());
                List<NodeOutcome> outcomes = work.execute(scope(state), operations, forks.changes());
                code = work.finish(outcomes, code);
                run.store(archive, context);
                code = run.exitCode(code, archive);
                console.result(Optional.of(state.origin()), plans, outcomes, code);
                console.next(NextSteps.after(state, outcomes, confirmation.isGiven()));
                if (request.inPlace() && !NextSteps.isUnfinished(state, outcomes)) {
                    console.next(NextSteps.reboots(plans, outcomes, target()));
                }
                foreign.ifPresent(ForeignAbort::showRemaining);
                return code;
            }
        }
    }

    private SshOperations.Settings settings(String origin, CheckRegistry registry) {
        return new SshOperations.Settings(
                origin,
                Operator.name(),
                Operator.machine(),
                Controller.local(),
                new CheckSelection().checks(registry),
                KERNELS,
                new TemplatesOption().load(),
                recorded.directory());
    }

    /** Returns every host that can be a member, because a node's cluster is read whether it is selected or not. */
    private List<Assignment> members(Inventory loaded, Notices notices) {
        List<Host> hosts = inventory.selectFleet(loaded).stream()
                .filter(host -> !host.access().foreign())
                .toList();
        return ssh.assignments(hosts, notices, notices.once(false)).stream()
                .map(node -> new Assignment(recorded.resolveKey(node.target()), node.policy()))
                .toList();
    }

    private List<NodePlan> plan(
            FleetContext fleet, ClusterReader clusters, MaintenanceRequest request, Operations operations)
            throws InterruptedException {
        fleet.notices()
                .accept("checking %s%s"
                        .formatted(
                                Plural.count(fleet.hosts().size(), "node"),
                                request.upgrade() ? " and simulating the upgrade" : ""));
        ClusterReader.Selection selection = clusters.select(fleet.hostNames());
        PlanDisplay display = new PlanDisplay(selection.nodes().size(), fleet.notices()::log);
        List<NodePlan> plans;
        try (LiveProgress progress = fleet.notices().progress()) {
            progress.start(display::lines);
            plans = Maintenance.plan(selection.nodes(), request, operations, display::update);
        }
        return Stream.concat(plans.stream(), selection.refused().stream())
                .map(plan -> confirm.confirmation().isGiven() ? plan.unconfirmed() : plan)
                .toList();
    }

    private JournaledRun.Scope scope(MaintenanceState state) {
        return new JournaledRun.Scope(
                state.nodes().stream().map(MaintainedNode::name).toList(),
                List.of(),
                Optional.empty(),
                recorded.directory());
    }
}
