package holdfast.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import holdfast.base.text.Shell;
import holdfast.remote.probe.ScriptFile;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Creates the guests of one scenario, only with the VMIDs and storages of the marker, and records their removal. */
public final class Guests {

    private static final String SCRIPT = "guests.sh";
    private static final String FINISHED_TASKS =
            "cd /var/log/pve/tasks; grep -hsE ' (OK|WARNINGS: [0-9]+)$' index.1 index active | cut -d ' ' -f 1 | sort -u";

    /** A storage of the marker. */
    public record Storage(String name, String type, boolean shared, List<String> content) {}

    private final TestCluster cluster;
    private final CleanUp cleanUp;
    private int created;

    Guests(TestCluster cluster, CleanUp cleanUp) {
        this.cluster = cluster;
        this.cleanUp = cleanUp;
    }

    /** The marker's storages, the shared ones first. Without any, the scenario is not run. */
    public List<Storage> storages() {
        cluster.assumeProgram("qm");
        assumeTrue(!cluster.marker().storages().isEmpty(), "the marker names no storage");
        String json = cluster.first().sh("pvesh get /nodes/localhost/storage --output-format json");
        List<Storage> storages = new ArrayList<>();
        for (JsonNode storage : JsonMapper.builder().build().readTree(json)) {
            String name = storage.path("storage").asString();
            if (cluster.marker().storages().contains(name)) {
                List<String> content =
                        List.of(storage.path("content").asString().split(","));
                storages.add(new Storage(
                        name,
                        storage.path("type").asString(),
                        storage.path("shared").asInt(0) == 1,
                        content));
            }
        }
        storages.sort(
                Comparator.comparing((Storage storage) -> !storage.shared()).thenComparing(Storage::name));
        return storages;
    }

    /** The first shared storage of the marker. Without one, the scenario is not run. */
    public Storage shared() {
        return storages().stream()
                .filter(Storage::shared)
                .findFirst()
                .orElseGet(() -> Assumptions.abort("the marker names no shared storage"));
    }

    /** What the cluster lacks for one more guest of this kind on this storage. */
    public Optional<String> obstacle(Guest.Kind kind, Storage storage) {
        if (!storage.content().contains(kind.content())) {
            return Optional.of("the storage does not allow the content " + kind.content());
        }
        if (kind == Guest.Kind.CONTAINER && cluster.first().succeeds("systemd-detect-virt --container")) {
            return Optional.of("the nodes are containers, and cannot start containers");
        }
        if (!cluster.marker().covers(nextVmid())) {
            return Optional.of("the marker has too few VMIDs");
        }
        return Optional.empty();
    }

    private int nextVmid() {
        return cluster.marker().firstVmid() + created;
    }

    /** Creates and starts a guest. If there is an {@link #obstacle}, the scenario is not run. */
    public Guest start(Guest.Kind kind, Storage storage, Node node) {
        assertThat(cluster.marker().storages()).contains(storage.name());
        obstacle(kind, storage).ifPresent(Assumptions::abort);
        return create(kind, storage.name(), node);
    }

    /** Like {@link #start}, on a storage that the scenario itself has added. */
    public Guest startOnOwnStorage(Guest.Kind kind, String storage, Node node) {
        assumeTrue(cluster.marker().covers(nextVmid()), "the marker has too few VMIDs");
        return create(kind, storage, node);
    }

    private Guest create(Guest.Kind kind, String storage, Node node) {
        int vmid = nextVmid();
        created++;
        // Another cluster may have used a shared storage since the run was admitted.
        String volumes = node.sh("pvesm list %s --vmid %d".formatted(Shell.quote(storage), vmid));
        assertThat(volumes).as("foreign volumes of the VMID %d", vmid).hasLineCount(1);

        cleanUp.claim(vmid);
        String removal = "await_migrations %1$d; remove %1$d".formatted(vmid);
        cleanUp.run(cluster.nodes(), ScriptFile.beside(Guests.class, SCRIPT) + removal);
        String function = kind == Guest.Kind.VM ? "create_vm" : "create_container";
        node.call(SCRIPT, function, Integer.toString(vmid), storage);
        return new Guest(kind, vmid, storage);
    }

    /** Removes a guest before the clean-up does. */
    public void remove(Guest guest) {
        cluster.onEveryNode(node -> node.call(SCRIPT, "remove", Integer.toString(guest.vmid())));
    }

    /** Puts VMs under HA. Call it once, after all guests exist. This arms the watchdogs until the clean-up. */
    public void manageWithHa(List<Guest> vms, Node node) {
        cluster.assumeNoWatchdog();
        // The clean-up runs these steps from the last to the first. Without a resource, the services start idle.
        cleanUp.run(cluster.nodes(), "systemctl start pve-ha-crm pve-ha-lrm");
        cleanUp.restore(
                node,
                "",
                "/etc/pve/ha/resources.cfg",
                "/etc/pve/ha/rules.cfg",
                "/etc/pve/ha/manager_status",
                "/etc/pve/ha/crm_commands");
        cleanUp.run(cluster.nodes(), "systemctl stop pve-ha-crm");
        cleanUp.run(cluster.nodes(), "systemctl stop pve-ha-lrm");

        for (Guest vm : vms) {
            node.sh("ha-manager add vm:%d --state started".formatted(vm.vmid()));
        }
        node.await(
                "HA runs the VMs",
                "[ $(grep -o '\"running\":1' /etc/pve/ha/manager_status | wc -l) = %d ]".formatted(vms.size()));
    }

    /** The types of the guest's successful tasks since a time of the nodes' clocks, such as {@code qmigrate}. */
    public List<String> tasksSince(long epochSecond, Guest guest) {
        List<String> types = new ArrayList<>();
        for (String log : cluster.fromEveryNode(node -> node.readUnlogged(FINISHED_TASKS))) {
            for (String task : log.lines().toList()) {
                // UPID:NODE:PID:PSTART:START:TYPE:ID:USER:
                String[] fields = task.split(":");
                boolean isRecent = Long.parseLong(fields[4], 16) >= epochSecond;
                if (isRecent && fields[6].equals(Integer.toString(guest.vmid()))) {
                    types.add(fields[5]);
                }
            }
        }
        return types;
    }
}
