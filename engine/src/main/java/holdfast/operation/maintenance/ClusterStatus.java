package holdfast.operation.maintenance;

import holdfast.model.proxmox.HighAvailability;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The current state of a node's cluster.
 *
 * @param faults why Ceph is not clean
 * @param running the inventory name of the member on which each guest runs
 * @param noout the OSDs that have their own {@code noout} flag
 */
public record ClusterStatus(List<String> faults, Map<String, String> running, HighAvailability ha, Set<String> noout) {

    /** The states in which HA has no pending work for a resource (pve-ha-manager, Manager.pm). */
    private static final Set<String> SETTLED = Set.of("started", "stopped", "error");

    /** Describes the HA resources that are being moved, started, stopped or recovered. */
    List<String> haActivity() {
        return ha.services().stream()
                .filter(service -> !SETTLED.contains(service.state()))
                .map(service -> "HA resource %s is in state %s".formatted(service.id(), service.state()))
                .toList();
    }
}
