package holdfast.remote.probe;

import java.lang.ref.SoftReference;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches the most recent results of a pure function. Thread-safe without blocking on the computation, so two threads
 * may compute the same value. Nodes control the size of the values, so the cache is dropped when memory is low.
 *
 * @param <K> all inputs of the function
 * @param <V> an immutable result
 */
public final class Memo<K, V> {

    /** Output that many nodes share recurs often enough to stay cached. */
    public static final int CAPACITY = 8;

    private final int capacity;
    private SoftReference<SequencedMap<K, V>> latest = new SoftReference<>(null);

    public Memo() {
        this(CAPACITY);
    }

    public Memo(int capacity) {
        this.capacity = capacity;
    }

    public V get(K key, Supplier<V> make) {
        V value = find(key);
        if (value == null) {
            value = make.get();
            keep(key, value);
        }
        return value;
    }

    /** Returns the most recently used result whose key matches. */
    public synchronized Optional<V> latest(Predicate<K> matches) {
        SequencedMap<K, V> known = latest.get();
        if (known != null) {
            for (Map.Entry<K, V> entry : known.sequencedEntrySet().reversed()) {
                if (matches.test(entry.getKey())) {
                    return Optional.of(entry.getValue());
                }
            }
        }
        return Optional.empty();
    }

    private synchronized @Nullable V find(K key) {
        SequencedMap<K, V> known = latest.get();
        return known == null ? null : known.get(key);
    }

    private synchronized void keep(K key, V value) {
        SequencedMap<K, V> known = latest.get();
        if (known == null) {
            known = new LinkedHashMap<>(2 * capacity, 0.75f, true);
            latest = new SoftReference<>(known);
        }
        known.put(key, value);
        if (known.size() > capacity) {
            known.pollFirstEntry();
        }
    }
}
