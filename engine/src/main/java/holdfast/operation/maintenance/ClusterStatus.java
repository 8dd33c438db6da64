package holdfast.operation.maintenance;

import holdfast.model.proxmox.GuestPlacement;
import holdfast.model.proxmox.HighAvailability;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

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
    public List<String> faults() {
        return ceph.faults();
    }

    /** Describes the HA resources that are being moved, started, stopped or recovered. */
    public List<String> haActivity() {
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

    boolean hasStoppedAgent() {
        return online().stream().anyMatch(ha::isAgentStopped);
    }

    /** Describes the members that HA may choose for a guest of this member, and on which that guest would freeze. */
    List<String> stoppedAgents(String member, GuestPlacement placement) {
        List<String> others =
                online().stream().filter(other -> !other.equals(member)).toList();
        Set<String> needed = new TreeSet<>();
        for (HighAvailability.Service service : ha.on(member)) {
            if (service.state().equals("started")) {
                needed.addAll(placement.choices(others, service.id()));
            }
        }
        return needed.stream()
                .filter(ha::isAgentStopped)
                .map(other ->
                        "the HA agent on %s is stopped, so a guest that HA moves there would be unprotected and could not return; %s"
                                .formatted(other, START_AGENT))
                .toList();
    }

    /** Whether HA is to run this guest, which does not run yet. */
    public boolean isStarting(String guest) {
        return !running.containsKey(guest)
                && ha.services().stream()
                        .anyMatch(service ->
                                service.id().equals(guest) && service.state().equals("started"));
    }

    /** Returns the members on which HA may place guests. */
    public List<String> online() {
        return ha.nodes().keySet().stream()
                .filter(member -> "online".equals(ha.nodes().get(member)))
                .toList();
    }
}
