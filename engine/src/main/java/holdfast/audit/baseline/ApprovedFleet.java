package holdfast.audit.baseline;

import holdfast.audit.result.ClusterResult;
import holdfast.model.access.UserEntry;
import holdfast.model.proxmox.AuthorityCertificate;
import holdfast.remote.cached.CaIdentity;
import holdfast.remote.cached.ClusterIdentity;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.cached.ConfigIdentity;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.cached.KnownAuthorities;
import holdfast.remote.cached.KnownAuthorities.Origin;
import holdfast.remote.cached.KnownAuthorities.Sighting;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The content of a baseline file.
 *
 * @param checks the ids of the checks whose results are compared
 * @param nodes by inventory name
 * @param returnedAccess the description of each ended access that is back on purpose, by its ID
 */
public record ApprovedFleet(
        Set<String> checks,
        Map<String, Node> nodes,
        List<Cluster> clusters,
        List<Config> configs,
        Map<String, String> returnedAccess) {

    public static final ApprovedFleet EMPTY = new ApprovedFleet(Set.of(), Map.of(), List.of(), List.of(), Map.of());

    /** These checks evaluate the baseline itself, so it cannot contain their results. */
    static final Set<String> CHECKS_OF_APPROVAL = Set.of("config.drift", "access.review");

    /**
     * An approved node.
     *
     * @param hostname empty if no approved run has read the node
     * @param results by check id
     */
    public record Node(Optional<String> hostname, Optional<String> cluster, Map<String, ApprovedResult> results) {}

    /**
     * An approved cluster.
     *
     * @param id the key of its CA, or in version 1 of the file the SHA-256 of its certificate
     */
    public record Cluster(String name, Optional<String> id, Set<String> members, Map<String, ApprovedResult> results) {

        boolean hasCaOf(ClusterResult present) {
            return id.map(present.allIds()::contains).orElse(present.id().isEmpty());
        }
    }

    /**
     * What {@code config.drift} compares a cluster or a standalone node with.
     *
     * @param key see {@link ConfigIdentity#portable}
     * @param items as in a {@link ConfigSnapshot}
     * @param userEntries the entries of {@code user.cfg} that a fix has changed or removed while the file also had other
     *     changes, so that its text could not be approved
     */
    public record Config(
            String key, Set<String> hosts, Map<String, String> items, Map<String, Optional<String>> userEntries) {

        /** Returns the key of its CA, which version 1 of the file has not recorded. */
        public Optional<String> caKey() {
            return AuthorityCertificate.keyIn(items.getOrDefault(ConfigSnapshot.AUTHORITY, ""));
        }

        /**
         * Returns this configuration as the check receives it, with further changes.
         *
         * @param presentKeys see {@link ClusterIdentity#storageKeys}
         */
        public ConfigSnapshot.Approved asApproved(Instant at, List<String> presentKeys, List<ConfigChange> later) {
            String run = ConfigSnapshot.Approved.FILE;
            List<ConfigChange> changes = new ArrayList<>();
            if (!userEntries.isEmpty()) {
                Map<String, String> inText = new HashMap<>();
                UserEntry.all(items.getOrDefault(ConfigSnapshot.USERS, ""))
                        .forEach((entry, value) -> inText.put(entry.key(), value));
                userEntries.forEach((entry, value) -> changes.add(new ConfigChange(
                        key, run, ConfigChange.Kind.FIX, entry, ConfigChange.digest(inText.get(entry)), value)));
            }
            changes.addAll(later);
            return ConfigSnapshot.Approved.of(run, at, items, changes, key, presentKeys);
        }
    }

    /** Returns the CAs of the approved hosts. */
    public KnownAuthorities authorities() {
        List<Sighting> all = new ArrayList<>();
        for (Config config : configs) {
            Optional<String> caKey = config.caKey();
            config.hosts().forEach(host -> all.add(Sighting.of(config.key(), caKey, host, Origin.THIS_FLEET)));
        }
        for (Cluster cluster : clusters) {
            Optional<String> caKey = cluster.id().filter(id -> id.startsWith(CaIdentity.KEY_PREFIX));
            String certificate = cluster.id().filter(_ -> caKey.isEmpty()).orElse("");
            cluster.members()
                    .forEach(
                            host -> all.add(new Sighting(certificate, caKey, cluster.name(), host, Origin.THIS_FLEET)));
        }
        return KnownAuthorities.of(all);
    }

    /** Returns the key that a cluster has in this file, or else its present one. A renewed CA does not change the file. */
    public String approvedKey(List<String> presentKeys, List<String> hosts) {
        return config(presentKeys, hosts)
                .map(Config::key)
                .filter(presentKeys::contains)
                .orElse(presentKeys.getLast());
    }

    public Optional<Config> config(String key, List<String> hosts) {
        return config(List.of(key), hosts);
    }

    /** Returns the configuration with one of these keys, or else the one that these hosts had under another CA or name. */
    public Optional<Config> config(List<String> keys, List<String> hosts) {
        List<Config> ofHosts = configs.stream()
                .filter(config -> !Collections.disjoint(config.hosts(), hosts))
                .toList();
        for (Config config : ofHosts.isEmpty() ? configs : ofHosts) {
            if (keys.contains(config.key())) {
                return Optional.of(config);
            }
        }
        return ofHosts.stream().findFirst();
    }

    /** Two clusters can have the same name, so their members decide first. */
    Optional<Cluster> cluster(ClusterResult present) {
        List<Cluster> named = clusters.stream()
                .filter(cluster -> cluster.name().equals(present.name()))
                .toList();
        return named.stream()
                .filter(cluster -> !Collections.disjoint(cluster.members(), present.members()))
                .findFirst()
                .or(() -> named.stream()
                        .filter(cluster -> cluster.hasCaOf(present))
                        .findFirst());
    }

    /** Returns a copy with these configurations. */
    public ApprovedFleet with(List<Config> others) {
        return new ApprovedFleet(checks, nodes, clusters, others, returnedAccess);
    }
}
