package holdfast.remote.session;

import holdfast.remote.probe.Memo;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.util.IdentityHashMap;
import java.util.function.Supplier;

/**
 * Caches the parsed results of each probe's latest outputs. Nodes in a fleet, and especially cluster members, often
 * return identical output, and comparing is cheaper than parsing.
 */
final class ParseCache {

    /** Bounded because a fix creates new probes for each verification, which are never reused. */
    private static final int PROBES = 256;

    private final IdentityHashMap<Probe.Command<?>, Memo<Output, Reading<?>>> latest = new IdentityHashMap<>();

    /**
     * Returns the cached result, or parses the output.
     *
     * @param probe compared by identity
     * @param output the complete input of the parser
     */
    @SuppressWarnings("unchecked") // only this method adds entries, keyed by the probe that produced them
    <T> Reading<T> once(Probe.Command<T> probe, Output output, Supplier<Reading<T>> parse) {
        Memo<Output, Reading<?>> known;
        synchronized (latest) {
            if (latest.size() >= PROBES) {
                latest.clear();
            }
            known = latest.computeIfAbsent(probe, first -> new Memo<>());
        }
        return (Reading<T>) known.get(output, parse::get);
    }
}
