package holdfast.model.proxmox;

import holdfast.base.text.Shell;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a guest requires of its node, from its configuration (qemu-server, QemuServer.pm; pve-container, LXC/Config.pm).
 *
 * @param id the HA resource ID: {@code vm:100}
 * @param memory its maximum memory, in bytes
 * @param leastMemory its minimum with ballooning; equals the maximum if that is disabled
 * @param storages the storages of its disks; a path for a local disk or directory
 * @param unreplicated the storages in which it has a disk with {@code replicate=0}
 * @param synced the members to which its last replication run succeeded recently
 * @param images the storage of the ISO image in each CD drive, such as {@code ide2}
 * @param bridges the bridges it is connected to
 * @param devices its passthrough devices, such as {@code hostpci0}
 * @param mappings the resource mappings that it uses
 */
public record GuestConfig(
        String id,
        long memory,
        long leastMemory,
        Set<String> storages,
        Set<String> unreplicated,
        Set<String> synced,
        Map<String, String> images,
        Set<String> bridges,
        Set<String> devices,
        Set<String> mappings) {

    private static final long MIB = 1 << 20;
    private static final long DEFAULT_MIB = 512;
    private static final Pattern DISK = Pattern.compile("(ide|sata|scsi|virtio|efidisk|tpmstate|mp)\\d+|rootfs");
    private static final Pattern DEVICE = Pattern.compile("(hostpci|usb|serial|parallel|virtiofs|dev)\\d+");

    /** Devices that the kernel provides without hardware. {@link GuestStarts} tests that a member has them. */
    private static final Set<String> GENERIC_DEVICES = Set.of("/dev/net/tun", "/dev/fuse");

    public GuestConfig {
        storages = Set.copyOf(storages);
        unreplicated = Set.copyOf(unreplicated);
        synced = Set.copyOf(synced);
        images = Collections.unmodifiableMap(new TreeMap<>(images));
        bridges = Set.copyOf(bridges);
        devices = Set.copyOf(devices);
        mappings = Set.copyOf(mappings);
    }

    /**
     * Parses a guest configuration.
     *
     * @param text its lines, without snapshots
     */
    static GuestConfig parse(String id, String text, Set<String> synced) {
        long memory = DEFAULT_MIB;
        long balloon = 0;
        Set<String> storages = new LinkedHashSet<>();
        Set<String> unreplicated = new LinkedHashSet<>();
        Map<String, String> images = new TreeMap<>();
        Set<String> bridges = new LinkedHashSet<>();
        Set<String> devices = new LinkedHashSet<>();
        Set<String> mappings = new LinkedHashSet<>();
        for (String line : text.lines().toList()) {
            String[] parts = line.split(":\\s*", 2);
            String key = parts[0];
            String value = parts.length > 1 ? parts[1].strip() : "";
            if (key.equals("memory")) {
                memory = number(option(value, "current").orElse(value)).orElse(memory);
            } else if (key.equals("balloon")) {
                balloon = number(value).orElse(0L);
            } else if (DISK.matcher(key).matches() && option(value, "media").equals(Optional.of("cdrom"))) {
                storage(value).ifPresent(storage -> images.put(key, storage));
            } else if (DISK.matcher(key).matches()) {
                storage(value).ifPresent(storages::add);
                if (option(value, "replicate")
                        .filter(flag -> flag.matches("(?i)0|no|off|false"))
                        .isPresent()) {
                    storage(value).ifPresent(unreplicated::add);
                }
            } else if (key.startsWith("net")) {
                option(value, "bridge").ifPresent(bridges::add);
            } else if (DEVICE.matcher(key).matches()) {
                Optional<String> mapping = option(value, "mapping")
                        .or(() -> option(value, "dirid"))
                        .or(() -> first(value).filter(name -> key.startsWith("virtiofs")));
                if (mapping.isPresent()) {
                    mappings.add(mapping.get());
                } else if (isTiedToNode(key, value)) {
                    devices.add(key);
                }
            }
        }
        return new GuestConfig(
                id,
                memory * MIB,
                (balloon == 0 ? memory : Math.min(balloon, memory)) * MIB,
                storages,
                unreplicated,
                synced,
                images,
                bridges,
                devices,
                mappings);
    }

    /** Whether a device is hardware of the guest's node, and not something that every member can provide. */
    private static boolean isTiedToNode(String key, String value) {
        if (key.startsWith("dev")) {
            return option(value, "path")
                    .or(() -> first(value))
                    .filter(GENERIC_DEVICES::contains)
                    .isEmpty();
        }
        return !value.startsWith("spice") && !value.startsWith("socket") && !value.equals("host=spice");
    }

    /** The command that ejects the ISO image from one of its drives. */
    public String eject(String drive) {
        return "qm set %s --%s none,media=cdrom".formatted(Shell.quote(id.replaceFirst(".*:", "")), drive);
    }

    /**
     * Empty for volumes that are available on every member: an empty drive, a cloud-init drive, which is regenerated,
     * or a directory marked as shared.
     */
    private static Optional<String> storage(String value) {
        String volume = option(value, "file")
                .or(() -> option(value, "volume"))
                .or(() -> first(value))
                .orElse("");
        if (volume.isEmpty() || volume.equals("none") || volume.equals("cdrom") || volume.contains("cloudinit")) {
            return Optional.empty();
        }
        if (volume.startsWith("/")) {
            return option(value, "shared").filter("1"::equals).isPresent() ? Optional.empty() : Optional.of(volume);
        }
        return Optional.of(volume.replaceFirst(":.*", ""));
    }

    /** The value without a key, which some properties begin with. */
    private static Optional<String> first(String value) {
        return Optional.of(value.replaceFirst(",.*", "")).filter(part -> !part.contains("=") && !part.isEmpty());
    }

    private static Optional<String> option(String value, String key) {
        return Stream.of(value.split(","))
                .map(String::strip)
                .filter(part -> part.startsWith(key + "="))
                .map(part -> part.substring(key.length() + 1))
                .findFirst();
    }

    private static Optional<Long> number(String text) {
        return text.matches("\\d{1,9}") ? Optional.of(Long.parseLong(text)) : Optional.empty();
    }
}
