package holdfast.lab.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Collects users, tokens, groups, pools, roles and ACL entries, and renders the files that Proxmox VE would write for
 * them: {@code user.cfg} with its ordering and percent-encoding, {@code priv/token.cfg}, {@code priv/shadow.cfg},
 * {@code priv/tfa.cfg}, and pveproxy's access log. Every secret contains {@link #SECRET}.
 */
final class AccessFileBuilder {

    /** The marker in every planted secret, so that tests can search for leaks. */
    static final String SECRET = "PLANTED-SECRET";

    /** The timestamp format of pveproxy, with a numeric month. */
    private static final DateTimeFormatter LOGGED =
            DateTimeFormatter.ofPattern("dd/MM/uuuu:HH:mm:ss xx").withZone(ZoneOffset.UTC);

    private record User(boolean enabled, long expires, String first, String last, String email, String comment) {}

    private record Token(long expires, boolean separated, String comment) {}

    private record Pool(String comment, List<Integer> guests, List<String> storages) {}

    private record Logged(Instant at, String line) {}

    private final SortedMap<String, User> users = new TreeMap<>();
    private final SortedMap<String, SortedMap<String, Token>> tokens = new TreeMap<>();
    private final SortedMap<String, String> secrets = new TreeMap<>();
    private final SortedMap<String, SortedSet<String>> groups = new TreeMap<>();
    private final SortedMap<String, Pool> pools = new TreeMap<>();
    private final SortedMap<String, String> roles = new TreeMap<>();
    /** Roles by path and subject. All entries propagate. */
    private final Map<String, SortedMap<String, SortedSet<String>>> acl = new HashMap<>();

    private final SortedMap<String, String> factors = new TreeMap<>();
    private final List<Logged> log = new ArrayList<>();

    void user(String id, boolean enabled, long expires, String first, String last, String email, String comment) {
        users.put(id, new User(enabled, expires, first, last, email, comment));
    }

    int userCount() {
        return users.size();
    }

    boolean hasUser(String id) {
        return users.containsKey(id);
    }

    /** Adds a token and its secret. */
    void token(String user, String name, long expires, boolean separated, String comment) {
        tokenWithoutSecret(user, name, expires, separated, comment);
        secret(user + "!" + name);
    }

    void tokenWithoutSecret(String user, String name, long expires, boolean separated, String comment) {
        tokens.computeIfAbsent(user, key -> new TreeMap<>()).put(name, new Token(expires, separated, comment));
    }

    void secret(String token) {
        secrets.put(token, SECRET + "-token-" + token.replaceAll("[^a-z0-9]+", "-"));
    }

    int tokenCount() {
        return tokens.values().stream().mapToInt(Map::size).sum();
    }

    void group(String id, String... members) {
        groups.computeIfAbsent(id, key -> new TreeSet<>()).addAll(Arrays.asList(members));
    }

    void pool(String id, String comment, List<Integer> guests, List<String> storages) {
        pools.put(id, new Pool(comment, guests, storages));
    }

    void role(String id, String... privileges) {
        roles.put(id, Arrays.stream(privileges).sorted().collect(Collectors.joining(",")));
    }

    /** Grants a role to the subjects, with propagation. */
    void grant(String path, String role, String... subjects) {
        SortedMap<String, SortedSet<String>> here = acl.computeIfAbsent(path, key -> new TreeMap<>());
        for (String subject : subjects) {
            here.computeIfAbsent(subject, key -> new TreeSet<>()).add(role);
        }
    }

    /** Sets a user's second factors, given as a JSON object of {@code tfa.cfg}. */
    void factors(String user, String json) {
        factors.put(user, json);
    }

    /** Returns a TOTP entry with a planted seed. */
    static String totp(String user, long created, boolean enabled) {
        return "{\"id\":\"%s\",\"description\":\"phone\",\"created\":%d%s,\"entry\":\"otpauth://totp/%s?secret=%s-totp-%s&issuer=practice\"}"
                .formatted(
                        identifier(user),
                        created,
                        enabled ? "" : ",\"enable\":false",
                        user,
                        SECRET,
                        user.replaceAll("[^a-z0-9]+", "-"));
    }

    /** Returns a recovery key entry with {@code left} unused keys. */
    static String recovery(String user, long created, int left) {
        List<String> keys = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            keys.add(i < left ? "\"%s-recovery-%d\"".formatted(SECRET, i) : "null");
        }
        return "{\"secret\":\"%s-recovery-%s\",\"entries\":[%s],\"created\":%d}"
                .formatted(SECRET, user.replaceAll("[^a-z0-9]+", "-"), String.join(",", keys), created);
    }

    private static String identifier(String user) {
        return "%08x-0000-4000-8000-%012x".formatted(user.hashCode(), user.length());
    }

    /** Adds a line to pveproxy's access log. The user is {@code -} for an unauthenticated request. */
    void logged(Instant at, String address, String user, String request, int status, String length) {
        log.add(new Logged(
                at,
                "::ffff:%s - %s [%s] \"%s HTTP/1.1\" %d %s"
                        .formatted(address, user, LOGGED.format(at), request, status, length)));
    }

    String accessLog() {
        return log.stream()
                .sorted(Comparator.comparing(Logged::at).thenComparing(Logged::line))
                .map(line -> line.line() + "\n")
                .collect(Collectors.joining());
    }

    String userCfg() {
        StringBuilder text = new StringBuilder();
        users.forEach((id, user) -> {
            text.append("user:%s:%d:%d:%s:%s:%s:%s:%s:\n"
                    .formatted(
                            id,
                            user.enabled ? 1 : 0,
                            user.expires,
                            encoded(user.first),
                            encoded(user.last),
                            user.email,
                            encoded(user.comment),
                            factors.containsKey(id) ? "x" : ""));
            tokens.getOrDefault(id, new TreeMap<>())
                    .forEach((name, token) -> text.append("token:%s!%s:%d:%d:%s:\n"
                            .formatted(id, name, token.expires, token.separated ? 1 : 0, encoded(token.comment))));
        });
        text.append('\n');
        groups.forEach((id, members) -> text.append("group:%s:%s::\n".formatted(id, String.join(",", members))));
        text.append('\n');
        pools.forEach((id, pool) -> text.append("pool:%s:%s:%s:%s:\n"
                .formatted(
                        id,
                        encoded(pool.comment),
                        pool.guests.stream().map(String::valueOf).sorted().collect(Collectors.joining(",")),
                        pool.storages.stream().sorted().collect(Collectors.joining(",")))));
        text.append('\n');
        roles.forEach((id, privileges) -> text.append("role:%s:%s:\n".formatted(id, privileges)));
        text.append('\n');
        acl.keySet().stream()
                .sorted(Comparator.comparing(AccessFileBuilder::depthFirstKey))
                .forEach(path -> lines(path)
                        .forEach((roles, subjects) ->
                                text.append("acl:1:%s:%s:%s:\n".formatted(path, String.join(",", subjects), roles))));
        return text.toString();
    }

    /** Groups the subjects that have the same roles on a path, one group per ACL line. */
    private SortedMap<String, SortedSet<String>> lines(String path) {
        SortedMap<String, SortedSet<String>> byRoles = new TreeMap<>();
        acl.getOrDefault(path, new TreeMap<>())
                .forEach((subject, roles) -> byRoles.computeIfAbsent(String.join(",", roles), key -> new TreeSet<>())
                        .add(subject));
        return byRoles;
    }

    /** Returns a sort key for depth-first order: parents before children, siblings by name. */
    private static String depthFirstKey(String path) {
        return path.equals("/") ? "" : path.replace('/', '\0');
    }

    /** Encodes free text as Proxmox VE does: UTF-8, with colons and non-ASCII bytes percent-encoded. */
    static String encoded(String text) {
        StringBuilder out = new StringBuilder();
        for (byte one : text.getBytes(UTF_8)) {
            if (one >= 0x20 && one < 0x7f && one != ':' && one != '%') {
                out.append((char) one);
            } else {
                out.append("%%%02X".formatted(one));
            }
        }
        return out.toString();
    }

    String tokenCfg() {
        return secrets.entrySet().stream()
                .map(entry -> entry.getKey() + " " + entry.getValue() + "\n")
                .collect(Collectors.joining());
    }

    /** Only interactive users of the pve realm have a password in this file. */
    String shadowCfg() {
        return users.keySet().stream()
                .filter(id -> id.endsWith("@pve") && !id.startsWith("svc-"))
                .map(id -> id.substring(0, id.indexOf('@')))
                .map(name -> "%s:$5$planted$%s-shadow-%s:\n".formatted(name, SECRET, name))
                .collect(Collectors.joining());
    }

    String tfaCfg() {
        return factors.entrySet().stream()
                .map(entry -> "\"%s\":%s".formatted(entry.getKey(), entry.getValue()))
                .collect(Collectors.joining(",", "{\"users\":{", "}}\n"));
    }
}
