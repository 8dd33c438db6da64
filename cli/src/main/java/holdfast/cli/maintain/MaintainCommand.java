package holdfast.cli.maintain;

import holdfast.audit.check.CheckRegistry;
import holdfast.audit.result.Run;
import holdfast.checks.host.NextKernel;
import holdfast.cli.arguments.Arguments;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.arguments.Repeated.Journal;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Operator;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.fix.RecordedOptions;
import holdfast.cli.history.ProjectRuns;
import holdfast.cli.history.RunLookup;
import holdfast.cli.notify.NotifyOptions;
import holdfast.cli.operation.ConfirmOptions;
import holdfast.cli.operation.Confirmation;
import holdfast.cli.operation.FleetContext;
import holdfast.cli.operation.JournaledRun;
import holdfast.cli.operation.RunGuard;
import holdfast.cli.operation.WhyOption;
import holdfast.cli.options.CheckSelection;
import holdfast.cli.options.CheckSources;
import holdfast.cli.options.Connections;
import holdfast.cli.options.ForksOption;
import holdfast.cli.options.FormatOption;
import holdfast.cli.options.InventoryLoader;
import holdfast.cli.options.RunIdentity;
import holdfast.cli.options.ScreenOptions;
import holdfast.cli.options.StoreOptions;
import holdfast.cli.options.TemplatesOption;
import holdfast.inventory.Assignment;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.model.proxmox.NodeFacts;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.JournalDirectory;
import holdfast.operation.journal.JournalException;
import holdfast.operation.journal.RecordedRun;
import holdfast.operation.maintenance.ClusterQueries;
import holdfast.operation.maintenance.Kernels;
import holdfast.operation.maintenance.MaintenanceState;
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
import java.util.stream.Stream;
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
    private InventoryLoader inventory;

    @Mixin
    private MaintainOptions options = new MaintainOptions();

    @Mixin
    private ConfirmOptions confirm = new ConfirmOptions();

    @Mixin
    private WhyOption why = new WhyOption();

    @Mixin
    private EarlierRunOptions earlier = new EarlierRunOptions();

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
    private Connections ssh;

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    private final Environment environment;

    MaintainCommand(Environment environment) {
        this.environment = environment;
    }

    /** Chooses the mode. {@link MaintainWorkflow} has the stages that follow. */
    @Override
    public Integer call() throws InterruptedException {
        why.validate();
        earlier.validate();
        ZonedDateTime now = environment.now().atZone(ZoneId.systemDefault());
        String id = RunIdentity.newId(now.toInstant());
        if (earlier.journaledRun().isEmpty()) {
            MaintainMode mode = earlier.abort == null
                    ? new MaintainMode.Start(options.request(now))
                    : new MaintainMode.TakeOver(earlier.abort, options.aborting(now));
            try (RunGuard guard = RunGuard.of(environment, id)) {
                return maintain(mode, id, now.toInstant(), guard);
            }
        }
        if (inventory.options.limit != null) {
            throw new UsageError(
                    "--limit cannot be changed for an existing run; omit it, or abort the run and start a new one");
        }
        try {
            JournalDirectory journals = environment.runs();
            String wanted = earlier.journaledRun().get();
            RecordedRun run = wanted.equals(RunLookup.LAST)
                    ? MaintenanceState.last(journals, ProjectRuns.journals(environment, store))
                    : journals.read(wanted);
            try (RunGuard guard = RunGuard.of(
                    environment, MaintenanceState.read(journals, run).origin())) {
                // The state is read again under the guard, because another process may just have ended.
                guard.acquire();
                MaintainMode mode = MaintainMode.Continue.of(journals, run, earlier.abort != null, options, now);
                return maintain(mode, id, now.toInstant(), guard);
            }
        } catch (JournalException e) {
            throw new UsageError(e.why());
        }
    }

    /** Loads the inventory, and sets up the workflow with its connections and its journal. */
    private int maintain(MaintainMode mode, String id, Instant started, RunGuard guard) throws InterruptedException {
        // This comes before the recorded options, which set the inventory.
        String targetOptions = targetOptions(mode);
        RecordedOptions recorded = mode instanceof MaintainMode.Continue run
                ? RecordedOptions.restore(run.first(), Journal.RESUME, this, inventory)
                : RecordedOptions.NONE;
        Terminal screen = environment.terminal();
        Confirmation confirmation = mode instanceof MaintainMode.TakeOver
                ? confirm.confirmation().alwaysPrompting(screen)
                : confirm.confirmation();
        confirmation.requireTerminal(screen, "start");
        ssh.options.validate();
        Notices notices = new Notices(environment, view.quiet);
        notify.limitTo(inventory.options.sources);
        if (notify.omitsProjectChannels()) {
            notices.accept(NotifyOptions.OMITTED);
        }
        MaintainNotifier notifier = new MaintainNotifier(notify.channels(), notify.topics(), notices);
        CheckRegistry registry = sources.load();
        Inventory loaded = inventory.load();
        List<Host> hosts = overSsh(inventory.select(loaded));
        inventory.chosen().forEach(notices);
        sources.validate(hosts, notices);
        // A node's cluster is read whether its other members are selected or not.
        List<Assignment> members =
                ssh.assignments(overSsh(inventory.selectFleet(loaded)), notices, notices.once(false));
        try (Sessions sessions = ssh.sessions(hosts, notices);
                JournaledRun run = new JournaledRun(
                        new FleetContext(spec, screen, notices, inventory, ssh, store, hosts, sessions),
                        MaintenanceState.COMMAND,
                        started,
                        id)) {
            Run.Context context = RunIdentity.context(inventory, hosts, registry);
            String origin = mode instanceof MaintainMode.Continue earlierRun
                    ? earlierRun.state().origin()
                    : id;
            return new MaintainWorkflow(
                            mode,
                            new MaintainRun(run, context, recorded.directory(), forks.changes(), view.quiet, notifier),
                            guard,
                            confirmation,
                            new ClusterQueries(
                                    sessions,
                                    recorded.resolveKeys(members),
                                    recorded.resolveKeys(inventory.outside(ssh.options.login()))),
                            settings(origin, registry, recorded),
                            new MaintainView(screen, format.json(), verbose, mode.request()),
                            targetOptions)
                    .run();
        }
    }

    private String targetOptions(MaintainMode mode) {
        if (!(mode instanceof MaintainMode.Continue run) || !inventory.options.sources.isEmpty()) {
            return Arguments.typed(spec).targets().without("--limit").quoted();
        }
        Stream<String> sourceOptions = run.first().inventory().stream().flatMap(source -> Stream.of("-i", source));
        return Arguments.plain(Stream.concat(sourceOptions, run.first().options().stream())
                        .toArray(String[]::new))
                .quoted();
    }

    private static List<Host> overSsh(List<Host> hosts) {
        return hosts.stream().filter(host -> !host.access().foreign()).toList();
    }

    private SshOperations.Settings settings(String origin, CheckRegistry registry, RecordedOptions recorded) {
        return new SshOperations.Settings(
                origin,
                inventory.attribution(),
                Entry.Started.whyIn(Arguments.typed(spec).words()),
                Operator.machine(),
                Controller.local(),
                new CheckSelection().checks(registry),
                KERNELS,
                new TemplatesOption().load(),
                recorded.directory());
    }
}
