package holdfast.cli.fix;

import holdfast.audit.check.CheckRegistry;
import holdfast.audit.query.RecordsPoll;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.base.problem.ExitCode;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.cli.arguments.Arguments;
import holdfast.cli.arguments.NotRepeated;
import holdfast.cli.arguments.Repeated.Journal;
import holdfast.cli.baseline.BaselineOptions;
import holdfast.cli.baseline.ProjectBaseline;
import holdfast.cli.console.Environment;
import holdfast.cli.console.Notices;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.UsageError;
import holdfast.cli.history.Archive;
import holdfast.cli.history.ProjectRuns;
import holdfast.cli.history.RunLookup;
import holdfast.cli.operation.FleetContext;
import holdfast.cli.operation.JournaledRun;
import holdfast.cli.options.CheckSelection;
import holdfast.cli.options.Connections;
import holdfast.cli.options.InventoryLoader;
import holdfast.cli.options.ReportFile;
import holdfast.cli.options.RunIdentity;
import holdfast.cli.options.RunOptions;
import holdfast.cli.options.StoreOptions;
import holdfast.inventory.Assignment;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.model.record.NodeRecord;
import holdfast.operation.fix.apply.Rollout;
import holdfast.operation.fix.guard.KeyRemovals;
import holdfast.operation.fix.guard.OperatorGuard;
import holdfast.operation.fix.plan.Outcome;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.fix.plan.Stage;
import holdfast.operation.fix.undo.ReopenedRoot;
import holdfast.operation.fix.undo.SinceRun;
import holdfast.operation.fix.undo.UndoFromNodes;
import holdfast.operation.fix.undo.Undoer;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.JournalDirectory;
import holdfast.operation.journal.JournalException;
import holdfast.operation.journal.RecordedRun;
import holdfast.operation.observe.ObservationPlan;
import holdfast.remote.session.Sessions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Undoes the changes of a run, with the same safeguards as a fix. */
@Command(
        name = "undo",
        sortOptions = false,
        description =
                "Undo the changes of a run, with a rollback timer and verification. Anything modified since is left alone.",
        exitCodeList = {
            "0:all changes were undone",
            "1:a change was refused or not started, or root's reopened login failed",
            "2:usage, inventory or policy error; no node was contacted",
            "3:a node is unreachable, a result is unknown, or storing the run or writing a report failed",
            "4:the undo failed and was rolled back",
            "5:the outcome is unknown, or a login or the API is down after the rollback",
            "130:interrupted"
        },
        footer = {
            "",
            "The run's inventory, policy and connection options (-u, -b, -K, --private-key, -F) are reused unless you specify others. An interrupted run is undone with the rollback script it left on the node. 'holdfast history' lists the runs; 'last' is the latest run that changed something (in a project: of that project).",
            "",
            "Examples:",
            "  holdfast undo last --check --diff",
            "  holdfast undo 20261122T045259Z-a1b2c3 -l pve2",
            "  holdfast undo 20261122T045259Z-a1b2c3 --from-nodes"
        })
public final class UndoCommand implements Callable<Integer> {

    @Parameters(index = "0", paramLabel = "RUN", description = "Run ID, a unique prefix of one, or 'last'")
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private String wanted;

    @Option(
            names = "--from-nodes",
            description = "Undo a fix from the records on the nodes, without its journal; RUN must be a complete ID")
    @NotRepeated
    private boolean fromNodes;

    @Option(names = "--revoke", description = "Also delete an API token that is in use; its secret cannot be restored")
    @NotRepeated
    private boolean revoke;

    @Mixin
    private InventoryLoader inventory;

    @Mixin
    private Connections ssh;

    @Mixin
    private FixOptions fixing = new FixOptions();

    @Mixin
    private RunOptions options = new RunOptions();

    @Mixin
    private StoreOptions store;

    @Mixin
    private BaselineOptions baselineOptions = new BaselineOptions();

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
        options.validate();
        List<ReportFile> files = options.files();
        if (fromNodes && !NodeRecord.isRunId(wanted)) {
            throw new UsageError(
                    "--from-nodes requires a complete run ID; to list them: holdfast history --from-nodes");
        }
        // Nothing that comes from a node is hidden in the plan.
        fixing.diff |= fromNodes;
        Optional<RecordedRun> recorded = fromNodes ? Optional.empty() : Optional.of(recorded());
        fixing.validate(terminal);
        RecordedOptions recordedOptions = recorded.map(
                        run -> RecordedOptions.restore(run.started(), Journal.UNDO, this, inventory))
                .orElse(RecordedOptions.NONE);
        ssh.options.validate();
        Inventory loaded = inventory.load();
        List<Host> hosts = inventory.select(loaded);
        List<String> quorumOverrides = fixing.overrides(terminal);
        Notices notices = new Notices(environment, options.screen.quiet);
        Consumer<String> facts = notices.once(options.verbose());
        // Always show which inventory and policy a changing command uses.
        inventory.chosen().forEach(notices);
        loaded.notices(hosts).forEach(facts);
        Set<String> superseded = recorded.map(run -> announce(run, notices)).orElse(Set.of());
        try (Sessions sessions = ssh.sessions(hosts, notices);
                JournaledRun run = new JournaledRun(
                        new FleetContext(spec, terminal, notices, inventory, ssh, store, hosts, sessions), "undo")) {
            // Use the entire inventory: a cluster-wide change is verified on the other members too.
            List<Assignment> nodes = recordedOptions.resolveKeys(ssh.assignments(loaded.hosts(), notices, facts));
            try (Archive archive = run.fleet().openArchive()) {
                return undo(
                        run,
                        archive,
                        new Inputs(
                                recorded,
                                superseded,
                                loaded,
                                nodes,
                                quorumOverrides,
                                files,
                                recordedOptions.directory()));
            }
        }
    }

    /** What the options and the journal name, loaded and validated. */
    private record Inputs(
            Optional<RecordedRun> recorded,
            Set<String> superseded,
            Inventory inventory,
            List<Assignment> nodes,
            List<String> quorumOverrides,
            List<ReportFile> files,
            Path directory) {}

    private int undo(JournaledRun run, Archive archive, Inputs in) throws InterruptedException {
        FleetContext fleet = run.fleet();
        ProjectBaseline baseline = baselineOptions.open(inventory.options.sources);
        String undone = in.recorded().map(RecordedRun::id).orElse(wanted);
        Set<String> selected = new LinkedHashSet<>(fleet.hostNames());
        InventoryEditor editor = new InventoryEditor(
                in.inventory(),
                fleet.hostNames(),
                inventory::load,
                ssh.options.personalUser(),
                /* needsCommit= */ false,
                /* forcedForAnsible= */ name -> Optional.empty());
        List<String> unread = new ArrayList<>();
        Set<String> omitted = new LinkedHashSet<>();
        KeyRemovals removals = new KeyRemovals(
                fleet.sessions(),
                options.forks.changes(),
                in.quorumOverrides(),
                "%s undo %s".formatted(ProgramName.asTyped(), undone));
        Plan unguarded = fleet.withProgress(
                selected.size(),
                () -> removals.describe(
                        in.recorded().isEmpty()
                                ? planFromNodes(fleet, in, unread, omitted::add)
                                : new Undoer(
                                                fleet.sessions(),
                                                editor,
                                                this::journals,
                                                since(in.recorded().get(), archive),
                                                omitted::add,
                                                revoke)
                                        .plan(
                                                in.recorded().get(),
                                                in.superseded(),
                                                Undoer.byName(in.nodes()),
                                                inventory.options.limit == null
                                                        ? Optional.empty()
                                                        : Optional.of(selected)),
                        in.nodes(),
                        // A node of the run that cannot be reached has its own refusal.
                        member -> true));
        OperatorGuard guard = OperatorGuard.of(
                fleet.sessions(), concerned(unguarded, in.nodes()), options.forks.reads(), fixing.isConsoleOnly);
        Plan plan = guard.permitted(unguarded, "undo " + undone);
        OperatorConsole operator = fixing.operatorConsole(fleet, guard.outsideLogins(plan));
        omitted.forEach(fleet.notices());
        // The journal has everything that an undo needs, so no check file is read.
        CheckRegistry registry = environment.builtInChecks().get();
        ChangeReport report = new ChangeReport(run, options, fixing, registry);
        Optional<String> warning = in.recorded().flatMap(earlier -> ofOtherProject(earlier.started(), archive));
        warning.ifPresent(report::warn);
        List<PlanLine> advice = new ArrayList<>(operator.summary());
        passwordLogin(plan).ifPresent(advice::add);
        report.plan(plan, List.of(), List.of(), advice);
        boolean restartsNothing = in.recorded()
                .map(earlier -> earlier.started().command())
                .filter(command -> command.startsWith("access ") || command.equals(ObservationPlan.COMMAND))
                .isPresent();
        Rollout.Settings settings = fixing.rollout(
                run, options.forks.changes(), in.quorumOverrides(), /* clustersFirst= */ true, restartsNothing);
        ChangeOperation.Result done = new ChangeOperation(run, fixing.confirmation(), settings, editor)
                .loggingTargets()
                .storingIn(archive)
                .verifying(operator)
                .warning(warning)
                .execute(
                        plan,
                        new JournaledRun.Scope(List.copyOf(selected), List.of(), Optional.of(undone), in.directory()),
                        List.of());
        boolean isRootClosed = fromNodes && !run.isInterrupted() && !verifyRoot(fleet, done);
        Run result = run.result(
                RunIdentity.context(
                        inventory,
                        fleet.hosts(),
                        registry,
                        RunIdentity.series(options.seriesName(), inventory, new CheckSelection())),
                List.of(),
                nodes(plan, done.outcomes()),
                List.of());
        int code = done.exitCode(ExitCode.combine(
                result.exitCode(options.failOn),
                !unread.isEmpty()
                        ? ExitCode.INCOMPLETE
                        : plan.refusals().isEmpty() && !isRootClosed ? ExitCode.OK : ExitCode.NEGATIVE));
        boolean isSaved = fixing.confirmation().isDryRun()
                || baseline.afterChanges(done.configChanges(), in.nodes(), fleet.notices());
        return report.finish(
                done,
                result,
                isSaved ? code : ExitCode.withUnsavedResult(code),
                archive,
                in.files(),
                () -> report.afterUndo(done, result, undone, scanOptions(in.recorded())));
    }

    /** Reports the test of root's login wherever the undo has reopened it, and returns whether none has failed. */
    private boolean verifyRoot(FleetContext fleet, ChangeOperation.Result done) throws InterruptedException {
        List<ReopenedRoot> tests = ReopenedRoot.verify(fleet.sessions(), done.outcomes(), options.forks.changes());
        tests.forEach(test -> fleet.notices().accept(test.node() + ": " + test.text()));
        return tests.stream().noneMatch(ReopenedRoot::hasFailed);
    }

    /** In a project, a scan needs no options, except for {@code -k} if the undo may have restored a password login. */
    private Arguments scanOptions(Optional<RecordedRun> recorded) {
        List<String> earlier = recorded.map(run -> run.started().arguments()).orElse(List.of());
        boolean namesInventory =
                Arguments.typed(spec).plus(Arguments.parse(spec, earlier)).has("--inventory");
        Arguments login = Arguments.of(ssh).targets();
        return namesInventory
                ? Arguments.of(inventory)
                        .targets()
                        .without("--limit")
                        .plus(login)
                        .absolute()
                : login.only("--ask-pass");
    }

    /** Returns the nodes that a plan changes, with their present logins. */
    private static List<Assignment> concerned(Plan plan, List<Assignment> nodes) {
        Set<String> names = new HashSet<>();
        plan.changing()
                .forEach(target -> target.verifiedOn()
                        .forEach(node -> names.add(node.target().name())));
        return nodes.stream()
                .filter(node -> names.contains(node.target().name()))
                .toList();
    }

    /** Two projects can have the same host names, so a plan alone does not show whose nodes it changes. */
    private Optional<String> ofOtherProject(Entry.Started run, Archive archive) {
        return Optional.of(run)
                .filter(ProjectRuns.journals(environment, store).negate())
                .map(archive.runs()::seriesOf)
                .map(series -> "This run belongs to another project, %s%s."
                        .formatted(
                                Clean.line(series.fleet(), TextSize.VALUE),
                                run.directory()
                                        .map(directory -> " in " + Clean.line(directory, TextSize.VALUE))
                                        .orElse("")));
    }

    /** Warns if the undo returns the inventory to a login that needed {@code -k}. */
    private Optional<PlanLine> passwordLogin(Plan plan) {
        boolean restoresLogin = plan.changing().stream().anyMatch(target -> target.stage() == Stage.INVENTORY);
        if (!restoresLogin || !ssh.options.askPassword) {
            return Optional.empty();
        }
        return Optional.of(
                new PlanLine(
                        "note",
                        "afterward, the login needs its password again (-k), which a scheduled scan cannot enter; to restore the key login: holdfast fix -k"));
    }

    /** Adds the nodes whose records could not be read to {@code unread}. */
    private Plan planFromNodes(FleetContext fleet, Inputs in, List<String> unread, Consumer<String> omitted)
            throws InterruptedException {
        Set<String> selected = Set.copyOf(fleet.hosts().stream()
                .filter(host -> !host.access().foreign())
                .map(Host::name)
                .toList());
        List<Assignment> nodes = in.nodes().stream()
                .filter(node -> selected.contains(node.target().name()))
                .toList();
        RecordsPoll found = RecordsPoll.query(
                fleet.sessions(), nodes, options.forks.reads(), fleet.notices().progress());
        if (found.unread().isEmpty()
                && found.nodes().stream()
                        .flatMap(node -> node.records().stream())
                        .noneMatch(record -> record.run().equals(wanted))) {
            throw new UsageError("no selected node has a record of run %s; list the runs: holdfast history --from-nodes"
                    .formatted(wanted));
        }
        unread.addAll(found.unread().keySet());
        Inventory committed = inventory.withoutExtraVars(in.inventory());
        return UndoFromNodes.plan(
                fleet.sessions(),
                wanted,
                nodes,
                found,
                name -> committed
                        .host(name)
                        .flatMap(host -> host.access().user())
                        .or(ssh.options::personalUser),
                omitted);
    }

    /** Says which run is undone, and returns the targets that are left out. */
    private Set<String> announce(RecordedRun recorded, Notices notices) {
        if (wanted.equals(RunLookup.LAST)) {
            String here = Path.of("").toAbsolutePath().toString();
            boolean isInProject = ProjectRuns.here(environment).isPresent();
            notices.accept("%s latest run that made changes is %s (%s by %s)%s"
                    .formatted(
                            isInProject ? "this project's" : "the",
                            recorded.id(),
                            recorded.started().command(),
                            recorded.started().operator(),
                            recorded.started()
                                    .directory()
                                    .filter(started -> !isInProject && !started.equals(here))
                                    .map(started ->
                                            "; it ran in another directory, %s, and the undo applies to its hosts%s"
                                                    .formatted(started, ownRun(here)))
                                    .orElse("")));
        }
        Map<String, JournalDirectory.UndoneTarget> undone = new TreeMap<>(undone(recorded));
        // An undo that finishes a partial one skips what is done. Otherwise the nodes refuse it.
        if (recorded.planned().keySet().stream()
                .noneMatch(target -> !undone.containsKey(target)
                        && recorded.stateOf(target).equals(Optional.of(Entry.State.APPLIED)))) {
            undone.values().removeIf(target -> target.changedAgain().isEmpty());
        }
        undone.forEach((target, how) -> notices.accept("%s: run %s was already undone%s"
                .formatted(
                        target,
                        recorded.id(),
                        how.changedAgain()
                                .map("; the current state comes from run %s, so undo that run instead"::formatted)
                                .orElse(" by run " + how.undo()))));
        return undone.keySet();
    }

    /** Names the latest run that started in this directory and can be undone, if there is one. */
    private String ownRun(String directory) {
        try {
            RecordedRun own =
                    environment.runs().last(started -> started.directory().equals(Optional.of(directory)));
            return "; for this directory's latest change, run: %s undo %s".formatted(ProgramName.asTyped(), own.id());
        } catch (JournalException e) {
            return "";
        }
    }

    /** Another project's hosts can have the same names. */
    private SinceRun since(RecordedRun run, Archive archive) {
        Series series = archive.runs().seriesOf(run.started()).complete();
        List<RecordedRun> later = journals().stream()
                .dropWhile(other -> !other.id().equals(run.id()))
                .skip(1)
                .filter(other ->
                        archive.runs().seriesOf(other.started()).complete().equals(series))
                .toList();
        return new SinceRun(later, archive.runs().releasesIn(run.id()));
    }

    private List<RecordedRun> journals() {
        try {
            List<RecordedRun> runs = new ArrayList<>();
            for (RecordedRun.Summary run : environment.runs().all(damaged -> {})) {
                if (!run.started().check()) {
                    runs.add(environment.runs().read(run.id()));
                }
            }
            return runs;
        } catch (JournalException e) {
            throw new UsageError(e.why());
        }
    }

    private RecordedRun recorded() {
        try {
            RecordedRun run =
                    wanted.equals(RunLookup.LAST) ? last() : environment.runs().read(wanted);
            if (run.started().check()) {
                throw new UsageError("run %s was a dry run and changed nothing".formatted(run.id()));
            }
            return run;
        } catch (JournalException e) {
            throw new UsageError(e.why());
        }
    }

    private RecordedRun last() throws JournalException {
        Predicate<Entry.Started> isOwn = ProjectRuns.journals(environment, store);
        boolean hasOwn = ProjectRuns.here(environment).isEmpty()
                || environment.runs().latest(run -> isOwn.test(run.started())).isPresent();
        if (!hasOwn) {
            throw new UsageError(
                    "this project has no run to undo; for a run of another project, specify its ID from 'holdfast history'");
        }
        return environment.runs().last(isOwn);
    }

    private Map<String, JournalDirectory.UndoneTarget> undone(RecordedRun run) {
        try {
            return environment.runs().undone(run);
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
