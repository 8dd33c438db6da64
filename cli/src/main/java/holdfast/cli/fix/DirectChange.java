package holdfast.cli.fix;

import holdfast.cli.console.Operator;
import holdfast.cli.console.TypedCommand;
import holdfast.cli.operation.Confirmation;
import holdfast.cli.operation.FleetContext;
import holdfast.cli.operation.JournaledRun;
import holdfast.operation.fix.apply.Rollout;
import holdfast.operation.fix.apply.Serial;
import holdfast.operation.fix.apply.Share;
import holdfast.operation.fix.login.InventoryLogins;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.fix.plan.TargetPlan;
import java.time.Duration;
import java.util.List;

/**
 * Shows and applies a change that no check proposes, and that restarts nothing.
 *
 * @param diff whether to show the exact commands and files
 * @param maxFail how many targets may fail before the rest are skipped
 * @param endsAccess whether it revokes access, so that the change to a cluster precedes those to its nodes
 */
public record DirectChange(Confirmation confirmation, boolean diff, int forks, Share maxFail, boolean endsAccess) {

    /**
     * Prints the plan, prompts, and applies it.
     *
     * @param skipped the nodes that could not be queried
     */
    public ChangeOperation.Result execute(JournaledRun run, List<TargetPlan> targets, List<String> skipped)
            throws InterruptedException {
        FleetContext fleet = run.fleet();
        Plan changes = new Plan(targets, List.of(), List.of());
        Duration timer = ChangeOperation.defaultTimer(fleet.sessions().factor());
        new PlanView(fleet.screen(), fleet.screen().out(), diff, false, timer, TypedCommand.of(fleet.spec()))
                .show(changes, skipped, List.of());
        Rollout.Settings settings = new Rollout.Settings(
                run.id(),
                Operator.name(),
                Operator.machine(),
                Serial.ALL,
                maxFail,
                forks,
                timer,
                List.of(),
                /* clustersFirst= */ endsAccess,
                /* restartsNothing= */ true);
        ChangeOperation operation = new ChangeOperation(run, confirmation, settings, InventoryLogins.READ_ONLY);
        return (endsAccess ? operation.endingAccess() : operation)
                .execute(changes, JournaledRun.Scope.of(fleet.hostNames()), skipped);
    }
}
