package holdfast.memory;

import java.time.LocalDate;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The API usage of a cluster as recorded by earlier scans. The cluster's own logs cover only about a week.
 *
 * @param told the continuous range of days covered by the logs of all members; empty if no scan has reached them all
 * @param found the range of days on which scans found each user and token in the cluster's configuration
 * @param used the source addresses of each user and token, with the first and last day of use
 */
public record Memory(
        Optional<Days> told, SortedMap<String, Days> found, SortedMap<String, SortedMap<String, Days>> used) {

    /** No scan has been stored. */
    public static final Memory NONE =
            new Memory(Optional.empty(), Collections.emptySortedMap(), Collections.emptySortedMap());

    /** An inclusive range of days. */
    public record Days(LocalDate first, LocalDate last) {

        /** Returns the smallest range that contains both. */
        public Days and(Days other) {
            return new Days(
                    first.isBefore(other.first) ? first : other.first, last.isAfter(other.last) ? last : other.last);
        }
    }

    public Memory {
        found = Collections.unmodifiableSortedMap(new TreeMap<>(found));
        SortedMap<String, SortedMap<String, Days>> copy = new TreeMap<>();
        used.forEach((name, addresses) -> copy.put(name, Collections.unmodifiableSortedMap(new TreeMap<>(addresses))));
        used = Collections.unmodifiableSortedMap(copy);
    }

    /** Returns the source addresses of a user or token, each with its first and last day of use. */
    public Map<String, Days> usesOf(String name) {
        return used.getOrDefault(name, Collections.emptySortedMap());
    }

    /** Returns the last day on which a user or token was used. */
    public Optional<LocalDate> lastUse(String name) {
        return usesOf(name).values().stream().map(Days::last).max(LocalDate::compareTo);
    }

    /** Returns the day on which a user or token was first seen, if that was after recording began. */
    public Optional<LocalDate> newSince(String name) {
        Optional<LocalDate> began = found.values().stream().map(Days::first).min(LocalDate::compareTo);
        return Optional.ofNullable(found.get(name))
                .map(Days::first)
                .filter(first -> began.filter(first::isAfter).isPresent());
    }
}
