package holdfast.checks.access;

import holdfast.access.Permissions.Effective;
import holdfast.access.Permissions.Held;
import holdfast.access.Principal;
import holdfast.access.UserConfig;
import holdfast.access.UserConfig.Grant;
import holdfast.proxmox.Guest;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Which guests somebody can delete or stop, and which of their backups he can delete, by what Proxmox VE's calls ask for (the
 * same in qemu-server 8.4.10 and 9.2.6, pve-container 5.3.5 and 6.1, pve-storage 8.3.8 and 9.1.7):
 *
 * <ul>
 *   <li>All guests of a node are stopped with {@code VM.PowerMgmt} on {@code /} (pve-manager API2/Nodes.pm, {@code stopall}).
 *   <li>Any guest is stopped through HA with {@code Sys.Console} on {@code /} (pve-ha-manager API2/HA/Resources.pm, {@code create}).
 *   <li>A guest is deleted with {@code VM.Allocate} on {@code /vms/ID} ({@code destroy_vm} in API2/Qemu.pm and API2/LXC.pm),
 *       and stopped with {@code VM.PowerMgmt} there ({@code vm_stop} in API2/Qemu.pm and API2/LXC/Status.pm).
 *   <li>A guest's backup is deleted with {@code VM.Backup} on {@code /vms/ID} and {@code Datastore.AllocateSpace} on {@code
 *       /storage/STORAGE} (API2/Storage/Content.pm, {@code delete}). {@code Datastore.Allocate} alone thins them out, and the
 *       newest always stays (Storage.pm, {@code prune_mark_backup_group}).
 *   <li>Proxmox Backup Server decides itself what the storage's user may delete there.
 * </ul>
 *
 * @param delete the guests that can be deleted
 * @param stop the guests that can be stopped
 * @param guests how many there are
 * @param withoutBackups those of the deleted ones whose backups can be deleted, too
 * @param storages where those backups lie
 * @param servers storages of Proxmox Backup Server where it asks for the same
 * @param pruned the storages on which the backups of all guests can be pruned, with the roles that allow it
 */
record GuestReach(
        Rights delete,
        Rights stop,
        int guests,
        SortedSet<Integer> withoutBackups,
        List<String> storages,
        List<String> servers,
        SortedMap<String, Set<Held>> pruned) {

    /** Where an entry is about all guests, and those to come. */
    static final Set<String> EVERYWHERE = Set.of("/", "/pool", "/vms");

    static final String PRUNE = "Datastore.Allocate";

    private static final String DELETE = "VM.Allocate";
    private static final String HA = "Sys.Console";

    /**
     * A privilege on guests.
     *
     * @param privilege its name
     * @param on those on which it is held
     * @param by the roles that give it
     * @param limits the roles that give it to the user of a token with privilege separation, which has no more than he; else the same
     */
    record Rights(String privilege, SortedSet<Integer> on, Set<Held> by, Set<Held> limits) {

        /**
         * Whether it is about the cluster and not about something in it: a right on the only guest is not, but deletion in a pool
         * that holds all guests is.
         */
        boolean isEverywhere(int guests) {
            return isEverywhere(by, guests) && isEverywhere(limits, guests);
        }

        private boolean isEverywhere(Set<Held> roles, int guests) {
            Set<String> places = new TreeSet<>();
            roles.forEach(held -> held.grants().forEach(grant -> places.add(grant.path())));
            return places.stream().anyMatch(EVERYWHERE::contains)
                    || (on.size() == guests
                            && (places.size() > 1
                                    || (privilege.equals(DELETE)
                                            && places.stream().anyMatch(path -> path.startsWith("/pool/")))));
        }

        List<Grant> grants() {
            return by.stream()
                    .flatMap(held -> held.grants().stream())
                    .distinct()
                    .toList();
        }
    }

    /** @param backupStorages the storages with backups, and their types */
    static GuestReach of(
            Access access, Principal subject, List<Guest> guests, SortedMap<String, String> backupStorages) {
        Optional<Principal> owner = owner(access, subject);
        Rights delete = rights(DELETE, owner);
        Rights stop = rights("VM.PowerMgmt", owner);
        SortedSet<Integer> backups = new TreeSet<>();
        for (Guest guest : guests) {
            Effective effective = access.permissions().at(subject, "/vms/" + guest.id());
            owner.map(user -> access.permissions().at(user, "/vms/" + guest.id()))
                    .ifPresent(limit -> {
                        give(access, delete.privilege(), limit, delete.limits());
                        give(access, stop.privilege(), limit, stop.limits());
                    });
            add(access, delete, guest, effective);
            add(access, stop, guest, effective);
            if (delete.on().contains(guest.id()) && effective.has("VM.Backup")) {
                backups.add(guest.id());
            }
        }
        Effective above = access.permissions().at(subject, "/");
        Rights stopAll = above.has(stop.privilege()) || !above.has(HA) ? stop : rights(HA, owner);
        if (above.has(stopAll.privilege())) {
            guests.forEach(guest -> add(access, stopAll, guest, above));
            owner.ifPresent(user ->
                    give(access, stopAll.privilege(), access.permissions().at(user, "/"), stopAll.limits()));
        }
        List<String> storages = new ArrayList<>();
        List<String> servers = new ArrayList<>();
        backupStorages.forEach((storage, type) -> {
            if (!backups.isEmpty()
                    && access.permissions().at(subject, "/storage/" + storage).has("Datastore.AllocateSpace")) {
                (type.equals("pbs") ? servers : storages).add(storage);
            }
        });
        return new GuestReach(
                delete,
                stopAll,
                guests.size(),
                storages.isEmpty() ? new TreeSet<>() : backups,
                storages,
                servers,
                pruned(access, subject, guests, backupStorages.keySet()));
    }

    /** A storage that comes with a pool is that pool's own, unless the pool holds all guests. */
    private static SortedMap<String, Set<Held>> pruned(
            Access access, Principal subject, List<Guest> guests, Set<String> storages) {
        SortedMap<String, Set<Held>> pruned = new TreeMap<>();
        for (String storage : storages) {
            Effective effective = access.permissions().at(subject, "/storage/" + storage);
            Set<Held> roles = new LinkedHashSet<>();
            if (effective.has(PRUNE)) {
                give(access, PRUNE, effective, roles);
            }
            roles.removeIf(held -> held.grants().stream()
                    .allMatch(grant -> access.config().pools().values().stream()
                            .anyMatch(pool -> pool.path().equals(grant.path())
                                    && !guests.stream()
                                            .allMatch(guest -> pool.guests().contains(guest.id())))));
            if (!roles.isEmpty()) {
                pruned.put(storage, roles);
            }
        }
        return pruned;
    }

    /** Whose rights limit those of a token; root's have no limit. */
    private static Optional<Principal> owner(Access access, Principal subject) {
        return subject.kind() == Principal.Kind.TOKEN
                ? access.config()
                        .token(subject.id())
                        .filter(token -> token.separated() && !token.user().equals(UserConfig.ROOT))
                        .map(token -> Principal.user(token.user()))
                : Optional.empty();
    }

    private static Rights rights(String privilege, Optional<Principal> owner) {
        Set<Held> by = new LinkedHashSet<>();
        return new Rights(privilege, new TreeSet<>(), by, owner.isPresent() ? new LinkedHashSet<>() : by);
    }

    private static void add(Access access, Rights rights, Guest guest, Effective effective) {
        if (effective.has(rights.privilege())) {
            rights.on().add(guest.id());
            give(access, rights.privilege(), effective, rights.by());
        }
    }

    /** The roles by which somebody has a privilege. */
    private static void give(Access access, String privilege, Effective effective, Set<Held> roles) {
        effective.roles().values().stream()
                .filter(held -> access.config()
                        .role(held.role())
                        .filter(role -> role.privileges().contains(privilege))
                        .isPresent())
                .forEach(roles::add);
    }
}
