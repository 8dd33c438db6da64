package holdfast.model.access;

import holdfast.model.access.UserConfig.Grant;
import holdfast.model.access.UserConfig.Group;
import holdfast.model.access.UserConfig.Role;
import holdfast.model.access.UserConfig.Token;
import holdfast.model.access.UserConfig.User;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Changes a copy of {@code user.cfg} in memory, so that a change can be evaluated before it is made. */
public final class ConfigEdit {

    private final UserConfig before;
    private final SortedMap<String, User> users;
    private final SortedMap<String, Token> tokens;
    private final SortedMap<String, Group> groups;
    private final SortedMap<String, Role> roles;
    private final Map<List<Object>, Grant> grants = new LinkedHashMap<>();

    public ConfigEdit(UserConfig before) {
        this.before = before;
        this.users = new TreeMap<>(before.users());
        this.tokens = new TreeMap<>(before.tokens());
        this.groups = new TreeMap<>(before.groups());
        this.roles = new TreeMap<>(before.roles());
        before.grants().forEach(grant -> grants.put(List.of(grant.path(), grant.subject(), grant.role()), grant));
    }

    /** The configuration of a cluster that matches the list. A list has no pools, so they stay as they are. */
    public static UserConfig matching(AccessList list, UserConfig config) {
        ConfigEdit edit = new ConfigEdit(config);
        edit.users.keySet().retainAll(List.of(UserConfig.ROOT));
        edit.tokens.clear();
        edit.groups.clear();
        edit.grants.clear();
        edit.roles.clear();
        config.release().builtInRoles().forEach(edit::role);
        list.roles().forEach(role -> edit.role(role.name(), role.privileges()));
        for (AccessList.UserEntry user : list.users()) {
            long present = config.user(user.id()).map(User::expires).orElse(0L);
            edit.user(user.id(), user.enabled(), expiry(user.expires(), present));
        }
        for (AccessList.TokenEntry token : list.tokens()) {
            long present = config.token(token.id()).map(Token::expires).orElse(0L);
            edit.token(Principal.token(token.id()), token.separated(), expiry(token.expires(), present));
        }
        list.groups().forEach(group -> edit.group(group.name(), group.members()));
        list.acl().forEach(entry -> edit.grant(entry.path(), entry.subject(), entry.role(), entry.propagate()));
        return edit.result();
    }

    /** A list has no time of day, so the present expiry stays if it is on the listed day. */
    public static long expiry(Optional<LocalDate> lastDay, long present) {
        return lastDay.equals(AccessExport.lastDay(present))
                ? present
                : lastDay.map(day -> day.plusDays(1).atStartOfDay().toEpochSecond(ZoneOffset.UTC) - 1)
                        .orElse(0L);
    }

    /** Adds a user, or changes its state. */
    public ConfigEdit user(String id, boolean enabled, long expires) {
        User old = users.getOrDefault(id, new User(id, enabled, expires, "", "", "", "", /* legacyKeys= */ false, 0));
        users.put(id, copy(old, enabled, expires, old.comment()));
        return this;
    }

    private static User copy(User old, boolean enabled, long expires, String comment) {
        return new User(
                old.id(),
                enabled,
                expires,
                old.firstName(),
                old.lastName(),
                old.email(),
                comment,
                old.legacyKeys(),
                old.line());
    }

    /** Sets the comment of a user or token. */
    public ConfigEdit comment(String id, String comment) {
        users.computeIfPresent(id, (key, old) -> copy(old, old.enabled(), old.expires(), comment));
        tokens.computeIfPresent(
                id,
                (key, old) -> new Token(old.user(), old.name(), old.expires(), old.separated(), comment, old.line()));
        return this;
    }

    /** Adds a token, or changes its settings. */
    public ConfigEdit token(Principal token, boolean separated, long expires) {
        tokens.merge(
                token.id(),
                new Token(token.owner(), token.tokenName(), expires, separated, "", 0),
                (old, added) -> new Token(old.user(), old.name(), expires, separated, old.comment(), old.line()));
        return this;
    }

    /** Adds a group, or replaces its members. */
    public ConfigEdit group(String name, Collection<String> members) {
        groups.put(name, new Group(name, new TreeSet<>(members), "", 0));
        return this;
    }

    /** Makes a user a member of exactly these groups. */
    public ConfigEdit memberships(String user, Collection<String> names) {
        groups.replaceAll((name, group) -> {
            SortedSet<String> members = new TreeSet<>(group.members());
            members.remove(user);
            if (names.contains(name)) {
                members.add(user);
            }
            return new Group(name, members, group.comment(), group.line());
        });
        return this;
    }

    /** Adds a role, or replaces its privileges. */
    public ConfigEdit role(String name, Collection<String> privileges) {
        SortedSet<String> known = new TreeSet<>(privileges);
        known.retainAll(before.release().all());
        SortedSet<String> unknown = new TreeSet<>(privileges);
        unknown.removeAll(known);
        roles.put(name, new Role(name, known, unknown, before.release().isBuiltIn(name), 0));
        return this;
    }

    /** Adds an ACL entry, or changes its propagation. */
    public ConfigEdit grant(String path, Principal subject, String role, boolean propagate) {
        grants.put(List.of(path, subject, role), new Grant(path, subject, role, propagate, 0));
        return this;
    }

    /** Returns an ACL entry as it is after the edits so far. */
    public Optional<Grant> entry(String path, Principal subject, String role) {
        return Optional.ofNullable(grants.get(List.of(path, subject, role)));
    }

    /** Removes an ACL entry. */
    public ConfigEdit withdraw(String path, Principal subject, String role) {
        grants.remove(List.of(path, subject, role));
        return this;
    }

    /** Removes a group, token or user with its ACL entries, and a user's tokens and memberships. */
    public ConfigEdit remove(Principal subject) {
        switch (subject.kind()) {
            case GROUP -> groups.remove(subject.id());
            case TOKEN -> tokens.remove(subject.id());
            case USER -> {
                users.remove(subject.id());
                memberships(subject.id(), List.of());
            }
        }
        grants.values().removeIf(grant -> grant.subject().equals(subject));
        return this;
    }

    public ConfigEdit removeRole(String name) {
        roles.remove(name);
        return this;
    }

    /** The changed configuration, without the tokens and entries that Proxmox VE would ignore. */
    public UserConfig result() {
        tokens.values().removeIf(token -> !users.containsKey(token.user()));
        grants.values()
                .removeIf(grant -> !roles.containsKey(grant.role())
                        || (grant.subject().kind() == Principal.Kind.TOKEN
                                && !tokens.containsKey(grant.subject().id())));
        return new UserConfig(
                before.release(),
                users,
                tokens,
                groups,
                before.pools(),
                roles,
                List.copyOf(grants.values()),
                before.dropped(),
                before.nativeNames());
    }
}
