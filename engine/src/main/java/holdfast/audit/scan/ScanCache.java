package holdfast.audit.scan;

import holdfast.remote.cached.AccessLedger;
import holdfast.remote.cached.ApiUsageHistory;
import holdfast.remote.cached.CachedProbeResult;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.cached.Review;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The data that earlier scans stored for this one, and that this one stores for the next. Used concurrently. */
public interface ScanCache {

    /** No stored data: everything is collected. */
    ScanCache NONE = new ScanCache() {
        @Override
        public ApiUsageHistory ofCluster(String cluster) {
            return ApiUsageHistory.NONE;
        }

        @Override
        public Map<String, CachedProbeResult> ofMachine(String machine) {
            return Map.of();
        }

        @Override
        public void keep(String machine, Map<String, CachedProbeResult> outputs) {}
    };

    /**
     * Returns a cluster's stored API usage.
     *
     * @param cluster a key of {@link Scan.Result#uses}
     */
    ApiUsageHistory ofCluster(String cluster);

    /** Returns the latest approval of the scan's series, if there is one. */
    default Optional<Review> review() {
        return Optional.empty();
    }

    /**
     * Returns the configuration of a cluster or standalone node at the approved run, if there is one.
     *
     * @param cluster its key; empty if it has none
     */
    default Optional<ConfigSnapshot.Approved> approvedConfig(Optional<String> cluster, List<String> hosts) {
        return Optional.empty();
    }

    /** Returns the access that runs have ended and granted there. */
    default AccessLedger accessLedger(Optional<String> cluster, List<String> hosts) {
        return AccessLedger.EMPTY;
    }

    /** Stores its configuration, and the routine work that this scan has accepted. */
    default void keepConfig(
            Optional<String> cluster,
            List<String> hosts,
            ConfigSnapshot config,
            Optional<ConfigSnapshot.Accepted> accepted) {}

    /** Returns a machine's cached outputs. */
    Map<String, CachedProbeResult> ofMachine(String machine);

    /** Caches a machine's outputs. */
    void keep(String machine, Map<String, CachedProbeResult> outputs);
}
