package holdfast.model.access;

import holdfast.base.text.Clean;
import holdfast.model.access.AccessList.AclEntry;
import holdfast.model.access.AccessList.GroupEntry;
import holdfast.model.access.AccessList.RoleEntry;
import holdfast.model.access.AccessList.TokenEntry;
import holdfast.model.access.AccessList.UserEntry;
import holdfast.model.access.UserConfig.Grant;
import holdfast.model.access.UserConfig.Role;
import holdfast.model.access.UserConfig.Token;
import holdfast.model.proxmox.Guest;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Exports a cluster's current state as an access list, with which {@link AccessDiff} finds no differences except
 * temporary grants.
 *
 * <p>The list omits the following, so they are never differences: names, email addresses and comments, except a token's
 * {@link TokenNote}; pool members; realms, passwords and second factors; the time of day of an expiry; anything that
 * Proxmox VE ignores in the file; unmodified built-in roles.
 */
public final class AccessExport {

    /** The maximum length of single-line text in a policy. */
    private static final int MAX_LINE_LENGTH = 500;

    private AccessExport() {}

    /**
     * Exports the current state.
     *
     * @param cluster the cluster that the list applies to
     * @param present the cluster's user.cfg
     * @param guests the cluster's guests; empty if they are unknown
     */
    public static AccessList of(Optional<String> cluster, UserConfig present, List<Guest> guests) {
        // An approved grant would be recreated by a fix after it has ended.
        UserConfig config = TemporaryRole.without(present);
        Map<String, SortedSet<String>> scopes = new HashMap<>();
        for (Grant grant : config.grants()) {
            if (grant.subject().kind() == Principal.Kind.TOKEN) {
                scopes.computeIfAbsent(grant.subject().id(), id -> new TreeSet<>())
                        .add(grant.path());
            }
        }
        scopes.values().removeIf(scope -> isClusterWide(scope, config, guests));
        return new AccessList(
                cluster,
                config.users().values().stream()
                        .map(user -> new UserEntry(user.id(), user.enabled(), lastDay(user.expires())))
                        .toList(),
                config.groups().values().stream()
                        .map(group -> new GroupEntry(group.name(), List.copyOf(group.members())))
                        .toList(),
                config.tokens().values().stream()
                        .map(token -> token(token, scopes.getOrDefault(token.id(), new TreeSet<>())))
                        .toList(),
                config.roles().values().stream()
                        .filter(role -> isCustom(config, role))
                        .map(role -> new RoleEntry(role.name(), List.copyOf(role.privileges())))
                        .toList(),
                config.grants().stream()
                        .map(grant -> new AclEntry(grant.path(), grant.subject(), grant.role(), grant.propagate()))
                        .toList());
    }

    /**
     * Exports the current state, and carries over what only the previous list records about the remaining tokens:
     * owner, purpose, dates, in-use flag, source networks, rotation limit and intended scope.
     */
    public static AccessList of(Optional<String> cluster, UserConfig config, List<Guest> guests, AccessList previous) {
        AccessList now = of(cluster, config, guests);
        return new AccessList(
                now.cluster(),
                now.users(),
                now.groups(),
                now.tokens().stream()
                        .map(token -> previous.token(token.id())
                                .map(before -> new TokenEntry(
                                        token.id(),
                                        before.owner().or(token::owner),
                                        before.purpose().or(token::purpose),
                                        before.scope().isEmpty() ? token.scope() : before.scope(),
                                        token.created().or(before::created),
                                        token.rotated().or(before::rotated),
                                        token.expires(),
                                        token.separated(),
                                        before.inUse(),
                                        before.from(),
                                        RotationSchedule.listedDays(previous, token.id())))
                                .orElseGet(
                                        () -> token.withRotateDays(RotationSchedule.listedDays(previous, token.id()))))
                        .toList(),
                now.roles(),
                now.acl());
    }

    /**
     * A scope approves what a token can delete or stop. A scope that covers all guests would suppress
     * {@code access.destructive-reach}, so only the operator may write one.
     */
    private static boolean isClusterWide(Set<String> scope, UserConfig config, List<Guest> guests) {
        if (scope.contains("/") || scope.contains("/vms") || scope.contains("/pool")) {
            return true;
        }
        List<String> places = scope.stream()
                .filter(path -> path.startsWith("/vms/") || path.startsWith("/pool/"))
                .toList();
        return places.size() > 1
                && guests.stream()
                        .allMatch(guest -> places.contains("/vms/" + guest.id())
                                || config.poolOf(guest.id())
                                        .filter(pool -> places.stream()
                                                .anyMatch(path -> (pool.path() + "/").startsWith(path + "/")))
                                        .isPresent());
    }

    private static TokenEntry token(Token token, SortedSet<String> scope) {
        TokenNote note = token.note();
        return new TokenEntry(
                token.id(),
                note.owner().flatMap(AccessExport::line),
                note.purpose().flatMap(AccessExport::line),
                new ArrayList<>(scope),
                note.created().filter(AccessExport::isValidDate),
                note.rotated().filter(AccessExport::isValidDate),
                lastDay(token.expires()),
                token.separated(),
                false);
    }

    /** Whether a role is custom, or is a built-in role that {@code user.cfg} modifies. */
    static boolean isCustom(UserConfig config, Role role) {
        return !role.builtIn()
                || !Objects.equals(config.release().builtInRoles().get(role.name()), role.privileges());
    }

    /**
     * The UTC date of an expiry, as written in a list. Times after the year 9999 map to its last day, the latest date
     * that a list can hold.
     *
     * @param expires seconds since 1970, 0 for never
     */
    public static Optional<LocalDate> lastDay(long expires) {
        if (expires == 0) {
            return Optional.empty();
        }
        LocalDate day = LocalDate.ofInstant(
                Instant.ofEpochSecond(Math.min(expires, Instant.MAX.getEpochSecond())), ZoneOffset.UTC);
        return Optional.of(isValidDate(day) ? day : LocalDate.of(9999, 12, 31));
    }

    private static boolean isValidDate(LocalDate day) {
        return day.getYear() > 0 && day.getYear() <= 9999;
    }

    private static Optional<String> line(String text) {
        String line = Clean.line(text, MAX_LINE_LENGTH).strip();
        return line.isEmpty() ? Optional.empty() : Optional.of(line);
    }
}
