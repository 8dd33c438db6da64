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
 * Whether the guests of the members that would be lost could run on the others, considering disks, bridges, devices, CPUs,
 * mounts, HA rules and free memory. Places the largest guest first, each on the member with the most free memory. If some do not fit that way, each goes where it fits most tightly.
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

    private static final MoveObstacle NO_MEMORY = new MoveObstacle.NoTarget(GuestNeed.MEMORY);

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
            if (!(member.getValue() instanceof Reading.Known<MemberLoad>(var load))) {
                // The error is already shown with the member.
                return unknown(from, member.getKey() + " did not report its running guests");
            }
            if (load.guests() instanceof Reading.Unknown<List<GuestConfig>>(var why)) {
                return unknown(from, member.getKey() + ": " + why);
            }
            for (GuestConfig guest : load.guests().orThrow()) {
                if (load.migration() instanceof Reading.Unknown<MigrationFacts>(var why)) {
                    return unknown(from, member.getKey() + ": " + why);
                }
                guests.put(guest, load.migration().orThrow());
            }
        }
        if (guests.isEmpty()) {
            return new Headroom(Decision.GO, List.of(), 0, 0, Map.of(), Map.of(), List.of(), List.of());
        }
        Map<String, MemberLoad> members = new TreeMap<>();
        List<String> unknownCapacity = new ArrayList<>();
        new TreeMap<>(others).forEach((name, reading) -> {
            if (excluded.containsKey(name)) {
                return;
            }
            if (reading instanceof Reading.Known<MemberLoad>(var load)
                    && Stream.of(load.memory(), load.placement(), load.guests(), load.migration())
                            .allMatch(part -> part.isKnown())) {
                members.put(name, load);
            } else {
                unknownCapacity.add(name);
            }
        });
        List<String> exclusions = new TreeMap<>(excluded)
                .entrySet().stream()
                        .map(member ->
                                "%s cannot accept guests: it is %s".formatted(member.getKey(), member.getValue()))
                        .toList();
        if (members.isEmpty() && unknownCapacity.isEmpty() && !exclusions.isEmpty()) {
            Map<String, MoveObstacle> stranded = new TreeMap<>();
            MoveObstacle obstacle = migration.isPresent()
                    ? new MoveObstacle.Stated(String.join(", ", exclusions))
                    : new MoveObstacle.NoTarget(GuestNeed.other("an available member"));
            guests.keySet().forEach(guest -> stranded.put(guest.id(), obstacle));
            return new Headroom(
                    Decision.NO_GO, List.copyOf(stranded.keySet()), 0, 0, Map.of(), stranded, exclusions, List.of());
        }
        if (members.isEmpty()) {
            return unknown(
                    from,
                    others.isEmpty()
                            ? "no other member responded"
                            : "the other members did not report their free capacity");
        }
        Comparator<TargetMember> tightest = Comparator.comparingLong(member -> member.free);
        Packing spread =
                packing(members, tightest.reversed(), migration, starts).place(guests);
        Packing packed = packing(members, tightest, migration, starts).place(guests);
        Headroom found = of(
                spread.stranded.keySet().equals(packed.stranded.keySet()) || spread.stranded.isEmpty()
                        ? spread
                        : packed,
                from,
                guests.keySet(),
                members.values().stream()
                        .mapToLong(load -> load.memory().orThrow())
                        .sum(),
                exclusions);
        // A member with unknown capacity may have the room that the others lack, or may be the one that HA chooses.
        return (found.decision() == Decision.NO_GO || migration.isPresent()) && !unknownCapacity.isEmpty()
                ? unknown(
                        from,
                        "%s did not report free capacity; on the remaining members: %s"
                                .formatted(String.join(", ", unknownCapacity), String.join("; ", found.reasons())))
                : found;
    }

    private static Packing packing(
            Map<String, MemberLoad> members,
            Comparator<TargetMember> preference,
            Optional<Migration> migration,
            Map<String, GuestStarts> starts) {
        GuestPlacement placement =
                members.values().iterator().next().placement().orThrow();
        return new Packing(
                placement,
                members.entrySet().stream()
                        .map(member -> new TargetMember(
                                member.getKey(),
                                member.getValue(),
                                placement,
                                migration,
                                starts.getOrDefault(member.getKey(), GuestStarts.NONE)))
                        .toList(),
                preference,
                migration);
    }

    private static Headroom of(
            Packing packing, String from, Set<GuestConfig> guests, long available, List<String> exclusions) {
        Map<String, MoveObstacle> stranded = packing.stranded;
        List<GuestConfig> movable = guests.stream()
                .filter(guest -> stranded.getOrDefault(guest.id(), NO_MEMORY).equals(NO_MEMORY))
                .toList();
        long needed = movable.stream().mapToLong(GuestConfig::memory).sum();
        long least = movable.stream().mapToLong(GuestConfig::leastMemory).sum();
        List<String> reasons = new ArrayList<>();
        String sum = "%s on %s %s %s, and the other members have %s free"
                .formatted(
                        Plural.count(movable.size(), "guest"),
                        from,
                        Plural.of(movable.size(), "needs", "need"),
                        gibibytes(needed),
                        gibibytes(available));
        Map<MoveObstacle, List<String>> byObstacle = new LinkedHashMap<>();
        stranded.forEach((guest, why) ->
                byObstacle.computeIfAbsent(why, key -> new ArrayList<>()).add(guest));
        byObstacle.forEach((why, ids) -> {
            String names = QuorumAssessment.listed(ids);
            if (why.equals(NO_MEMORY)) {
                reasons.add("%s: not enough memory for %s".formatted(sum, names));
            } else if (why instanceof MoveObstacle.NoTarget) {
                reasons.add("no other member has %s for %s".formatted(why.summary(), names));
            } else {
                reasons.add("%s cannot move: %s".formatted(names, why.text()));
            }
        });
        if (stranded.containsValue(NO_MEMORY) && least < needed) {
            reasons.add("with ballooning, the guests need at least %s".formatted(gibibytes(least)));
        }
        reasons.addAll(stranded.isEmpty() ? List.of(sum) : exclusions);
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
