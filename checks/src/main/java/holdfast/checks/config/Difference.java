package holdfast.checks.config;

import holdfast.model.access.UserEntry;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One change within an item of the configuration.
 *
 * @param part identifies what changed within the item; empty for the entire item
 * @param entry the same for {@code user.cfg}
 * @param before the earlier value; null if it was added
 * @param after the present value; null if it was removed
 */
record Difference(
        String item,
        String part,
        Optional<UserEntry> entry,
        @Nullable String before,
        @Nullable String after,
        Rank rank,
        String text) {

    /** The order of a finding, the worst first. */
    enum Rank {
        ADMINISTRATOR,
        AUTHENTICATION,
        RUNS_AS_ROOT,
        ACCESS,
        NETWORK,
        OTHER
    }

    static <K> Stream<K> changedKeys(Map<K, ?> before, Map<K, ?> after) {
        return Stream.concat(after.keySet().stream(), before.keySet().stream())
                .distinct()
                .filter(key -> !Objects.equals(before.get(key), after.get(key)));
    }

    static String verb(@Nullable Object before, @Nullable Object after) {
        return before == null ? "added" : after == null ? "removed" : "changed";
    }

    static boolean isHidden(@Nullable String value) {
        return value != null && value.contains("(hidden, ");
    }

    /** Describes the change of an option, without digests. */
    static String ofOption(String name, @Nullable String before, @Nullable String after) {
        if (Stream.of(before, after).anyMatch(value -> isHidden(value) || "".equals(value))) {
            return name + " " + verb(before, after);
        }
        return before == null
                ? "%s set to %s".formatted(name, after)
                : after == null
                        ? "%s %s removed".formatted(name, before)
                        : "%s changed from %s to %s".formatted(name, before, after);
    }
}
