package holdfast.remote.cached;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * A cluster or standalone node, which its name and the key of its CA identify. Its data is stored under the certificate
 * that the CA had at the time, and is read under all of them.
 *
 * @param earlierCertificates the SHA-256 of each other certificate that is known to have this key, sorted
 */
public record ClusterIdentity(CaIdentity authority, String name, List<String> earlierCertificates) {

    public ClusterIdentity(CaIdentity authority, String name) {
        this(authority, name, List.of());
    }

    /** Returns the key under which its data is stored now; see {@link ConfigIdentity}. */
    public String storageKey() {
        return ConfigIdentity.key(authority.certificate(), name);
    }

    /** Returns all keys under which its data can be stored, with the present one last. */
    public List<String> storageKeys() {
        return certificates().map(one -> ConfigIdentity.key(one, name)).toList();
    }

    public Stream<String> certificates() {
        return Stream.concat(earlierCertificates.stream(), Stream.of(authority.certificate()));
    }

    /** Returns a copy that also has these certificates. */
    public ClusterIdentity having(Collection<String> certificates) {
        List<String> earlier = Stream.concat(earlierCertificates.stream(), certificates.stream())
                .filter(certificate -> !certificate.equals(authority.certificate()))
                .distinct()
                .sorted()
                .toList();
        return new ClusterIdentity(authority, name, earlier);
    }
}
