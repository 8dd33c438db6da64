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
 * @param isPartial whether absent members were left out
 */
public record MaintainedNode(String name, String member, String cluster, List<String> peers, boolean isPartial) {

    /** What a journal stores of a node, besides its inventory name. */
    public record Identity(String member, String cluster, List<String> peers) {}

    public MaintainedNode {
        peers = List.copyOf(peers);
    }

    public MaintainedNode(String name, String member, String cluster, List<String> peers) {
        this(name, member, cluster, peers, false);
    }

    /** The node with only these other members. */
    public MaintainedNode withPeers(List<String> present) {
        return new MaintainedNode(name, member, cluster, present, present.size() < peers.size());
    }

    /** The inventory names of all members, beginning with this node. */
    public List<String> members() {
        return Stream.concat(Stream.of(name), peers.stream()).toList();
    }

    /** The node alone, for queries that must not include the other members. */
    public MaintainedNode withoutPeers() {
        return new MaintainedNode(name, member, cluster, List.of());
    }

    /** Identifies the cluster. Names of clusters need not be unique. */
    public Set<String> lane() {
        return Set.copyOf(members());
    }
}
