package holdfast.quorum;

import holdfast.probe.Reading;
import holdfast.proxmox.GuestConfig;
import holdfast.proxmox.GuestPlacement;
import holdfast.proxmox.MemberLoad;
import holdfast.quorum.QuorumDecision.Decision;
import holdfast.text.Plural;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Whether the guests of the members that would be lost could run on the others, considering disks, bridges, devices, HA
 * rules and free memory. Places the largest guest first, each on the member with the most free memory. If some do not fit that way, each goes where it fits most tightly.
 *
 * @param decision NO-GO if at least one guest could not start elsewhere
 * @param guests the guests now running on those members
 * @param needed their maximum memory in bytes, excluding guests that cannot move for another reason
 * @param available the free memory of the other members, in bytes
 * @param targets the member for each guest that can be placed
 * @param stranded the guests that cannot be placed, each with the obstacle
 * @param reasons one sentence per kind of obstacle, or the memory totals if all fit; empty without guests
 * @param steps how to remove an obstacle without shutting down a guest
 */
public record Headroom(
        Decision decision,
        List<String> guests,
        long needed,
        long available,
        Map<String, String> targets,
        Map<String, String> stranded,
        List<String> reasons,
        List<String> steps) {

    /** Returns the steps needed to get a GO when guests are taken into account. */
    public List<String> next() {
        return switch (decision) {
            case GO -> List.of();
            case NO_GO ->
                Stream.concat(
                                steps.stream(),
                                Stream.of(
                                        "shut down or migrate these guests, or move their disks, then run the command without --guests"))
                        .toList();
            case CANNOT_TELL -> List.of("check the guests manually, then run the command without --guests");
        };
    }

    private static final String MEMORY = "memory";
    private static final String REPLICA = "an up-to-date replica";
    private static final long GIB = 1L << 30;

    public Headroom {
        guests = List.copyOf(guests);
        targets = Map.copyOf(targets);
        stranded = java.util.Collections.unmodifiableMap(new LinkedHashMap<>(stranded));
        reasons = List.copyOf(reasons);
        steps = List.copyOf(steps);
    }

    /**
     * Places the guests.
     *
     * @param lost the load of each member that would be lost, by name
     * @param others the load of each remaining member that is present
     * @param excluded the remaining members that accept no guests, each with the reason
     */
    public static Headroom of(
            Map<String, Reading<MemberLoad>> lost,
            Map<String, Reading<MemberLoad>> others,
            Map<String, String> excluded) {
        String from = String.join(", ", new TreeMap<>(lost).keySet());
        List<GuestConfig> guests = new ArrayList<>();
        for (Map.Entry<String, Reading<MemberLoad>> member : new TreeMap<>(lost).entrySet()) {
            if (member.getValue() instanceof Reading.Unknown<MemberLoad>) {
                // The error is already shown with the member.
                return unknown(from, member.getKey() + " did not report its running guests");
            }
            switch (member.getValue().then(MemberLoad::guests)) {
                case Reading.Unknown<List<GuestConfig>>(var why) -> {
                    return unknown(from, member.getKey() + ": " + why);
                }
                case Reading.Known<List<GuestConfig>>(var known) -> guests.addAll(known);
            }
        }
        if (guests.isEmpty()) {
            return new Headroom(Decision.GO, List.of(), 0, 0, Map.of(), Map.of(), List.of(), List.of());
        }
        Map<String, Capacity> rooms = new TreeMap<>();
        List<String> unknownCapacity = new ArrayList<>();
        Optional<GuestPlacement> placement = Optional.empty();
        for (Map.Entry<String, Reading<MemberLoad>> member : new TreeMap<>(others).entrySet()) {
            if (excluded.containsKey(member.getKey())) {
                continue;
            }
            if (member.getValue() instanceof Reading.Known<MemberLoad>(var load)
                    && load.memory() instanceof Reading.Known<Long>(var free)
                    && load.placement() instanceof Reading.Known<GuestPlacement>(var rules)
                    && load.guests() instanceof Reading.Known<List<GuestConfig>>(var running)) {
                placement = placement.or(() -> Optional.of(rules));
                rooms.put(
                        member.getKey(),
                        new Capacity(
                                member.getKey(),
                                load,
                                free,
                                new HashSet<>(
                                        running.stream().map(GuestConfig::id).toList())));
            } else {
                unknownCapacity.add(member.getKey());
            }
        }
        List<String> exclusions = new TreeMap<>(excluded)
                .entrySet().stream()
                        .map(member ->
                                "%s cannot accept guests: it is %s".formatted(member.getKey(), member.getValue()))
                        .toList();
        if (placement.isEmpty() && unknownCapacity.isEmpty() && !exclusions.isEmpty()) {
            Map<String, String> stranded = new TreeMap<>();
            guests.forEach(guest -> stranded.put(guest.id(), "an available member"));
            return new Headroom(
                    Decision.NO_GO, List.copyOf(stranded.keySet()), 0, 0, Map.of(), stranded, exclusions, List.of());
        }
        if (placement.isEmpty()) {
            return unknown(
                    from,
                    others.isEmpty()
                            ? "no other member responded"
                            : "the other members did not report their free capacity");
        }
        Comparator<Capacity> tightest = Comparator.comparingLong(room -> room.free);
        Map<String, Capacity> copies = new TreeMap<>();
        rooms.forEach(
                (name, room) -> copies.put(name, new Capacity(name, room.load, room.free, new HashSet<>(room.guests))));
        Headroom spread = new Packing(placement.get(), copies, tightest.reversed()).place(from, guests, exclusions);
        Headroom packed = new Packing(placement.get(), rooms, tightest).place(from, guests, exclusions);
        Headroom found = spread.stranded().keySet().equals(packed.stranded().keySet())
                        || spread.stranded().isEmpty()
                ? spread
                : packed;
        // A member with unknown capacity may have the room that the others lack.
        return found.decision() == Decision.NO_GO && !unknownCapacity.isEmpty()
                ? unknown(
                        from,
                        "%s did not report free capacity; on the remaining members: %s"
                                .formatted(String.join(", ", unknownCapacity), String.join("; ", found.reasons())))
                : found;
    }

    private static Headroom unknown(String from, String why) {
        return new Headroom(
                Decision.CANNOT_TELL,
                List.of(),
                0,
                0,
                Map.of(),
                Map.of(),
                List.of("could not determine whether the guests on %s can run elsewhere: %s".formatted(from, why)),
                List.of());
    }

    /** A member's remaining capacity while guests are placed on it. */
    private static final class Capacity {
        private final String name;
        private final MemberLoad load;
        private final Set<String> guests;
        private long free;

        Capacity(String name, MemberLoad load, long free, Set<String> guests) {
            this.name = name;
            this.load = load;
            this.free = free;
            this.guests = guests;
        }
    }

    private record Packing(GuestPlacement placement, Map<String, Capacity> rooms, Comparator<Capacity> preference) {

        Headroom place(String from, List<GuestConfig> guests, List<String> exclusions) {
            long available =
                    rooms.values().stream().mapToLong(room -> room.free).sum();
            String free = gibibytes(available);
            Map<String, String> stranded = new LinkedHashMap<>();
            Map<String, String> targets = new TreeMap<>();
            Set<String> steps = new LinkedHashSet<>();
            long needed = 0;
            long least = 0;
            int movable = 0;
            for (GuestConfig guest : guests.stream()
                    .sorted(Comparator.comparingLong(GuestConfig::memory)
                            .reversed()
                            .thenComparing(GuestConfig::id))
                    .toList()) {
                Set<String> lacking = new LinkedHashSet<>();
                List<Capacity> possible = new ArrayList<>();
                rooms.forEach((node, room) -> {
                    Optional<String> obstacle = obstacle(guest, node, room);
                    obstacle.ifPresentOrElse(lacking::add, () -> possible.add(room));
                });
                if (possible.isEmpty()) {
                    stranded.put(guest.id(), String.join(" or ", lacking));
                    steps.addAll(steps(guest, lacking));
                    continue;
                }
                movable++;
                needed += guest.memory();
                least += guest.leastMemory();
                possible.stream()
                        .filter(room -> room.free >= guest.memory())
                        .min(preference)
                        .ifPresentOrElse(
                                room -> {
                                    room.free -= guest.memory();
                                    room.guests.add(guest.id());
                                    targets.put(guest.id(), room.name);
                                },
                                () -> stranded.put(guest.id(), MEMORY));
            }
            List<String> reasons = new ArrayList<>();
            String sum = "%s on %s %s %s, and the other members have %s free"
                    .formatted(
                            Plural.count(movable, "guest"),
                            from,
                            Plural.of(movable, "needs", "need"),
                            gibibytes(needed),
                            free);
            Map<String, List<String>> byObstacle = new LinkedHashMap<>();
            stranded.forEach((guest, why) ->
                    byObstacle.computeIfAbsent(why, key -> new ArrayList<>()).add(guest));
            byObstacle.forEach((why, ids) -> {
                String names = QuorumAssessment.listed(ids);
                reasons.add(
                        why.equals(MEMORY)
                                ? "%s: not enough memory for %s".formatted(sum, names)
                                : "no other member has %s for %s".formatted(why, names));
            });
            if (stranded.containsValue(MEMORY) && least < needed) {
                reasons.add("with ballooning, the guests need at least %s".formatted(gibibytes(least)));
            }
            if (stranded.isEmpty()) {
                reasons.add(sum);
            } else {
                reasons.addAll(exclusions);
            }
            return new Headroom(
                    stranded.isEmpty() ? Decision.GO : Decision.NO_GO,
                    guests.stream().map(GuestConfig::id).sorted().toList(),
                    needed,
                    available,
                    targets,
                    stranded,
                    reasons,
                    List.copyOf(steps));
        }

        private static List<String> steps(GuestConfig guest, Set<String> lacking) {
            List<String> steps = new ArrayList<>();
            guest.images().forEach((drive, storage) -> {
                if (lacking.contains(image(storage))) {
                    steps.add("eject the ISO image on the node that hosts %s: %s"
                            .formatted(guest.id(), guest.eject(drive)));
                }
            });
            if (lacking.contains(REPLICA)) {
                steps.add("check the replication jobs on the node that hosts %s: pvesr status".formatted(guest.id()));
            }
            return steps;
        }

        private static String image(String storage) {
            return "the ISO image in " + storage;
        }

        /** Returns a requirement of the guest, other than memory, that the member does not meet. */
        private Optional<String> obstacle(GuestConfig guest, String node, Capacity room) {
            Map<String, Boolean> wants = new LinkedHashMap<>();
            new java.util.TreeSet<>(guest.storages())
                    .forEach(storage -> wants.put(
                            storage.startsWith("/") ? storage : "the disks in " + storage,
                            placement.shares(node, storage) || placement.replicates(node, guest, storage)));
            wants.put(REPLICA, guest.storages().stream().allMatch(storage -> placement.reaches(node, guest, storage)));
            guest.images().values().forEach(storage -> wants.put(image(storage), placement.shares(node, storage)));
            new java.util.TreeSet<>(guest.bridges())
                    .forEach(bridge -> wants.put(
                            "the bridge " + bridge, room.load.interfaces().contains(bridge)));
            new java.util.TreeSet<>(guest.devices()).forEach(device -> wants.put("the device " + device, false));
            new java.util.TreeSet<>(guest.mappings())
                    .forEach(mapping -> wants.put("the mapping " + mapping, placement.hasMapping(node, mapping)));
            wants.put(
                    "a placement that the HA rules allow",
                    placement.allows(node, guest.id()) && meetsAffinity(guest, room));
            return wants.entrySet().stream()
                    .filter(want -> !want.getValue())
                    .map(Map.Entry::getKey)
                    .findFirst();
        }

        /** Whether the HA resource affinity rules allow the guest to run with the member's guests. */
        private boolean meetsAffinity(GuestConfig guest, Capacity room) {
            return placement.resourceAffinities().stream()
                    .filter(bond -> bond.resources().contains(guest.id()))
                    .allMatch(bond -> bond.together()
                            ? rooms.values().stream()
                                    .filter(other -> other != room)
                                    .noneMatch(other -> other.guests.stream().anyMatch(bond.resources()::contains))
                            : room.guests.stream().noneMatch(bond.resources()::contains));
        }
    }

    /** Formats a size in GiB, without decimals from 10 GiB. */
    private static String gibibytes(long bytes) {
        return bytes >= 10 * GIB
                ? "%d GiB".formatted(Math.round((double) bytes / GIB))
                : String.format(Locale.ROOT, "%.1f GiB", (double) bytes / GIB);
    }
}
