package holdfast.operation.fix;

import holdfast.audit.check.Check;
import holdfast.audit.scan.Scan;
import holdfast.inventory.Assignment;
import holdfast.operation.fix.guard.KeyRemovals;
import holdfast.operation.fix.guard.OperatorGuard;
import holdfast.operation.fix.guard.OutsideLogins;
import holdfast.operation.fix.login.InventoryLogins;
import holdfast.operation.fix.plan.Outcome;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.fix.plan.Refusal;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.operation.fix.planning.BlockedHosts;
import holdfast.operation.fix.planning.Disputes;
import holdfast.operation.fix.planning.EndedAccess;
import holdfast.operation.fix.planning.FleetRecords;
import holdfast.operation.fix.planning.KeptEntries;
import holdfast.operation.fix.planning.ManualEdits;
import holdfast.operation.fix.planning.OffboardedUsers;
import holdfast.operation.fix.planning.OutdatedChanges;
import holdfast.operation.fix.planning.Planner;
import holdfast.operation.fix.planning.PolicyDifferences;
import holdfast.operation.journal.Entry;
import holdfast.remote.cached.AccessLedger;
import holdfast.remote.session.Sessions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * The stages of {@code holdfast fix}, in their order. Only the fifth changes a node.
 *
 * <ol>
 *   <li>Read the nodes, and evaluate the checks.
 *   <li>Compare holdfast's files with the policy.
 *   <li>Withhold what is disputed or ended, or has to wait for another run.
 *   <li>Plan. If the plan reverses a run that the project does not know, repeat from the third stage.
 *   <li>Prompt, and apply.
 *   <li>Read the nodes again.
 * </ol>
 *
 * <p>A failed check proposes a remedy, which is a part of its finding. The stages before the plan add remedies to the
 * findings, or withhold them. To withhold is to refuse a remedy, or to derive it again without the part in question.
 * The {@link Planner} then plans the remaining remedies, and refuses those that the node's state does not permit.
 *
 * @param scan runs the selected checks
 * @param logins switches the inventory to the administrator account, if the fix creates one
 * @param breakGlassCheck explains a failed break-glass login
 * @param ledgers returns what the history has about the ended access of a cluster, given its key
 */
public record FixWorkflow(
        Sessions sessions,
        Scan scan,
        InventoryLogins logins,
        FixRequest request,
        Check.OfNode<?> breakGlassCheck,
        Function<String, AccessLedger> ledgers) {

    /**
     * The part of a fix that needs a terminal.
     *
     * @param <A> what the caller needs from the fifth stage for its report
     */
    public interface Frontend<A extends Applied> {
        <T> T showingProgress(Task<T> task) throws InterruptedException;

        /** Receives the first scan, with all hosts that were read. */
        void scanned(Scan.Result scan);

        /** Returns the command that completes this run on the nodes that it could not change. */
        String retryCommand(Scan.Result scan);

        /** Shows the plan, prompts, and passes it to a {@code Rollout}. A dry run or a declined plan has no outcomes. */
        A promptAndApply(Planned planned) throws InterruptedException;
    }

    /** A stage that contacts the nodes. */
    public interface Task<T> {
        T run() throws InterruptedException;
    }

    /**
     * The result of the first four stages.
     *
     * @param before the first scan, with all its failures, including those whose fixes are withheld
     * @param outside the operator's logins that the fifth stage verifies, if holdfast runs on a node
     * @param neverHad the entries that the plan removes on purpose, although the project has never had them
     */
    public record Planned(
            Scan.Result before,
            PolicyDifferences differences,
            Plan plan,
            OutsideLogins outside,
            Set<String> neverHad,
            BlockedHosts blocked) {}

    /** What became of each target of the plan. */
    public interface Applied {
        List<Outcome> outcomes();

        /** The targets whose changes were verified and confirmed. */
        default List<TargetPlan> confirmed() {
            return outcomes().stream()
                    .filter(outcome -> outcome.state() == Entry.State.APPLIED)
                    .map(Outcome::plan)
                    .toList();
        }
    }

    /** A finished run, with the scan that its report and its exit code are based on. */
    public record Result<A>(Planned planned, A applied, Scan.Result after) {}

    public <A extends Applied> Result<A> run(Frontend<A> frontend) throws InterruptedException {
        // Stages 1 to 4 only read, and share one login for each node unless that would exceed --forks. The sharing ends
        // before the prompt: it can stay open for hours, and what was read before it must not decide a change.
        if (request.nodes().size() <= request.readForks()) {
            sessions.shared().start();
        }
        Planned planned;
        try {
            planned = readAndPlan(frontend);
        } finally {
            sessions.shared().stop();
        }

        // 5. Apply. The Rollout orders the targets, and an Applier changes and verifies each, or rolls it back.
        A applied = frontend.promptAndApply(planned);

        // 6. Read again, also after a rollback, so that the report shows the nodes as they are now.
        boolean mayHaveChanged =
                applied.outcomes().stream().anyMatch(outcome -> outcome.state() != Entry.State.NOT_TOUCHED);
        Scan.Result after = mayHaveChanged ? frontend.showingProgress(() -> readAgain(applied)) : planned.before();
        return new Result<>(planned, applied, after);
    }

    private Planned readAndPlan(Frontend<?> frontend) throws InterruptedException {
        // 1. Read the nodes, and evaluate the checks.
        Scan.Result before = frontend.showingProgress(() -> scan.run(request.nodes()));
        frontend.scanned(before);

        // 2. Compare the files that earlier fixes wrote with the policy. Stage 3 can widen a node's policy, so this
        // comes first, and reports the differences from the policy that the user wrote.
        PolicyDifferences differences = frontend.showingProgress(() -> differences(before));

        // 3 and 4. If holdfast runs on a node, the guard refuses the fixes that lock the operator out.
        String retry = frontend.retryCommand(before);
        return frontend.showingProgress(() -> {
            OperatorGuard guard =
                    OperatorGuard.of(sessions, reached(before), request.readForks(), request.isConsoleOnly());
            Set<String> others = request.otherMembers();
            BlockedHosts blocked = BlockedHosts.of(before);
            FleetRecords records = new FleetRecords(before, sessions, request.unselected());
            OutdatedChanges outdated = new OutdatedChanges(records, request.project(), request.overrides());
            // Only the finished plan shows which keys are removed. This adds notes on where they would still work.
            Plan plan = new KeyRemovals(sessions, request.changeForks(), request.ignoreQuorum(), retry)
                    .describe(withholdAndPlan(before, differences, records, outdated, blocked, guard), before)
                    .without(others, before);
            return new Planned(
                    before.without(others),
                    differences.without(others),
                    plan,
                    guard.outsideLogins(plan),
                    outdated.neverHad(),
                    blocked);
        });
    }

    private PolicyDifferences differences(Scan.Result scanned) throws InterruptedException {
        return PolicyDifferences.of(
                scanned, request.checks(), sessions, request.templates(), request.inventory(), request.readForks());
    }

    /** Only a plan shows which entries change. If it reverses a run that the project does not know, it is made again. */
    private Plan withholdAndPlan(
            Scan.Result before,
            PolicyDifferences differences,
            FleetRecords records,
            OutdatedChanges outdated,
            BlockedHosts blocked,
            OperatorGuard guard)
            throws InterruptedException {
        KeptEntries kept = new KeptEntries(outdated, before);
        Disputes disputes = new Disputes(request.inventory(), before, request.checks());
        Plan plan = plan(withhold(before, differences, disputes, kept, records), blocked, guard);
        while (kept.rejects(plan)) {
            Scan.Result again = kept.rescan(scan);
            PolicyDifferences remaining = request.reconciles() ? differences(again) : differences;
            plan = plan(withhold(again, remaining, disputes, kept, records), blocked, guard);
        }
        return kept.addTo(disputes.addTo(plan), request.project(), request.reconciles());
    }

    private static List<Assignment> reached(Scan.Result scanned) {
        return scanned.seen().stream()
                .filter(seen -> seen.source().isKnown())
                .map(Scan.Seen::assignment)
                .toList();
    }

    /** The findings with the remedies that may be planned, and the reasons for those that were withheld. */
    private record Permitted(Scan.Result findings, List<Refusal> endedAccess) {}

    /** The order of these steps decides which access survives. */
    private Permitted withhold(
            Scan.Result latest,
            PolicyDifferences differences,
            Disputes disputes,
            KeptEntries kept,
            FleetRecords records)
            throws InterruptedException {
        // An access is disputed if the policy approves it for only some of the hosts that it may be meant for. A fix
        // must not end it. This comes first, because it can scan again, which would discard the work of the other
        // steps.
        Scan.Result findings = disputes.withheld(scan, latest, kept::adjusted);

        // With --reconcile, the differences become remedies too, except on a node whose policy is in doubt.
        if (request.reconciles()) {
            findings = differences.addTo(findings, request.overwritten(), disputes::againstReconciling);
        } else {
            findings = differences.withheldFrom(findings);
        }

        // An outdated policy must not restore a Proxmox VE user, an account or a key that an earlier run has removed.
        // Only the remedies that create those are examined. This comes last, because the steps above can replace them.
        findings = new OffboardedUsers(records).withheld(findings);
        List<Refusal> ended = new ArrayList<>();
        findings = new EndedAccess(
                        sessions,
                        request.checks(),
                        records,
                        request.project(),
                        request.overrides(),
                        request.changeForks(),
                        ledgers)
                .withheld(findings, ended);
        return new Permitted(kept.withheld(findings), ended);
    }

    private Plan plan(Permitted permitted, BlockedHosts blocked, OperatorGuard guard) throws InterruptedException {
        Planner planner = new Planner(
                        sessions,
                        request.checks(),
                        request.templates(),
                        request.changeForks(),
                        request.ignoreQuorum(),
                        guard,
                        breakGlassCheck)
                .overwriting(new ManualEdits.Overwriting(request.overwritten(), request.reconciles()))
                .limited(!request.unselected().isEmpty());
        Scan.Result findings = blocked.withheld(permitted.findings());
        return blocked.appliedTo(planner.plan(findings, logins, permitted.endedAccess()));
    }

    /** A confirmed change can have disabled root's login, so each node is read with the login that it has now. */
    private Scan.Result readAgain(Applied applied) throws InterruptedException {
        Plan confirmed = new Plan(applied.confirmed(), List.of(), List.of());
        List<Assignment> withPresentLogins =
                request.nodes().stream().map(confirmed::switched).toList();
        return scan.run(withPresentLogins).without(request.otherMembers());
    }
}
