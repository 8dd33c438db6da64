package holdfast.audit.scan;

import holdfast.model.proxmox.Certificates;
import holdfast.model.proxmox.Membership;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import java.util.Optional;

/**
 * The cluster that a node reports it belongs to, before all nodes have responded.
 *
 * @param authority the fingerprint of its CA certificate
 */
public record ClusterKey(Optional<String> authority, Optional<String> name) {

    public static ClusterKey of(Reading<Source> source) {
        return new ClusterKey(
                source.then(Certificates.CA_FINGERPRINT::read).orElse(Optional.empty()),
                source.then(Membership.EVEN_IF_INVALID::read).toOptional().flatMap(Membership::clusterName));
    }
}
