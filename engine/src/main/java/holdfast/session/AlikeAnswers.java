package holdfast.session;

import holdfast.probe.Output;
import holdfast.probe.Probe;
import holdfast.probe.Reading;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * What was made of the latest answers to each probe. Nodes of a fleet, and the members of a cluster all the more, say much the same:
 * to understand it takes longer than to see that.
 */
final class AlikeAnswers {

    /** Of so many answers to a probe it is known at a time. */
    private static final int KEPT = 8;

    /** A fix makes probes anew for each proof, and nobody asks for those again. */
    private static final int PROBES = 256;

    private final IdentityHashMap<Probe.Command<?>, Map<Output, Reading<?>>> latest = new IdentityHashMap<>();

    /**
     * @param probe by identity
     * @param answer all that it is understood from
     */
    @SuppressWarnings("unchecked") // only this method puts anything in, under the probe that made it
    <T> Reading<T> once(Probe.Command<T> probe, Output answer, Supplier<Reading<T>> understand) {
        Map<Output, Reading<?>> known;
        synchronized (latest) {
            if (latest.size() >= PROBES) {
                latest.clear();
            }
            known = latest.computeIfAbsent(probe, first -> new LinkedHashMap<>(2 * KEPT, 0.75f, true));
        }
        synchronized (known) {
            Reading<?> before = known.get(answer);
            if (before != null) {
                return (Reading<T>) before;
            }
        }
        Reading<T> made = understand.get();
        synchronized (known) {
            known.put(answer, made);
            if (known.size() > KEPT) {
                known.remove(known.keySet().iterator().next());
            }
        }
        return made;
    }
}
