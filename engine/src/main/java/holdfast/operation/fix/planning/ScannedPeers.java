package holdfast.operation.fix.planning;

import holdfast.audit.result.ClusterResult;
import holdfast.audit.scan.Scan;
import holdfast.operation.fix.plan.Peers;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the hosts whose peers the scan has identified. A clone of a cluster has the CA and the names of its original, so
 * the scan groups both together, and a host with a peer's name need not be that peer.
 */
final class ScannedPeers {

    private ScannedPeers() {}

    /** Takes a scan of the entire inventory without aliases. */
    static Set<String> hostsWithKnownPeers(Scan.Result scanned) {
        Map<String, Peers> peersByHost = new HashMap<>();
        for (Scan.Seen seen : scanned.seen()) {
            peersByHost.put(
                    seen.assignment().target().name(),
                    seen.membership().map(Peers::of).orElse(Peers.NONE));
        }
        Set<String> hosts = new HashSet<>();
        for (ClusterResult cluster : scanned.clusters()) {
            List<Peers> members = cluster.members().stream()
                    .map(host -> peersByHost.getOrDefault(host, Peers.NONE))
                    .toList();
            if (isOneHostEach(members)) {
                hosts.addAll(cluster.members());
            }
        }
        return hosts;
    }

    /** Whether each peer of these members is exactly one of them, with the same name and address. */
    static boolean isOneHostEach(List<Peers> members) {
        Map<String, Optional<String>> addresses = new HashMap<>();
        for (Peers member : members) {
            if (addresses.put(member.name(), member.address()) != null) {
                return false;
            }
        }
        return members.stream()
                .flatMap(member -> member.others().stream())
                .allMatch(peer -> Optional.of(peer.address()).equals(addresses.get(peer.name())));
    }
}
