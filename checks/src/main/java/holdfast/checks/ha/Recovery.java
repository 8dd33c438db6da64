package holdfast.checks.ha;

import holdfast.audit.check.FaultId;
import holdfast.audit.check.FaultMessage;
import holdfast.model.proxmox.GuestConfig;
import holdfast.model.proxmox.GuestPlacement;
import holdfast.model.proxmox.HighAvailability;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Determines what prevents HA from restarting a guest on another member.
 *
 * @param interfaces the network interfaces of each member that was read
 */
record Recovery(GuestPlacement placement, HighAvailability ha, Map<String, Set<String>> interfaces) {

    static final String MOVE =
            "move the disks to shared storage, replicate them (ZFS only), or remove the guest from HA: ha-manager remove ID";

    private static final String RULES = "review the HA rules and groups in /etc/pve/ha";

    /** Each obstacle with its advice; empty if the guest can start on the target. */
    Map<FaultMessage, String> obstacles(GuestConfig guest, String home, String target) {
        Map<FaultMessage, String> found = new TreeMap<>(Comparator.comparing(FaultMessage::text));
        for (String storage : guest.storages()) {
            if (placement.reaches(target, guest, storage)) {
                continue;
            }
            if (placement.replicates(target, guest, storage)) {
                add(
                        found,
                        FaultId.of("stale-replica", storage),
                        storage + ": no up-to-date replica",
                        "check the replication jobs on %s: pvesr status".formatted(home));
            } else {
                add(found, FaultId.of("local-storage", storage), storage, MOVE);
            }
        }
        guest.images().forEach((drive, storage) -> {
            if (!placement.shares(target, storage)) {
                add(
                        found,
                        FaultId.of("local-iso", storage),
                        "ISO image in " + storage,
                        "eject the ISO image by running this on %s: %s".formatted(home, guest.eject(drive)));
            }
        });
        guest.bridges().stream()
                .filter(bridge ->
                        !interfaces.getOrDefault(target, guest.bridges()).contains(bridge))
                .forEach(bridge -> add(
                        found,
                        FaultId.of("bridge-missing", bridge),
                        "bridge " + bridge,
                        "create the bridge on the other members"));
        guest.devices()
                .forEach(device -> add(
                        found,
                        FaultId.of("local-device", device),
                        "local device " + device,
                        "use a resource mapping for the device"));
        guest.mappings().stream()
                .filter(mapping -> !placement.hasMapping(target, mapping))
                .forEach(mapping -> add(
                        found,
                        FaultId.of("mapping-missing", mapping),
                        "mapping " + mapping,
                        "add another member to the resource mapping"));
        if (!isAllowed(guest.id(), target)) {
            add(found, FaultId.of("ha-rule"), "HA rule or group", RULES);
        }
        if (!ha.nodes().getOrDefault(target, "").equals("online") || ha.inMaintenance(target)) {
            add(
                    found,
                    FaultId.of("target-unavailable", target),
                    "%s is offline or in maintenance".formatted(target),
                    "check the members' states: ha-manager status");
        }
        return found;
    }

    private boolean isAllowed(String id, String target) {
        return placement.allows(target, id)
                && ha.on(target).stream().map(HighAvailability.Service::id).noneMatch(placement.apart(id)::contains);
    }

    private static void add(Map<FaultMessage, String> found, FaultId id, String text, String advice) {
        found.put(new FaultMessage(id, text), advice);
    }
}
