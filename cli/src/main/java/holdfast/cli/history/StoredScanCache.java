package holdfast.cli.history;

import holdfast.audit.result.Series;
import holdfast.audit.scan.ScanCache;
import holdfast.cli.console.Notices;
import holdfast.output.store.Approval;
import holdfast.output.store.Store;
import holdfast.output.store.StoreException;
import holdfast.remote.cached.AccessLedger;
import holdfast.remote.cached.ApiUsageHistory;
import holdfast.remote.cached.CachedProbeResult;
import holdfast.remote.cached.ClusterIdentity;
import holdfast.remote.cached.ConfigIdentity;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.cached.KeyedDigests;
import holdfast.remote.cached.KnownAuthorities;
import holdfast.remote.cached.Review;
import holdfast.remote.probe.ProbeCommand;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The probe cache and API usage that scans share through the history database. Access is synchronized because a store
 * is not thread-safe. Errors are reported and never stop a scan.
 */
public final class StoredScanCache implements ScanCache {

    /** The approximate number of bytes written at once, so that an entire fleet's results are never held in memory. */
    private static final int BATCH = 2 * 1024 * 1024;

    private final Optional<Store> store;
    private final Notices notices;
    private final CacheUse use;
    private final Map<String, Map<String, CachedProbeResult>> pending = new HashMap<>();
    private final Map<String, ConfigSnapshot> configs = new HashMap<>();
    private final Map<String, ConfigSnapshot.Accepted> accepted = new HashMap<>();
    private final Map<String, String> keysOfHosts = new HashMap<>();
    private Series series = Series.NONE;
    private Optional<Approval> approved = Optional.empty();
    private Optional<ApprovedConfigs> approvedConfigs = Optional.empty();
    private Optional<StoredClusters> clusters = Optional.empty();
    private long pendingBytes;
    private boolean hasWrites;
    private boolean unreadable;
    private boolean unwritable;

    StoredScanCache(Optional<Store> store, Notices notices, CacheUse use) {
        this.store = store;
        this.notices = notices;
        this.use = use;
    }

    @Override
    public synchronized ClusterIdentity recognize(
            ClusterIdentity cluster, List<String> hosts, Supplier<KeyedDigests> digests) {
        try {
            return clusters.isEmpty() ? cluster : clusters.get().recognize(cluster, hosts, digests);
        } catch (StoreException e) {
            notices.error("cannot read the earlier certificates of a cluster's CA: " + e.why());
            return cluster;
        }
    }

    @Override
    public synchronized KnownAuthorities authorities() {
        return clusters.map(StoredClusters::stored).orElse(KnownAuthorities.NONE);
    }

    @Override
    public synchronized ApiUsageHistory ofCluster(ClusterIdentity cluster) {
        try {
            return store.isEmpty() ? ApiUsageHistory.NONE : store.get().uses().memory(cluster.storageKeys());
        } catch (StoreException e) {
            notices.error("cannot read the API usage recorded by earlier scans: " + e.why());
            return ApiUsageHistory.NONE;
        }
    }

    @Override
    public synchronized Map<String, CachedProbeResult> ofMachine(String machine, Collection<ProbeCommand> commands) {
        try {
            if (unreadable || store.isEmpty()) {
                return Map.of();
            }
            Map<String, CachedProbeResult> results =
                    new HashMap<>(store.get().probeCache().read(machine));
            results.entrySet().removeIf(result -> !use.admits(result.getKey(), result.getValue(), commands));
            return results;
        } catch (StoreException e) {
            unreadable = true;
            notices.error("cannot read the probe cache, so all probes run again: " + e.why());
            return Map.of();
        }
    }

    @Override
    public synchronized void keep(String machine, Map<String, CachedProbeResult> results) {
        hasWrites = true;
        pending.put(machine, results);
        results.values().forEach(result -> pendingBytes += result.text().length());
        if (pendingBytes >= BATCH) {
            write(/* isLast= */ false);
        }
    }

    /** Makes the approval of this series available to the checks. */
    public synchronized StoredScanCache approvedIn(Series series) {
        this.series = series;
        try {
            approved = store.isEmpty() ? Optional.empty() : RunLookup.approval(store.get(), series);
            approvedConfigs = approved.map(approval -> new ApprovedConfigs(store.orElseThrow(), approval.run()));
            clusters = store.isEmpty() ? Optional.empty() : Optional.of(new StoredClusters(store.get(), series));
        } catch (StoreException e) {
            notices.error("cannot read the approved run: " + e.why());
        }
        return this;
    }

    @Override
    public synchronized Optional<Review> review() {
        return approved.map(approval -> new Review(approval.who(), approval.at(), approval.until()));
    }

    @Override
    public synchronized Optional<ConfigSnapshot.Approved> approvedConfig(
            Optional<ClusterIdentity> cluster, List<String> hosts) {
        try {
            return approvedConfigs.isEmpty()
                    ? Optional.empty()
                    : approvedConfigs.get().of(keys(cluster, hosts), hosts);
        } catch (StoreException e) {
            notices.error("cannot read the configuration of the approved run: " + e.why());
            return Optional.empty();
        }
    }

    @Override
    public synchronized AccessLedger accessLedger(Optional<ClusterIdentity> cluster, List<String> hosts) {
        return hosts.isEmpty()
                ? AccessLedger.EMPTY
                : accessLedger(keys(cluster, hosts).getLast());
    }

    /** Takes the key of a cluster or standalone node. */
    public synchronized AccessLedger accessLedger(String cluster) {
        try {
            return store.isEmpty()
                    ? AccessLedger.EMPTY
                    : store.get()
                            .accessEvents()
                            .ledger(clusters.map(known -> known.accessKeys(cluster))
                                    .orElse(List.of(cluster)));
        } catch (StoreException e) {
            notices.error("cannot read which access earlier runs have ended: " + e.why());
            return AccessLedger.EMPTY;
        }
    }

    @Override
    public synchronized void keepConfig(
            Optional<ClusterIdentity> cluster,
            List<String> hosts,
            ConfigSnapshot config,
            Optional<ConfigSnapshot.Accepted> work) {
        String key = keys(cluster, hosts).getLast();
        hosts.forEach(host -> keysOfHosts.put(host, key));
        configs.put(key, config);
        work.ifPresent(some -> accepted.put(key, some));
    }

    private List<String> keys(Optional<ClusterIdentity> cluster, List<String> hosts) {
        return cluster.map(ClusterIdentity::storageKeys)
                .orElseGet(
                        () -> List.of(ConfigIdentity.withoutCa(series.complete().text(), hosts.getFirst())));
    }

    /** Writes the CA certificates that the scans have seen for the first time. */
    public synchronized void saveAuthorities() {
        try {
            if (clusters.isPresent()) {
                clusters.get().save();
            }
        } catch (StoreException e) {
            notices.error("cannot store the keys of the clusters' CAs: " + e.why());
        }
    }

    /** Writes the pending results. */
    public synchronized void finish() {
        saveAuthorities();
        try {
            if (store.isPresent() && !keysOfHosts.isEmpty()) {
                store.get().configVersions().add(configs);
                store.get().hostClusters().add(series, keysOfHosts);
                store.get().acceptedWork().add(accepted);
            }
        } catch (StoreException e) {
            notices.error("cannot store the configuration, so do not approve this run for config.drift: " + e.why());
        }
        configs.clear();
        keysOfHosts.clear();
        accepted.clear();
        if (hasWrites) {
            write(/* isLast= */ true);
        }
    }

    private void write(boolean isLast) {
        try {
            if (store.isPresent() && !unwritable) {
                store.get()
                        .probeCache()
                        .write(pending, isLast, notices.environment().now());
            }
        } catch (StoreException e) {
            unwritable = true;
            notices.error("cannot update the probe cache, so the next scan runs all probes again: " + e.why());
        }
        pending.clear();
        pendingBytes = 0;
    }
}
