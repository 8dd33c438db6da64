package holdfast.run;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Deduplicates equal values, since much of the data in a scan is identical across nodes. */
final class Interner {

    private final Map<Object, Object> known = new ConcurrentHashMap<>();

    /**
     * Returns the canonical instance.
     *
     * @param value immutable, and equal only to values of its own type
     */
    @SuppressWarnings("unchecked")
    <T> T intern(T value) {
        Object first = known.putIfAbsent(value, value);
        return first == null ? value : (T) first;
    }
}
