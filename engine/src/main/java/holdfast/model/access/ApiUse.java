package holdfast.model.access;

import holdfast.remote.cached.ApiUsageHistory;
import holdfast.remote.cached.ApiUsageHistory.DateRange;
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
public record ApiUse(
        Map<Caller, DateRange> used, LocalDate since, boolean complete, Set<String> accounts, LocalDate day) {

    /** A user or token at one address. */
    public record Caller(String who, String address) {}

    /** An account that no scan has found for this many days is dropped. */
    private static final int RETENTION_DAYS = 400;

    /** The maximum number of addresses stored per account. */
    private static final int MAX_ADDRESSES = 32;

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

    private static Map<Caller, DateRange> used(AccessLog log, LocalDate day) {
        Map<Caller, DateRange> used = new HashMap<>();
        for (AccessLog.Use use : log.uses()) {
            // Ignore future dates: a wrong clock must not mark an account as used permanently.
            if (use.isAuthenticated() && !use.day().isAfter(day.plusDays(1))) {
                used.merge(new Caller(use.who(), use.address()), new DateRange(use.day(), use.day()), DateRange::union);
            }
        }
        return used;
    }

    /** Merges this scan into the stored history. */
    public ApiUsageHistory after(ApiUsageHistory before) {
        SortedMap<String, DateRange> found = new TreeMap<>(before.found());
        // An account that the previous scan did not find was deleted and recreated, so it counts as new.
        Optional<LocalDate> lastScan =
                before.found().values().stream().map(DateRange::last).max(Comparator.naturalOrder());
        accounts.forEach(name -> found.merge(
                name,
                new DateRange(day, day),
                (previous, now) -> lastScan.filter(previous.last()::isBefore).isPresent() ? now : previous.union(now)));
        found.values().removeIf(this::isOutdated);
        SortedMap<String, SortedMap<String, DateRange>> used = new TreeMap<>();
        before.used().forEach((name, addresses) -> used.put(name, new TreeMap<>(addresses)));
        this.used.forEach((caller, days) -> used.computeIfAbsent(caller.who(), name -> new TreeMap<>())
                .merge(caller.address(), days, DateRange::union));
        used.entrySet()
                .removeIf(one -> !found.containsKey(one.getKey())
                        && one.getValue().values().stream().allMatch(this::isOutdated));
        used.replaceAll((name, addresses) -> bounded(addresses));
        return new ApiUsageHistory(complete ? Optional.of(coveredDays(before)) : before.coverage(), found, used);
    }

    private boolean isOutdated(DateRange days) {
        return days.last().isBefore(day.minusDays(RETENTION_DAYS));
    }

    private DateRange coveredDays(ApiUsageHistory before) {
        DateRange now = new DateRange(since, day);
        return before.coverage()
                .filter(previous -> !now.first().isAfter(previous.last()))
                .map(now::union)
                .orElse(now);
    }

    /**
     * Retains the most recently used addresses, and the earliest one, which shows since when the account has been in
     * use.
     */
    private static SortedMap<String, DateRange> bounded(SortedMap<String, DateRange> addresses) {
        if (addresses.size() <= MAX_ADDRESSES) {
            return addresses;
        }
        List<Map.Entry<String, DateRange>> byLast = new ArrayList<>(addresses.entrySet());
        byLast.sort(Comparator.comparing(one -> one.getValue().last(), Comparator.reverseOrder()));
        SortedMap<String, DateRange> retained = new TreeMap<>();
        byLast.stream().limit(MAX_ADDRESSES - 1).forEach(one -> retained.put(one.getKey(), one.getValue()));
        byLast.stream()
                .min(Comparator.comparing(one -> one.getValue().first()))
                .ifPresent(one -> retained.put(one.getKey(), one.getValue()));
        return retained;
    }
}
