package holdfast.remote.probe;

import holdfast.remote.cached.AccessLedger;
import holdfast.remote.cached.ApiUsageHistory;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.cached.Review;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The data collected from one node, which probes are read from. */
public interface Source {

    /** The output of one command of the script, or why there is none. */
    Reading<Output> output(ProbeCommand command);

    /** Returns the node's clock offset, measured while the script ran. */
    Reading<ClockOffset> clock();

    /** Returns the controller's time of collection, against which certificates and trial periods are evaluated. */
    Instant now();

    /** Returns how the run logged in. */
    LoginUsed login();

    /** The results of {@link Probe.Logins}, by user. */
    default Map<String, LoginTest.Result> loginResults() {
        return Map.of();
    }

    /** Returns the data of the cluster's members that this run has read, with this node; see {@link Probe.Members}. */
    default List<Source> members() {
        return List.of();
    }

    /** Returns what earlier scans recorded about the node's cluster; empty if no history was read. */
    default ApiUsageHistory memory() {
        return ApiUsageHistory.NONE;
    }

    /** Returns the latest approval of the scan's series, if there is one. */
    default Optional<Review> review() {
        return Optional.empty();
    }

    /** Returns the configuration of the node's cluster at the approved run; empty if there is no such run. */
    default Optional<ConfigSnapshot.Approved> approvedConfig() {
        return Optional.empty();
    }

    /** Returns what the history has about the access that runs have ended in the node's cluster. */
    default AccessLedger accessLedger() {
        return AccessLedger.EMPTY;
    }

    /**
     * Parses a probe's value, only once if the source can cache it: many checks share a probe.
     *
     * @param probe the cache key, compared by identity
     * @param parse computes the value
     */
    default <T> Reading<T> once(Probe<T> probe, Supplier<Reading<T>> parse) {
        return parse.get();
    }
}
