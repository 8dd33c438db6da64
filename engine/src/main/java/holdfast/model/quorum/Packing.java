package holdfast.model.quorum;

import holdfast.model.proxmox.GuestConfig;
import holdfast.model.proxmox.GuestPlacement;
import holdfast.model.proxmox.MigrationFacts;
import holdfast.model.proxmox.MigrationPrecondition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * One attempt to place guests on the remaining members, HA's guests first, and then the largest. Each guest ends up in
 * either {@link #targets} or {@link #stranded}.
 *
 * <p>For example, pve2 has 10 GiB free and pve3 has 6 GiB, and a guest of 8 GiB is to be migrated. If holdfast chooses
 * the target, the guest goes to pve2. If HA manages the guest, it is stranded, because HA may choose pve3.
 */
final class Packing {

    /** The member for each guest that was placed. */
    final Map<String, String> targets = new TreeMap<>();

    /** The guests that were not placed. */
    final Map<String, MoveObstacle> stranded = new LinkedHashMap<>();

    private final GuestPlacement placement;
    private final List<TargetMember> members;
    private final Comparator<TargetMember> preference;
    private final Optional<Migration> migration;
    private final Map<String, OlderSchedulerLoad> olderSchedulerLoads = new TreeMap<>();

    /** A member's load if HA counts only its own guests, as pve-ha-manager did before 5.1.2. */
    private static final class OlderSchedulerLoad {
        long guests;
        long free;

        OlderSchedulerLoad(long guests, long free) {
            this.guests = guests;
            this.free = free;
        }
    }

    Packing(
            GuestPlacement placement,
            List<TargetMember> members,
            Comparator<TargetMember> preference,
            Optional<Migration> migration) {
        this.placement = placement;
        this.members = members;
        this.preference = preference;
        this.migration = migration;
        for (TargetMember member : members) {
            long managed =
                    member.guests.stream().filter(placement.managed()::contains).count();
            olderSchedulerLoads.put(member.name, new OlderSchedulerLoad(managed, member.free));
        }
    }

    /**
     * Places the guests.
     *
     * @param guests each with the facts of the member that runs it
     */
    Packing place(Map<GuestConfig, MigrationFacts> guests) {
        Comparator<GuestConfig> byId = Comparator.comparing(GuestConfig::id);
        Comparator<GuestConfig> largestFirst =
                Comparator.comparingLong(GuestConfig::memory).reversed().thenComparing(byId);
        guests.entrySet().stream()
                .filter(guest -> isMovedByHa(guest.getKey()))
                .sorted(Map.Entry.comparingByKey(byId))
                .forEach(guest -> place(guest.getKey(), guest.getValue()));
        // The other guests get only the memory that is left with either version of HA's scheduler.
        for (TargetMember member : members) {
            member.free = leastFree(member);
        }
        guests.entrySet().stream()
                .filter(guest -> !isMovedByHa(guest.getKey()))
                .sorted(Map.Entry.comparingByKey(largestFirst))
                .forEach(guest -> place(guest.getKey(), guest.getValue()));
        return this;
    }

    private void place(GuestConfig guest, MigrationFacts source) {
        Optional<String> failedPrecondition =
                migration.flatMap(known -> known.precondition(guest)).flatMap(MigrationPrecondition::obstacle);
        if (failedPrecondition.isPresent()) {
            strand(guest, new MoveObstacle.Stated(failedPrecondition.get()));
        } else if (isMovedByHa(guest)) {
            placeAsHa(guest, source);
        } else {
            placeOnBestMember(guest, source);
        }
    }

    private long leastFree(TargetMember member) {
        return Math.min(member.free, olderSchedulerLoad(member).free);
    }

    private OlderSchedulerLoad olderSchedulerLoad(TargetMember member) {
        return Objects.requireNonNull(olderSchedulerLoads.get(member.name));
    }

    private boolean isMovedByHa(GuestConfig guest) {
        return migration.isPresent() && placement.managed().contains(guest.id());
    }

    /** Chooses among the members that meet all of the guest's needs. */
    private void placeOnBestMember(GuestConfig guest, MigrationFacts source) {
        List<TargetMember> suitable = new ArrayList<>();
        Set<GuestNeed> unmet = new LinkedHashSet<>();
        for (TargetMember member : members) {
            Optional<GuestNeed> need = member.unmetNeed(guest, source);
            if (need.isPresent()) {
                unmet.add(need.get());
            } else if (rulesAllow(guest, member)) {
                suitable.add(member);
            } else {
                unmet.add(placementByRules(guest));
            }
        }
        if (suitable.isEmpty()) {
            strand(guest, new MoveObstacle.NoTarget(List.copyOf(unmet)));
            return;
        }

        Comparator<TargetMember> bestFirst = Comparator.comparing((TargetMember member) -> member.mayNotStart(guest))
                .thenComparing(TargetMember::preventsReturn)
                .thenComparing(preference);
        Optional<TargetMember> target = suitable.stream()
                .filter(member -> member.free >= guest.memory())
                .min(bestFirst);
        if (target.isPresent()) {
            assign(guest, target.get());
        } else {
            strand(guest, new MoveObstacle.NoTarget(GuestNeed.MEMORY));
        }
    }

    /**
     * HA considers only its rules and the members' load (pve-ha-manager, Manager.pm), so every member that it may choose
     * must be able to take the guest. The guest is then counted where the default scheduler would put it.
     */
    private void placeAsHa(GuestConfig guest, MigrationFacts source) {
        List<String> names = members.stream().map(member -> member.name).toList();
        List<String> preferredNames = placement.choices(names, guest.id());
        List<TargetMember> preferred = members.stream()
                .filter(member -> preferredNames.contains(member.name))
                .toList();
        List<TargetMember> candidates =
                preferred.stream().filter(member -> rulesAllow(guest, member)).toList();
        if (candidates.isEmpty()) {
            strand(guest, obstacleOfRules(guest, source, preferred));
            return;
        }
        for (TargetMember member : candidates) {
            Optional<GuestNeed> need = unmetNeedOrMemory(member, guest, source);
            if (need.isPresent()) {
                strand(guest, new MoveObstacle.HaChoice(member.name, need.get()));
                return;
            }
        }
        countForOlderScheduler(guest, candidates);
        assign(guest, Collections.min(candidates, Comparator.comparingInt(member -> member.guests.size())));
    }

    /** Explains why HA's rules leave no member. Disabling a separating rule helps only if those members can take the guest. */
    private MoveObstacle obstacleOfRules(GuestConfig guest, MigrationFacts source, List<TargetMember> preferred) {
        List<TargetMember> separated = preferred.stream()
                .filter(member -> rulesAllowWithoutSeparation(guest, member))
                .toList();
        if (separated.isEmpty()) {
            return new MoveObstacle.NoTarget(placementByRules(guest));
        }
        for (TargetMember member : separated) {
            Optional<GuestNeed> need = unmetNeedOrMemory(member, guest, source);
            if (need.isPresent()) {
                return new MoveObstacle.NoTarget(List.of(placementByRules(guest), need.get()));
            }
        }
        return new MoveObstacle.KeptApart(placement.separatingRules(guest.id()));
    }

    private Optional<GuestNeed> unmetNeedOrMemory(TargetMember member, GuestConfig guest, MigrationFacts source) {
        Optional<GuestNeed> need = member.unmetNeed(guest, source);
        return need.isEmpty() && leastFree(member) < guest.memory() ? Optional.of(GuestNeed.MEMORY) : need;
    }

    private void countForOlderScheduler(GuestConfig guest, List<TargetMember> candidates) {
        List<OlderSchedulerLoad> loads =
                candidates.stream().map(this::olderSchedulerLoad).toList();
        OlderSchedulerLoad lowest = Collections.min(loads, Comparator.comparingLong(load -> load.guests));
        lowest.guests++;
        lowest.free -= guest.memory();
    }

    private void assign(GuestConfig guest, TargetMember member) {
        member.take(guest);
        targets.put(guest.id(), member.name);
    }

    private void strand(GuestConfig guest, MoveObstacle obstacle) {
        stranded.put(guest.id(), obstacle);
    }

    private GuestNeed placementByRules(GuestConfig guest) {
        return GuestNeed.other("a placement that the HA rules allow (%s)"
                .formatted(String.join(", ", placement.restrictingRules(guest.id()))));
    }

    private boolean rulesAllow(GuestConfig guest, TargetMember member) {
        return Collections.disjoint(member.guests, placement.apart(guest.id()))
                && rulesAllowWithoutSeparation(guest, member);
    }

    private boolean rulesAllowWithoutSeparation(GuestConfig guest, TargetMember member) {
        Set<String> together = placement.together(guest.id());
        boolean isPartnerElsewhere = together.size() != 1
                && members.stream()
                        .filter(other -> !other.name.equals(member.name))
                        .anyMatch(other -> !Collections.disjoint(other.guests, together));
        return placement.allows(member.name, guest.id()) && !isPartnerElsewhere;
    }
}
