package holdfast.model.access;

import holdfast.remote.cached.CaIdentity;
import holdfast.remote.cached.KnownAuthorities;
import holdfast.remote.probe.Reading;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds the access list of a cluster. A list names its cluster, the key of its CA, or a certificate of that CA.
 *
 * @param known shows which clusters the keys and certificates belong to
 */
public record ListSelection(List<AccessList> lists, KnownAuthorities known) {

    /** OpenSSL and the web interface show a fingerprint in upper case, and with colons. */
    private static final Pattern FINGERPRINT = Pattern.compile("\\p{XDigit}{2}(?::?\\p{XDigit}{2}){31}");

    /** Whether a list names its cluster by the key or by a certificate of its CA. */
    public static boolean namesAuthority(AccessList list) {
        return authorityOf(list).isPresent();
    }

    private static Optional<String> authorityOf(AccessList list) {
        return list.cluster().filter(FINGERPRINT.asMatchPredicate()).isPresent()
                ? list.cluster().map(text -> text.replace(":", "").toLowerCase(Locale.ROOT))
                : list.cluster().filter(text -> text.startsWith(CaIdentity.KEY_PREFIX));
    }

    /** Returns the cluster's own list, or else the general one. It is unknown while another list could be its own. */
    public Reading<Optional<AccessList>> of(ClusterAccess cluster) {
        Optional<AccessList> own =
                lists.stream().filter(list -> isOf(list, cluster)).findFirst();
        if (own.isPresent()) {
            return Reading.known(own);
        }
        for (AccessList list : lists) {
            if (couldBeOf(list, cluster)) {
                return unresolved(list, cluster.authority());
            }
        }
        return Reading.known(
                lists.stream().filter(list -> list.cluster().isEmpty()).findFirst());
    }

    private boolean isOf(AccessList list, ClusterAccess cluster) {
        return list.cluster().filter(cluster.name()::equals).isPresent()
                || authorityOf(list)
                        .flatMap(id -> cluster.authority().filter(present -> known.isOf(id, present)))
                        .isPresent();
    }

    private boolean couldBeOf(AccessList list, ClusterAccess cluster) {
        return authorityOf(list)
                .filter(id -> !known.isOfAnotherCluster(id, cluster.name(), cluster.hosts()))
                .isPresent();
    }

    private static Reading<Optional<AccessList>> unresolved(AccessList list, Optional<CaIdentity> present) {
        String written = list.cluster().orElseThrow();
        if (present.isEmpty()) {
            return Reading.unknown(
                    "cannot determine whether the access list for the CA %s applies to this cluster, because /etc/pve/pve-root-ca.pem could not be read",
                    written);
        }
        return Reading.unknown(
                "an access list names a CA that no known cluster has; if it is for this cluster, change the policy's line 'cluster: %s' to 'cluster: %s'; if it is for another one, scan both in one run, or give this one a list of its own",
                written, present.get().key());
    }
}
