package holdfast.model.quorum;

import holdfast.model.proxmox.GuestConfig;
import holdfast.model.proxmox.GuestPlacement;
import holdfast.model.proxmox.MigrationPrecondition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a placement must also consider if the guests are about to be migrated.
 *
 * @param preconditions of each running guest that Proxmox VE has evaluated
 * @param storages the active storages of each member, with the bytes that copied disks may take
 * @param copiesDisks whether VMs may move with local disks that are not replicated
 * @param withoutReturn the members from which no guest could migrate back, which are the last choice
 */
public record Migration(
        Map<String, MigrationPrecondition> preconditions,
        Map<String, Map<String, Long>> storages,
        boolean copiesDisks,
        Set<String> withoutReturn) {

    /** Returns the disks that a migration to the member would copy. */
    public List<MigrationPrecondition.Disk> copied(GuestConfig guest, String member, GuestPlacement placement) {
        return precondition(guest).stream()
                .flatMap(precondition -> precondition.disks().stream())
                .filter(disk -> !placement.replicates(member, guest, disk.storage()))
                .toList();
    }

    Optional<MigrationPrecondition> precondition(GuestConfig guest) {
        return Optional.ofNullable(preconditions.get(guest.id()));
    }
}
