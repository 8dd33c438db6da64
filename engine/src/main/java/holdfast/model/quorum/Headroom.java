package holdfast.model.quorum;

import holdfast.base.text.Plural;
import holdfast.model.proxmox.GuestConfig;
import holdfast.model.proxmox.GuestPlacement;
import holdfast.model.proxmox.GuestStarts;
import holdfast.model.proxmox.InactiveStorages;
import holdfast.model.proxmox.MemberLoad;
import holdfast.model.proxmox.MigrationFacts;
import holdfast.model.proxmox.StartObstacle;
import holdfast.model.quorum.QuorumDecision.Decision;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Whether the guests of the members that would be lost could run on the others, considering disks, bridges, devices,
 * CPUs, mounts, HA rules and free memory.
 *
 * <p>The largest guest is placed first, each on the member with the most free memory. If some do not fit that way, each
 * goes where it fits most tightly. For example, pve2 has 10 GiB free and pve3 has 6 GiB, and the guests need 6, 5 and
 * 5 GiB. The first attempt puts 6 on pve2 and 5 on pve3, and has no room for the last guest. The second puts 6 on pve3
 * and both others on pve2.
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
        Map<String, MoveObstacle> stranded,
        List<String> reasons,
        List<String> steps) {

    private static final String FREE_GUESTS =
            "shut down or migrate these guests, or move their disks, then run the command without --guests";

    private static final MoveObstacle NO_MEMORY = new MoveObstacle.NoTarget(GuestNeed.MEMORY);

    private static final long GIB = 1L << 30;

    public Headroom {
        guests = List.copyOf(guests);
        targets = Map.copyOf(targets);
        stranded = Collections.unmodifiableMap(new LinkedHashMap<>(stranded));
        reasons = List.copyOf(reasons);
        steps = List.copyOf(steps);
    }

    /** Returns the steps needed to get a GO when guests are taken into account. */
    public List<String> next() {
        return switch (decision) {
            case GO -> List.of();
            case NO_GO -> Stream.concat(steps.stream(), Stream.of(FREE_GUESTS)).toList();
            case CANNOT_TELL -> List.of("check the guests manually, then run the command without --guests");
        };
    }

    /** Describes what may keep a guest from starting on the member on which it was placed. */
    public List<String> doubts(Map<String, GuestStarts> starts) {
        List<String> doubts = new ArrayList<>();
        InactiveStorages inactive = new InactiveStorages();
        new TreeMap<>(targets).forEach((guest, member) -> {
            for (StartObstacle obstacle :
                    starts.getOrDefault(member, GuestStarts.NONE).of(guest, StartObstacle.Mode.MIGRATION)) {
                if (obstacle.lacksStorage()) {
                    inactive.add(member, obstacle);
                } else {
                    doubts.add(obstacle.describe("start on " + member));
                }
            }
        });
        doubts.addAll(inactive.warnings());
        return doubts;
    }

    /**
     * Places the guests.
     *
     * @param lost the load of each member that would be lost, by name
     * @param others the load of each remaining member that is present
     * @param excluded the remaining members that accept no guests, each with the reason
     * @param migration present if the guests are about to be migrated
     * @param starts whether the guests can start on each remaining member, if that was queried
     */
    public static Headroom of(
            Map<String, Reading<MemberLoad>> lost,
            Map<String, Reading<MemberLoad>> others,
            Map<String, String> excluded,
            Optional<Migration> migration,
            Map<String, GuestStarts> starts) {
        String from = String.join(", ", new TreeMap<>(lost).keySet());
        Map<GuestConfig, MigrationFacts> guests = new LinkedHashMap<>();
        for (Map.Entry<String, Reading<MemberLoad>> member : new TreeMap<>(lost).entrySet()) {
            if (!(member.getValue() instanceof Reading.Known(var load))) {
                // The error is already shown with the member.
                return unknown(from, member.getKey() + " did not report its running guests");
            }
            if (load.guests() instanceof Reading.Unknown(var why)) {
                return unknown(from, member.getKey() + ": " + why);
            }
            for (GuestConfig guest : load.guests().orThrow()) {
                if (load.migration() instanceof Reading.Unknown(var why)) {
                    return unknown(from, member.getKey() + ": " + why);
                }
                guests.put(guest, load.migration().orThrow());
            }
        }
        if (guests.isEmpty()) {
            return new Headroom(Decision.GO, List.of(), 0, 0, Map.of(), Map.of(), List.of(), List.of());
        }
        Targets targets = Targets.of(others, excluded);
        if (targets.loads().isEmpty()) {
            if (targets.unknown().isEmpty() && !targets.exclusions().isEmpty()) {
                return allExcluded(guests.keySet(), targets.exclusions(), migration);
            }
            return unknown(
                    from,
                    others.isEmpty()
                            ? "no other member responded"
                            : "the other members did not report their free capacity");
        }
        Headroom found = summarize(place(guests, targets.loads(), migration, starts), from, guests.keySet(), targets);
        // A member with unknown capacity may have the room that the others lack, or may be the one that HA chooses.
        if (!targets.unknown().isEmpty() && (found.decision() == Decision.NO_GO || migration.isPresent())) {
            String why = "%s did not report free capacity; on the remaining members: %s"
                    .formatted(String.join(", ", targets.unknown()), String.join("; ", found.reasons()));
            return unknown(from, why);
        }
        return found;
    }

    /**
     * The remaining members.
     *
     * @param loads those that accept guests, by name
     * @param unknown those whose capacity is unknown
     * @param exclusions one sentence for each that accepts no guests
     */
    private record Targets(Map<String, MemberLoad> loads, List<String> unknown, List<String> exclusions) {

        static Targets of(Map<String, Reading<MemberLoad>> members, Map<String, String> excluded) {
            Map<String, Reading<MemberLoad>> accepting = new TreeMap<>(members);
            accepting.keySet().removeAll(excluded.keySet());
            Map<String, MemberLoad> loads = new TreeMap<>();
            List<String> unknown = new ArrayList<>();
            accepting.forEach((name, load) -> {
                if (load.matches(Targets::isComplete)) {
                    loads.put(name, load.orThrow());
                } else {
                    unknown.add(name);
                }
            });
            List<String> exclusions = new ArrayList<>();
            new TreeMap<>(excluded)
                    .forEach((name, why) -> exclusions.add("%s cannot accept guests: it is %s".formatted(name, why)));
            return new Targets(loads, unknown, exclusions);
        }

        private static boolean isComplete(MemberLoad load) {
            return load.memory().isKnown()
                    && load.placement().isKnown()
                    && load.guests().isKnown()
                    && load.migration().isKnown();
        }

        long freeMemory() {
            return loads.values().stream()
                    .mapToLong(load -> load.memory().orThrow())
                    .sum();
        }
    }

    private static Headroom allExcluded(
            Set<GuestConfig> guests, List<String> exclusions, Optional<Migration> migration) {
        MoveObstacle obstacle = migration.isPresent()
                ? new MoveObstacle.Stated(String.join(", ", exclusions))
                : new MoveObstacle.NoTarget(GuestNeed.other("an available member"));
        Map<String, MoveObstacle> stranded = new TreeMap<>();
        guests.forEach(guest -> stranded.put(guest.id(), obstacle));
        return new Headroom(
                Decision.NO_GO, List.copyOf(stranded.keySet()), 0, 0, Map.of(), stranded, exclusions, List.of());
    }

    /** Spreads the guests, unless that leaves some over and a tight packing has another result. */
    private static Packing place(
            Map<GuestConfig, MigrationFacts> guests,
            Map<String, MemberLoad> members,
            Optional<Migration> migration,
            Map<String, GuestStarts> starts) {
        Comparator<TargetMember> leastFree = Comparator.comparingLong(member -> member.free);
        Packing spread =
                packing(members, leastFree.reversed(), migration, starts).place(guests);
        Packing tight = packing(members, leastFree, migration, starts).place(guests);
        return spread.stranded.isEmpty() || spread.stranded.keySet().equals(tight.stranded.keySet()) ? spread : tight;
    }

    private static Packing packing(
            Map<String, MemberLoad> members,
            Comparator<TargetMember> preference,
            Optional<Migration> migration,
            Map<String, GuestStarts> starts) {
        GuestPlacement placement =
                members.values().iterator().next().placement().orThrow();
        List<TargetMember> targets = new ArrayList<>();
        members.forEach((name, load) -> targets.add(
                new TargetMember(name, load, placement, migration, starts.getOrDefault(name, GuestStarts.NONE))));
        return new Packing(placement, targets, preference, migration);
    }

    private static Headroom summarize(Packing packing, String from, Set<GuestConfig> guests, Targets targets) {
        long available = targets.freeMemory();
        Map<String, MoveObstacle> stranded = packing.stranded;
        List<GuestConfig> movable = guests.stream()
                .filter(guest -> !stranded.containsKey(guest.id()) || NO_MEMORY.equals(stranded.get(guest.id())))
                .toList();
        long needed = movable.stream().mapToLong(GuestConfig::memory).sum();
        long neededWithBallooning =
                movable.stream().mapToLong(GuestConfig::leastMemory).sum();
        List<String> reasons = new ArrayList<>();
        String memoryTotals = "%s on %s %s %s, and the other members have %s free"
                .formatted(
                        Plural.count(movable.size(), "guest"),
                        from,
                        Plural.of(movable.size(), "needs", "need"),
                        gibibytes(needed),
                        gibibytes(available));
        Map<MoveObstacle, List<String>> byObstacle = new LinkedHashMap<>();
        stranded.forEach((guest, why) ->
                byObstacle.computeIfAbsent(why, _ -> new ArrayList<>()).add(guest));
        byObstacle.forEach(
                (obstacle, ids) -> reasons.add(describe(obstacle, QuorumAssessment.listed(ids), memoryTotals)));
        if (stranded.containsValue(NO_MEMORY) && neededWithBallooning < needed) {
            reasons.add("with ballooning, the guests need at least %s".formatted(gibibytes(neededWithBallooning)));
        }
        reasons.addAll(stranded.isEmpty() ? List.of(memoryTotals) : targets.exclusions());
        return new Headroom(
                stranded.isEmpty() ? Decision.GO : Decision.NO_GO,
                guests.stream().map(GuestConfig::id).sorted().toList(),
                needed,
                available,
                packing.targets,
                stranded,
                reasons,
                guests.stream()
                        .flatMap(guest -> steps(guest, stranded).stream())
                        .toList());
    }

    private static String describe(MoveObstacle obstacle, String guests, String memoryTotals) {
        if (obstacle.equals(NO_MEMORY)) {
            return "%s: not enough memory for %s".formatted(memoryTotals, guests);
        }
        return obstacle instanceof MoveObstacle.NoTarget
                ? "no other member has %s for %s".formatted(obstacle.summary(), guests)
                : "%s cannot move: %s".formatted(guests, obstacle.text());
    }

    private static List<String> steps(GuestConfig guest, Map<String, MoveObstacle> stranded) {
        MoveObstacle obstacle = stranded.get(guest.id());
        List<GuestNeed> lacking = obstacle == null ? List.of() : obstacle.lacking();
        List<String> steps = new ArrayList<>();
        guest.images().forEach((drive, storage) -> {
            if (lacking.contains(GuestNeed.imageIn(storage))) {
                steps.add(
                        "eject the ISO image on the node that hosts %s: %s".formatted(guest.id(), guest.eject(drive)));
            }
        });
        if (lacking.contains(GuestNeed.REPLICA)) {
            steps.add("check the replication jobs on the node that hosts %s: pvesr status".formatted(guest.id()));
        }
        return steps;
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

    /** Formats a size in GiB, without decimals from 10 GiB. */
    public static String gibibytes(long bytes) {
        if (bytes > 0 && bytes < GIB / 10) {
            return "%d MiB".formatted(Math.ceilDiv(bytes, 1 << 20));
        }
        return bytes >= 10 * GIB
                ? "%d GiB".formatted(Math.round((double) bytes / GIB))
                : String.format(Locale.ROOT, "%.1f GiB", (double) bytes / GIB);
    }
}
