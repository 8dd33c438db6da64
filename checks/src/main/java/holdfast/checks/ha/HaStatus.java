package holdfast.checks.ha;

import holdfast.audit.check.FaultId;
import holdfast.model.proxmox.HighAvailability;
import holdfast.model.proxmox.HighAvailability.Agent;
import holdfast.model.proxmox.HighAvailability.Service;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Determines whether the HA stack is working, by the rules of {@code ha-manager status} (pve-ha-manager,
 * API2/HA/Status.pm).
 *
 * @param managed the resources that HA has to recover
 * @param now the time of the member that read the status
 */
record HaStatus(HighAvailability ha, Set<String> managed, long now) {

    record Fault(FaultId id, String text, String advice) {}

    /** After this, {@code ha-manager status} reports "old timestamp - dead?". */
    private static final long STALE_SECONDS = 30;

    private static final String SERVICE_STATES =
            "started|stopped|request_stop|request_start|request_start_balance|migrate|relocate|freeze|error|fence|recovery";

    /** Returns the faults. The first one is the most likely cause of the others. */
    List<Fault> faults() {
        if (ha.disarmed()) {
            return List.of(
                    new Fault(FaultId.of("disarmed"), "HA is disarmed", "arm HA: ha-manager crm-command arm-ha"));
        }
        List<Fault> faults = new ArrayList<>();
        if (isStale(ha.timestamp())) {
            faults.add(new Fault(
                    FaultId.of("crm-inactive"),
                    "no HA manager (CRM) is active",
                    "on each member: systemctl status pve-ha-crm"));
        }
        ha.nodes().forEach((node, state) -> {
            Agent agent = ha.agents().get(node);
            String advice = "on %s: systemctl status pve-ha-lrm".formatted(node);
            if (!state.equals("online")) {
                return;
            }
            if (agent == null || isStale(agent.timestamp()) || agent.mode().matches("restart|shutdown|disarm")) {
                faults.add(new Fault(
                        FaultId.of("lrm-stopped", node),
                        "the HA agent (LRM) on %s is not running".formatted(node),
                        advice));
            } else if (agent.state().matches("wait_for_agent_lock|lost_agent_lock")
                    && ha.on(node).stream().anyMatch(service -> isManaged(service, "started"))) {
                faults.add(new Fault(
                        FaultId.of("lrm-without-lock", node),
                        "the HA agent (LRM) on %s does not hold its lock".formatted(node),
                        advice));
            }
        });
        ha.services().stream()
                .filter(service -> isManaged(service, "error|freeze|fence|recovery"))
                .forEach(service -> faults.add(new Fault(
                        FaultId.of("resource-state", service.id(), service.node(), service.state()),
                        "%s on %s is in HA state %s".formatted(service.id(), service.node(), service.state()),
                        service.state().matches("fence|recovery")
                                ? "follow the recovery on a member that is up: ha-manager status"
                                : "on %s: journalctl -u pve-ha-lrm -u pve-ha-crm".formatted(service.node()))));
        return faults;
    }

    /** Returns unknown states, and resources and members that the status does not list. */
    List<String> unrecognized() {
        List<String> lines = new ArrayList<>();
        ha.nodes().forEach((node, state) -> {
            if (!state.matches("online|maintenance|unknown|fence|gone")) {
                lines.add("manager_status: %s has the status '%s'".formatted(node, state));
            }
        });
        ha.agents().forEach((node, agent) -> {
            if (!agent.mode().matches("active|maintenance|restart|shutdown|disarm")
                    || !agent.state().matches("active|wait_for_agent_lock|lost_agent_lock|maintenance")) {
                lines.add("lrm_status of %s: mode '%s', state '%s'".formatted(node, agent.mode(), agent.state()));
            }
        });
        Set<String> unlisted = new TreeSet<>(managed);
        for (Service service : ha.services()) {
            unlisted.remove(service.id());
            if (!service.state().matches(SERVICE_STATES) || !ha.nodes().containsKey(service.node())) {
                lines.add(
                        "manager_status: %s is '%s' on '%s'".formatted(service.id(), service.state(), service.node()));
            }
        }
        unlisted.forEach(id -> lines.add("manager_status does not list " + id));
        return lines;
    }

    private boolean isManaged(Service service, String states) {
        return managed.contains(service.id()) && service.state().matches(states);
    }

    /** A time in the future is left to {@code time.skew}. */
    boolean isStale(long timestamp) {
        return now - timestamp > STALE_SECONDS;
    }
}
