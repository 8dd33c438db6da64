package holdfast.model.quorum;

import holdfast.model.proxmox.GuestConfig;
import holdfast.model.proxmox.GuestPlacement;
import holdfast.model.proxmox.GuestStarts;
import holdfast.model.proxmox.MemberLoad;
import holdfast.model.proxmox.MigrationFacts;
import holdfast.model.proxmox.MigrationPrecondition.Disk;
import holdfast.model.proxmox.StartObstacle;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** A member's remaining capacity while guests are placed on it. */
final class TargetMember {

    final String name;
    final Set<String> guests = new HashSet<>();
    long free;

    private final Set<String> interfaces;
    private final MigrationFacts facts;
    private final GuestPlacement placement;
    private final Optional<Migration> migration;
    private final GuestStarts starts;
    private final Map<String, Long> space = new HashMap<>();

    /** Requires a load of which everything is known. */
    TargetMember(
            String name, MemberLoad load, GuestPlacement placement, Optional<Migration> migration, GuestStarts starts) {
        this.name = name;
        this.free = load.memory().orThrow();
        this.interfaces = load.interfaces();
        this.facts = load.migration().orThrow();
        this.placement = placement;
        this.migration = migration;
        this.starts = starts;
        load.guests().orThrow().forEach(guest -> guests.add(guest.id()));
        migration.ifPresent(known -> space.putAll(known.storages().getOrDefault(name, Map.of())));
    }

    void take(GuestConfig guest) {
        free -= guest.memory();
        guests.add(guest.id());
        copied(guest).forEach(disk -> space.merge(disk.storage(), -disk.bytes(), Long::sum));
    }

    private List<Disk> copied(GuestConfig guest) {
        return migration.map(known -> known.copied(guest, name, placement)).orElse(List.of());
    }

    boolean preventsReturn() {
        return migration.filter(known -> known.withoutReturn().contains(name)).isPresent();
    }

    /** Whether anything that the guest needs may be missing here. */
    boolean mayNotStart(GuestConfig guest) {
        return !starts.of(guest.id(), StartObstacle.Mode.MIGRATION).isEmpty();
    }

    /**
     * Returns a requirement of the guest, other than memory and HA's rules, that the member does not meet.
     *
     * @param source the facts of the member that runs the guest
     */
    Optional<GuestNeed> lack(GuestConfig guest, MigrationFacts source) {
        Map<GuestNeed, Boolean> wants = new LinkedHashMap<>();
        Map<String, Long> copies = copied(guest).stream()
                .collect(Collectors.groupingBy(Disk::storage, Collectors.summingLong(Disk::bytes)));
        boolean mayCopy = migration.filter(Migration::copiesDisks).isPresent();
        Set<String> storages = new TreeSet<>(guest.storages());
        storages.addAll(copies.keySet());
        storages.forEach(storage -> wants.put(
                storage.startsWith("/") ? GuestNeed.other(storage) : GuestNeed.disksIn(storage),
                copies.containsKey(storage)
                        ? mayCopy && placement.followsReplication(name, guest)
                        : placement.shares(name, storage) || placement.replicates(name, guest, storage)));
        wants.put(
                GuestNeed.REPLICA,
                storages.stream()
                        .allMatch(storage -> copies.containsKey(storage) || placement.reaches(name, guest, storage)));
        guest.images()
                .values()
                .forEach(storage -> wants.put(GuestNeed.imageIn(storage), placement.shares(name, storage)));
        new TreeSet<>(guest.bridges())
                .forEach(bridge -> wants.put(GuestNeed.other("the bridge " + bridge), interfaces.contains(bridge)));
        new TreeSet<>(guest.devices()).forEach(device -> wants.put(GuestNeed.other("the device " + device), false));
        new TreeSet<>(guest.mappings())
                .forEach(mapping ->
                        wants.put(GuestNeed.other("the mapping " + mapping), placement.hasMapping(name, mapping)));
        wants.put(GuestNeed.other("the same CPU (cpu: host)"), !source.needsOtherCpu(guest.id(), facts));
        source.missingMounts(guest.id(), facts).forEach(path -> wants.put(GuestNeed.other("the mount " + path), false));
        migration.ifPresent(known -> {
            storages.addAll(guest.images().values());
            storages.forEach(
                    storage -> wants.put(GuestNeed.other("the active storage " + storage), space.containsKey(storage)));
            copied(guest)
                    .forEach(disk -> wants.put(
                            GuestNeed.other("a replica of %s, which has a snapshot or is a linked clone"
                                    .formatted(disk.volume())),
                            disk.copyable()));
            copies.forEach((storage, bytes) -> wants.put(
                    GuestNeed.other("space in %s, of which 20 %% must stay free".formatted(storage)),
                    bytes <= space.getOrDefault(storage, 0L)));
            known.precondition(guest)
                    .map(precondition -> precondition.lacking().get(name))
                    .ifPresent(lack -> wants.put(GuestNeed.other(lack), false));
        });
        starts.againstMigration(guest.id()).ifPresent(obstacle -> wants.put(GuestNeed.against(obstacle), false));
        return wants.entrySet().stream()
                .filter(want -> !want.getValue())
                .map(Map.Entry::getKey)
                .findFirst();
    }
}
