package holdfast.operation.maintenance;

import holdfast.remote.node.NodeException;
import java.util.List;
import java.util.Set;

/** Refuses an upgrade in place that would restart the node's network. */
public final class NetworkPackages {

    private NetworkPackages() {}

    public static List<String> refusal(Operations operations, MaintainedNode node, Simulation simulation)
            throws NodeException {
        Set<String> inUse = operations.networkPackages(node.name());
        List<String> changed = simulation.changes().stream()
                .map(change -> change.name().replaceFirst(":.*", ""))
                .filter(inUse::contains)
                .toList();
        return changed.isEmpty()
                ? List.of()
                : List.of(
                        "the upgrade of %s restarts the network, which disconnects the guests, and HA could fence the node; start a run without --in-place, which drains the node first"
                                .formatted(String.join(", ", changed)));
    }
}
