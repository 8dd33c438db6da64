package holdfast.cli.fix;

import holdfast.check.CheckRegistry;
import holdfast.check.Severity;
import holdfast.cli.console.Environment;
import holdfast.cli.console.ExitCode;
import holdfast.cli.console.Notices;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.console.Version;
import holdfast.cli.history.Archive;
import holdfast.cli.history.RunLookup;
import holdfast.cli.options.InventoryOptions;
import holdfast.cli.options.RunOptions;
import holdfast.cli.options.SshOptionGroup;
import holdfast.cli.options.StoreOptions;
import holdfast.fix.Outcome;
import holdfast.fix.Plan;
import holdfast.fix.Undoer;
import holdfast.inventory.Assignment;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.journal.JournalException;
import holdfast.journal.RecordedRun;
import holdfast.result.NodeResult;
import holdfast.result.Run;
import holdfast.session.Sessions;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Undoes the changes of a run, with the same safeguards as a fix. */
@Command(
        name = "undo",
        description =
                "Undo the changes of a run, with a rollback timer and verification. Anything modified since is left alone.",
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        sortOptions = false,
        exitCodeListHeading = ExitCode.HEADING,
        exitCodeList = {
            "0:all changes were undone",
            "1:a change was refused or not started",
            "2:usage, inventory or policy error; no node was contacted",
            "3:a node is unreachable or a result is unknown",
            "4:the undo failed and was rolled back",
            "5:outcome not confirmed; manual intervention required",
            "130:interrupted"
        },
        footer = {
            "",
            "The run's inventory, policy and connection options (-u, -b, -K, --private-key, -F) are reused unless you specify others. An interrupted run is undone with the rollback script it left on the node. 'holdfast history' lists the runs; 'last' is the latest run that changed something.",
            "",
            "Examples:",
            "  holdfast undo last --check --diff",
            "  holdfast undo 20261122T045259Z-a1b2c3 -l pve2"
        })
public final class UndoCommand implements Callable<Integer> {

    @Parameters(index = "0", paramLabel = "RUN", description = "Run ID, a unique prefix of one, or 'last'")
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private String wanted;

    @Mixin
    private InventoryOptions inventory;

    @Mixin
    private SshOptionGroup ssh;

    @Mixin
    private FixOptions fixing = new FixOptions();

    @Mixin
    private RunOptions options = new RunOptions();

    @Mixin
    private StoreOptions store;

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    private final Environment environment;
    private final Terminal terminal;

    UndoCommand(Environment environment) {
        this.environment = environment;
        this.terminal = environment.terminal();
    }

    @Override
    public Integer call() throws InterruptedException {
        Terminal screen = options.screen.on(terminal);
        Severity threshold = options.failOn;
        options.validate();
        fixing.validate(terminal);
        List<RunOptions.ReportFile> files = options.files();
        RecordedRun recorded = recorded();
        fixing.restartsNothing = recorded.started().command().startsWith("access ");
        RecordedOptions recordedOptions = RecordedOptions.of(recorded.started());
        recordedOptions.applyTo(ssh);
        recordedOptions.applyTo(inventory);
        ssh.validate();
        if (inventory.sources.isEmpty()) {
            inventory.sources = recorded.started().inventory();
        }
        Inventory loaded = inventory.load();
        List<Host> hosts = inventory.select(loaded);
        Set<String> selected =
                new LinkedHashSet<>(hosts.stream().map(Host::name).toList());
        List<String> quorumOverrides = fixing.overrides(screen);
        Notices notices = new Notices(environment, options.screen.quiet);
        Consumer<String> facts = notices.once(options.verbose());
        // Always show which inventory and policy a changing command uses.
        inventory.chosen().forEach(notices);
        loaded.notices(hosts).forEach(facts);
        if (wanted.equals(RunLookup.LAST)) {
            notices.accept("the latest run that made changes is %s (%s by %s)"
                    .formatted(
                            recorded.id(),
                            recorded.started().command(),
                            recorded.started().operator()));
        }
        Map<String, String> superseded = superseded(recorded);
        superseded.forEach((target, later) -> notices.accept(
                "%s: run %s was already undone; the current state comes from run %s, so undo that run instead"
                        .formatted(target, recorded.id(), later)));
        // The journal has everything that an undo needs, so no check file is read.
        CheckRegistry registry = environment.builtInChecks().get();
        Sessions sessions = ssh.sessions(notices);
        Instant started = environment.now();
        String id = RunOptions.runId(started);
        // Use the entire inventory: a cluster-wide change is verified on the other members too.
        List<Assignment> assignments = ssh.assignments(loaded.hosts(), notices, facts).stream()
                .map(node -> new Assignment(recordedOptions.resolveKey(node.target()), node.policy()))
                .toList();
        try (sessions;
                ChangeOperation operation = new ChangeOperation(
                        screen, notices, registry, options, fixing, spec, id, "undo", started, quorumOverrides);
                Archive archive = Archive.open(store, false, notices)) {
            InventoryEditor editor = new InventoryEditor(loaded, inventory::load);
            Plan plan = operation.withProgress(
                    selected.size(),
                    () -> new Undoer(sessions, editor)
                            .plan(
                                    recorded,
                                    superseded.keySet(),
                                    Undoer.byName(assignments),
                                    inventory.limit == null ? Optional.empty() : Optional.of(selected)));
            ChangeOperation.Result done = operation.execute(
                    plan,
                    sessions,
                    editor,
                    new ChangeOperation.Scope(
                            RunOptions.absolute(inventory.sources),
                            inventory.limit == null ? "" : inventory.limit,
                            List.of(),
                            List.copyOf(selected),
                            Optional.of(recorded.id()),
                            List.of(),
                            Stream.concat(ssh.arguments().stream(), inventory.arguments().stream())
                                    .toList(),
                            recordedOptions.directory()));
            Run run = new Run(
                    id,
                    "undo",
                    started,
                    environment.now(),
                    options.context(inventory, hosts, registry, ""),
                    List.of(),
                    nodes(plan, done.outcomes()),
                    List.of());
            return operation.finish(done, run, threshold, archive, files);
        }
    }

    private RecordedRun recorded() {
        try {
            RecordedRun run = wanted.equals(RunLookup.LAST)
                    ? environment.runs().last()
                    : environment.runs().read(wanted);
            if (run.started().check()) {
                throw new UsageError("run %s was a dry run and changed nothing".formatted(run.id()));
            }
            return run;
        } catch (JournalException e) {
            throw new UsageError(e.why());
        }
    }

    /** Returns the targets that were undone and changed again later, with the latest run that changed each. */
    private Map<String, String> superseded(RecordedRun run) {
        try {
            Map<String, String> superseded = new TreeMap<>();
            environment
                    .runs()
                    .undone(run)
                    .forEach((target, undone) ->
                            undone.changedAgain().ifPresent(later -> superseded.put(target, later)));
            return superseded;
        } catch (JournalException e) {
            throw new UsageError(e.why());
        }
    }

    /** Returns the undone changes by node. A cluster-wide change is listed under the node that executed it. */
    private static List<NodeResult> nodes(Plan plan, List<Outcome> outcomes) {
        return plan.targets().stream()
                .map(target -> new NodeResult(
                                target.executor().target().name(),
                                target.executor().target().host(),
                                target.inCluster(),
                                NodeResult.State.OK,
                                Optional.empty(),
                                Optional.empty(),
                                0,
                                List.of(),
                                List.of())
                        .withChanges(Changes.of(target, outcomes)))
                .toList();
    }
}
