package holdfast.cli.history;

import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.output.store.Configurations;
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
     * @param key its present key in the history
     * @throws StoreException if the database cannot be read
     */
    Optional<ConfigSnapshot.Approved> of(String key, List<String> hosts) throws StoreException {
        Configurations stored = store.configurations();
        Map<String, String> keys = keysOfHosts();
        if (hosts.stream().anyMatch(host -> key.equals(keys.get(host)))) {
            return stored.at(run, key);
        }
        for (String host : hosts) {
            String former = keys.getOrDefault(host, "");
            if (!former.isEmpty()
                    && scanned().nodes().stream().anyMatch(node -> node.name().equals(host))) {
                return stored.at(run, new ConfigIdentity(former, key));
            }
        }
        Optional<ConfigSnapshot.Approved> own = stored.at(run, key);
        if (own.isEmpty() || !own.get().items().isEmpty()) {
            return own;
        }
        for (NodeResult node : scanned().nodes()) {
            List<String> candidates =
                    hosts.contains(node.name()) && !keys.containsKey(node.name()) ? possibleKeys(node) : List.of();
            if (!candidates.isEmpty()) {
                // Another project's node can have the same name, and its files must not appear in this report.
                return stored.at(run, new ConfigIdentity(candidates.size() == 1 ? candidates.getFirst() : "", key));
            }
        }
        return own;
    }

    /** For a run of an older version, which did not store the keys of its hosts. */
    private List<String> possibleKeys(NodeResult node) throws StoreException {
        if (node.facts().isEmpty()) {
            return List.of();
        }
        String name = node.facts().get().hostname().replaceFirst("\\..*", "");
        Optional<String> authority = scanned().clusters().stream()
                .filter(cluster -> cluster.members().contains(node.name()))
                .flatMap(cluster -> cluster.id().stream())
                .findFirst();
        return store.configurations().keysWithNode(run, name).stream()
                .filter(key -> authority.isPresent() ? key.startsWith(authority.get() + " ") : key.endsWith(" " + name))
                .toList();
    }

    private Map<String, String> keysOfHosts() throws StoreException {
        if (keysOfHosts == null) {
            keysOfHosts = store.configurations().keysOfHosts(run);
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
