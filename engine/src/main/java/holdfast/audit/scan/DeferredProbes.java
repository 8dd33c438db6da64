package holdfast.audit.scan;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.remote.node.NodeException;
import holdfast.remote.node.Phase;
import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.session.Readings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Throttles the queries that the members of a large cluster send to a shared server. The nodes themselves report
 * whether this is needed and which cluster they are in, so it requires no history or inventory groups. Only deferred
 * nodes run a second script.
 */
final class DeferredProbes {

    private final Map<ClusterKey, ClusterLimit> limits = new ConcurrentHashMap<>();

    /** Runs commands on one node. */
    interface Node {
        Readings collect(List<ProbeCommand> commands) throws NodeException;
    }

    /** Returns the outputs of all commands, including deferred ones. */
    Readings collect(Node node, List<ProbeCommand> commands) throws NodeException {
        Readings first = node.collect(commands.stream()
                .map(command -> mayWait(command)
                        ? command.given((command.before() + " " + ClusterLimit.MIN_LIMIT).strip())
                        : command)
                .toList());
        List<ProbeCommand> deferred = commands.stream()
                .filter(command -> mayWait(command)
                        && first.output(command).matches(output -> output.exit() == CacheMode.Daily.DEFERRED))
                .toList();
        if (deferred.isEmpty()) {
            return first;
        }
        ClusterLimit limit =
                limits.computeIfAbsent(ClusterKey.of(Reading.known(first)), key -> new ClusterLimit(System::nanoTime));
        try {
            ClusterLimit.Permit permit = limit.acquire();
            try (permit) {
                Readings second = node.collect(deferred);
                return first.with(second.outputs()).withTimeouts(second.timedOut());
            }
        } catch (NodeException e) {
            Map<String, Reading<Output>> lost = new HashMap<>();
            deferred.forEach(command ->
                    lost.put(command.name(), Reading.unknown("%s", Clean.line(e.why(), TextSize.SENTENCE))));
            return first.with(lost);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NodeException(e, Phase.PROBE, "interrupted");
        }
    }

    private static boolean mayWait(ProbeCommand command) {
        return command.recall() instanceof CacheMode.Daily;
    }
}
