package holdfast.operation.maintenance;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A node to maintain.
 *
 * @param name its inventory name
 * @param member its name in the cluster
 * @param cluster the name of its cluster; empty for a standalone node
 * @param peers the inventory names of the other members
 */
public record MaintainedNode(String name, String member, String cluster, List<String> peers) {

    public MaintainedNode {
        peers = List.copyOf(peers);
    }

    /** The inventory names of all members, beginning with this node. */
    List<String> members() {
        return Stream.concat(Stream.of(name), peers.stream()).toList();
    }

    /** The node alone, for queries that must not include the other members. */
    MaintainedNode withoutPeers() {
        return new MaintainedNode(name, member, cluster, List.of());
    }

    /** Identifies the cluster. Names of clusters need not be unique. */
    Set<String> lane() {
        return Set.copyOf(members());
    }
}
