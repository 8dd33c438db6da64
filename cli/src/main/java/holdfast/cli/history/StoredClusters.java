package holdfast.cli.history;

import holdfast.audit.result.Series;
import holdfast.output.store.Store;
import holdfast.output.store.StoreException;
import holdfast.remote.cached.ClusterIdentity;
import holdfast.remote.cached.ConfigIdentity;
import holdfast.remote.cached.KeyedDigests;
import holdfast.remote.cached.KnownAuthorities;
import holdfast.remote.cached.KnownAuthorities.Sighting;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Supplier;

/** Finds the clusters of one run in the history, also after their CAs were renewed or replaced. */
final class StoredClusters {

    private final Store store;
    private final Series series;
    private final KnownAuthorities stored;
    private final Set<Sighting> seen = new LinkedHashSet<>();

    /** By the present storage key of a cluster: the keys that have its ended access. */
    private final Map<String, List<String>> accessKeys = new HashMap<>();

    StoredClusters(Store store, Series series) throws StoreException {
        this.store = store;
        this.series = series;
        this.stored = store.hostAuthorities().read(series);
    }

    KnownAuthorities stored() {
        return stored;
    }

    /** See {@link holdfast.audit.scan.ScanCache#recognize}. */
    ClusterIdentity recognize(ClusterIdentity present, List<String> hosts, Supplier<KeyedDigests> digests)
            throws StoreException {
        ClusterIdentity recorded = stored.identify(present);
        List<String> proven = new ArrayList<>();
        for (String key : stored.withUnrecordedKey(recorded, hosts)) {
            if (store.hostAuthorities().digests(key).haveSameKeyAs(digests.get())) {
                proven.add(ConfigIdentity.authority(key));
            }
        }
        ClusterIdentity cluster = recorded.having(proven);
        seen.addAll(KnownAuthorities.sightingsOf(cluster, hosts));
        SequencedSet<String> keys = new LinkedHashSet<>(stored.storageKeysOfHosts(cluster.name(), hosts));
        cluster.storageKeys().forEach(keys::addLast);
        accessKeys.put(cluster.storageKey(), List.copyOf(keys));
        return cluster;
    }

    /** Access that has ended stays ended with a new CA, so these include the keys that its hosts had with other CAs. */
    List<String> accessKeys(String cluster) {
        return accessKeys.getOrDefault(cluster, List.of(cluster));
    }

    /** Stores the certificates that are new. */
    void save() throws StoreException {
        seen.removeIf(stored::hasRecorded);
        if (!seen.isEmpty()) {
            store.hostAuthorities().add(series, seen);
            seen.clear();
        }
    }
}
