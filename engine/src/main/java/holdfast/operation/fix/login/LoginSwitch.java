package holdfast.operation.fix.login;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.inventory.Assignment;
import holdfast.operation.fix.login.InventoryLogins.HostEntry;
import holdfast.operation.fix.login.InventoryLogins.Variables;
import holdfast.operation.fix.plan.AccessSummary;
import holdfast.operation.fix.plan.Outcome;
import holdfast.operation.fix.plan.Peers;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.fix.plan.PlannedCommand;
import holdfast.operation.fix.plan.Stage;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.operation.journal.Entry.State;
import holdfast.remote.node.Target;
import holdfast.remote.remedy.EditException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Switches a host's inventory entry between root and the administrator account. It is a target of its own. */
public final class LoginSwitch {

    private LoginSwitch() {}

    /** Returns the plan. Its executor has the new login, and its only command holds the new and the old variables. */
    public static TargetPlan plan(Assignment node, HostEntry entry, Variables wanted, boolean isUndo) {
        String user = wanted.login();
        Assignment switched = new Assignment(as(node.target(), user), node.policy());
        String purpose = user.equals("root")
                ? "log in as root again"
                : wanted.written().isEmpty()
                        ? "remove ansible_user, so that you log in as %s, and set ansible_become: true".formatted(user)
                        : "set ansible_user: %s and ansible_become: true".formatted(user);
        return new TargetPlan(
                "inventory entry " + node.target().name(),
                Stage.INVENTORY,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                switched,
                List.of(switched),
                Peers.NONE,
                false,
                List.of(),
                List.of(),
                List.of(new PlannedCommand(
                        wanted.text(), purpose, entry.variables().text(), List.of(entry.file()), Duration.ZERO, false)),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                Optional.empty(),
                isUndo,
                AccessSummary.NONE);
    }

    /** Root logs in without sudo, which an undo may remove. */
    static Target as(Target target, String user) {
        if (!user.equals("root")) {
            return target.as(user);
        }
        return new Target(
                        target.name(),
                        target.host(),
                        target.port(),
                        Optional.of(user),
                        target.privateKey(),
                        false,
                        target.local(),
                        target.sshArguments(),
                        target.secretArguments(),
                        target.unusable())
                .withKeys(target.keys().withOnlyListed(false));
    }

    /** Whether the plan replaces root's login, rather than restoring it. */
    public static boolean leavesRoot(TargetPlan plan) {
        return !variables(plan).login().equals("root");
    }

    /** Returns the variables that the plan writes. */
    public static Variables variables(TargetPlan plan) {
        return Variables.parse(plan.commands().getFirst().command());
    }

    /** Edits the inventory only after the new login has worked, so that the inventory works at every moment. */
    public static Outcome apply(TargetPlan plan, Logins logins, InventoryLogins inventory) {
        Target target = plan.executor().target();
        Variables wanted = variables(plan);
        try {
            Optional<String> problem = logins.asRunUser(target, System.nanoTime());
            if (problem.isPresent()) {
                return new Outcome(
                        plan,
                        State.REFUSED,
                        "a new login as %s failed: %s"
                                .formatted(wanted.login(), Clean.line(problem.get(), TextSize.SENTENCE)));
            }
            inventory.write(target.name(), wanted);
            return new Outcome(plan, State.APPLIED, "the inventory now uses " + wanted.login());
        } catch (EditException e) {
            return new Outcome(plan, State.REFUSED, Clean.line(e.why(), TextSize.MESSAGE));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Outcome(plan, State.REFUSED, "interrupted before anything was changed");
        }
    }

    /** Whether the plan switches the inventory from root to the administrator account. */
    public static boolean leavesRoot(Plan plan) {
        return plan.targets().stream().anyMatch(target -> target.stage() == Stage.INVENTORY && leavesRoot(target));
    }
}
