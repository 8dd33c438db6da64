package holdfast.remote.cached;

import java.util.Map;
import java.util.Set;

/**
 * The cluster membership found by earlier scans.
 *
 * @param clusterOf the key of each host's cluster, by inventory name
 * @param hosts all hosts that were reachable, clustered or not
 */
public record KnownClusters(Map<String, String> clusterOf, Set<String> hosts) {

    /** No hosts have been scanned yet. */
    public static final KnownClusters NONE = new KnownClusters(Map.of(), Set.of());

    public KnownClusters {
        clusterOf = Map.copyOf(clusterOf);
        hosts = Set.copyOf(hosts);
    }
}
