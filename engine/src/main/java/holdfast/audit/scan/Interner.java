package holdfast.audit.scan;

import holdfast.remote.probe.Output;
import holdfast.remote.probe.Reading;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Deduplicates equal values, since much of the data in a scan is identical across nodes. */
final class Interner {

    private final Map<Object, Object> known = new ConcurrentHashMap<>();
    private final Map<String, Reading<Output>> outputs = new ConcurrentHashMap<>();

    /** Returns the first output that was offered for a probe. Retaining every distinct one would fill the heap. */
    Reading<Output> first(String probe, Reading<Output> output) {
        return outputs.computeIfAbsent(probe, name -> output);
    }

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
