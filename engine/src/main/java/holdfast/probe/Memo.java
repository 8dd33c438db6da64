package holdfast.probe;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Supplier;

/**
 * What a pure function made of its latest arguments. Threads may share one; none waits for another one's work, so two that come at
 * the same moment both do it.
 *
 * @param <K> all that the value is made from
 * @param <V> immutable
 */
public final class Memo<K, V> {

    /** Few, since an answer may take a megabyte; what many nodes say comes often enough to stay. */
    private static final int KEPT = 8;

    private final SequencedMap<K, V> latest = new LinkedHashMap<>(2 * KEPT, 0.75f, true);

    public V get(K key, Supplier<V> make) {
        synchronized (latest) {
            V before = latest.get(key);
            if (before != null) {
                return before;
            }
        }
        V made = make.get();
        synchronized (latest) {
            latest.put(key, made);
            if (latest.size() > KEPT) {
                latest.pollFirstEntry();
            }
        }
        return made;
    }
}
