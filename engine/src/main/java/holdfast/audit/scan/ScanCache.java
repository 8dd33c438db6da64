package holdfast.audit.scan;

import holdfast.remote.cached.AccessLedger;
import holdfast.remote.cached.ApiUsageHistory;
import holdfast.remote.cached.CachedProbeResult;
import holdfast.remote.cached.ClusterIdentity;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.cached.KeyedDigests;
import holdfast.remote.cached.KnownAuthorities;
import holdfast.remote.cached.Review;
import holdfast.remote.probe.ProbeCommand;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The data that earlier scans stored for this one, and that this one stores for the next. Used concurrently. */
public interface ScanCache {

    /** No stored data: everything is collected. */
    ScanCache NONE = new ScanCache() {
        @Override
        public ApiUsageHistory ofCluster(ClusterIdentity cluster) {
            return ApiUsageHistory.NONE;
        }

        @Override
        public Map<String, CachedProbeResult> ofMachine(String machine, Collection<ProbeCommand> commands) {
            return Map.of();
        }

        @Override
        public void keep(String machine, Map<String, CachedProbeResult> outputs) {}
    };

    /**
     * Returns a cluster with the earlier certificates of its CA, and remembers it.
     *
     * @param digests those of its present configuration, for stored data that lacks the CA's key
     */
    default ClusterIdentity recognize(ClusterIdentity cluster, List<String> hosts, Supplier<KeyedDigests> digests) {
        return cluster;
    }

    /** Returns the CAs that earlier scans have seen. */
    default KnownAuthorities authorities() {
        return KnownAuthorities.NONE;
    }

    /** Returns a cluster's stored API usage. */
    ApiUsageHistory ofCluster(ClusterIdentity cluster);

    /** Returns the latest approval of the scan's series, if there is one. */
    default Optional<Review> review() {
        return Optional.empty();
    }

    /**
     * Returns the configuration of a cluster or standalone node at the approved run, if there is one.
     *
     * @param cluster as returned by {@link #recognize}; empty if its CA cannot be read, or is that of a clone
     */
    default Optional<ConfigSnapshot.Approved> approvedConfig(Optional<ClusterIdentity> cluster, List<String> hosts) {
        return Optional.empty();
    }

    /** Returns the access that runs have ended and granted there. */
    default AccessLedger accessLedger(Optional<ClusterIdentity> cluster, List<String> hosts) {
        return AccessLedger.EMPTY;
    }

    /** Stores its configuration, and the routine work that this scan has accepted. */
    default void keepConfig(
            Optional<ClusterIdentity> cluster,
            List<String> hosts,
            ConfigSnapshot config,
            Optional<ConfigSnapshot.Accepted> accepted) {}

    /** Returns the cached outputs of a machine on which these commands are about to run. */
    Map<String, CachedProbeResult> ofMachine(String machine, Collection<ProbeCommand> commands);

    /** Caches a machine's outputs. */
    void keep(String machine, Map<String, CachedProbeResult> outputs);
}
