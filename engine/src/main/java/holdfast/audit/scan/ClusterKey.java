package holdfast.audit.scan;

import holdfast.model.proxmox.AuthorityCertificate;
import holdfast.model.proxmox.Membership;
import holdfast.remote.cached.CaIdentity;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import java.util.Optional;

/**
 * The cluster that a node reports it belongs to, before all nodes have responded.
 *
 * @param authority its CA
 */
public record ClusterKey(Optional<CaIdentity> authority, Optional<String> name) {

    public static ClusterKey of(Reading<Source> source) {
        return new ClusterKey(
                source.then(AuthorityCertificate.IDENTITY::read).orElse(Optional.empty()),
                source.then(Membership.EVEN_IF_INVALID::read).toOptional().flatMap(Membership::clusterName));
    }
}
