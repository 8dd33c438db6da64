package holdfast.run;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** One instance for all values that are equal: much of what a scan holds of a node, it holds of many. */
final class Interner {

    private final Map<Object, Object> known = new ConcurrentHashMap<>();

    /** @param value immutable, and equal to values of its own type alone */
    @SuppressWarnings("unchecked")
    <T> T intern(T value) {
        Object first = known.putIfAbsent(value, value);
        return first == null ? value : (T) first;
    }
}
