package holdfast.probe;

import java.lang.ref.SoftReference;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a pure function made of its latest arguments. Threads may share one; none waits for another one's work, so two that come at
 * the same moment both do it. Nodes choose how large it is, so it is given up before the memory runs out.
 *
 * @param <K> all that the value is made from
 * @param <V> immutable
 */
public final class Memo<K, V> {

    /** What many nodes say comes often enough to stay. */
    private static final int KEPT = 8;

    private SoftReference<SequencedMap<K, V>> latest = new SoftReference<>(null);

    public V get(K key, Supplier<V> make) {
        V value = find(key);
        if (value == null) {
            value = make.get();
            keep(key, value);
        }
        return value;
    }

    private synchronized @Nullable V find(K key) {
        SequencedMap<K, V> known = latest.get();
        return known == null ? null : known.get(key);
    }

    private synchronized void keep(K key, V value) {
        SequencedMap<K, V> known = latest.get();
        if (known == null) {
            known = new LinkedHashMap<>(2 * KEPT, 0.75f, true);
            latest = new SoftReference<>(known);
        }
        known.put(key, value);
        if (known.size() > KEPT) {
            known.pollFirstEntry();
        }
    }
}
