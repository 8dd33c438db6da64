package holdfast.remote.cached;

import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** The digests in the items of a {@link ConfigSnapshot}. The node computes them with the private key of its CA. */
public record KeyedDigests(Set<String> all) {

    private static final Pattern DIGEST = Pattern.compile("\\(hidden, [0-9a-f]{16}\\)");

    /** A node has hundreds of digests. With fewer than this, ordinary changes could replace all of them. */
    private static final int ENOUGH_DIGESTS = 4;

    public static KeyedDigests of(Map<String, String> items) {
        Set<String> digests = new HashSet<>();
        for (String text : items.values()) {
            DIGEST.matcher(text).results().forEach(digest -> digests.add(digest.group()));
        }
        return new KeyedDigests(digests);
    }

    public static String removeFrom(String line) {
        return DIGEST.matcher(line).replaceAll("");
    }

    /** One equal digest proves that, because nobody can compute it without the key. */
    public boolean haveSameKeyAs(KeyedDigests other) {
        return !Collections.disjoint(all, other.all);
    }

    public boolean haveOtherKeyThan(KeyedDigests other) {
        return Math.min(all.size(), other.all.size()) >= ENOUGH_DIGESTS && !haveSameKeyAs(other);
    }
}
