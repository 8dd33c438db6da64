package holdfast.operation.fix.undo;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.inventory.Assignment;
import holdfast.operation.access.AccessState;
import holdfast.operation.fix.login.Logins;
import holdfast.operation.fix.plan.Outcome;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.operation.journal.Entry;
import holdfast.remote.node.NodeException;
import holdfast.remote.session.Parallel;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.util.List;
import java.util.Optional;

/**
 * The test of root's login after an undo has reopened it. The inventory is not switched back by such an undo, so the
 * operator must know whether that is safe. A failure rolls nothing back, because the present login still works.
 *
 * @param text the result, to follow the node's name
 */
public record ReopenedRoot(String node, boolean hasFailed, String text) {

    /** Tests each node on which these outcomes have reopened root's login. */
    public static List<ReopenedRoot> verify(Sessions sessions, List<Outcome> outcomes, int forks)
            throws InterruptedException {
        List<Assignment> nodes = outcomes.stream()
                .filter(outcome -> outcome.state() == Entry.State.APPLIED)
                .map(Outcome::plan)
                .filter(plan -> plan.files().stream().anyMatch(ReopenedRoot::reopens))
                .map(plan -> plan.executor())
                .toList();
        return Parallel.map(forks, nodes, node -> verify(sessions, node));
    }

    private static boolean reopens(PlannedFile file) {
        return file.before().filter(UndoGuard::closesRoot).isPresent()
                && file.after().filter(UndoGuard::closesRoot).isEmpty();
    }

    private static ReopenedRoot verify(Sessions sessions, Assignment node) throws InterruptedException {
        String name = node.target().name();
        Optional<String> problem;
        try {
            // A failed login can get this machine banned, so do not try one that is known to fail.
            if (rootLacksOwnKey(sessions, node)) {
                return new ReopenedRoot(
                        name,
                        /* hasFailed= */ false,
                        "root's login was not tested, because root does not have this run's key");
            }
            problem = new Logins(sessions).asRoot(node.target());
        } catch (NodeException e) {
            problem = Optional.of(e.why());
        }
        return new ReopenedRoot(
                name,
                problem.isPresent(),
                problem.map(why -> "root still cannot log in, so keep the inventory's present login: "
                                + Clean.line(why, TextSize.MESSAGE))
                        .orElse("root's login is open again, and was verified with a new login"));
    }

    private static boolean rootLacksOwnKey(Sessions sessions, Assignment node) throws NodeException {
        try (RootSession session = sessions.open(node.target())) {
            Optional<String> key = session.login().key();
            return key.isEmpty()
                    || AccessState.read(session, node.policy(), /* withUsers= */ false)
                            .map(state -> !state.accepts("root", key.get()))
                            .orElse(false);
        }
    }
}
