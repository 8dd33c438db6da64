package holdfast.remote.cached;

import java.time.LocalDate;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The API usage of a cluster as recorded by earlier scans. The cluster's own logs cover only about a week.
 *
 * @param coverage the continuous range of days covered by the logs of all members; empty if no scan has reached them all
 * @param found the range of days on which scans found each user and token in the cluster's configuration
 * @param used the source addresses of each user and token, with the first and last day of use
 */
public record ApiUsageHistory(
        Optional<DateRange> coverage,
        SortedMap<String, DateRange> found,
        SortedMap<String, SortedMap<String, DateRange>> used) {

    /** No scan has been stored. */
    public static final ApiUsageHistory NONE =
            new ApiUsageHistory(Optional.empty(), Collections.emptySortedMap(), Collections.emptySortedMap());

    /** An inclusive range of days. */
    public record DateRange(LocalDate first, LocalDate last) {

        /** Returns the smallest range that contains both. */
        public DateRange union(DateRange other) {
            return new DateRange(
                    first.isBefore(other.first) ? first : other.first, last.isAfter(other.last) ? last : other.last);
        }
    }

    public ApiUsageHistory {
        found = Collections.unmodifiableSortedMap(new TreeMap<>(found));
        SortedMap<String, SortedMap<String, DateRange>> copy = new TreeMap<>();
        used.forEach((name, addresses) -> copy.put(name, Collections.unmodifiableSortedMap(new TreeMap<>(addresses))));
        used = Collections.unmodifiableSortedMap(copy);
    }

    /** Returns the source addresses of a user or token, each with its first and last day of use. */
    public Map<String, DateRange> usesOf(String name) {
        return used.getOrDefault(name, Collections.emptySortedMap());
    }

    /** Returns the last day on which a user or token was used. */
    public Optional<LocalDate> lastUse(String name) {
        return usesOf(name).values().stream().map(DateRange::last).max(LocalDate::compareTo);
    }

    /** Returns the users and tokens that were first seen after recording began, each with that day. */
    public Map<String, LocalDate> newSince() {
        Optional<LocalDate> began =
                found.values().stream().map(DateRange::first).min(LocalDate::compareTo);
        Map<String, LocalDate> firstDays = new HashMap<>();
        found.forEach((name, days) -> firstDays.put(name, days.first()));
        began.ifPresent(day -> firstDays.values().removeIf(day::equals));
        return firstDays;
    }
}
