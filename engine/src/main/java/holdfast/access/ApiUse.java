package holdfast.access;

import holdfast.memory.Memory;
import holdfast.memory.Memory.Days;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A cluster's API usage as seen by one scan.
 *
 * @param used the authenticated callers in the members' logs
 * @param since the first day of those logs
 * @param complete whether the logs of all members were counted in full
 * @param accounts the cluster's users and tokens
 * @param day the day of the scan
 */
public record ApiUse(Map<Caller, Days> used, LocalDate since, boolean complete, Set<String> accounts, LocalDate day) {

    /** A user or token at one address. */
    public record Caller(String who, String address) {}

    /** An account that no scan has found for this many days is dropped. */
    private static final int KEPT = 400;

    /** The maximum number of addresses stored per account. */
    private static final int ADDRESSES = 32;

    public ApiUse {
        accounts = Set.copyOf(accounts);
        used = Map.copyOf(used);
    }

    /**
     * Summarizes a log.
     *
     * @param log the members' merged logs; not retained, because a scan holds this record for every cluster until it
     *     ends
     */
    public ApiUse(AccessLog log, boolean complete, Set<String> accounts, LocalDate day) {
        this(used(log, day), log.since().orElse(day), complete, accounts, day);
    }

    private static Map<Caller, Days> used(AccessLog log, LocalDate day) {
        Map<Caller, Days> used = new HashMap<>();
        for (AccessLog.Use use : log.uses()) {
            // Ignore future dates: a wrong clock must not mark an account as used permanently.
            if (use.letIn() && !use.day().isAfter(day.plusDays(1))) {
                used.merge(new Caller(use.who(), use.address()), new Days(use.day(), use.day()), Days::and);
            }
        }
        return used;
    }

    /** Merges this scan into the stored history. */
    public Memory after(Memory before) {
        SortedMap<String, Days> found = new TreeMap<>(before.found());
        // An account that the previous scan did not find was deleted and recreated, so it counts as new.
        Optional<LocalDate> lastScan =
                before.found().values().stream().map(Days::last).max(Comparator.naturalOrder());
        accounts.forEach(name -> found.merge(
                name,
                new Days(day, day),
                (former, now) -> lastScan.filter(former.last()::isBefore).isPresent() ? now : former.and(now)));
        found.values().removeIf(this::isOver);
        SortedMap<String, SortedMap<String, Days>> used = new TreeMap<>();
        before.used().forEach((name, addresses) -> used.put(name, new TreeMap<>(addresses)));
        this.used.forEach((caller, days) ->
                used.computeIfAbsent(caller.who(), name -> new TreeMap<>()).merge(caller.address(), days, Days::and));
        used.entrySet()
                .removeIf(one -> !found.containsKey(one.getKey())
                        && one.getValue().values().stream().allMatch(this::isOver));
        used.replaceAll((name, addresses) -> bounded(addresses));
        return new Memory(complete ? Optional.of(told(before)) : before.told(), found, used);
    }

    private boolean isOver(Days days) {
        return days.last().isBefore(day.minusDays(KEPT));
    }

    private Days told(Memory before) {
        Days now = new Days(since, day);
        return before.told()
                .filter(former -> !now.first().isAfter(former.last()))
                .map(now::and)
                .orElse(now);
    }

    /**
     * Retains the most recently used addresses, and the earliest one, which shows since when the account has been in
     * use.
     */
    private static SortedMap<String, Days> bounded(SortedMap<String, Days> addresses) {
        if (addresses.size() <= ADDRESSES) {
            return addresses;
        }
        List<Map.Entry<String, Days>> byLast = new ArrayList<>(addresses.entrySet());
        byLast.sort(Comparator.comparing(one -> one.getValue().last(), Comparator.reverseOrder()));
        SortedMap<String, Days> kept = new TreeMap<>();
        byLast.stream().limit(ADDRESSES - 1).forEach(one -> kept.put(one.getKey(), one.getValue()));
        byLast.stream()
                .min(Comparator.comparing(one -> one.getValue().first()))
                .ifPresent(one -> kept.put(one.getKey(), one.getValue()));
        return kept;
    }
}
