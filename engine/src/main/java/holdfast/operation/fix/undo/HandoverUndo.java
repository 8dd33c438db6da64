package holdfast.operation.fix.undo;

import holdfast.inventory.Assignment;
import holdfast.model.accounts.AccessPath;
import holdfast.model.policy.PolicyKeys;
import holdfast.operation.fix.guard.AdminHandover;
import holdfast.operation.fix.login.InventoryLogins;
import holdfast.operation.fix.login.InventoryLogins.Variables;
import holdfast.operation.fix.login.LoginSwitch;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.fix.plan.PlanException;
import holdfast.operation.fix.plan.Refusal;
import holdfast.operation.fix.plan.Stage;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.operation.journal.Entry;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.EditException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Plans the undo of the switch to the administrator account, and assigns each target the login that works for it. */
final class HandoverUndo {

    private HandoverUndo() {}

    /** Returns the plan that restores a host's variables; empty if the inventory already has the former login. */
    static Optional<TargetPlan> inventory(Entry.Planned entry, Assignment node, InventoryLogins editor)
            throws PlanException {
        Variables written = Variables.parse(entry.commands().getFirst().command());
        Variables former = Variables.parse(entry.commands().getFirst().undo());
        String user = node.target().user().orElse("root");
        if (former.login().equals("root") ? !user.equals(written.login()) : user.equals(former.login())) {
            return Optional.empty();
        }
        try {
            return Optional.of(LoginSwitch.plan(node, editor.read(entry.node()), former, true));
        } catch (EditException e) {
            throw new PlanException(
                    "the inventory cannot be edited: " + e.why(),
                    "after this run, set 'ansible_user: %s' for %s in the inventory, then run the undo again"
                            .formatted(former.login(), entry.node()));
        }
    }

    /** Refuses the targets that end the login with which holdfast would confirm them. */
    static List<TargetPlan> withOwnLogin(List<TargetPlan> targets, List<Refusal> refusals) {
        // The undo of an undo switches to the administrator account first.
        Map<String, String> switched = targets.stream()
                .filter(target -> target.stage() == Stage.INVENTORY && LoginSwitch.leavesRoot(target))
                .collect(Collectors.toMap(
                        target -> target.executor().target().name(),
                        target -> LoginSwitch.variables(target).login()));
        List<TargetPlan> result = new ArrayList<>();
        for (TargetPlan target : targets) {
            target.access().nodes().stream()
                    .flatMap(node -> node
                            .use()
                            .own()
                            .map(own -> Optional.ofNullable(switched.get(node.node()))
                                    .map(user -> own.as(user, AccessPath.KEY))
                                    .orElse(own))
                            .filter(node.change()::locksOut)
                            .map(own ->
                                    "the undo ends holdfast's login to %s as %s from %s, so it could not be confirmed"
                                            .formatted(
                                                    node.node(),
                                                    own.path().user(),
                                                    own.from().shortest()))
                            .stream())
                    .findFirst()
                    .ifPresentOrElse(
                            why -> refusals.add(
                                    new Refusal(
                                            target.target(),
                                            "",
                                            why,
                                            List.of(
                                                    "run the undo from an address and as a user that had access before that run: -e ansible_user=USER -b",
                                                    Advice.or(
                                                            "reach the state that you want with the policy and 'holdfast fix'")))),
                            () -> result.add(target));
        }
        return result;
    }

    /** Refuses the return to root's login on the nodes where the change that reopens it was refused. */
    static List<TargetPlan> withOpenRoot(
            List<TargetPlan> targets, List<Entry.Planned> entries, List<Refusal> refusals) {
        List<String> closed = entries.stream()
                .filter(entry ->
                        refusals.stream().anyMatch(refusal -> refusal.target().equals(entry.target())))
                .filter(entry -> UndoGuard.closesRoot(entry, Entry.FileChange::after))
                .map(Entry.Planned::node)
                .toList();
        List<TargetPlan> result = new ArrayList<>();
        for (TargetPlan target : targets) {
            String node = target.executor().target().name();
            boolean needsRoot = target.stage() == Stage.INVENTORY
                    ? !LoginSwitch.leavesRoot(target)
                    : target.account().isPresent()
                            && target.account()
                                    .equals(target.executor().target().user());
            if (needsRoot && closed.contains(node)) {
                refusals.add(new Refusal(
                        target.target(),
                        AdminHandover.CHECK,
                        "this undo does not reopen root's login, so your account is still needed",
                        List.of("resolve the node's refusal, or follow the guide 'Remove holdfast'")));
            } else {
                result.add(target);
            }
        }
        return result;
    }

    /**
     * Returns the targets with the logins that apply when their turn comes.
     *
     * @param refusals receives the accounts that the inventory would still use
     */
    static List<TargetPlan> withLogins(List<TargetPlan> targets, List<Refusal> refusals) {
        Plan all = new Plan(targets, List.of(), List.of());
        List<TargetPlan> result = new ArrayList<>();
        for (TargetPlan target : targets) {
            Optional<String> account = target.account();
            if (LoginSwitch.leavesRoot(all)) {
                // The undo of an undo has the order of a fix.
                result.add(account.isPresent() ? target : target.with(all::switched));
            } else if (account.isEmpty()) {
                result.add(target);
            } else if (all.switched(target.executor()).target().user().equals(account)) {
                refusals.add(
                        new Refusal(
                                target.target(),
                                AdminHandover.CHECK,
                                "holdfast logs in as %s, so this undo would lock it out".formatted(account.get()),
                                List.of(
                                        "set ansible_user to root or another administrator in the inventory, then run the undo again")));
            } else {
                result.add(target.with(node -> withoutBreakGlass(all.switched(node), account.get())));
            }
        }
        return result;
    }

    private static Assignment withoutBreakGlass(Assignment node, String user) {
        return new Assignment(
                node.target(),
                node.policy()
                        .with(
                                PolicyKeys.SSHD_BREAK_GLASS,
                                node.policy().get(PolicyKeys.SSHD_BREAK_GLASS).stream()
                                        .filter(other -> !other.equals(user))
                                        .toList()));
    }
}
