package holdfast.remote.node.ssh;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The known_hosts lines with hashed names, as Debian's ssh writes them: {@code |1|salt|HMAC-SHA1(salt, name)}. Each
 * line has its own salt, so lookups for a fleet take quadratic time. A line is therefore never hashed twice with the
 * same name, and not at all once its name is known.
 *
 * @param <L> the line type
 */
final class HashedHosts<L> {

    private static final String PREFIX = "|1|";
    private static final String HMAC = "HmacSHA1";
    private static final SecureRandom RANDOM = new SecureRandom();

    private final List<Hashed<L>> all = new ArrayList<>();
    private final Map<String, Search<L>> searches = new ConcurrentHashMap<>();

    /**
     * A hashed line.
     *
     * @param name empty until the name is known
     */
    private record Hashed<L>(SecretKeySpec salt, byte[] digest, L line, AtomicReference<String> name) {}

    /** The matches for a name among the lines tried so far. */
    private record Search<L>(List<L> found, int tried) {}

    /** Hashes a name for writing to the file. */
    static String hash(String name) {
        byte[] salt = new byte[20];
        RANDOM.nextBytes(salt);
        byte[] digest = digest(mac(), new SecretKeySpec(salt, HMAC), name.getBytes(StandardCharsets.UTF_8));
        return PREFIX + Base64.getEncoder().encodeToString(salt) + "|"
                + Base64.getEncoder().encodeToString(digest);
    }

    /**
     * Adds a line.
     *
     * @param field the line's host field; a malformed one matches no host
     */
    synchronized void add(String field, L line) {
        int bar = field.indexOf('|', PREFIX.length());
        if (!field.startsWith(PREFIX) || bar < 0) {
            return;
        }
        try {
            byte[] salt = Base64.getDecoder().decode(field.substring(PREFIX.length(), bar));
            String written = field.substring(bar + 1);
            byte[] digest = Base64.getDecoder().decode(written);
            // ssh compares the encoded text.
            if (Base64.getEncoder().encodeToString(digest).equals(written)) {
                all.add(new Hashed<>(new SecretKeySpec(salt, HMAC), digest, line, new AtomicReference<>("")));
            }
        } catch (IllegalArgumentException e) {
            // Invalid Base64 or an empty salt.
        }
    }

    /** Returns the lines for a name, in file order. Thread-safe. */
    List<L> find(String name) {
        Search<L> before = searches.getOrDefault(name, new Search<>(List.of(), 0));
        List<Hashed<L>> untried = from(before.tried());
        if (untried.isEmpty()) {
            return before.found();
        }
        List<L> found = new ArrayList<>(before.found());
        Mac mac = mac();
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        for (Hashed<L> hashed : untried) {
            String known = hashed.name().get();
            if ("".equals(known)
                    ? Arrays.equals(digest(mac, hashed.salt(), bytes), hashed.digest())
                    : name.equals(known)) {
                hashed.name().set(name);
                found.add(hashed.line());
            }
        }
        searches.put(name, new Search<>(List.copyOf(found), before.tried() + untried.size()));
        return found;
    }

    private synchronized List<Hashed<L>> from(int first) {
        return new ArrayList<>(all.subList(first, all.size()));
    }

    private static Mac mac() {
        try {
            return Mac.getInstance(HMAC);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("algorithm not available: " + HMAC, e);
        }
    }

    private static byte[] digest(Mac mac, SecretKeySpec salt, byte[] name) {
        try {
            mac.init(salt);
            return mac.doFinal(name);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("invalid key for " + HMAC, e);
        }
    }
}
