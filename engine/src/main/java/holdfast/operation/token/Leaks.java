package holdfast.operation.token;

import holdfast.remote.node.Secret;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Collects possible secrets and has them looked up in batches. A log can have millions of UUIDs, so only those that
 * match a token or follow a token id are kept.
 */
public final class Leaks {

    static final int BATCH = 10_000;
    static final int MAX_UNMATCHED = 1000;
    private static final int MAX_PLACES = 5;

    /**
     * A token whose current secret was found.
     *
     * @param members the inventory names of the selected members of the cluster
     * @param obstacle why the token cannot authenticate at present
     */
    public record Match(String cluster, List<String> members, String token, Optional<String> obstacle) {}

    /** Looks up candidates in the clusters. */
    public interface Lookup {
        /** Returns the tokens for each digest that has any. */
        Map<String, List<Match>> find(Set<String> digests) throws InterruptedException;
    }

    /** One possible secret. The secret itself is not stored. */
    public static final class Leak {
        private final List<String> places = new ArrayList<>();
        private long count;
        private Optional<String> id = Optional.empty();
        private List<Match> matches = List.of();

        /** The first places at which it was found. */
        public List<String> places() {
            return List.copyOf(places);
        }

        /** How often it was found. */
        public long count() {
            return count;
        }

        /** The token id that the file gives for it. */
        public Optional<String> id() {
            return id;
        }

        public List<Match> matches() {
            return matches;
        }
    }

    private final Lookup lookup;
    private final Map<String, Leak> pending = new LinkedHashMap<>();
    private final Map<String, Leak> kept = new LinkedHashMap<>();
    private long unmatched;

    public Leaks(Lookup lookup) {
        this.lookup = lookup;
    }

    public void add(Secret secret, Optional<String> id, String place) throws InterruptedException {
        String digest = SecretLookup.digest(secret);
        Leak leak = kept.get(digest);
        if (leak == null) {
            leak = pending.computeIfAbsent(digest, key -> new Leak());
        }
        leak.count++;
        if (leak.id.isEmpty()) {
            leak.id = id;
        }
        if (leak.places.size() < MAX_PLACES && !leak.places.contains(place)) {
            leak.places.add(place);
        }
        if (pending.size() >= BATCH) {
            flush();
        }
    }

    /** Looks up the remaining candidates, and returns all that were kept. */
    public Collection<Leak> finish() throws InterruptedException {
        if (!pending.isEmpty()) {
            flush();
        }
        return List.copyOf(kept.values());
    }

    /** The number of candidates with an id that match no token and were not kept. */
    public long omitted() {
        return Math.max(0, unmatched - MAX_UNMATCHED);
    }

    private void flush() throws InterruptedException {
        Map<String, List<Match>> found = lookup.find(pending.keySet());
        pending.forEach((digest, leak) -> {
            leak.matches = List.copyOf(found.getOrDefault(digest, List.of()));
            if (!leak.matches.isEmpty() || (leak.id.isPresent() && ++unmatched <= MAX_UNMATCHED)) {
                kept.put(digest, leak);
            }
        });
        pending.clear();
    }
}
