package holdfast.model.policy;

import holdfast.base.text.Cidr;
import holdfast.model.access.AccessList;
import holdfast.model.access.Principal;
import holdfast.model.policy.ValueSyntax.Field;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** An {@link AccessList} as an item of {@code access.lists}: its fields, and how it is read and written. */
public final class AccessListFormat {
    private static final ValueSyntax USERS = new ValueSyntax.Maps(
            "a user",
            List.of(
                    Field.required("id", ItemFormat.USER_ID, "the user ID"),
                    Field.flag("enabled", "whether the user may log in (default: true)"),
                    Field.optional("expires", ItemFormat.DAY, "the last day on which the user may log in")));

    private static final ValueSyntax GROUPS = new ValueSyntax.Maps(
            "a group",
            List.of(
                    Field.required("name", ItemFormat.NAME, "the name"),
                    Field.list("members", ItemFormat.USER_ID, "the users in the group")));

    private static final ValueSyntax TOKENS = new ValueSyntax.Maps(
            "a token",
            List.of(
                    Field.required("id", ItemFormat.TOKEN_ID, "the full token ID"),
                    Field.optional("owner", ItemFormat.LINE, "the person or team responsible for the token"),
                    Field.optional("purpose", ItemFormat.LINE, "what the token is used for"),
                    Field.list("scope", ItemFormat.PATH, "the ACL paths that the token is intended for"),
                    Field.optional("created", ItemFormat.DAY, "the date on which the token was created"),
                    Field.optional("rotated", ItemFormat.DAY, "the date on which the current secret was issued"),
                    Field.optional("expires", ItemFormat.DAY, "the last day on which the token may be used"),
                    Field.flag("privilege_separation", "whether privilege separation is enabled (default: true)"),
                    Field.flag(
                            "in_use",
                            "whether something depends on the token; if true, a fix removes it only with --revoke"),
                    Field.list("from", ItemFormat.NETWORK, "the networks that the token is used from"),
                    Field.integer(
                            "rotate_days",
                            3650,
                            "the maximum age of the secret in days, also for the token's successors (default: access.token_rotation_days)")));

    private static final ValueSyntax ROLES = new ValueSyntax.Maps(
            "a role",
            List.of(
                    Field.required("name", ItemFormat.NAME, "the name"),
                    Field.list("privileges", ItemFormat.NAME, "the role's privileges")));

    private static final ValueSyntax ACL = new ValueSyntax.Maps(
            "an ACL entry",
            List.of(
                    Field.required("path", ItemFormat.PATH, "the ACL path"),
                    Field.required("subject", ItemFormat.SUBJECT, "the user, group or token"),
                    Field.required("role", ItemFormat.NAME, "the role granted"),
                    Field.flag("propagate", "whether the entry also applies below the path (default: true)")));

    static final KeyType<List<AccessList>> TYPE = KeyType.maps(
            "an access list",
            List.of(
                    Field.optional(
                            "cluster",
                            ItemFormat.CLUSTER,
                            "the name of a cluster or standalone node, the key of its CA (ca-key:…) or the SHA-256 of its CA certificate; if omitted, the list applies to every cluster"),
                    new Field("users", USERS, false, "all users"),
                    new Field("groups", GROUPS, false, "all groups"),
                    new Field("tokens", TOKENS, false, "all API tokens"),
                    new Field("roles", ROLES, false, "all custom roles"),
                    new Field("acl", ACL, false, "all ACL entries")),
            AccessListFormat::read,
            AccessListFormat::plain);

    private AccessListFormat() {}

    private static AccessList read(MapFields list) {
        return new AccessList(
                list.optionalText("cluster"),
                list.maps("users", AccessListFormat::user),
                list.maps("groups", group -> new AccessList.GroupEntry(group.text("name"), group.texts("members"))),
                list.maps("tokens", AccessListFormat::token),
                list.maps("roles", role -> new AccessList.RoleEntry(role.text("name"), role.texts("privileges"))),
                list.maps("acl", AccessListFormat::aclEntry));
    }

    private static AccessList.UserEntry user(MapFields user) {
        return new AccessList.UserEntry(user.text("id"), user.flag("enabled", true), user.day("expires"));
    }

    private static AccessList.TokenEntry token(MapFields token) {
        return new AccessList.TokenEntry(
                token.text("id"),
                token.optionalText("owner"),
                token.optionalText("purpose"),
                token.texts("scope"),
                token.day("created"),
                token.day("rotated"),
                token.day("expires"),
                token.flag("privilege_separation", true),
                token.flag("in_use", false),
                token.parsed("from", Cidr::parse),
                token.number("rotate_days"));
    }

    private static AccessList.AclEntry aclEntry(MapFields acl) {
        Principal subject = Principal.parse(acl.text("subject")).orElseThrow();
        return new AccessList.AclEntry(acl.text("path"), subject, acl.text("role"), acl.flag("propagate", true));
    }

    /** Returns an access list as a policy file has it, without absent and default values. */
    public static Map<String, Object> plain(AccessList list) {
        Map<String, Object> map = new LinkedHashMap<>();
        list.cluster().ifPresent(cluster -> map.put("cluster", cluster));
        map.put("users", list.users().stream().map(AccessListFormat::plainUser).toList());
        map.put(
                "groups",
                list.groups().stream()
                        .map(group -> named(group.name(), "members", group.members()))
                        .toList());
        map.put(
                "tokens",
                list.tokens().stream().map(AccessListFormat::plainToken).toList());
        map.put(
                "roles",
                list.roles().stream()
                        .map(role -> named(role.name(), "privileges", role.privileges()))
                        .toList());
        map.put("acl", list.acl().stream().map(AccessListFormat::plainAclEntry).toList());
        return map;
    }

    private static Map<String, Object> named(String name, String field, List<String> values) {
        Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("name", name);
        entry.put(field, values);
        return entry;
    }

    private static Map<String, Object> plainUser(AccessList.UserEntry user) {
        Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("id", user.id());
        if (!user.enabled()) {
            entry.put("enabled", false);
        }
        user.expires().ifPresent(day -> entry.put("expires", day.toString()));
        return entry;
    }

    private static Map<String, Object> plainToken(AccessList.TokenEntry token) {
        Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("id", token.id());
        token.owner().ifPresent(owner -> entry.put("owner", owner));
        token.purpose().ifPresent(purpose -> entry.put("purpose", purpose));
        if (!token.scope().isEmpty()) {
            entry.put("scope", token.scope());
        }
        token.created().ifPresent(day -> entry.put("created", day.toString()));
        token.rotated().ifPresent(day -> entry.put("rotated", day.toString()));
        token.expires().ifPresent(day -> entry.put("expires", day.toString()));
        if (!token.separated()) {
            entry.put("privilege_separation", false);
        }
        token.rotateDays().ifPresent(days -> entry.put("rotate_days", days));
        if (token.inUse()) {
            entry.put("in_use", true);
        }
        if (!token.from().isEmpty()) {
            entry.put("from", token.from().stream().map(Cidr::toString).toList());
        }
        return entry;
    }

    private static Map<String, Object> plainAclEntry(AccessList.AclEntry acl) {
        Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("path", acl.path());
        entry.put("subject", acl.subject().toString());
        entry.put("role", acl.role());
        if (!acl.propagate()) {
            entry.put("propagate", false);
        }
        return entry;
    }
}
