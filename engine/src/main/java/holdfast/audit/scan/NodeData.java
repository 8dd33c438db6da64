package holdfast.audit.scan;

import holdfast.remote.cached.CachedProbeResult;
import holdfast.remote.node.HostKey;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.node.Target;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.session.Readings;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The data collected from one node in a single session.
 *
 * @param readings the probe outputs
 * @param address the remote address
 * @param hostKey the verified host key; empty for this machine
 * @param asOf when each cached output was collected, by probe name
 * @param kept the outputs to cache for later scans
 */
public record NodeData(
        Readings readings,
        String address,
        Optional<HostKey> hostKey,
        Map<String, Instant> asOf,
        Map<String, CachedProbeResult> kept) {

    public NodeData {
        asOf = Map.copyOf(asOf);
        kept = Map.copyOf(kept);
    }

    /** Returns a machine's cache key. It has both parts because clones share a host key and names can be reassigned. */
    static String machine(Target target, HostKey hostKey) {
        return target.name() + " " + hostKey.fingerprint();
    }

    /**
     * Logs in, becomes root and runs the collection script.
     *
     * @throws NodeException with the phase that failed
     */
    static NodeData read(
            Sessions sessions,
            Target target,
            Collection<ProbeCommand> commands,
            List<Probe.Logins<?>> logins,
            ScanCache past,
            DeferredProbes deferred,
            Consumer<Phase> progress,
            Runnable scriptArrived)
            throws NodeException {
        try (RootSession session = sessions.open(target, progress)) {
            progress.accept(Phase.PROBE);
            Optional<HostKey> hostKey = session.hostKey();
            Map<String, CachedProbeResult> last = hostKey.map(key -> past.ofMachine(machine(target, key), commands))
                    .orElse(Map.of());
            NodeProbeCache cache =
                    new NodeProbeCache(commands, last, sessions.time().instant());
            Readings readings =
                    cache.complete(deferred.collect(due -> session.collect(due, scriptArrived), cache.due()));
            LoginTester tester = new LoginTester(sessions.connector(), target, session::collect, last);
            Readings tested = tester.test(logins, readings);
            Map<String, CachedProbeResult> kept = new HashMap<>(cache.kept(readings));
            kept.putAll(tester.kept());
            return new NodeData(tested, session.address(), hostKey, cache.asOf(), kept);
        }
    }
}
