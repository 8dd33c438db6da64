package holdfast.operation.fix.planning;

import holdfast.audit.scan.Scan;
import holdfast.operation.fix.plan.Peers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the peers of a scanned node, and whether the scan shows which inventory hosts they are. */
final class ScannedPeers {

    private ScannedPeers() {}

    /**
     * Returns the peers of a node. They get the cluster's CA only if the node and each of them is exactly one of the
     * scanned hosts. A clone of a cluster has the CA and the names of its original, so the scan groups both together.
     *
     * @param members the scanned hosts that were grouped with the node, including the node
     */
    static Peers of(Scan.Seen node, List<Scan.Seen> members) {
        Peers peers = peersOf(node);
        boolean isUnambiguous =
                isOneHostEach(peers, members.stream().map(ScannedPeers::peersOf).toList());
        return isUnambiguous ? peers.withAuthority(node.authority()) : peers;
    }

    static boolean isOneHostEach(Peers node, List<Peers> scanned) {
        Map<String, Optional<String>> addresses = new HashMap<>();
        for (Peers member : scanned) {
            if (addresses.put(member.name(), member.address()) != null) {
                return false;
            }
        }
        return node.others().stream()
                .allMatch(peer -> Optional.of(peer.address()).equals(addresses.get(peer.name())));
    }

    private static Peers peersOf(Scan.Seen node) {
        return node.membership().map(Peers::of).orElse(Peers.NONE);
    }
}
