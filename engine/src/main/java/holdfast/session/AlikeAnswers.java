package holdfast.session;

import holdfast.probe.Memo;
import holdfast.probe.Output;
import holdfast.probe.Probe;
import holdfast.probe.Reading;
import java.util.IdentityHashMap;
import java.util.function.Supplier;

/**
 * What was made of the latest answers to each probe. Nodes of a fleet, and the members of a cluster all the more, say much the same:
 * to understand it takes longer than to see that.
 */
final class AlikeAnswers {

    /** A fix makes probes anew for each proof, and nobody asks for those again. */
    private static final int PROBES = 256;

    private final IdentityHashMap<Probe.Command<?>, Memo<Output, Reading<?>>> latest = new IdentityHashMap<>();

    /**
     * @param probe by identity
     * @param answer all that it is understood from
     */
    @SuppressWarnings("unchecked") // only this method puts anything in, under the probe that made it
    <T> Reading<T> once(Probe.Command<T> probe, Output answer, Supplier<Reading<T>> understand) {
        Memo<Output, Reading<?>> known;
        synchronized (latest) {
            if (latest.size() >= PROBES) {
                latest.clear();
            }
            known = latest.computeIfAbsent(probe, first -> new Memo<>());
        }
        return (Reading<T>) known.get(answer, understand::get);
    }
}
