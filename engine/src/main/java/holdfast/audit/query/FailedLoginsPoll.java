package holdfast.audit.query;

import holdfast.audit.scan.NodeReader;
import holdfast.audit.scan.Progress;
import holdfast.inventory.Assignment;
import holdfast.model.access.FailedLogins;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.Sessions;
import java.util.List;

/** Reads the failed logins of nodes in parallel. */
public final class FailedLoginsPoll {

    /**
     * The result for one node.
     *
     * @param node its inventory name
     */
    public record OfNode(String node, Reading<FailedLogins> logins) {}

    private final NodeReader reader;

    /**
     * Creates a poll.
     *
     * @param forks how many nodes are queried in parallel, at least 1
     * @param progress receives each node's phases
     */
    public FailedLoginsPoll(Sessions sessions, int forks, Progress progress) {
        this.reader = new NodeReader(sessions, forks, progress);
    }

    /**
     * Returns a result for each node, in order.
     *
     * @param hours how far back to search
     */
    public List<OfNode> query(List<Assignment> nodes, int hours) throws InterruptedException {
        Probe<FailedLogins> probe = FailedLogins.probe(hours);
        List<ProbeCommand> commands = probe.commands().toList();
        return reader.readAll(nodes, node -> commands).stream()
                .map(node -> new OfNode(
                        node.assignment().target().name(), node.data().then(output -> probe.read(output.readings()))))
                .toList();
    }
}
