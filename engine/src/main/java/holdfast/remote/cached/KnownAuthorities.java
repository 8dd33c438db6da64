package holdfast.remote.cached;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The CA certificates that hosts have had, according to the history, the baseline file and the present run. */
public final class KnownAuthorities {

    public static final KnownAuthorities NONE = new KnownAuthorities(List.of());

    /** Where a sighting is from. */
    public enum Origin {
        PRESENT_RUN,
        THIS_FLEET,
        /** A project with another series name or inventory path. Its hosts can be others with the same names. */
        OTHER_FLEET
    }

    /**
     * A CA that a host has had.
     *
     * @param certificate its SHA-256; empty if it was not recorded
     * @param caKey see {@link CaIdentity#key}; empty if it was not recorded
     * @param name that of the host's cluster, or of the standalone node
     */
    public record Sighting(String certificate, Optional<String> caKey, String name, String host, Origin origin) {

        /** Takes the certificate and the name from a storage key. */
        public static Sighting of(String storageKey, Optional<String> caKey, String host, Origin origin) {
            return new Sighting(
                    ConfigIdentity.authority(storageKey), caKey, ConfigIdentity.name(storageKey), host, origin);
        }

        public String storageKey() {
            return ConfigIdentity.key(certificate, name);
        }
    }

    /** The sightings of one source. A large fleet looks them up for each of its clusters and lists. */
    private static final class Index {
        private final Map<String, List<Sighting>> byId = new HashMap<>();
        private final Map<String, List<Sighting>> byHost = new HashMap<>();

        private Index(Collection<Sighting> sightings) {
            for (Sighting one : sightings) {
                byHost.computeIfAbsent(one.host(), _ -> new ArrayList<>()).add(one);
                Stream.concat(Stream.of(one.certificate()), one.caKey().stream())
                        .filter(id -> !id.isEmpty())
                        .forEach(id ->
                                byId.computeIfAbsent(id, _ -> new ArrayList<>()).add(one));
            }
        }
    }

    private final List<Index> sources;

    private KnownAuthorities(List<Index> sources) {
        this.sources = sources;
    }

    public static KnownAuthorities of(Collection<Sighting> sightings) {
        return new KnownAuthorities(List.of(new Index(sightings)));
    }

    /** Returns what the present run has seen of a cluster, with the earlier certificates of its CA. */
    public static List<Sighting> sightingsOf(ClusterIdentity cluster, List<String> hosts) {
        Optional<String> caKey = Optional.of(cluster.authority().key());
        List<Sighting> all = new ArrayList<>();
        for (String key : cluster.storageKeys()) {
            hosts.forEach(host -> all.add(Sighting.of(key, caKey, host, Origin.PRESENT_RUN)));
        }
        return all;
    }

    public KnownAuthorities plus(KnownAuthorities more) {
        return new KnownAuthorities(
                Stream.concat(sources.stream(), more.sources.stream()).toList());
    }

    /** Whether this fleet has recorded the same. */
    public boolean hasRecorded(Sighting seen) {
        Sighting recorded = new Sighting(seen.certificate(), seen.caKey(), seen.name(), seen.host(), Origin.THIS_FLEET);
        return ofHosts(List.of(seen.host())).anyMatch(recorded::equals);
    }

    /** Whether only an earlier version has seen the host, so that no key is recorded for its certificates. */
    public boolean lacksKeyOf(String host) {
        List<Sighting> all = ofHosts(List.of(host)).toList();
        return all.stream()
                        .anyMatch(one -> keyOf(one.certificate()).isEmpty()
                                && one.caKey().isEmpty())
                && all.stream()
                        .noneMatch(one ->
                                one.origin() == Origin.THIS_FLEET && one.caKey().isPresent());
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
        return ofHosts(hosts)
                .filter(one -> one.name().equals(cluster.name()) && one.caKey().isEmpty())
                .filter(one -> keyOf(one.certificate()).isEmpty())
                .map(Sighting::storageKey)
                .distinct()
                .filter(key -> !cluster.storageKeys().contains(key))
                .toList();
    }

    /** Returns the storage keys that these hosts of this fleet have had under this name, with any CA. */
    public List<String> storageKeysOfHosts(String name, List<String> hosts) {
        return ofHosts(hosts)
                .filter(one -> one.origin() != Origin.OTHER_FLEET
                        && one.name().equals(name)
                        && !one.certificate().isEmpty())
                .map(Sighting::storageKey)
                .distinct()
                .toList();
    }

    /** Whether the SHA-256 of a certificate, or a key, is known to be that of this CA. */
    public boolean isOf(String id, CaIdentity authority) {
        return id.equals(authority.certificate())
                || id.equals(authority.key())
                || keyOf(id).filter(authority.key()::equals).isPresent();
    }

    /**
     * Whether a certificate or a key is known to be that of another cluster, and not one that this cluster has replaced.
     * If some of these hosts have had it, they must have moved here from a cluster that still has it in this run.
     */
    public boolean isOfAnotherCluster(String id, String name, List<String> hosts) {
        Set<String> ids = keyOf(id).map(this::certificatesOf).orElse(Set.of());
        List<Sighting> found =
                Stream.concat(Stream.of(id), ids.stream()).flatMap(this::withId).toList();
        Set<String> formerOwners = found.stream()
                .filter(one -> one.name().equals(name) && hosts.contains(one.host()))
                .map(Sighting::host)
                .collect(Collectors.toSet());
        if (formerOwners.isEmpty()) {
            return !found.isEmpty();
        }
        boolean isStillInUse =
                found.stream().anyMatch(one -> one.origin() == Origin.PRESENT_RUN && !hosts.contains(one.host()));
        return isStillInUse && !formerOwners.containsAll(hosts);
    }

    private Stream<Sighting> withId(String id) {
        return sources.stream().flatMap(source -> source.byId.getOrDefault(id, List.of()).stream());
    }

    private Stream<Sighting> ofHosts(List<String> hosts) {
        return hosts.stream()
                .flatMap(host ->
                        sources.stream().flatMap(source -> source.byHost.getOrDefault(host, List.of()).stream()));
    }

    private Optional<String> keyOf(String id) {
        return withId(id).flatMap(one -> one.caKey().stream()).findFirst();
    }

    private Set<String> certificatesOf(String caKey) {
        return withId(caKey)
                .map(Sighting::certificate)
                .filter(certificate -> !certificate.isEmpty())
                .collect(Collectors.toSet());
    }
}
