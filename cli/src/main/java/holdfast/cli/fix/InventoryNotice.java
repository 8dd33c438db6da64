package holdfast.cli.fix;

import holdfast.checks.sshd.RootLogin;
import holdfast.operation.fix.InventoryLogins;
import holdfast.operation.fix.Outcome;
import holdfast.operation.fix.Stage;
import holdfast.operation.journal.Entry.State;
import holdfast.remote.node.Target;
import holdfast.remote.remedy.EditException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Names the inventory variables to change after a fix has disabled root's login. */
final class InventoryNotice {

    private InventoryNotice() {}

    /**
     * Returns the notice, if one is needed.
     *
     * @param sources the inventory files
     */
    static Optional<String> after(List<Outcome> outcomes, List<String> sources, InventoryLogins logins) {
        List<Target> closed = outcomes.stream()
                .filter(outcome -> outcome.state() == State.APPLIED)
                .map(Outcome::plan)
                .filter(plan -> plan.files().stream()
                        .anyMatch(file -> file.named().equals(RootLogin.DROP_IN)
                                && RootLogin.disablesRoot(file.after().orElse(""))
                                && !RootLogin.disablesRoot(file.before().orElse(""))))
                // A run that switches the inventory leaves nothing to change.
                .filter(plan ->
                        outcomes.stream().noneMatch(outcome -> outcome.plan().stage() == Stage.INVENTORY))
                .map(plan -> plan.executor().target())
                .filter(target -> mayUseRoot(logins, target.name()))
                .toList();
        return closed.stream()
                .findFirst()
                .map(first ->
                        "root's SSH login is now disabled on %s. If %s still logs in as root, set 'ansible_user: %s' and 'ansible_become: true' there"
                                .formatted(
                                        closed.size() > 5
                                                ? closed.size() + " nodes"
                                                : closed.stream()
                                                        .map(Target::name)
                                                        .collect(Collectors.joining(", ")),
                                        String.join(" or ", sources),
                                        first.user().orElse("USER")));
    }

    private static boolean mayUseRoot(InventoryLogins logins, String host) {
        try {
            return logins.read(host).variables().login().equals("root");
        } catch (EditException e) {
            return true;
        }
    }
}
