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
    Optional<GuestNeed> unmetNeed(GuestConfig guest, MigrationFacts source) {
        Map<String, Long> copiedBytes = copied(guest).stream()
                .collect(Collectors.groupingBy(Disk::storage, Collectors.summingLong(Disk::bytes)));
        Set<String> storages = new TreeSet<>(guest.storages());
        storages.addAll(copiedBytes.keySet());
        // Whether each need is met. The first that is not gets reported.
        Map<GuestNeed, Boolean> needs = new LinkedHashMap<>();
        addStorageNeeds(needs, guest, storages, copiedBytes.keySet());
        addHostNeeds(needs, guest, source);
        if (migration.isPresent()) {
            addMigrationNeeds(needs, guest, storages, copiedBytes);
        }
        starts.againstMigration(guest.id()).ifPresent(obstacle -> needs.put(GuestNeed.against(obstacle), false));
        return needs.entrySet().stream()
                .filter(need -> !need.getValue())
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private void addStorageNeeds(
            Map<GuestNeed, Boolean> needs, GuestConfig guest, Set<String> storages, Set<String> copied) {
        boolean mayCopy = migration.filter(Migration::copiesDisks).isPresent();
        for (String storage : storages) {
            boolean getsDisks = copied.contains(storage)
                    ? mayCopy && placement.followsReplication(name, guest)
                    : placement.shares(name, storage) || placement.replicates(name, guest, storage);
            needs.put(storage.startsWith("/") ? GuestNeed.other(storage) : GuestNeed.disksIn(storage), getsDisks);
        }
        boolean isUpToDate = storages.stream()
                .allMatch(storage -> copied.contains(storage) || placement.reaches(name, guest, storage));
        needs.put(GuestNeed.REPLICA, isUpToDate);
        for (String storage : guest.images().values()) {
            needs.put(GuestNeed.imageIn(storage), placement.shares(name, storage));
        }
    }

    private void addHostNeeds(Map<GuestNeed, Boolean> needs, GuestConfig guest, MigrationFacts source) {
        for (String bridge : new TreeSet<>(guest.bridges())) {
            needs.put(GuestNeed.other("the bridge " + bridge), interfaces.contains(bridge));
        }
        for (String device : new TreeSet<>(guest.devices())) {
            needs.put(GuestNeed.other("the device " + device), false);
        }
        for (String mapping : new TreeSet<>(guest.mappings())) {
            needs.put(GuestNeed.other("the mapping " + mapping), placement.hasMapping(name, mapping));
        }
        needs.put(GuestNeed.other("the same CPU (cpu: host)"), !source.needsOtherCpu(guest.id(), facts));
        source.missingMounts(guest.id(), facts).forEach(path -> needs.put(GuestNeed.other("the mount " + path), false));
    }

    private void addMigrationNeeds(
            Map<GuestNeed, Boolean> needs, GuestConfig guest, Set<String> storages, Map<String, Long> copiedBytes) {
        Set<String> used = new TreeSet<>(storages);
        used.addAll(guest.images().values());
        for (String storage : used) {
            needs.put(GuestNeed.other("the active storage " + storage), space.containsKey(storage));
        }
        for (Disk disk : copied(guest)) {
            String replica = "a replica of %s, which has a snapshot or is a linked clone".formatted(disk.volume());
            needs.put(GuestNeed.other(replica), disk.copyable());
        }
        copiedBytes.forEach((storage, bytes) -> {
            String room = "space in %s, of which 20 %% must stay free".formatted(storage);
            needs.put(GuestNeed.other(room), bytes <= space.getOrDefault(storage, 0L));
        });
        migration
                .flatMap(known -> known.precondition(guest))
                .map(precondition -> precondition.lacking().get(name))
                .ifPresent(lack -> needs.put(GuestNeed.other(lack), false));
    }
}
