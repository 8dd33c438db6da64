package holdfast.checks.ha;

import holdfast.proxmox.GuestConfig;
import holdfast.proxmox.GuestPlacement;
import holdfast.proxmox.HighAvailability;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What keeps HA from restarting a guest on another member.
 *
 * @param interfaces the network interfaces of each member that was read
 */
record Recovery(GuestPlacement placement, HighAvailability ha, Map<String, Set<String>> interfaces) {

    static final String MOVE =
            "move the disks to a shared storage, or replicate them (ZFS only); or take the guest out of HA: ha-manager remove vm:ID";

    private static final String RULES = "review the HA rules and groups in /etc/pve/ha";

    /** Each obstacle with its advice; empty if the guest can start on the target. */
    Map<String, String> obstacles(GuestConfig guest, String home, String target) {
        Map<String, String> found = new TreeMap<>();
        for (String storage : guest.storages()) {
            if (placement.reaches(target, guest, storage)) {
                continue;
            }
            if (placement.replicates(target, guest, storage)) {
                found.put(
                        storage + ": no up-to-date replica",
                        "check the replication jobs, on %s: pvesr status".formatted(home));
            } else {
                found.put(storage, MOVE);
            }
        }
        guest.images().forEach((drive, storage) -> {
            if (!placement.shares(target, storage)) {
                found.put(
                        "ISO image in " + storage,
                        "eject the ISO image, on %s: %s".formatted(home, guest.eject(drive)));
            }
        });
        guest.bridges().stream()
                .filter(bridge ->
                        !interfaces.getOrDefault(target, guest.bridges()).contains(bridge))
                .forEach(bridge -> found.put("bridge " + bridge, "create the bridge on the other members"));
        guest.devices().forEach(device -> found.put("local device " + device, "use a resource mapping for the device"));
        guest.mappings().stream()
                .filter(mapping -> !placement.hasMapping(target, mapping))
                .forEach(mapping -> found.put("mapping " + mapping, "add another member to the resource mapping"));
        if (!isAllowed(guest.id(), target)) {
            found.put("HA rule or group", RULES);
        }
        if (!ha.nodes().getOrDefault(target, "").equals("online") || ha.inMaintenance(target)) {
            found.put(
                    "%s is offline or in maintenance".formatted(target), "see the members' states: ha-manager status");
        }
        return found;
    }

    /** Resources that must stay together need a member that all of them may use. */
    private boolean isAllowed(String id, String target) {
        return placement.allows(target, id)
                && placement.bonds().stream()
                        .filter(bond -> bond.resources().contains(id))
                        .allMatch(bond -> bond.together()
                                ? bond.resources().stream().allMatch(other -> placement.allows(target, other))
                                : ha.on(target).stream()
                                        .noneMatch(other -> !other.id().equals(id)
                                                && bond.resources().contains(other.id())));
    }
}
