package holdfast.model.quorum;

import holdfast.model.proxmox.GuestConfig;
import holdfast.model.proxmox.GuestPlacement;
import holdfast.model.proxmox.MigrationFacts;
import holdfast.model.proxmox.MigrationPrecondition;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/** One attempt to place guests on the remaining members, HA's guests first, and then the largest. */
final class Packing {

    final Map<String, String> targets = new TreeMap<>();

    /** The guests that were not placed. */
    final Map<String, MoveObstacle> stranded = new LinkedHashMap<>();

    private final GuestPlacement placement;
    private final List<TargetMember> members;
    private final Comparator<TargetMember> preference;
    private final Optional<Migration> migration;
    private final Map<String, OlderScheduler> older = new TreeMap<>();

    /** A member's load if HA counts only its own guests, as pve-ha-manager did before 5.1.2. */
    private static final class OlderScheduler {
        long guests;
        long free;

        OlderScheduler(long guests, long free) {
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
            older.put(member.name, new OlderScheduler(managed, member.free));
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
                .forEach(guest -> attempt(guest.getKey(), () -> placeAsHa(guest.getKey(), guest.getValue())));
        members.forEach(member -> member.free = leastFree(member));
        guests.entrySet().stream()
                .filter(guest -> !isMovedByHa(guest.getKey()))
                .sorted(Map.Entry.comparingByKey(largestFirst))
                .forEach(guest -> attempt(guest.getKey(), () -> place(guest.getKey(), guest.getValue())));
        return this;
    }

    private void attempt(GuestConfig guest, Supplier<Optional<MoveObstacle>> placing) {
        migration
                .flatMap(known -> known.precondition(guest))
                .flatMap(MigrationPrecondition::obstacle)
                .<MoveObstacle>map(MoveObstacle.Stated::new)
                .or(placing)
                .ifPresent(obstacle -> stranded.put(guest.id(), obstacle));
    }

    private long leastFree(TargetMember member) {
        return Math.min(member.free, older(member).free);
    }

    private OlderScheduler older(TargetMember member) {
        return Objects.requireNonNull(older.get(member.name));
    }

    private boolean isMovedByHa(GuestConfig guest) {
        return migration.isPresent() && placement.managed().contains(guest.id());
    }

    /** Returns the obstacle, if the guest was not placed. */
    private Optional<MoveObstacle> place(GuestConfig guest, MigrationFacts source) {
        Map<TargetMember, GuestNeed> lacking = new LinkedHashMap<>();
        members.forEach(member -> member.lack(guest, source)
                .or(() -> rulesAllow(guest, member) ? Optional.empty() : Optional.of(placementByRules(guest)))
                .ifPresent(lack -> lacking.put(member, lack)));
        Optional<TargetMember> target = members.stream()
                .filter(member -> !lacking.containsKey(member) && member.free >= guest.memory())
                .min(Comparator.comparing((TargetMember member) -> member.mayNotStart(guest))
                        .thenComparing(TargetMember::preventsReturn)
                        .thenComparing(preference));
        if (target.isPresent()) {
            return put(guest, target.get());
        }
        boolean oneLacksOnlyMemory = lacking.size() < members.size();
        List<GuestNeed> needs = oneLacksOnlyMemory
                ? List.of(GuestNeed.MEMORY)
                : lacking.values().stream().distinct().toList();
        return Optional.of(new MoveObstacle.NoTarget(needs));
    }

    /**
     * HA considers only its rules and the members' load (pve-ha-manager, Manager.pm), so every member that it may choose
     * must be able to take the guest. The guest is then counted where the default scheduler would put it.
     */
    private Optional<MoveObstacle> placeAsHa(GuestConfig guest, MigrationFacts source) {
        List<String> choices =
                placement.choices(members.stream().map(member -> member.name).toList(), guest.id());
        List<TargetMember> preferred =
                members.stream().filter(member -> choices.contains(member.name)).toList();
        List<TargetMember> candidates =
                preferred.stream().filter(member -> rulesAllow(guest, member)).toList();
        boolean isKeptApart = candidates.isEmpty();
        if (isKeptApart) {
            // Disabling the rule helps only if these members can take the guest, so they are tested in the same way.
            candidates = preferred.stream()
                    .filter(member -> rulesAllowWithoutSeparation(guest, member))
                    .toList();
        }
        if (candidates.isEmpty()) {
            return Optional.of(new MoveObstacle.NoTarget(placementByRules(guest)));
        }
        for (TargetMember member : candidates) {
            Optional<GuestNeed> need = member.lack(guest, source);
            if (need.isPresent() || leastFree(member) < guest.memory()) {
                GuestNeed lacking = need.orElse(GuestNeed.MEMORY);
                return Optional.of(
                        isKeptApart
                                ? new MoveObstacle.NoTarget(List.of(placementByRules(guest), lacking))
                                : new MoveObstacle.HaChoice(member.name, lacking));
            }
        }
        if (isKeptApart) {
            return Optional.of(new MoveObstacle.KeptApart(placement.separatingRules(guest.id())));
        }
        OlderScheduler chosen =
                older(Collections.min(candidates, Comparator.comparingLong(member -> older(member).guests)));
        chosen.guests++;
        chosen.free -= guest.memory();
        return put(guest, Collections.min(candidates, Comparator.comparingInt(member -> member.guests.size())));
    }

    private Optional<MoveObstacle> put(GuestConfig guest, TargetMember member) {
        member.take(guest);
        targets.put(guest.id(), member.name);
        return Optional.empty();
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
