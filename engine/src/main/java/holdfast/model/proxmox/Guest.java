package holdfast.model.proxmox;

import holdfast.base.yaml.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A virtual machine or container and its node, from {@code /etc/pve/.vmlist} (pve-cluster, src/pmxcfs/status.c).
 *
 * @param id its VMID
 * @param node the member that owns its configuration; the guest may be stopped
 * @param type {@code qemu} or {@code lxc}
 */
public record Guest(int id, String node, String type) {

    /** As HA and Proxmox's tools write it: {@code vm:100}, {@code ct:101}. */
    public String serviceId() {
        return (type.equals("qemu") ? "vm:" : "ct:") + id;
    }

    /**
     * Returns all guests of the cluster, by VMID.
     *
     * @throws IllegalArgumentException if the text is not valid pmxcfs output
     */
    public static List<Guest> list(String vmlist) {
        List<Guest> guests = new ArrayList<>();
        Value.Mapping list = PmxcfsJson.object("/etc/pve/.vmlist", vmlist);
        if (!Set.of("version", "ids").containsAll(list.entries().keySet())) {
            throw new IllegalArgumentException("/etc/pve/.vmlist has an unknown key");
        }
        list.get("ids").ifPresent(ids -> {
            if (!(ids instanceof Value.Mapping mapping)) {
                throw new IllegalArgumentException("the guest list in /etc/pve/.vmlist is not a JSON object");
            }
            mapping.entries().forEach((id, entry) -> {
                if (!id.matches("\\d{1,9}") || !(entry.value() instanceof Value.Mapping guest)) {
                    throw new IllegalArgumentException("/etc/pve/.vmlist has an invalid guest entry");
                }
                if (!text(guest, "type").matches("qemu|lxc|openvz")) {
                    throw new IllegalArgumentException(
                            "guest %s in /etc/pve/.vmlist has an unknown type".formatted(id));
                }
                guests.add(new Guest(Integer.parseInt(id), text(guest, "node"), text(guest, "type")));
            });
        });
        guests.sort(Comparator.comparingInt(Guest::id));
        return List.copyOf(guests);
    }

    private static String text(Value.Mapping guest, String key) {
        return Optional.of(PmxcfsJson.text(guest, key))
                .filter(value -> !value.isEmpty())
                .orElseThrow(() -> new IllegalArgumentException("a guest in /etc/pve/.vmlist has no " + key));
    }
}
