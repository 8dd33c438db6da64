package holdfast.model.access;

import holdfast.model.access.AccessList.AclEntry;
import holdfast.model.access.AccessList.GroupEntry;
import holdfast.model.access.AccessList.RoleEntry;
import holdfast.model.access.AccessList.TokenEntry;
import holdfast.model.access.AccessList.UserEntry;
import holdfast.model.access.UserConfig.Grant;
import holdfast.model.access.UserConfig.Group;
import holdfast.model.access.UserConfig.Role;
import holdfast.model.access.UserConfig.Token;
import holdfast.model.access.UserConfig.User;
import java.time.LocalDate;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Compares a cluster with an access list. {@link AccessExport} describes what is not compared.
 *
 * <p>{@code root@pam} cannot be removed, so it is not reported if the list omits it. Its implicit privileges are never
 * a difference. A built-in role is compared only if the list contains it or a line modifies it.
 */
public final class AccessDiff {

    /** How the cluster differs. */
    public enum Kind {
        /** On the cluster, but not in the list. */
        MORE,
        /** In the list, but not on the cluster. */
        LESS,
        /** In both, with different settings. */
        OTHERWISE;

        /** The name in lower case. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The type of object that differs. */
    public enum ObjectType {
        USER,
        GROUP,
        /** A group membership. */
        MEMBER,
        TOKEN,
        ROLE,
        ACL;

        /** The name in lower case. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * One difference.
     *
     * @param id the object: an id or name, {@code alice@pve in @ops}, or {@code PVEAdmin on /vms for @ops}
     * @param expected its state in the list; empty if it is not listed
     * @param actual its state on the cluster; empty if it is missing
     * @param line its line in {@code user.cfg}, or 0
     * @param administrative whether it grants an administrative privilege, directly or indirectly
     */
    public record Difference(
            Kind kind, ObjectType what, String id, String expected, String actual, int line, boolean administrative) {}

    /** An id or a state, as displayed and as raw settings. */
    private record Value(String text, String raw) {
        static final Value NONE = new Value("", "");

        static Value of(String id) {
            return new Value(id, id);
        }
    }

    private static final Value MEMBERSHIP = new Value("group member", "");

    private final AccessList list;
    private final UserConfig config;
    private final Permissions permissions;
    private final Map<Difference, String> found = new LinkedHashMap<>();

    private AccessDiff(AccessList list, UserConfig config) {
        this.list = list;
        this.config = config;
        this.permissions = new Permissions(config);
    }

    /**
     * Returns all differences, in the order users, groups and members, tokens, roles, ACL entries. Within each type,
     * objects on the cluster come first.
     */
    public static List<Difference> of(AccessList list, UserConfig config) {
        return List.copyOf(withIdentities(list, config).keySet());
    }

    /** Like {@link #of}, but maps each difference to its id and settings without any wording, for fingerprints. */
    public static Map<Difference, String> withIdentities(AccessList list, UserConfig config) {
        AccessDiff diff = new AccessDiff(list, config);
        diff.users();
        diff.groups();
        diff.tokens();
        diff.roles();
        diff.acl();
        return diff.found;
    }

    private void addExtra(ObjectType what, Value id, Value actual, int line, boolean administrative) {
        add(Kind.MORE, what, id, Value.NONE, actual, line, administrative);
    }

    private void addMissing(ObjectType what, Value id, Value expected, boolean administrative) {
        add(Kind.LESS, what, id, expected, Value.NONE, 0, administrative);
    }

    private void add(
            Kind kind, ObjectType what, Value id, Value expected, Value actual, int line, boolean administrative) {
        String identity = String.join("/", id.raw(), expected.raw(), actual.raw());
        found.put(
                new Difference(kind, what, id.text(), expected.text(), actual.text(), line, administrative), identity);
    }

    private void addIfChanged(
            ObjectType what, Value id, Value expected, Value actual, int line, boolean administrative) {
        if (!expected.equals(actual)) {
            add(Kind.OTHERWISE, what, id, expected, actual, line, administrative);
        }
    }

    /** Indexes entries by key. As in user.cfg, the later of two entries applies. */
    private static <K, E> Map<K, E> indexBy(List<E> entries, Function<E, K> key) {
        Map<K, E> map = new LinkedHashMap<>();
        entries.forEach(entry -> map.put(key.apply(entry), entry));
        return map;
    }

    private boolean isAdministrator(Principal subject) {
        return permissions.isAdministrator(subject);
    }

    private boolean isAdministrative(String role) {
        return config.role(role)
                .filter(known -> Privileges.areAdministrative(known.privileges()))
                .isPresent();
    }

    // ------------------------------------------------------------------ users

    private void users() {
        Map<String, UserEntry> wanted = indexBy(list.users(), UserEntry::id);
        for (User user : config.users().values()) {
            UserEntry entry = wanted.get(user.id());
            Value actual = state(user.enabled(), AccessExport.lastDay(user.expires()));
            boolean administrator = isAdministrator(Principal.user(user.id()));
            if (entry != null) {
                addIfChanged(
                        ObjectType.USER,
                        Value.of(user.id()),
                        state(entry.enabled(), entry.expires()),
                        actual,
                        user.line(),
                        administrator);
            } else if (!user.id().equals(UserConfig.ROOT)) {
                addExtra(ObjectType.USER, Value.of(user.id()), actual, user.line(), administrator);
            }
        }
        wanted.values().stream()
                .filter(entry -> config.user(entry.id()).isEmpty())
                .forEach(entry -> addMissing(
                        ObjectType.USER, Value.of(entry.id()), state(entry.enabled(), entry.expires()), false));
    }

    private static Value state(boolean enabled, Optional<LocalDate> expires) {
        return new Value((enabled ? "enabled, " : "disabled, ") + expiry(expires), raw(enabled, expires));
    }

    private static String raw(boolean flag, Optional<LocalDate> expires) {
        return flag + ":" + expires.map(LocalDate::toString).orElse("0");
    }

    private static String expiry(Optional<LocalDate> expires) {
        return expires.map(day -> "expires " + day).orElse("never expires");
    }

    // ------------------------------------------------------------------ groups

    private void groups() {
        Map<String, GroupEntry> wanted = indexBy(list.groups(), GroupEntry::name);
        for (Group group : config.groups().values()) {
            boolean administrative = isAdministrator(Principal.group(group.name()));
            GroupEntry entry = wanted.get(group.name());
            if (entry == null) {
                addExtra(
                        ObjectType.GROUP,
                        Value.of(group.name()),
                        members(group.members()),
                        group.line(),
                        administrative);
                continue;
            }
            Set<String> expected = new LinkedHashSet<>(entry.members());
            group.members().stream()
                    .filter(member -> !expected.contains(member))
                    .forEach(member -> addExtra(
                            ObjectType.MEMBER, in(member, group.name()), MEMBERSHIP, group.line(), administrative));
            expected.stream()
                    .filter(member -> !group.members().contains(member))
                    .forEach(member -> addMissing(ObjectType.MEMBER, in(member, group.name()), MEMBERSHIP, false));
        }
        wanted.values().stream()
                .filter(entry -> !config.groups().containsKey(entry.name()))
                .forEach(
                        entry -> addMissing(ObjectType.GROUP, Value.of(entry.name()), members(entry.members()), false));
    }

    private static Value in(String member, String group) {
        return new Value(member + " in @" + group, group + ":" + member);
    }

    private static Value members(java.util.Collection<String> members) {
        return new Value(
                members.isEmpty() ? "no members" : "members: " + String.join(", ", members),
                String.join(",", new TreeSet<>(members)));
    }

    // ------------------------------------------------------------------ tokens

    private void tokens() {
        Map<String, TokenEntry> wanted = indexBy(list.tokens(), TokenEntry::id);
        for (Token token : config.tokens().values()) {
            TokenEntry entry = wanted.get(token.id());
            Value actual = tokenState(token.separated(), AccessExport.lastDay(token.expires()));
            boolean administrator = isAdministrator(Principal.token(token.id()));
            if (entry == null) {
                addExtra(ObjectType.TOKEN, Value.of(token.id()), actual, token.line(), administrator);
            } else {
                addIfChanged(
                        ObjectType.TOKEN,
                        Value.of(token.id()),
                        tokenState(entry.separated(), entry.expires()),
                        actual,
                        token.line(),
                        administrator);
            }
        }
        wanted.values().stream()
                .filter(entry -> config.token(entry.id()).isEmpty())
                .forEach(entry -> addMissing(
                        ObjectType.TOKEN, Value.of(entry.id()), tokenState(entry.separated(), entry.expires()), false));
    }

    private static Value tokenState(boolean separated, Optional<LocalDate> expires) {
        return new Value(
                (separated ? "privilege separation, " : "no privilege separation, ") + expiry(expires),
                raw(separated, expires));
    }

    // ------------------------------------------------------------------ roles

    private void roles() {
        Map<String, RoleEntry> wanted = indexBy(list.roles(), RoleEntry::name);
        for (Role role : config.roles().values()) {
            RoleEntry entry = wanted.get(role.name());
            SortedSet<String> plain = config.release().builtInRoles().get(role.name());
            SortedSet<String> expected = entry == null ? plain : new TreeSet<>(entry.privileges());
            if (expected != null) {
                addIfChanged(
                        ObjectType.ROLE,
                        Value.of(role.name()),
                        privileges(expected),
                        privileges(role.privileges()),
                        role.line(),
                        role.privileges().stream()
                                .anyMatch(privilege -> Privileges.ADMINISTRATIVE.contains(privilege)
                                        && !expected.contains(privilege)));
            } else {
                addExtra(
                        ObjectType.ROLE,
                        Value.of(role.name()),
                        privileges(role.privileges()),
                        role.line(),
                        Privileges.areAdministrative(role.privileges()));
            }
        }
        wanted.values().stream()
                .filter(entry -> config.role(entry.name()).isEmpty())
                .forEach(entry -> addMissing(
                        ObjectType.ROLE, Value.of(entry.name()), privileges(new TreeSet<>(entry.privileges())), false));
    }

    private static Value privileges(SortedSet<String> privileges) {
        return new Value(
                privileges.isEmpty() ? "no privileges" : String.join(", ", privileges), String.join(",", privileges));
    }

    // ------------------------------------------------------------------ acl

    private record Key(String path, Principal subject, String role) {
        Value id() {
            return new Value("%s on %s for %s".formatted(role, path, subject), path + ":" + subject + ":" + role);
        }
    }

    private void acl() {
        Map<Key, AclEntry> wanted = indexBy(list.acl(), entry -> new Key(entry.path(), entry.subject(), entry.role()));
        Map<Key, Grant> existing =
                indexBy(config.grants(), grant -> new Key(grant.path(), grant.subject(), grant.role()));
        existing.forEach((key, grant) -> {
            AclEntry entry = wanted.get(key);
            if (entry == null) {
                addExtra(
                        ObjectType.ACL,
                        key.id(),
                        propagation(grant.propagate()),
                        grant.line(),
                        isAdministrative(grant.role()));
            } else {
                addIfChanged(
                        ObjectType.ACL,
                        key.id(),
                        propagation(entry.propagate()),
                        propagation(grant.propagate()),
                        grant.line(),
                        grant.propagate() && isAdministrative(grant.role()));
            }
        });
        wanted.forEach((key, entry) -> {
            if (!existing.containsKey(key)) {
                addMissing(ObjectType.ACL, key.id(), propagation(entry.propagate()), exposesAdministrator(key));
            }
        });
    }

    private static Value propagation(boolean propagate) {
        return new Value(propagate ? "propagated" : "not propagated", String.valueOf(propagate));
    }

    /** Whether removing the entry exposed an administrative privilege on its path, as removing NoAccess can. */
    private boolean exposesAdministrator(Key key) {
        return !isAdministrative(key.role())
                && identities(key.subject()).stream()
                        .anyMatch(subject -> Privileges.areAdministrative(
                                permissions.at(subject, key.path()).privileges().keySet()));
    }

    private List<Principal> identities(Principal subject) {
        return subject.kind() == Principal.Kind.GROUP
                ? permissions.usersOf(subject).stream().map(Principal::user).toList()
                : List.of(subject);
    }
}
