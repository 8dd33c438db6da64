package holdfast.cli.maintain;

import holdfast.base.problem.ExitCode;
import holdfast.base.text.Plural;
import holdfast.cli.console.LiveProgress;
import holdfast.cli.console.Notices;
import holdfast.cli.history.Archive;
import holdfast.cli.operation.Confirmation;
import holdfast.cli.operation.FleetContext;
import holdfast.cli.operation.RunGuard;
import holdfast.operation.maintenance.ClusterQueries;
import holdfast.operation.maintenance.LockTakeover;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.MaintenanceState;
import holdfast.operation.maintenance.NodePlan;
import holdfast.operation.maintenance.Operations;
import holdfast.operation.maintenance.SshOperations;
import holdfast.operation.maintenance.run.Maintenance;
import holdfast.operation.maintenance.run.NodeOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The stages of {@code holdfast maintain}, in their order. Nothing changes on a node before the prompt.
 *
 * <ol>
 *   <li>Show what is to be done: a new plan, the rest of an earlier run, or the locks of another machine's run.
 *   <li>Prompt.
 *   <li>Work on the nodes. {@link Maintenance} takes the members of each cluster one at a time. It moves a
 *       member's guests away, upgrades and reboots it, and moves them back.
 *   <li>Store the run, and print its outcome with the commands that can follow.
 * </ol>
 *
 * @param guard keeps another process on this machine from working on the same run
 * @param settings has the id under which locks and jobs are stored on the nodes. A resumed run keeps its first id
 * @param targetOptions the options with which a new run reaches the same inventory, for a hint
 */
record MaintainWorkflow(
        MaintainMode mode,
        MaintainRun work,
        RunGuard guard,
        Confirmation confirmation,
        ClusterQueries clusters,
        SshOperations.Settings settings,
        MaintainView view,
        String targetOptions) {

    /**
     * The result of the first stage.
     *
     * @param plans empty unless the run is new
     * @param exitCode 1 if something was refused, and otherwise 0. A later failure can raise it
     */
    private record Proposal(
            MaintenanceState state, List<NodePlan> plans, int exitCode, Optional<ForeignAbort> takeover) {}

    int run() throws InterruptedException {
        Operations operations = new SshOperations(fleet().sessions(), clusters, settings);

        // 1. Show what is to be done.
        Proposal proposal = switch (mode) {
            case MaintainMode.Start start -> plan(start.request(), operations);
            case MaintainMode.Continue earlier -> showRemaining(earlier.state());
            case MaintainMode.TakeOver other -> readLocks(other);
        };
        if (confirmation.isDryRun() || proposal.state().nodes().isEmpty()) {
            return endWithoutWork(proposal, proposal.exitCode());
        }

        // 2. Prompt. Another machine's locks are taken only after that.
        if (!confirmation.confirmsAction(fleet().screen(), action())) {
            return endWithoutWork(proposal, ExitCode.NEGATIVE);
        }
        if (proposal.takeover().isPresent() && !proposal.takeover().get().takeLocks(settings)) {
            return endWithoutWork(proposal, ExitCode.NEGATIVE);
        }
        guard.acquire();

        try (Archive archive = fleet().openArchive()) {
            // 3. Work on the nodes. The journal records each step before it begins.
            List<NodeOutcome> outcomes = work.execute(proposal.state(), operations);

            // 4. Store the run, and report.
            int exitCode = work.finish(proposal.state(), outcomes, proposal.exitCode(), archive);
            report(proposal, outcomes, exitCode);
            return exitCode;
        }
    }

    private Proposal plan(MaintenanceRequest request, Operations operations) throws InterruptedException {
        Notices notices = fleet().notices();
        notices.accept("checking %s%s"
                .formatted(
                        Plural.count(fleet().hosts().size(), "node"),
                        request.upgrade() ? " and simulating the upgrade" : ""));
        ClusterQueries.Selection selection = clusters.select(fleet().hostNames());
        PlanDisplay display = new PlanDisplay(selection.nodes().size(), notices::log);
        List<NodePlan> plans = new ArrayList<>();
        try (LiveProgress progress = notices.progress()) {
            progress.start(display::lines);
            plans.addAll(Maintenance.plan(selection.nodes(), request, operations, display::update));
        }
        plans.addAll(selection.refused());
        if (confirmation.isGiven()) {
            // With --yes, nobody reads the plan, so an upgrade that would remove packages is refused.
            plans.replaceAll(NodePlan::unattended);
        }
        view.plan(plans);
        boolean hasRefusal = plans.stream().anyMatch(plan -> !plan.refusals().isEmpty());
        MaintenanceState state = MaintenanceState.of(settings.origin(), request, Maintenance.possible(plans))
                .reporting(plans);
        return new Proposal(state, plans, hasRefusal ? ExitCode.NEGATIVE : ExitCode.OK, Optional.empty());
    }

    private Proposal showRemaining(MaintenanceState state) {
        view.remaining(state);
        return new Proposal(state, List.of(), ExitCode.OK, Optional.empty());
    }

    private Proposal readLocks(MaintainMode.TakeOver other) throws InterruptedException {
        LockTakeover locks = LockTakeover.find(clusters, fleet().hostNames(), other.run());
        ForeignAbort abort = new ForeignAbort(locks, other.run(), view, fleet().notices());
        abort.show();
        return new Proposal(
                locks.state(settings.origin(), other.request()), List.of(), abort.exitCode(), Optional.of(abort));
    }

    private String action() {
        boolean aborts = mode instanceof MaintainMode.TakeOver
                || (mode instanceof MaintainMode.Continue earlier && earlier.aborts());
        return aborts ? "abort the run" : "continue";
    }

    private int endWithoutWork(Proposal proposal, int exitCode) {
        view.result(Optional.empty(), proposal.plans(), List.of(), exitCode);
        if (mode.request().inPlace() && proposal.state().nodes().isEmpty()) {
            view.next(MaintainHints.reboots(proposal.plans(), List.of(), targetOptions));
        }
        return exitCode;
    }

    private void report(Proposal proposal, List<NodeOutcome> outcomes, int exitCode) {
        MaintenanceState state = proposal.state();
        view.result(Optional.of(state.origin()), proposal.plans(), outcomes, exitCode);
        view.next(MaintainHints.after(state, outcomes, confirmation.isGiven()));
        if (mode.request().inPlace() && !MaintainHints.isUnfinished(state, outcomes)) {
            view.next(MaintainHints.reboots(proposal.plans(), outcomes, targetOptions));
        }
        proposal.takeover().ifPresent(ForeignAbort::showRemaining);
    }

    private FleetContext fleet() {
        return work.run().fleet();
    }
}
