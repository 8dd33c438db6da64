package holdfast.probe;

import holdfast.memory.Memory;
import java.time.Instant;
import java.util.Map;
import java.util.function.Supplier;

/** What came back from one node: the half of it that probes are read from. */
public interface Source {

    /** The output of one command of the script, or why there is none. */
    Reading<Output> output(ProbeCommand command);

    /** The node's clock against ours, measured while the script ran. */
    Reading<ClockOffset> clock();

    /** The controller's time of the visit: the "now" that certificates and trials are judged by. */
    Instant now();

    /** How the visit got in. */
    LoginUsed login();

    /** The results of {@link Probe.Logins}, by user. */
    default Map<String, LoginTest.Result> loginResults() {
        return Map.of();
    }

    /** What earlier scans learned of its cluster; nothing where no history was asked. */
    default Memory memory() {
        return Memory.NONE;
    }

    /**
     * What a probe makes of it, worked out once where the source can keep it: many checks share one probe.
     *
     * @param probe by identity
     * @param understand works it out
     */
    default <T> Reading<T> once(Probe<T> probe, Supplier<Reading<T>> understand) {
        return understand.get();
    }
}
