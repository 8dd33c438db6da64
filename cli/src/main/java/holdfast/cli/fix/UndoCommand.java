package holdfast.cli.fix;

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

/** Puts back what a run changed, with the same care as it was changed. */
@Command(
        name = "undo",
        description = "Puts back what a run changed: armed, proved, and only where nobody has changed it since.",
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        sortOptions = false,
        exitCodeListHeading = ExitCode.HEADING,
        exitCodeList = {
            "0:everything is back",
            "1:something was refused or not begun",
            "2:a mistake in the command line, inventory or policy; nothing was contacted",
            "3:a node could not be reached or told",
            "4:the undo failed, and the node is as it was",
            "5:a person must look",
            "130:interrupted"
        },
        footer = {
            "",
            "Without -i the inventory of that run is used, and its policy and way to log in (-u, -b, -K, --private-key, -F) where none is given. A run that was cut off is put back by the rollback that it left on the node. 'holdfast history' lists the runs; last is the newest one that changed something.",
            "",
            "Examples:",
            "  holdfast undo last --check --diff",
            "  holdfast undo 20261122T045259Z-a1b2c3 -l pve2"
        })
public final class UndoCommand implements Callable<Integer> {

    @Parameters(
            index = "0",
            paramLabel = "RUN",
            description = "last, the run's id, or its beginning where no other has it")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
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
    @SuppressWarnings("NullAway.Init") // picocli fills it in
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
        fixing.validate();
        List<RunOptions.ReportFile> files = options.files();
        RecordedRun recorded = recorded();
        FormerCommand former = FormerCommand.of(recorded.started());
        former.into(ssh);
        former.into(inventory);
        ssh.validate();
        if (inventory.sources.isEmpty()) {
            inventory.sources = recorded.started().inventory();
        }
        Inventory loaded = inventory.load();
        List<Host> hosts = inventory.select(loaded);
        Set<String> selected =
                new LinkedHashSet<>(hosts.stream().map(Host::name).toList());
        List<String> gates = fixing.overrides(screen);
        Notices notices = new Notices(environment, options.screen.quiet);
        Consumer<String> facts = notices.once(options.verbose());
        // What is changed is said each time.
        inventory.chosen().forEach(notices);
        loaded.notices(hosts).forEach(facts);
        if (wanted.equals(RunLookup.LAST)) {
            notices.accept("the last run that changed something is %s, a %s by %s"
                    .formatted(
                            recorded.id(),
                            recorded.started().command(),
                            recorded.started().operator()));
        }
        Map<String, String> overtaken = overtaken(recorded);
        overtaken.forEach((target, later) -> notices.accept(
                "%s: run %s is undone there already, and what stands there now is of run %s: undo that one"
                        .formatted(target, recorded.id(), later)));
        Sessions sessions = ssh.sessions(notices);
        Instant started = environment.now();
        String id = RunOptions.runId(started);
        // All of the inventory: a cluster's change is proved on its other members too.
        List<Assignment> assignments = ssh.assignments(loaded.hosts(), notices, facts).stream()
                .map(node -> new Assignment(former.located(node.target()), node.policy()))
                .toList();
        try (sessions;
                ChangeOperation operation =
                        new ChangeOperation(screen, notices, options, fixing, spec, id, "undo", started, gates);
                Archive archive = Archive.open(store, false, notices)) {
            Plan plan = operation.watched(
                    selected.size(),
                    () -> new Undoer(sessions)
                            .plan(
                                    recorded,
                                    overtaken.keySet(),
                                    Undoer.byName(assignments),
                                    inventory.limit == null ? Optional.empty() : Optional.of(selected)));
            ChangeOperation.Done done = operation.carryOut(
                    plan,
                    sessions,
                    new ChangeOperation.Scope(
                            RunOptions.absolute(inventory.sources),
                            inventory.limit == null ? "" : inventory.limit,
                            List.of(),
                            List.copyOf(selected),
                            Optional.of(recorded.id()),
                            List.of(),
                            Stream.concat(ssh.words().stream(), inventory.words().stream())
                                    .toList(),
                            former.directory()));
            Run run = new Run(
                    id,
                    "undo",
                    started,
                    environment.now(),
                    options.context(inventory, hosts, ""),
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
                throw new UsageError("%s was a dry run: it has changed nothing".formatted(run.id()));
            }
            return run;
        } catch (JournalException e) {
            throw new UsageError(e.why());
        }
    }

    /** The targets that were put back and changed again since, with the run that did that last. */
    private Map<String, String> overtaken(RecordedRun run) {
        try {
            Map<String, String> overtaken = new TreeMap<>();
            environment
                    .runs()
                    .undone(run)
                    .forEach((target, putBack) ->
                            putBack.changedAgain().ifPresent(later -> overtaken.put(target, later)));
            return overtaken;
        } catch (JournalException e) {
            throw new UsageError(e.why());
        }
    }

    /** The nodes that something was put back on, with what that was; a cluster's changes at the node that made them. */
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
