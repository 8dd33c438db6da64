package holdfast.cli.history;

import holdfast.audit.result.Run;
import holdfast.output.store.ConfigBaselines;
import holdfast.output.store.Store;
import holdfast.output.store.StoreException;
import holdfast.remote.cached.ConfigIdentity;
import holdfast.remote.cached.ConfigSnapshot;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds the configuration that an approved run has for some hosts, also if their CA or their cluster has changed since. */
final class ApprovedConfigs {

    private final Store store;
    private final String run;
    private @Nullable Map<String, String> keysOfHosts;
    private @Nullable Run scanned;

    ApprovedConfigs(Store store, String run) {
        this.store = store;
        this.run = run;
    }

    /**
     * Returns the configuration of a cluster or standalone node. It has no items if the run has none of these hosts.
     *
     * @param present its keys in the history, with the present one last
     * @throws StoreException if the database cannot be read
     */
    Optional<ConfigSnapshot.Approved> of(List<String> present, List<String> hosts) throws StoreException {
        ConfigBaselines stored = store.configBaselines();
        String key = present.getLast();
        String approvedKey = approvedKey(key, hosts);
        if (approvedKey.equals(ConfigIdentity.NOT_RECORDED)) {
            Optional<ConfigSnapshot.Approved> own = stored.at(run, key);
            if (own.isPresent() && !own.get().items().isEmpty()) {
                return own;
            }
        }
        return stored.at(run, approvedKey, present);
    }

    /** Returns the present key, unless the approved run has these hosts only under other keys. */
    private String approvedKey(String presentKey, List<String> hosts) throws StoreException {
        Map<String, String> keys = keysOfHosts();
        if (hosts.stream().anyMatch(host -> presentKey.equals(keys.get(host)))) {
            return presentKey;
        }
        for (String host : hosts) {
            String former = keys.get(host);
            if (former != null
                    && scanned().nodes().stream().anyMatch(node -> node.name().equals(host))) {
                return former;
            }
        }
        return presentKey;
    }

    private Map<String, String> keysOfHosts() throws StoreException {
        if (keysOfHosts == null) {
            keysOfHosts = store.configBaselines().keysOfHosts(run);
        }
        return keysOfHosts;
    }

    private Run scanned() throws StoreException {
        if (scanned == null) {
            scanned = store.read(run);
        }
        return scanned;
    }
}
