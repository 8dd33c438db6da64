package holdfast.operation.maintenance;

import holdfast.audit.query.QuorumRun;
import holdfast.inventory.Assignment;
import holdfast.model.quorum.MemberState;
import holdfast.remote.node.NodeException;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Reports the backups and migrations that taking a node down would interrupt.
 *
 * @param nodes the nodes that were queried for quorum
 */
public record TaskWarnings(Sessions sessions, List<Assignment> nodes) {

    private static final Duration LIMIT = Duration.ofSeconds(10);

    /** Returns the run with a note for each such task on the members that are about to be lost. */
    public QuorumRun addTo(QuorumRun run) {
        long start = System.nanoTime();
        List<QuorumRun.ClusterQuorum> results =
                run.clusters().stream().map(one -> one.noting(onLost(one))).toList();
        return run.with(results, run.millis() + (System.nanoTime() - start) / 1_000_000);
    }

    private List<String> onLost(QuorumRun.ClusterQuorum result) {
        List<String> notes = new ArrayList<>();
        for (int id : new TreeSet<>(result.lost())) {
            result.cluster()
                    .state()
                    .queried(id)
                    .filter(view -> view.state().isKnown())
                    // pvesh would hang with /etc/pve, and delay the result.
                    .ifPresent(view -> notes.addAll(
                            view.state().then(MemberState::files).isKnown()
                                    ? on(view.node())
                                    : unknown(view.node(), "/etc/pve is not available")));
        }
        return notes;
    }

    /** Describes the tasks of the node with this inventory name. */
    public List<String> on(String name) {
        for (Assignment node : nodes) {
            if (node.target().name().equals(name)) {
                try (RootSession session = sessions.open(node.target())) {
                    String output = NodeShell.output(name, NodeShell.execute(session, "", LIMIT, "active_tasks"));
                    return SshOperations.tasks(name, false, output).stream()
                            .map(task -> task + ", and taking the node down would interrupt it")
                            .toList();
                } catch (NodeException e) {
                    return unknown(name, e.why());
                }
            }
        }
        return List.of();
    }

    private static List<String> unknown(String name, String why) {
        return List.of("could not determine whether a backup or migration is running on %s: %s".formatted(name, why));
    }
}
