package holdfast.checks.config;

import holdfast.checks.config.ItemDifference.Rank;
import holdfast.model.access.Privileges;
import holdfast.model.access.UserEntry;
import holdfast.model.access.UserEntry.Kind;
import holdfast.remote.cached.ConfigItem;
import holdfast.remote.cached.ConfigSnapshot;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Says what has changed in {@code user.cfg}. The attributes of a new or removed object share its sentence. */
record UserDifferences(Map<UserEntry, String> before, Map<UserEntry, String> after) {

    List<ItemDifference> all() {
        Set<String> administrators = after.keySet().stream()
                .filter(entry -> entry.kind() == Kind.ACL && isAdministrative(entry.part()))
                .map(UserEntry::subject)
                .collect(Collectors.toSet());
        return ItemDifference.changedKeys(before, after)
                .map(entry -> new ItemDifference(
                        ConfigItem.of(ConfigSnapshot.USERS),
                        String.join(" ", entry.kind().name(), entry.subject(), entry.part(), entry.path()),
                        new ItemDifference.OfUsers(entry, whole(entry)),
                        before.get(entry),
                        after.get(entry),
                        rank(entry, administrators),
                        text(entry)))
                .toList();
    }

    /** Returns the object that an attribute or a privilege was added or removed with. */
    private Optional<UserEntry> whole(UserEntry entry) {
        Optional<Kind> kind = switch (entry.kind()) {
            case USER, TOKEN, GROUP, POOL, ROLE -> Optional.of(entry.kind());
            case PRIVILEGE -> Optional.of(Kind.ROLE);
            case ACL, MEMBER, POOL_GUEST, POOL_STORAGE, UNRECOGNIZED -> Optional.empty();
        };
        return kind.map(of -> new UserEntry(of, entry.subject(), ""))
                .filter(object -> !before.containsKey(object) || !after.containsKey(object));
    }

    private boolean isAdministrative(String role) {
        return Privileges.ADMINISTRATIVE.stream()
                .anyMatch(privilege -> after.containsKey(new UserEntry(Kind.PRIVILEGE, role, privilege)));
    }

    private Rank rank(UserEntry entry, Set<String> administrators) {
        boolean isDenial = entry.kind() == Kind.ACL && entry.part().equals(Privileges.NO_ACCESS);
        if (after.containsKey(entry) == isDenial
                || List.of(UserEntry.NAME, UserEntry.COMMENT).contains(entry.part())) {
            return Rank.OTHER;
        }
        String owner = entry.subject().replaceFirst("![^!]*$", "");
        boolean isWorst = switch (entry.kind()) {
            case ACL -> isAdministrative(entry.part());
            case MEMBER -> administrators.contains("@" + entry.subject());
            case PRIVILEGE -> Privileges.ADMINISTRATIVE.contains(entry.part());
            case TOKEN -> isUnseparated(entry) && (owner.equals("root@pam") || administrators.contains(owner));
            default -> false;
        };
        return isWorst ? Rank.ADMINISTRATOR : Rank.ACCESS;
    }

    private boolean isUnseparated(UserEntry entry) {
        return "0".equals(after.get(new UserEntry(entry.kind(), entry.subject(), "privsep")));
    }

    private String text(UserEntry entry) {
        String old = before.get(entry);
        String now = after.get(entry);
        String got = now == null ? "lost" : "got";
        String moved = now == null ? "removed from" : "added to";
        return switch (entry.kind()) {
            case ACL ->
                "%s %s %s on %s%s"
                        .formatted(
                                entry.subject().replaceFirst("^@", "group "),
                                got,
                                entry.part(),
                                entry.path(),
                                "0".equals(now)
                                        ? " without propagation"
                                        : old != null && now != null ? " with propagation" : "");
            case MEMBER -> "%s %s group %s".formatted(entry.part(), moved, entry.subject());
            case POOL_GUEST -> "guest %s %s pool %s".formatted(entry.part(), moved, entry.subject());
            case POOL_STORAGE -> "storage %s %s pool %s".formatted(entry.part(), moved, entry.subject());
            case PRIVILEGE -> ofObject(Kind.ROLE, entry, " %s %s".formatted(got, entry.part()));
            case UNRECOGNIZED -> "invalid line %s %s".formatted(moved, ConfigSnapshot.USERS);
            case USER, TOKEN, GROUP, POOL, ROLE ->
                ofObject(
                        entry.kind(),
                        entry,
                        switch (entry.part()) {
                            case "enable" -> "1".equals(now) ? " enabled" : " disabled";
                            case UserEntry.EXPIRY -> ": " + ItemDifference.ofOption(entry.part(), date(old), date(now));
                            case "email", "privsep", UserEntry.NAME ->
                                ": " + ItemDifference.ofOption(entry.part(), old, now);
                            default -> ": %s %s".formatted(entry.part(), ItemDifference.verb(old, now));
                        });
        };
    }

    private String ofObject(Kind kind, UserEntry entry, String change) {
        UserEntry object = new UserEntry(kind, entry.subject(), "");
        String name = kind.name().toLowerCase(Locale.ROOT) + " " + entry.subject();
        return before.containsKey(object) && after.containsKey(object)
                ? name + change
                : name + " " + ItemDifference.verb(before.get(object), after.get(object))
                        + (isUnseparated(object) ? " without privilege separation" : "");
    }

    private static @Nullable String date(@Nullable String seconds) {
        if (seconds == null || !seconds.matches("\\d{1,12}")) {
            return seconds;
        }
        return seconds.equals("0")
                ? "never"
                : Instant.ofEpochSecond(Long.parseLong(seconds)).toString();
    }
}
