package holdfast.model.proxmox;

import holdfast.base.yaml.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The HA status from its status files: the same data as {@code ha-manager status}, without its second of Perl startup
 * (pve-ha-manager, src/PVE/API2/HA/Status.pm).
 *
 * @param master the HA master; empty if HA has never run
 * @param nodes the CRM's state for each member: {@code online}, {@code maintenance}, {@code unknown}, {@code fence},
 *     {@code gone}
 * @param services the resources, by ID
 * @param agents each member's LRM, by member name
 * @param disarmed whether {@code disarm-ha} was requested
 * @param timestamp when the CRM last wrote its status, in seconds since 1970; 0 if never
 */
public record HighAvailability(
        Optional<String> master,
        Map<String, String> nodes,
        List<Service> services,
        Map<String, Agent> agents,
        boolean disarmed,
        long timestamp) {

    /** An LRM writes its status every ten seconds or more often. The rest allows for a difference between the clocks. */
    private static final long STALE_AGENT_SECONDS = 120;

    /**
     * An HA resource.
     *
     * @param id such as {@code vm:100}
     * @param node its current member
     * @param state such as {@code started}, {@code stopped}, {@code migrate}, {@code fence}, {@code error}
     */
    public record Service(String id, String node, String state) {

        /** Whether the resource is being migrated or recovered. */
        public boolean moving() {
            return state.equals("migrate")
                    || state.equals("relocate")
                    || state.equals("fence")
                    || state.equals("recovery");
        }
    }

    /**
     * A member's local resource manager.
     *
     * @param mode {@code active}, {@code maintenance}, {@code restart}, {@code shutdown}, {@code disarm}
     * @param state {@code active}, {@code wait_for_agent_lock}, {@code lost_agent_lock}, {@code maintenance}
     * @param timestamp when it last wrote its status
     */
    public record Agent(String mode, String state, long timestamp) {

        /**
         * Whether the LRM holds its lock and feeds the watchdog, so that the node is reset about a minute after it
         * loses quorum or the LRM stops (LRM.pm).
         */
        public boolean armed() {
            return state.equals("active") || state.equals("maintenance") || state.equals("lost_agent_lock");
        }
    }

    public HighAvailability {
        nodes = Collections.unmodifiableMap(new TreeMap<>(nodes));
        services = List.copyOf(services);
        agents = Collections.unmodifiableMap(new TreeMap<>(agents));
    }

    /**
     * Whether a member's LRM has been stopped or has never run. The CRM still counts such a member as online, and freezes
     * a resource that it sends there (Manager.pm).
     */
    public boolean isAgentStopped(String node) {
        Agent agent = agents.get(node);
        return agent == null
                || agent.mode().matches("restart|shutdown")
                || timestamp - agent.timestamp() > STALE_AGENT_SECONDS;
    }

    /** The resources on one member. */
    public List<Service> on(String node) {
        return services.stream().filter(service -> service.node().equals(node)).toList();
    }

    /** Whether a member is in maintenance mode, or about to enter it. HA starts no resource there (Manager.pm). */
    public boolean inMaintenance(String node) {
        Agent agent = agents.get(node);
        return "maintenance".equals(nodes.get(node))
                || (agent != null && agent.mode().equals("maintenance"));
    }

    /**
     * Whether the member's watchdog resets it after an unclean stop or a loss of quorum. Valid only for present
     * members; the age of the status is ignored, because clocks may differ.
     */
    public boolean fences(String node) {
        Agent agent = agents.get(node);
        return agent != null && agent.armed();
    }

    /**
     * Parses the status files.
     *
     * @param manager the text of {@code ha/manager_status}; empty if absent
     * @param agents one line per member: its name, a tab, and its {@code lrm_status}
     * @throws IllegalArgumentException if a file is not valid HA status JSON
     */
    static HighAvailability of(Optional<String> manager, String agents) {
        Map<String, Agent> lrms = new LinkedHashMap<>();
        for (String line : agents.split("\n", -1)) {
            int tab = line.indexOf('\t');
            if (tab > 0 && !line.substring(tab).isBlank()) {
                Value.Mapping status = PmxcfsJson.object("lrm_status", line.substring(tab + 1));
                lrms.put(
                        line.substring(0, tab),
                        new Agent(
                                PmxcfsJson.text(status, "mode"), PmxcfsJson.text(status, "state"), timestamp(status)));
            } else if (tab <= 0 && !line.isBlank()) {
                throw new IllegalArgumentException("lrm_status is not a JSON object on one line");
            }
        }
        if (manager.isEmpty() || manager.get().isBlank()) {
            return new HighAvailability(Optional.empty(), Map.of(), List.of(), lrms, false, 0);
        }
        Value.Mapping status = PmxcfsJson.object("ha/manager_status", manager.get());
        Map<String, String> nodes = new LinkedHashMap<>();
        Value.Mapping nodeStatus = PmxcfsJson.inner(status, "node_status");
        nodeStatus.entries().keySet().forEach(node -> nodes.put(node, PmxcfsJson.text(nodeStatus, node)));
        // The CRM records the request first; the member's status follows some rounds later.
        Value.Mapping requests = PmxcfsJson.inner(status, "node_request");
        nodes.replaceAll((node, state) -> state.equals("online")
                        && PmxcfsJson.text(PmxcfsJson.inner(requests, node), "maintenance")
                                .equals("1")
                ? "maintenance"
                : state);
        List<Service> services = new ArrayList<>();
        PmxcfsJson.inner(status, "service_status").entries().forEach((id, entry) -> {
            if (entry.value() instanceof Value.Mapping service) {
                services.add(new Service(id, PmxcfsJson.text(service, "node"), PmxcfsJson.text(service, "state")));
            }
        });
        services.sort(java.util.Comparator.comparing(Service::id));
        String master = PmxcfsJson.text(status, "master_node");
        return new HighAvailability(
                master.isEmpty() ? Optional.empty() : Optional.of(master),
                nodes,
                services,
                lrms,
                status.get("disarm").isPresent(),
                timestamp(status));
    }

    private static long timestamp(Value.Mapping status) {
        String seconds = PmxcfsJson.text(status, "timestamp");
        return seconds.matches("\\d{1,15}") ? Long.parseLong(seconds) : 0;
    }
}
