package holdfast.operation.maintenance;

import holdfast.model.proxmox.HighAvailability;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The current state of a node's cluster.
 *
 * @param running the inventory name of the member on which each guest runs
 */
public record ClusterStatus(CephRecovery ceph, Map<String, String> running, HighAvailability ha) {

    /** The states in which HA has no pending work for a resource (pve-ha-manager, Manager.pm). */
    private static final Set<String> SETTLED = Set.of("started", "stopped", "error");

    /** Returns why Ceph is not clean. */
    List<String> faults() {
        return ceph.faults();
    }

    /** Describes the HA resources that are being moved, started, stopped or recovered. */
    List<String> haActivity() {
        return ha.services().stream()
                .filter(service -> !SETTLED.contains(service.state()))
                .map(service -> "HA resource %s is in state %s".formatted(service.id(), service.state()))
                .toList();
    }
}
