package holdfast.poll;

import holdfast.access.FailedLogins;
import holdfast.inventory.Assignment;
import holdfast.probe.Probe;
import holdfast.probe.ProbeCommand;
import holdfast.probe.Reading;
import holdfast.run.NodeReader;
import holdfast.run.Progress;
import holdfast.session.Sessions;
import java.util.List;

/** Asks nodes side by side which logins failed there. */
public final class FailedLoginsPoll {

    /** @param node in the inventory */
    public record OfNode(String node, Reading<FailedLogins> logins) {}

    private final NodeReader reader;

    /**
     * @param forks how many nodes are asked at the same time, at least 1
     * @param progress told each node's phases
     */
    public FailedLoginsPoll(Sessions sessions, int forks, Progress progress) {
        this.reader = new NodeReader(sessions, forks, progress);
    }

    /**
     * An answer for each node, in their order.
     *
     * @param hours how far back
     */
    public List<OfNode> ask(List<Assignment> nodes, int hours) throws InterruptedException {
        Probe<FailedLogins> probe = FailedLogins.probe(hours);
        List<ProbeCommand> commands = probe.commands().toList();
        return reader.readAll(nodes, node -> commands).stream()
                .map(node -> new OfNode(
                        node.assignment().target().name(),
                        node.answers().then(answers -> probe.read(answers.readings()))))
                .toList();
    }
}
