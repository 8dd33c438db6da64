package holdfast.remote.cached;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The CA certificates that hosts have had, according to the history, the baseline file and the present run. */
public record KnownAuthorities(List<Sighting> sightings) {

    public static final KnownAuthorities NONE = new KnownAuthorities(List.of());

    /**
     * A certificate that a host has had.
     *
     * @param cluster the storage key of the host's cluster, which starts with the SHA-256 of the certificate
     * @param caKey see {@link CaIdentity#key}; empty if it was not recorded
     * @param isOfThisFleet false for a host of another project that shares the history, and can have the same name
     */
    public record Sighting(String cluster, Optional<String> caKey, String host, boolean isOfThisFleet) {

        public String certificate() {
            return ConfigIdentity.authority(cluster);
        }

        private boolean isOf(Collection<String> hosts) {
            return isOfThisFleet && hosts.contains(host);
        }

        private boolean hasName(String name) {
            return ConfigIdentity.name(cluster).equals(name);
        }
    }

    /** Returns the sightings of all certificates of a cluster on its hosts. */
    public static List<Sighting> sightingsOf(ClusterIdentity cluster, List<String> hosts) {
        Optional<String> caKey = Optional.of(cluster.authority().key());
        List<Sighting> all = new ArrayList<>();
        for (String key : cluster.storageKeys()) {
            hosts.forEach(host -> all.add(new Sighting(key, caKey, host, /* isOfThisFleet= */ true)));
        }
        return all;
    }

    public KnownAuthorities plus(List<Sighting> more) {
        return new KnownAuthorities(
                Stream.concat(sightings.stream(), more.stream()).toList());
    }

    /** Returns the cluster with all certificates that are known to have its key. */
    public ClusterIdentity identify(ClusterIdentity cluster) {
        return cluster.having(certificatesOf(cluster.authority().key()));
    }

    /** Returns all storage keys of the cluster that has this one, with that one last. */
    public List<String> storageKeysOf(String cluster) {
        String certificate = ConfigIdentity.authority(cluster);
        return keyOf(certificate)
                .map(key -> new ClusterIdentity(new CaIdentity(certificate, key), ConfigIdentity.name(cluster)))
                .map(identity -> identify(identity).storageKeys())
                .orElse(List.of(cluster));
    }

    /** Returns the other storage keys of these hosts and this name for which the CA's key was not recorded. */
    public List<String> withUnrecordedKey(ClusterIdentity cluster, List<String> hosts) {
        return sightings.stream()
                .filter(one -> one.caKey().isEmpty() && hosts.contains(one.host()) && one.hasName(cluster.name()))
                .map(Sighting::cluster)
                .distinct()
                .filter(key -> !cluster.storageKeys().contains(key))
                .filter(key -> keyOf(ConfigIdentity.authority(key)).isEmpty())
                .toList();
    }

    /** Returns the storage keys that these hosts have had under this name, with any CA. */
    public List<String> storageKeysOfHosts(String name, List<String> hosts) {
        return sightings.stream()
                .filter(one -> one.isOf(hosts) && one.hasName(name))
                .map(Sighting::cluster)
                .distinct()
                .toList();
    }

    /** Whether the SHA-256 of a certificate, or a key, is known to be that of this CA. */
    public boolean isOf(String id, CaIdentity authority) {
        return id.equals(authority.certificate())
                || id.equals(authority.key())
                || keyOf(id).filter(authority.key()::equals).isPresent();
    }

    /** Whether other hosts have had the certificate or the key, and these hosts have not. */
    public boolean isOfOthersThan(String id, Collection<String> hosts) {
        Set<String> certificates = id.startsWith(CaIdentity.KEY_PREFIX) ? certificatesOf(id) : Set.of(id);
        List<Sighting> found = sightings.stream()
                .filter(one -> certificates.contains(one.certificate()))
                .toList();
        return !found.isEmpty() && found.stream().noneMatch(one -> one.isOf(hosts));
    }

    private Optional<String> keyOf(String certificate) {
        return sightings.stream()
                .filter(one -> one.cluster().startsWith(certificate + " "))
                .flatMap(one -> one.caKey().stream())
                .findFirst();
    }

    private Set<String> certificatesOf(String caKey) {
        return sightings.stream()
                .filter(one -> one.caKey().filter(caKey::equals).isPresent())
                .map(Sighting::certificate)
                .collect(Collectors.toSet());
    }
}
