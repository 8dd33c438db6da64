package holdfast.model.access;

import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;
import holdfast.base.text.Clean;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * {@code /etc/pve/user.cfg} as Proxmox VE parses it (pve-access-control, AccessControl.pm, {@code parse_user_config}):
 * later lines override earlier ones, and invalid input is dropped.
 *
 * @param release the privileges and built-in roles used for parsing
 * @param users by id; {@code root@pam} is always present, and enabled if it has no line
 * @param tokens by full id
 * @param groups by name
 * @param pools by name; a nested pool's parents are always present
 * @param roles built-in and custom roles
 * @param grants the valid ACL entries, in file order
 * @param dropped the input that Proxmox VE ignores, with the reasons
 * @param nativeNames the user names that Proxmox VE and its commands spell differently; see {@link Spelling}
 */
public record UserConfig(
        Privileges release,
        SortedMap<String, User> users,
        SortedMap<String, Token> tokens,
        SortedMap<String, Group> groups,
        SortedMap<String, Pool> pools,
        SortedMap<String, Role> roles,
        List<Grant> grants,
        List<Dropped> dropped,
        SortedMap<String, String> nativeNames) {

    /** This text is part of a fingerprint, so its limit must not change. */
    private static final int FINGERPRINT_TEXT_LENGTH = 200;

    /** This text is stored and compared, so its limit must not change. */
    private static final int STORED_PRIVILEGE_LENGTH = 100;

    /** The user that always has all privileges. */
    public static final String ROOT = "root@pam";

    /**
     * A user.
     *
     * @param expires seconds since 1970, 0 for never
     * @param legacyKeys whether the record itself contains TFA keys, as written by Proxmox VE before version 7
     * @param line its line number; 0 for {@code root@pam} without a line
     */
    public record User(
            String id,
            boolean enabled,
            long expires,
            String firstName,
            String lastName,
            String email,
            String comment,
            boolean legacyKeys,
            int line) {

        public boolean isExpired(long now) {
            return expires != 0 && expires < now;
        }

        /** Whether the user is enabled and not expired, so that it and its tokens can authenticate. */
        public boolean isActive(long now) {
            return enabled && !isExpired(now);
        }

        public String realm() {
            return id.substring(id.lastIndexOf('@') + 1);
        }
    }

    /**
     * An API token.
     *
     * @param user its user
     * @param name its name without the user
     * @param expires seconds since 1970, 0 for never
     * @param separated whether it has privilege separation ({@code privsep})
     */
    public record Token(String user, String name, long expires, boolean separated, String comment, int line) {

        /** {@code user@realm!name}. */
        public String id() {
            return user + "!" + name;
        }

        public boolean isExpired(long now) {
            return expires != 0 && expires < now;
        }

        /** Returns a copy with privilege separation. */
        public Token asSeparated() {
            return new Token(user, name, expires, /* separated= */ true, comment, line);
        }

        public TokenNote note() {
            return TokenNote.of(comment);
        }
    }

    /**
     * A group.
     *
     * @param members user ids, which may include nonexistent users
     */
    public record Group(String name, SortedSet<String> members, String comment, int line) {
        public Group {
            members = Collections.unmodifiableSortedSet(new TreeSet<>(members));
        }
    }

    /**
     * A pool.
     *
     * @param guests the IDs of its direct guests, excluding nested pools
     * @param line 0 for a nested pool's parent that has no line of its own
     */
    public record Pool(String name, SortedSet<Integer> guests, SortedSet<String> storages, String comment, int line) {
        public Pool {
            guests = Collections.unmodifiableSortedSet(new TreeSet<>(guests));
            storages = Collections.unmodifiableSortedSet(new TreeSet<>(storages));
        }

        /** The pool's ACL path. */
        public String path() {
            return "/pool/" + name;
        }
    }

    /**
     * A role.
     *
     * @param privileges the privileges that the release supports
     * @param unknown the unsupported privileges, which Proxmox VE drops
     * @param builtIn whether it ships with Proxmox VE
     * @param line 0 for a built-in role that no line extends
     */
    public record Role(
            String name, SortedSet<String> privileges, SortedSet<String> unknown, boolean builtIn, int line) {
        public Role {
            privileges = Collections.unmodifiableSortedSet(new TreeSet<>(privileges));
            unknown = Collections.unmodifiableSortedSet(new TreeSet<>(unknown));
        }
    }

    /**
     * One role for one subject on one path.
     *
     * @param path normalized, without a trailing slash
     * @param propagate whether it also applies below the path
     * @param line its line number
     */
    public record Grant(String path, Principal subject, String role, boolean propagate, int line) {

        /** The description used in plans and reports. */
        public String description() {
            return "%s on %s for %s%s".formatted(role, path, subject, propagate ? "" : " (not propagated)");
        }
    }

    /**
     * Input that Proxmox VE ignores.
     *
     * @param why the reason, sanitized and truncated
     * @param kind the type of input
     * @param key the reason as a constant in kebab case, for fingerprints
     * @param values the affected names, for fingerprints
     */
    public record Dropped(int line, String why, Kind kind, String key, List<String> values) {
        public Dropped {
            values = List.copyOf(values);
        }

        /** The type of ignored input. */
        public enum Kind {
            /** An ACL entry for a nonexistent token. */
            ENTRY_OF_NO_TOKEN,
            /** A privilege that the release does not support. */
            PRIVILEGE,
            /** Anything else. */
            OTHER
        }
    }

    public UserConfig {
        users = Collections.unmodifiableSortedMap(new TreeMap<>(users));
        tokens = Collections.unmodifiableSortedMap(new TreeMap<>(tokens));
        groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
        pools = Collections.unmodifiableSortedMap(new TreeMap<>(pools));
        roles = Collections.unmodifiableSortedMap(new TreeMap<>(roles));
        grants = List.copyOf(grants);
        dropped = List.copyOf(dropped);
        nativeNames = Collections.unmodifiableSortedMap(new TreeMap<>(nativeNames));
    }

    /** Returns a copy with one token replaced. */
    public UserConfig with(Token token) {
        SortedMap<String, Token> changed = new TreeMap<>(tokens);
        changed.put(token.id(), token);
        return new UserConfig(release, users, changed, groups, pools, roles, grants, dropped, nativeNames);
    }

    /** A user or token as spelled in Proxmox VE's commands. */
    public Principal nativeForm(Principal subject) {
        int at = subject.id().lastIndexOf('@') + 1;
        return subject.kind() == Principal.Kind.GROUP
                ? subject
                : new Principal(
                        subject.kind(),
                        nativeNames.getOrDefault(
                                        subject.id().substring(0, at),
                                        subject.id().substring(0, at))
                                + subject.id().substring(at));
    }

    /** The configuration of a fresh node, which has no such file: only {@code root@pam} and the built-in roles. */
    public static UserConfig empty(Privileges release) {
        return parse("", release);
    }

    /**
     * Parses the file.
     *
     * @param text its content, one character per byte
     * @throws IllegalArgumentException if it has an implausible number of ACL entries
     */
    public static UserConfig parse(String text, Privileges release) {
        Parser parser = new Parser(release, new Spelling(text));
        int number = 0;
        for (String line : text.split("\n", -1)) {
            number++;
            parser.line(line.strip(), number);
        }
        return parser.done();
    }

    public Optional<User> user(String id) {
        return Optional.ofNullable(users.get(id));
    }

    public Optional<Token> token(String id) {
        return Optional.ofNullable(tokens.get(id));
    }

    public Optional<Role> role(String name) {
        return Optional.ofNullable(roles.get(name));
    }

    /** The guest's pool. Proxmox VE allows at most one. */
    public Optional<Pool> poolOf(int guest) {
        return pools.values().stream()
                .filter(pool -> pool.guests().contains(guest))
                .findFirst();
    }

    /** The groups that a user belongs to. */
    public List<Group> groupsOf(String user) {
        return groups.values().stream()
                .filter(group -> group.members().contains(user))
                .toList();
    }

    public List<Token> tokensOf(String user) {
        // The ID of each token starts with its user and an exclamation mark, which the quotation mark follows in ASCII.
        return tokens.subMap(user + "!", user + "\"").values().stream()
                .filter(token -> token.user().equals(user))
                .toList();
    }

    /** Whether the user, group or token exists. */
    public boolean exists(Principal subject) {
        return switch (subject.kind()) {
            case USER -> users.containsKey(subject.id());
            case GROUP -> groups.containsKey(subject.id());
            case TOKEN -> tokens.containsKey(subject.id());
        };
    }

    /** Splits a list in user.cfg at commas, semicolons and whitespace, or only at NUL characters if it contains any. */
    static List<String> list(String text) {
        String[] items =
                text.indexOf('\0') >= 0 ? text.split("\0") : text.strip().split("[,;\\s]+");
        return Arrays.stream(items).filter(item -> !item.isEmpty()).toList();
    }

    /** Normalizes an ACL path; empty if it is invalid (AccessControl.pm, {@code normalize_path}). */
    public static Optional<String> path(String text) {
        if (text.isEmpty() || text.equals("0")) {
            return Optional.empty();
        }
        String path = text.replaceAll("/+", "/").replaceAll("/$", "");
        if (path.isEmpty()) {
            return Optional.of("/");
        }
        if (!path.startsWith("/")) {
            path = "/" + path;
        }
        return PATH.matcher(path).matches() ? Optional.of(path) : Optional.empty();
    }

    private static final Pattern PATH = Pattern.compile("[A-Za-z0-9.\\-_/]+");
    private static final int MAX_GRANTS = 200_000;

    /** Proxmox VE uses at most five components, and each one costs a lookup. */
    private static final int MAX_PATH_COMPONENTS = 100;

    private static final Pattern NUMBER = Pattern.compile("\\d+");
    private static final Pattern GUEST = Pattern.compile("\\d{1,9}");
    private static final Pattern POOL = Pattern.compile("[A-Za-z0-9.\\-_]+(/[A-Za-z0-9.\\-_]+){0,2}");
    private static final Pattern STORAGE = Pattern.compile("[A-Za-z][A-Za-z0-9\\-_.]*[A-Za-z0-9]");

    /** Decodes UTF-8, percent-encoded or not. Plus signs and malformed escapes are left unchanged. */
    static String decode(String text) {
        if (text.indexOf('%') < 0) {
            return Spelling.likely(text);
        }
        java.io.ByteArrayOutputStream bytes = new java.io.ByteArrayOutputStream();
        byte[] raw = text.getBytes(StandardCharsets.ISO_8859_1);
        for (int i = 0; i < raw.length; i++) {
            int high = i + 2 < raw.length && raw[i] == '%' ? Character.digit(raw[i + 1], 16) : -1;
            int low = high >= 0 ? Character.digit(raw[i + 2], 16) : -1;
            if (low >= 0) {
                bytes.write(high * 16 + low);
                i += 2;
            } else {
                bytes.write(raw[i]);
            }
        }
        return bytes.toString(StandardCharsets.UTF_8);
    }

    /** The parser state. Each line changes it as it changes Proxmox VE's own tree. */
    private static final class Parser {
        private final Privileges release;
        private final Spelling spelling;
        private final Map<String, String> nativeNames = new LinkedHashMap<>();
        private final Map<String, User> users = new LinkedHashMap<>();
        private final Map<String, Token> tokens = new LinkedHashMap<>();
        private final Map<String, Group> groups = new LinkedHashMap<>();
        private final Map<String, Pool> pools = new LinkedHashMap<>();
        private final Map<Integer, String> poolOfGuest = new LinkedHashMap<>();
        private final Map<String, Role> roles = new LinkedHashMap<>();
        private final Map<List<Object>, Grant> grants = new LinkedHashMap<>();
        private final List<Dropped> dropped = new ArrayList<>();
        private int number;

        Parser(Privileges release, Spelling spelling) {
            this.release = release;
            this.spelling = spelling;
            release.builtInRoles()
                    .forEach((name, privileges) ->
                            roles.put(name, new Role(name, privileges, Collections.emptySortedSet(), true, 0)));
            users.put(ROOT, new User(ROOT, true, 0, "", "", "", "", false, 0));
        }

        UserConfig done() {
            return new UserConfig(
                    release,
                    new TreeMap<>(users),
                    new TreeMap<>(tokens),
                    new TreeMap<>(groups),
                    new TreeMap<>(pools),
                    new TreeMap<>(roles),
                    List.copyOf(grants.values()),
                    dropped,
                    new TreeMap<>(nativeNames));
        }

        /** Converts a user or token id to its readable form. */
        private String readable(String nativeForm) {
            String id = spelling.readable(nativeForm);
            if (!id.equals(nativeForm)) {
                nativeNames.put(
                        id.substring(0, id.lastIndexOf('@') + 1),
                        nativeForm.substring(0, nativeForm.lastIndexOf('@') + 1));
            }
            return id;
        }

        void line(String line, int at) {
            number = at;
            if (line.isEmpty()) {
                return;
            }
            String[] fields = Arrays.stream(line.split(":")).map(String::strip).toArray(String[]::new);
            switch (fields.length == 0 ? "" : fields[0]) {
                case "user" -> user(fields);
                case "token" -> token(fields);
                case "group" -> group(fields);
                case "pool" -> pool(fields);
                case "role" -> role(fields);
                case "acl" -> acl(fields);
                // Do not quote the line: in a corrupted file, it may contain anything.
                default -> drop("unknown-line-type", "line does not start with user, token, group, pool, role or acl");
            }
        }

        @FormatMethod
        private void drop(String key, @FormatString String why, Object... values) {
            drop(Dropped.Kind.OTHER, key, why, values);
        }

        @FormatMethod
        private void drop(Dropped.Kind kind, String key, @FormatString String why, Object... values) {
            List<String> names = Arrays.stream(values)
                    .map(value -> Clean.line(value.toString(), FINGERPRINT_TEXT_LENGTH))
                    .toList();
            dropped.add(
                    new Dropped(number, Clean.line(why.formatted(values), FINGERPRINT_TEXT_LENGTH), kind, key, names));
        }

        private static String field(String[] fields, int index) {
            return index < fields.length ? fields[index] : "";
        }

        private static boolean isTrue(String field) {
            return !field.isEmpty() && !field.equals("0");
        }

        /** Parses a timestamp; empty if it is not a number. Oversized values are capped. */
        private static Optional<Long> epoch(String field) {
            if (!isTrue(field)) {
                return Optional.of(0L);
            }
            if (!NUMBER.matcher(field).matches()) {
                return Optional.empty();
            }
            return Optional.of(field.length() > 15 ? 999_999_999_999_999L : Long.parseLong(field));
        }

        private void user(String[] fields) {
            String nativeForm = field(fields, 1);
            String id = readable(nativeForm);
            Optional<Long> expires = epoch(field(fields, 3));
            if (!Principal.isUser(nativeForm)) {
                drop("invalid-user-name", "user '%s': invalid user name", id);
            } else if (expires.isEmpty()) {
                drop("invalid-user-expiry", "user '%s': the expiry is not a number", id);
            } else {
                String keys = field(fields, 8);
                users.put(
                        id,
                        new User(
                                id,
                                isTrue(field(fields, 2)),
                                expires.get(),
                                decode(field(fields, 4)),
                                decode(field(fields, 5)),
                                field(fields, 6),
                                decode(field(fields, 7)),
                                !keys.isEmpty() && !keys.startsWith("x"),
                                number));
                // A second line for a user replaces the first, and discards the user's tokens.
                tokens.values().removeIf(token -> token.user().equals(id));
            }
        }

        private void token(String[] fields) {
            String id = readable(field(fields, 1));
            Optional<Long> expires = epoch(field(fields, 2));
            if (!Principal.isToken(id)) {
                drop("invalid-token-id", "token '%s': invalid token ID", id);
                return;
            }
            Principal token = Principal.token(id);
            if (expires.isEmpty()) {
                drop("invalid-token-expiry", "token '%s': the expiry is not a number", id);
            } else if (!users.containsKey(token.owner())) {
                drop("token-without-user", "token '%s': the user does not exist", id);
            } else {
                tokens.put(
                        id,
                        new Token(
                                token.owner(),
                                token.tokenName(),
                                expires.get(),
                                isTrue(field(fields, 3)),
                                decode(field(fields, 4)),
                                number));
            }
        }

        private void group(String[] fields) {
            String name = field(fields, 1);
            if (!Principal.isGroup(name)) {
                drop("invalid-group-name", "group '%s': invalid group name", name);
                return;
            }
            Group before = groups.get(name);
            SortedSet<String> members = new TreeSet<>(before == null ? new TreeSet<>() : before.members());
            for (String member : list(field(fields, 2))) {
                if (Principal.isUser(member)) {
                    members.add(readable(member));
                } else {
                    drop("invalid-group-member", "group '%s': '%s' is not a valid user name", name, member);
                }
            }
            String comment = decode(field(fields, 3));
            groups.put(
                    name,
                    new Group(name, members, comment.isEmpty() && before != null ? before.comment() : comment, number));
        }

        private void pool(String[] fields) {
            String name = field(fields, 1);
            if (!POOL.matcher(name).matches()) {
                drop("invalid-pool-name", "pool '%s': invalid pool name", name);
                return;
            }
            for (int slash = name.indexOf('/'); slash > 0; slash = name.indexOf('/', slash + 1)) {
                String parent = name.substring(0, slash);
                pools.putIfAbsent(parent, new Pool(parent, new TreeSet<>(), new TreeSet<>(), "", 0));
            }
            Pool before = pools.get(name);
            SortedSet<Integer> guests = new TreeSet<>(before == null ? new TreeSet<>() : before.guests());
            SortedSet<String> storages = new TreeSet<>(before == null ? new TreeSet<>() : before.storages());
            for (String text : list(field(fields, 3))) {
                if (!GUEST.matcher(text).matches()) {
                    drop("invalid-pool-guest", "pool '%s': '%s' is not a valid guest ID", name, text);
                } else {
                    int guest = Integer.parseInt(text);
                    if (poolOfGuest.putIfAbsent(guest, name) == null) {
                        guests.add(guest);
                    } else {
                        drop("guest-in-two-pools", "pool '%s': guest %d is already in another pool", name, guest);
                    }
                }
            }
            for (String storage : list(field(fields, 4))) {
                if (STORAGE.matcher(storage).matches()) {
                    storages.add(storage);
                } else {
                    drop("invalid-pool-storage", "pool '%s': '%s' is not a valid storage name", name, storage);
                }
            }
            String comment = decode(field(fields, 2));
            pools.put(
                    name,
                    new Pool(
                            name,
                            guests,
                            storages,
                            comment.isEmpty() && before != null ? before.comment() : comment,
                            number));
        }

        /** A line for a built-in role extends it, because Proxmox VE does not check for that. */
        private void role(String[] fields) {
            String name = field(fields, 1);
            if (!Principal.isGroup(name)) {
                drop("invalid-role-name", "role '%s': invalid role name", name);
                return;
            }
            Role before = roles.get(name);
            SortedSet<String> privileges = new TreeSet<>(before == null ? new TreeSet<>() : before.privileges());
            SortedSet<String> unknown = new TreeSet<>(before == null ? new TreeSet<>() : before.unknown());
            for (String privilege : list(field(fields, 2))) {
                if (release.knows(privilege)) {
                    privileges.add(privilege);
                } else {
                    unknown.add(Clean.line(privilege, STORED_PRIVILEGE_LENGTH));
                    drop(
                            Dropped.Kind.PRIVILEGE,
                            "unknown-privilege",
                            "role '%s': this Proxmox VE version does not support the privilege '%s'",
                            name,
                            privilege);
                }
            }
            roles.put(name, new Role(name, privileges, unknown, release.isBuiltIn(name), number));
        }

        /**
         * The path under which Proxmox VE stores an entry. {@code find_acl_tree_node} skips components that are
         * {@code 0}, so an entry on {@code /pool/0} applies to all pools.
         */
        private static String node(String path) {
            return Arrays.stream(path.split("/", -1))
                    .filter(part -> !part.isEmpty() && !part.equals("0"))
                    .collect(Collectors.joining("/", "/", ""));
        }

        private void acl(String[] fields) {
            boolean propagate = isTrue(field(fields, 1));
            Optional<String> path = path(field(fields, 2)).map(Parser::node);
            if (path.isEmpty()) {
                drop("invalid-acl-path", "ACL entry: '%s' is not a valid path", field(fields, 2));
                return;
            }
            if (path.get().chars().filter(character -> character == '/').count() > MAX_PATH_COMPONENTS) {
                drop("acl-path-too-deep", "ACL entry: the path has more than %d components", MAX_PATH_COMPONENTS);
                return;
            }
            for (String role : list(field(fields, 4))) {
                if (!roles.containsKey(role)) {
                    drop("unknown-acl-role", "ACL entry on %s: role '%s' does not exist", path.get(), role);
                    continue;
                }
                for (String nativeForm : list(field(fields, 3))) {
                    String item = readable(nativeForm);
                    Optional<Principal> subject = Principal.parse(item);
                    if (subject.isEmpty()) {
                        drop(
                                "invalid-acl-subject",
                                "ACL entry on %s: '%s' is not a valid user, group or token",
                                path.get(),
                                item);
                    } else if (subject.get().kind() == Principal.Kind.TOKEN && !tokens.containsKey(item)) {
                        drop(
                                Dropped.Kind.ENTRY_OF_NO_TOKEN,
                                "unknown-acl-token",
                                "ACL entry on %s: token '%s' does not exist",
                                path.get(),
                                item);
                    } else {
                        // One line can list thousands of subjects and roles, so a 1 MiB file can define millions of
                        // entries.
                        if (grants.size() >= MAX_GRANTS) {
                            throw new IllegalArgumentException(
                                    "user.cfg has more than %d ACL entries; assign the roles to groups instead of to each user"
                                            .formatted(MAX_GRANTS));
                        }
                        Grant grant = new Grant(path.get(), subject.get(), role, propagate, number);
                        grants.put(List.of(path.get(), subject.get(), role), grant);
                    }
                }
            }
        }
    }
}
