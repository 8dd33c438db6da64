package holdfast.output.backup;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A summary of a configuration backup, without any file contents.
 *
 * @param node the node that was backed up
 * @param cluster the node's cluster; empty for a standalone node
 * @param made the creation time, according to the node's clock
 * @param proxmox the Proxmox VE version
 * @param clusterFiles the number of files in {@code /etc/pve}
 * @param hostFiles the number of the host's own files
 * @param members the cluster members, or the standalone node
 * @param users the number of Proxmox VE users
 * @param tokens the number of API tokens
 * @param guests the number of virtual machines and containers
 * @param storages the number of configured storages
 * @param faults the integrity problems; empty if the backup is complete and unmodified
 */
public record ConfigBackupSummary(
        String node,
        Optional<String> cluster,
        Instant made,
        Optional<String> proxmox,
        int clusterFiles,
        int hostFiles,
        List<String> members,
        int users,
        int tokens,
        int guests,
        int storages,
        List<String> faults) {

    public ConfigBackupSummary {
        members = List.copyOf(members);
        faults = List.copyOf(faults);
    }

    /** Returns a copy with an additional fault. */
    public ConfigBackupSummary with(String fault) {
        List<String> all = new ArrayList<>(faults);
        all.add(fault);
        return new ConfigBackupSummary(
                node, cluster, made, proxmox, clusterFiles, hostFiles, members, users, tokens, guests, storages, all);
    }

    public boolean isIntact() {
        return faults.isEmpty();
    }
}
