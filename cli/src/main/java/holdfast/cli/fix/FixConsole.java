package holdfast.cli.fix;

import holdfast.audit.check.CheckRegistry;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.PlanDocument;
import holdfast.audit.result.Run;
import holdfast.audit.scan.FixObstacles;
import holdfast.audit.scan.Scan;
import holdfast.base.problem.ExitCode;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.cli.baseline.BaselineFile;
import holdfast.cli.console.PipelineJob;
import holdfast.cli.console.PolicyAdvice;
import holdfast.cli.console.ProgramName;
import holdfast.cli.history.Archive;
import holdfast.cli.operation.Confirmation;
import holdfast.cli.operation.FleetContext;
import holdfast.cli.operation.JournaledRun;
import holdfast.cli.options.AdvicePaths;
import holdfast.cli.options.CheckSelection;
import holdfast.cli.options.InventoryLoader;
import holdfast.cli.options.ReportFile;
import holdfast.cli.options.RunIdentity;
import holdfast.cli.options.RunOptions;
import holdfast.cli.scan.Waivers;
import holdfast.inventory.Inventory;
import holdfast.inventory.ansible.AnsibleConfig;
import holdfast.model.record.PendingChange;
import holdfast.operation.access.AccessHistory;
import holdfast.operation.fix.FixRequest;
import holdfast.operation.fix.FixWorkflow;
import holdfast.operation.fix.apply.Rollout;
import holdfast.operation.fix.plan.Outcome;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.operation.fix.planning.PolicyDifferences;
import holdfast.operation.journal.Entry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Shows the plan and the result of a {@link FixWorkflow}, and prompts in between. */
record FixConsole(
        JournaledRun run,
        JournaledRun.Scope scope,
        Archive archive,
        FixRequest request,
        CheckRegistry registry,
        InventoryEditor editor,
        ChangeReport report,
        RunOptions options,
        FixOptions fixing,
        PlanOptions review,
        PlanDocument.Selection selected,
        Optional<SavedPlan> savedPlan)
        implements FixWorkflow.Frontend<FixConsole.Shown> {

    /**
     * The plan as the operator saw it, and what became of it.
     *
     * @param differs whether it differs from the saved plan of {@code --plan}, and so was not applied
     * @param saved the notice that {@code --out} has saved it
     * @param ansible returns what the changes of these targets mean for Ansible's logins
     */
    record Shown(
            ChangeOperation.Result done,
            List<PlanLine> advice,
            boolean differs,
            Optional<String> saved,
            Function<List<TargetPlan>, AnsibleAdvice> ansible)
            implements FixWorkflow.Applied {
        @Override
        public List<Outcome> outcomes() {
            return done.outcomes();
        }
    }

    @Override
    public <T> T showingProgress(FixWorkflow.Task<T> task) throws InterruptedException {
        return run.fleet().withProgress(request.nodes().size(), task::run);
    }

    @Override
    public void scanned(Scan.Result scan) {
        List<String> unreadMembers = unreachable(scan).stream()
                .filter(request.otherMembers()::contains)
                .toList();
        if (!unreadMembers.isEmpty()) {
            run.fleet()
                    .notices()
                    .accept("other cluster members could not be read, so the plan may differ: "
                            + Plural.list(unreadMembers, 10));
        }
        scan.missedMembers(request.inventory()).forEach(run.fleet().notices());
        scan.expiringLogins().forEach(run.fleet().notices());
    }

    @Override
    public String retryCommand(Scan.Result scan) {
        // Nothing can be resumed if --limit left out the member that is down, or if a saved plan lacks it.
        if (unreachable(scan).isEmpty() || review.hasSavedPlan()) {
            return PipelineJob.command("fix");
        }
        return ProgramName.asTyped() + " fix --resume " + (fixing.confirmation().isDryRun() ? "RUN" : run.id());
    }

    @Override
    public Shown promptAndApply(FixWorkflow.Planned planned) throws InterruptedException {
        FleetContext fleet = run.fleet();
        InventoryLoader inventory = fleet.inventory();
        Scan.Result before = planned.before();
        Plan plan = planned.plan();
        PolicyDifferences differences = planned.differences();
        DifferenceView unchanged =
                new DifferenceView(request.reconciles() ? List.of() : differences.all(), differences.unknown());
        PolicyAdvice entries = PolicyAdvice.of(
                request.inventory(), before, Shell.word(ProgramName.asTyped()), inventory.policyCommandOptions());
        report.place(entries);
        report.name(unchanged);
        report.waitFor(planned.blocked().byHost(), plan);
        Inventory shared = inventory.withoutExtraVars(request.inventory());
        AnsibleConfig config = inventory.options.ansible.configurationOfAnsible();
        Function<List<TargetPlan>, AnsibleAdvice> ansible =
                targets -> new AnsibleAdvice(targets, before, shared, config);
        AnsibleAdvice forAnsible = ansible.apply(plan.changing());
        OperatorConsole operator = fixing.operatorConsole(fleet, planned.outside());
        List<PlanLine> advice = new ArrayList<>(operator.summary());
        report.waiting().forEach(line -> advice.add(new PlanLine("blocked", line)));
        notProxmox(plan, before).ifPresent(advice::add);
        securityKey(before).ifPresent(advice::add);
        advice.addAll(forAnsible.summary(options.verbose()));
        entries.propose(plan.policyEntries());
        entries.propose(forAnsible.policyEntries());
        PlanDocument document = PlanDocuments.of(
                        run.id(),
                        plan,
                        before,
                        registry,
                        fixing.timer(fleet.sessions().factor()))
                .with(selected.withClusters(
                        before.clusters().stream().map(ClusterResult::members).toList()));
        boolean isBlocked = !planned.blocked().byHost().isEmpty();
        boolean differs = savedPlan.isPresent()
                && savedPlan.get().differsFrom(document, before, isBlocked, registry, report.planView());
        // Recorded as a dry run, so that --resume cannot apply what was not reviewed.
        Confirmation confirmation = differs ? new Confirmation(true, false) : fixing.confirmation();
        // Without a plan, the job fails instead of ending with a warning.
        boolean isJobWithoutNodes = PipelineJob.isRunning()
                && unreachable(before).size() == before.nodes().size();
        Optional<String> saved = Optional.ofNullable(review.out)
                .filter(_ -> !isJobWithoutNodes)
                .flatMap(file -> PlanFile.save(
                        file,
                        new AdvicePaths(inventory.options.sources).shorten(document.withTexts(entries::placed)),
                        fleet.notices()));
        List<PlanLine> placedAdvice = advice.stream()
                .map(line -> new PlanLine(line.label(), entries.placed(line.text(), line.hosts()), line.hosts()))
                .toList();
        if (confirmation.isDryRun()) {
            report.include(document.with(
                    PlanRemarks.of(plan, registry, placedAdvice, unchanged.lines(), unknownResults(before))));
        }
        if (!confirmation.isDryRun()) {
            report.plan(plan, unreachable(before), unknownResults(before), advice);
        } else if (options.printed().isPresent()) {
            placedAdvice.stream().flatMap(line -> line.text().lines()).forEach(fleet.notices());
        }
        return new Shown(apply(planned, confirmation, operator), advice, differs, saved, ansible);
    }

    private ChangeOperation.Result apply(
            FixWorkflow.Planned planned, Confirmation confirmation, OperatorConsole operator)
            throws InterruptedException {
        Scan.Result before = planned.before();
        Map<String, PendingChange> blocked =
                new LinkedHashMap<>(planned.blocked().byHost());
        blocked.keySet().removeAll(request.otherMembers());
        Rollout.Settings settings = fixing.rollout(
                run,
                options.forks.changes(),
                request.ignoreQuorum(),
                /* clustersFirst= */ false,
                /* restartsNothing= */ false);
        return new ChangeOperation(run, confirmation, settings, editor)
                .loggingTargets()
                .storingIn(archive)
                .verifying(operator)
                .withTemplates(request.templates().customNames())
                .recording(AccessHistory.holderLines(planned.neverHad()))
                .resumingWith(partlyRead(before))
                .leavingOut(blocked)
                .execute(planned.plan(), scope, unreachable(before));
    }

    /**
     * Stores and prints the result, and returns the exit code.
     *
     * @param resumed what became of the pending changes of a resumed run
     */
    int finish(
            FixWorkflow.Result<Shown> fixed,
            List<Outcome> resumed,
            CheckSelection selection,
            ReconcileOptions reconcile,
            List<ReportFile> files,
            Optional<BaselineFile> baseline)
            throws InterruptedException {
        FleetContext fleet = run.fleet();
        Shown shown = fixed.applied();
        ChangeOperation.Result done = shown.done();
        Scan.Result before = fixed.planned().before();
        Scan.Result after = fixed.after();
        if (after.seen().stream()
                .allMatch(seen -> seen.source().matches(source -> source.login().byKey()))) {
            report.omitPasswordOption();
        }
        Run result = run.result(
                        RunIdentity.context(
                                fleet.inventory(),
                                fleet.hosts(),
                                registry,
                                RunIdentity.series(options.seriesName(), fleet.inventory(), selection)),
                        scope.checks(),
                        Changes.onNodes(after.nodes(), done.plan(), done.outcomes()),
                        Changes.onClusters(after.clusters(), done.plan(), done.outcomes()))
                .withWaivers(Waivers.reviewed(registry, request.inventory(), request.nodes(), after, run.started()));
        int ofState = reconcile.exitCode(
                exitCode(shown, before, result, selection), fixed.planned().differences(), done.plan());
        boolean isBlocked = !fixed.planned().blocked().byHost().isEmpty();
        boolean looksComplete = ofState == ExitCode.OK || ofState == ExitCode.PENDING;
        boolean isUnsettled = resumed.stream().anyMatch(outcome -> outcome.state() == Entry.State.UNCONFIRMED);
        int ofRun = isUnsettled
                ? ExitCode.UNCONFIRMED
                : done.exitCode(isBlocked && looksComplete ? ExitCode.NEGATIVE : ofState);
        boolean lacksPlan = review.out != null && shown.saved().isEmpty();
        int code = report.finish(
                done,
                result,
                lacksPlan ? ExitCode.withUnsavedResult(ofRun) : ofRun,
                archive,
                files,
                () -> print(shown, before, result));
        // These lines come last, because they explain the exit code.
        report.waiting().forEach(fleet.notices()::error);
        shown.saved().ifPresent(fleet.notices());
        savedPlan.filter(plan -> !shown.differs()).ifPresent(plan -> plan.rest().forEach(fleet.notices()));
        shown.ansible().apply(shown.confirmed()).notices().forEach(fleet.notices());
        if (review.hasSavedPlan()) {
            ClosingWarnings warnings = new ClosingWarnings(result, done.plan(), baseline);
            review.report(review.out != null ? warnings.ofPlan() : warnings.ofApply(), fleet.notices());
        }
        return code;
    }

    private int exitCode(Shown shown, Scan.Result before, Run result, CheckSelection selection) {
        if (shown.differs()) {
            return unreachable(before).isEmpty() ? ExitCode.NEGATIVE : ExitCode.INCOMPLETE;
        }
        return review.isDetailed
                ? new DetailedExitCode(
                                savedPlan,
                                selection.namesChecks(),
                                fixing.confirmation().isDryRun())
                        .of(shown.done().plan(), before, result)
                : result.exitCode(options.failOn);
    }

    private void print(Shown shown, Scan.Result before, Run result) {
        if (shown.differs()) {
            // The comparison with the saved plan has printed the differences.
            return;
        }
        if (fixing.confirmation().isDryRun()) {
            report.dryRunOfFix(shown.done(), result, unknownResults(before), shown.advice());
        } else {
            report.afterFix(shown.done(), result, unreachable(before), savedPlan.isPresent());
        }
    }

    private static List<String> unreachable(Scan.Result scan) {
        return scan.nodes().stream()
                .filter(node -> node.state() != NodeResult.State.OK)
                .map(NodeResult::name)
                .toList();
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

    private static Optional<PlanLine> securityKey(Scan.Result scan) {
        return scan.seen().stream()
                .filter(seen -> seen.source().matches(source -> source.login().usesSecurityKey()))
                .findAny()
                .map(
                        seen -> new PlanLine(
                                "note",
                                "you log in with a security key: each of the many logins to each node needs a touch, and a missed one rolls that node's change back"));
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
}
