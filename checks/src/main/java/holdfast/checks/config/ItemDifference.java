package holdfast.checks.config;

import holdfast.model.access.UserEntry;
import holdfast.remote.cached.ConfigItem;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One change within an item of the configuration.
 *
 * @param part identifies what changed within the item; empty for the entire item. Fingerprints contain it
 * @param subject the same as data, where a decision depends on it
 * @param before the earlier value; null if it was added
 * @param after the present value; null if it was removed
 */
record ItemDifference(
        ConfigItem item,
        String part,
        Subject subject,
        @Nullable String before,
        @Nullable String after,
        Rank rank,
        String text) {

    /** What a difference is about. */
    sealed interface Subject {}

    /** The item, or one of its lines or options. */
    record Plain() implements Subject {}

    /** An entire section, such as a backup job. */
    record Section() implements Subject {}

    /** A guest in the list of a backup job, or in its exclusions. */
    record ListedGuest(String id, boolean isExclusion) implements Subject {}

    /**
     * An entry of {@code user.cfg}.
     *
     * @param whole the user, token, group, pool or role, if the entry was added or removed with it
     */
    record OfUsers(UserEntry entry, Optional<UserEntry> whole) implements Subject {}

    /** The major release of a node. */
    record Release() implements Subject {}

    /** A package that was removed, or installed from a file. */
    record OfPackage(String name) implements Subject {}

    Optional<UserEntry> entry() {
        return subject instanceof OfUsers users ? Optional.of(users.entry()) : Optional.empty();
    }

    /** Equal for the differences that are one change for a reader, such as the files of a removed package. */
    String changeKey() {
        if (subject instanceof OfPackage(String name)) {
            return item.node() + " package " + name;
        }
        return subject instanceof OfUsers users && users.whole().isPresent()
                ? users.whole().get().key()
                : item.key() + " " + part;
    }

    /** The order of a finding, the worst first. */
    enum Rank {
        BASELINE,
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
