package holdfast.model.proxmox;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/**
 * The result of {@code GET /nodes/NODE/qemu/ID/migrate} for a running VM (qemu-server, API2/Qemu.pm).
 *
 * @param obstacle why the VM cannot migrate to any member
 * @param lacking what a member lacks, by its name
 * @param disks the VM's volumes in local storages, including unused ones
 */
public record MigrationPrecondition(Optional<String> obstacle, Map<String, String> lacking, List<Disk> disks) {

    /**
     * A local volume.
     *
     * @param bytes its full size; zero until it is {@linkplain #sized sized}
     * @param allocated the part of it that is known to occupy the storage; LVM and ZFS do not list that
     * @param copyable false if it has a snapshot or is a linked clone (qemu-server, QemuMigrate.pm)
     */
    public record Disk(String volume, long bytes, long allocated, boolean copyable) {
        public String storage() {
            return volume.replaceFirst(":.*", "");
        }
    }

    /** For a VM that Proxmox VE refuses to evaluate. */
    public static MigrationPrecondition failed(String error) {
        return new MigrationPrecondition(Optional.of("Proxmox VE reports: " + error), Map.of(), List.of());
    }

    public static MigrationPrecondition of(JsonNode result) {
        if (!result.path("local_disks").isArray()
                || !result.path("local_resources").isArray()) {
            return failed("an unrecognized result of its migration check");
        }
        List<String> local = new ArrayList<>();
        result.path("local_resources").forEach(resource -> local.add(resource.asString("")));
        List<Disk> disks = new ArrayList<>();
        for (JsonNode disk : result.path("local_disks")) {
            String volume = disk.path("volid").asString("");
            // A cloud-init drive is small and has no data of the guest.
            if (volume.matches(".*vm-\\d+-cloudinit(?:\\.\\w+)?")) {
                continue;
            }
            if (disk.path("cdrom").asBoolean(false) || !volume.matches("[\\w.-]+:.+")) {
                local.add(volume);
            } else {
                boolean hasSnapshot = disk.has("referenced_in_snapshot")
                        && !disk.path("is_vmstate").asBoolean(false);
                disks.add(new Disk(volume, 0, 0, !hasSnapshot && !volume.matches(".*base-\\d+-.*/.*")));
            }
        }
        return new MigrationPrecondition(
                local.stream()
                        .sorted()
                        .reduce((one, other) -> one + ", " + other)
                        .map("Proxmox VE does not migrate a running VM with %s"::formatted),
                lacking(result.path("not_allowed_nodes")),
                disks);
    }

    /** Reads the result for a container, which has only the members that cannot take it (pve-container, API2/LXC.pm). */
    public static MigrationPrecondition ofContainer(JsonNode result) {
        return result.path("not-allowed-nodes").isObject()
                ? new MigrationPrecondition(Optional.empty(), lacking(result.path("not-allowed-nodes")), List.of())
                : failed("an unrecognized result of its migration check");
    }

    private static Map<String, String> lacking(JsonNode notAllowed) {
        Map<String, String> lacking = new TreeMap<>();
        // Members without an obstacle are listed too, with an empty object.
        for (Map.Entry<String, JsonNode> member : notAllowed.properties()) {
            // HA's causes apply to a requested migration. Its maintenance mode follows other rules, and ignores stopped
            // resources.
            member.getValue().properties().stream()
                    .filter(cause -> !cause.getKey().equals("blocking-ha-resources"))
                    .findFirst()
                    .ifPresent(cause -> lacking.put(member.getKey(), lack(cause.getKey(), cause.getValue())));
        }
        return lacking;
    }

    private static String lack(String cause, JsonNode names) {
        return switch (cause) {
            case "unavailable_storages" -> "the storage " + names.path(0).asString("");
            case "unavailable-resources" -> "the mapping for " + names.path(0).asString("");
            case "guest-identity-unsupported" ->
                "Proxmox VE %s or later"
                        .formatted(names.path("required-version").asString(""));
            default -> "a requirement of Proxmox VE (%s)".formatted(cause);
        };
    }

    /**
     * Adds the sizes of the disks, which a configuration does not have for unused ones.
     *
     * @param volumes the entries of {@code GET /nodes/NODE/storage/STORAGE/content}, by volume ID
     */
    public MigrationPrecondition sized(Map<String, JsonNode> volumes) {
        List<Disk> sized = new ArrayList<>();
        for (Disk disk : disks) {
            JsonNode listed = volumes.get(disk.volume());
            // An inactive qcow2 volume on LVM has only an approximate size (pve-storage, LVMPlugin.pm).
            long bytes = listed == null
                    ? 0
                    : listed.path(listed.has("size") ? "size" : "approximate-size")
                            .asLong(0);
            if (listed == null || bytes <= 0) {
                return failed("no size for " + disk.volume());
            }
            sized.add(new Disk(disk.volume(), bytes, listed.path("used").asLong(0), disk.copyable()));
        }
        return new MigrationPrecondition(obstacle, lacking, sized);
    }
}
