package holdfast.operation.maintenance;

import holdfast.model.proxmox.HighAvailability;
import java.util.ArrayList;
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

    private static final String START_AGENT = "start it on that member: systemctl enable --now pve-ha-crm pve-ha-lrm";

    /** Returns why Ceph is not clean. */
    List<String> faults() {
        return ceph.faults();
    }

    /** Describes the HA resources that are being moved, started, stopped or recovered. */
    List<String> haActivity() {
        List<String> activity = new ArrayList<>();
        for (HighAvailability.Service service : ha.services()) {
            String state = "HA resource %s is in state %s".formatted(service.id(), service.state());
            if (service.state().equals("freeze") && ha.isAgentStopped(service.node())) {
                activity.add("%s, because the HA agent on %s is stopped; if that lasts, %s"
                        .formatted(state, service.node(), START_AGENT));
            } else if (!SETTLED.contains(service.state())) {
                activity.add(state);
            }
        }
        return activity;
    }

    /** Describes the members on which HA would freeze a guest that leaves this member. */
    List<String> stoppedAgents(String member) {
        boolean hasHaGuests =
                ha.on(member).stream().anyMatch(service -> service.state().equals("started"));
        List<String> stopped = new ArrayList<>();
        ha.nodes().forEach((other, state) -> {
            if (hasHaGuests && state.equals("online") && ha.isAgentStopped(other)) {
                stopped.add(
                        "the HA agent on %s is stopped, so a guest that HA moves there would be unprotected and could not return; %s"
                                .formatted(other, START_AGENT));
            }
        });
        return stopped;
    }
}
