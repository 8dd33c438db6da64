package holdfast.operation.maintenance;

import holdfast.base.text.Shell;
import holdfast.remote.node.NodeException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The mounts that a node must have again after its reboot.
 *
 * @param manual those of their mount points that nothing is known to mount at boot
 * @param ownExports the mount points of the node's own NFS exports that can delay its shutdown
 */
public record MountPlan(List<MountUse> uses, List<String> manual, List<String> ownExports) {
    static final MountPlan NONE = new MountPlan(List.of(), List.of(), List.of());

    /** The command fails for a dataset that needs a prompt, and still loads the other keys. */
    private static final String LOAD_KEYS = "printf '%s\\n' '[Unit]' DefaultDependencies=no After=zfs-import.target"
            + " 'Before=zfs-mount.service zfs-volume-wait.service' '[Service]' Type=oneshot RemainAfterExit=yes"
            + " 'ExecStart=-/usr/sbin/zfs load-key -a' '[Install]' WantedBy=zfs.target"
            + " > /etc/systemd/system/zfs-load-stored-keys.service && systemctl enable zfs-load-stored-keys";

    static MountPlan read(Operations operations, MaintainedNode node, GuestPlan guests) throws NodeException {
        Set<String> needs = new TreeSet<>();
        guests.needs().values().forEach(needs::addAll);
        Set<String> paths = new TreeSet<>(
                needs.stream().filter(need -> need.startsWith("/")).toList());
        guests.starts().paths().values().forEach(paths::addAll);
        Map<String, Mount> mounts = new TreeMap<>(operations.mounts(node.name(), paths));
        Map<MountUse, Mount> used = new LinkedHashMap<>();
        mounts.forEach((subject, mount) -> {
            boolean isStorage = !subject.startsWith("/");
            // An unused storage may be offline now, and get its disk back at boot.
            boolean matters = !mount.point().equals(Mount.ROOT) || needs.contains(subject);
            if (isStorage && mount.responds() && matters) {
                used.put(new MountUse(subject, mount.point()), mount);
            }
        });
        for (GuestMove move : guests.moves()) {
            // The storages of a guest's disks are known even if its files could not be examined.
            Set<String> subjects = new TreeSet<>(guests.needs().getOrDefault(move.guest(), Set.of()));
            subjects.addAll(guests.starts().paths().getOrDefault(move.guest(), List.of()));
            for (String subject : subjects) {
                Mount mount = mounts.get(subject);
                if (mount != null && !mount.point().equals(Mount.ROOT)) {
                    used.put(new MountUse(move.guest(), mount.point()), mount);
                }
            }
        }
        return new MountPlan(
                List.copyOf(used.keySet()),
                used.values().stream()
                        .filter(mount -> !mount.isMountedAtBoot())
                        .map(Mount::point)
                        .distinct()
                        .toList(),
                mounts.values().stream()
                        .filter(Mount::outlivesServer)
                        .map(Mount::point)
                        .toList());
    }

    List<String> refusals(MaintenanceRequest request) {
        List<String> refusals = new ArrayList<>();
        for (String point : manual) {
            if (isRefused(point, request)) {
                String repair = Mount.encryptedDataset(point)
                        .map(dataset -> keyRepair(point, dataset))
                        .orElseGet(() -> mountRepair(point));
                refusals.add(describe(point) + "\n" + repair);
            }
        }
        return refusals;
    }

    private static String mountRepair(String point) {
        String field = point.replace(" ", "\\040");
        return String.join(
                "\n",
                "add it to /etc/fstab on the node, with the option nofail, and then run: systemctl daemon-reload",
                "  for a disk:       UUID=ITS_UUID %s auto nofail 0 2".formatted(field),
                "  for a bind mount: SOURCE_DIRECTORY %s none bind,nofail 0 0".formatted(field),
                "for a ZFS dataset, run this instead: zfs set canmount=on DATASET",
                "  if it is encrypted, its keylocation must be a file, and a service must load the key: " + LOAD_KEYS,
                "if your own script mounts it at boot, add --assume-mounted " + Shell.word(point),
                "if a guest's hookscript mounts it, add --assume-starts with the ID of that guest");
    }

    private static String keyRepair(String point, String dataset) {
        return String.join(
                "\n",
                "if the key is not in a file yet, and may be stored on the node, write it to a file that only root can read, and run: zfs set keylocation=file:///PATH "
                        + Shell.word(dataset),
                "enable a service that loads the stored keys at boot: " + LOAD_KEYS,
                "if you or your own script load the key after the boot, add --assume-mounted " + Shell.word(point),
                "if a guest's hookscript loads it, add --assume-starts with the ID of that guest");
    }

    List<String> warnings(MaintenanceRequest request) {
        List<String> warnings = new ArrayList<>();
        for (String point : manual) {
            if (!request.assumedMounts().contains(point) && !isRefused(point, request)) {
                warnings.add(
                        describe(point)
                                + "; after a reboot, the guests return first, and the run then waits until it is available again");
            }
        }
        for (String point : ownExports) {
            String directory = "/etc/systemd/system/nfs-server.service.d";
            String ordering =
                    "mkdir -p %1$s && printf '[Unit]\\nBefore=%%s\\n' \"$(systemd-escape --path --suffix=mount %2$s)\" >> %1$s/own-mounts.conf && systemctl daemon-reload"
                            .formatted(directory, Shell.word(point));
            warnings.add(
                    "the node mounts its own NFS export on %s, so its shutdown can hang for minutes if the NFS server stops first; to unmount it first, run on the node: %s"
                            .formatted(point, ordering));
        }
        return warnings;
    }

    private boolean isRefused(String point, MaintenanceRequest request) {
        return !request.assumedMounts().contains(point) && isNeededBeforeStart(point, request);
    }

    private boolean isNeededBeforeStart(String point, MaintenanceRequest request) {
        return uses.stream()
                .anyMatch(use -> use.point().equals(point) && use.isGuest() && !request.assumesStart(use.user()));
    }

    private String describe(String point) {
        String fault = Mount.encryptedDataset(point)
                .map("the key of the ZFS dataset %s is not configured to be loaded at boot"::formatted)
                .orElse(point + " is not configured to be mounted at boot");
        return "%s, but it is needed for %s".formatted(fault, MountUse.users(uses, point));
    }

    /** Returns the checkpoint with these mounts. No guest has to wait for a manual mount that none of them needs. */
    public Checkpoint record(Checkpoint state, MaintenanceRequest request) {
        List<String> late = manual.stream()
                .filter(point -> !isNeededBeforeStart(point, request))
                .toList();
        return state.with(CheckpointKey.MOUNTS, uses).with(CheckpointKey.LATE_MOUNTS, late);
    }
}
