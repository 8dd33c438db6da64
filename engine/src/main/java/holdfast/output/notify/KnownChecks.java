package holdfast.output.notify;

import holdfast.audit.check.CheckRegistry;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Keeps the first results of built-in checks that an upgrade added out of a channel's notifications. */
public final class KnownChecks {

    /** The entry of a channel's state with the latest checks version that it has seen. Absent for version 1. */
    private static final String KEY = "checks-version";

    private final CheckRegistry registry;

    public KnownChecks(CheckRegistry registry) {
        this.registry = registry;
    }

    /**
     * Removes the events of checks that are new to the channel. Their conditions remain, so a later change is reported.
     *
     * @param notified the state that the notification was computed from
     * @param baseline the run that a new channel compares with
     */
    public Notification filter(Notification all, Run run, Map<String, String> notified, Optional<Run> baseline) {
        int now = version(run);
        int seen = Notification.isFirst(notified)
                ? baseline.map(this::version).orElse(now)
                : Integer.parseInt(notified.getOrDefault(KEY, "1"));
        Map<String, String> conditions = new LinkedHashMap<>(all.conditions());
        if (Math.max(now, seen) > 1) {
            conditions.put(KEY, Integer.toString(Math.max(now, seen)));
        }
        // A node that is unreachable at the upgrade keeps the earlier version until it has been read.
        for (NodeResult node : run.nodes()) {
            if (node.state() == NodeResult.State.OK) {
                conditions.remove(key(node.name()));
            } else if (seen < now) {
                conditions.putIfAbsent(key(node.name()), Integer.toString(seen));
            }
        }
        return new Notification(
                all.events().stream()
                        .filter(event -> since(event.check())
                                <= nodes(event.subject(), run).stream()
                                        .map(node -> notified.getOrDefault(key(node), Integer.toString(seen)))
                                        .mapToInt(Integer::parseInt)
                                        .max()
                                        .orElse(seen))
                        .toList(),
                conditions);
    }

    /** A cluster's checks have been seen once any of its members has been read. */
    private static List<String> nodes(AlertCondition.Scope subject, Run run) {
        return run.clusters().stream()
                .filter(cluster -> AlertCondition.subject(cluster, run).equals(subject))
                .map(ClusterResult::members)
                .findFirst()
                .orElse(List.of(subject.name()));
    }

    private static String key(String node) {
        return KEY + " " + node;
    }

    private int version(Run run) {
        return run.findings()
                .filter(finding -> !finding.uncounted())
                .map(Finding::check)
                .distinct()
                .mapToInt(this::since)
                .max()
                .orElse(1);
    }

    private int since(String id) {
        return registry.find(id).map(check -> check.definition().since()).orElse(1);
    }
}
