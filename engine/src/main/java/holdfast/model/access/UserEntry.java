package holdfast.model.access;

import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.remedy.Effect;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The smallest part of {@code user.cfg} that can change by itself.
 *
 * @param subject the user, token, group, pool or role; for an ACL entry, whom it is for
 * @param part the attribute, member or privilege, or the role of an ACL entry; empty for the object itself
 * @param path of an ACL entry; otherwise empty
 */
public record UserEntry(Kind kind, String subject, String part, String path) {

    public static final String ENABLE = "enable";
    public static final String NAME = "name";
    public static final String COMMENT = "comment";
    public static final String EXPIRY = "expiry";

    /** What an entry belongs to. */
    public enum Kind {
        USER,
        TOKEN,
        GROUP,
        MEMBER,
        POOL,
        POOL_GUEST,
        POOL_STORAGE,
        ROLE,
        PRIVILEGE,
        ACL,
        /** A line with anything that the model drops. It is the subject. */
        UNRECOGNIZED
    }

    public UserEntry(Kind kind, String subject, String part) {
        this(kind, subject, part, "");
    }

    /** Splits the text of a configuration snapshot into entries and their values. Empty attributes have no entry. */
    public static Map<UserEntry, String> all(String text) {
        return all(text, List.of());
    }

    /** Returns the entries as they are after the steps with these effects. */
    public static Map<UserEntry, String> all(String text, List<Effect> effects) {
        UserConfig config = AccessEdits.apply(
                effects,
                UserConfig.parse(
                        new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1),
                        Privileges.PVE_9));
        List<String> lines = List.of(("\n" + text).split("\n", -1));
        Map<UserEntry, String> all = new LinkedHashMap<>();
        config.users().forEach((id, user) -> {
            String[] fields = lines.get(user.line()).split(":", 9);
            object(
                    all,
                    Kind.USER,
                    id,
                    Map.of(
                            ENABLE,
                            user.enabled() ? "1" : "0",
                            EXPIRY,
                            Long.toString(user.expires()),
                            NAME,
                            (user.firstName() + " " + user.lastName()).strip(),
                            "email",
                            user.email(),
                            COMMENT,
                            user.comment(),
                            "second-factor keys",
                            fields.length < 9 ? "" : fields[8].replace(":", "")));
        });
        config.tokens()
                .forEach((id, token) -> object(
                        all,
                        Kind.TOKEN,
                        id,
                        Map.of(
                                EXPIRY,
                                Long.toString(token.expires()),
                                "privsep",
                                token.separated() ? "1" : "0",
                                COMMENT,
                                token.comment())));
        config.groups().forEach((name, group) -> {
            object(all, Kind.GROUP, name, Map.of(COMMENT, group.comment()));
            group.members().forEach(user -> all.put(new UserEntry(Kind.MEMBER, name, user), ""));
        });
        config.pools().forEach((name, pool) -> {
            object(all, Kind.POOL, name, Map.of(COMMENT, pool.comment()));
            pool.guests().forEach(id -> all.put(new UserEntry(Kind.POOL_GUEST, name, id.toString()), ""));
            pool.storages().forEach(id -> all.put(new UserEntry(Kind.POOL_STORAGE, name, id), ""));
        });
        config.roles().forEach((name, role) -> {
            object(all, Kind.ROLE, name, Map.of());
            Stream.concat(role.privileges().stream(), role.unknown().stream())
                    .forEach(privilege -> all.put(new UserEntry(Kind.PRIVILEGE, name, privilege), ""));
        });
        config.grants()
                .forEach(grant -> all.put(
                        new UserEntry(Kind.ACL, grant.subject().toString(), grant.role(), grant.path()),
                        grant.propagate() ? "1" : "0"));
        Stream.concat(
                        config.dropped().stream()
                                .filter(dropped -> dropped.kind() != UserConfig.Dropped.Kind.PRIVILEGE)
                                .map(dropped -> lines.get(dropped.line())),
                        lines.stream().filter(line -> !line.startsWith("user:") && line.contains("(hidden, ")))
                .forEach(line -> all.put(new UserEntry(Kind.UNRECOGNIZED, line, ""), ""));
        return all;
    }

    /** Identifies the entry in the history. */
    public String key() {
        return String.join("\t", ConfigSnapshot.USERS, kind.name(), subject, part, path);
    }

    /** Returns empty for the name of an item. */
    public static Optional<UserEntry> ofKey(String key) {
        String[] parts = key.split("\t", 5);
        return Stream.of(Kind.values())
                .filter(kind -> parts.length == 5 && kind.name().equals(parts[1]))
                .findFirst()
                .map(kind -> new UserEntry(kind, parts[2], parts[3], parts[4]));
    }

    private static void object(Map<UserEntry, String> all, Kind kind, String id, Map<String, String> attributes) {
        all.put(new UserEntry(kind, id, ""), "");
        attributes.entrySet().stream()
                .filter(attribute -> !attribute.getValue().isEmpty())
                .sorted(Map.Entry.comparingByKey())
                .forEach(attribute -> all.put(new UserEntry(kind, id, attribute.getKey()), attribute.getValue()));
    }
}
