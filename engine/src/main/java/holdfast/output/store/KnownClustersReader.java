package holdfast.output.store;

import holdfast.audit.result.NodeResult;
import holdfast.format.history.Patch;
import holdfast.output.report.json.JsonParts;
import holdfast.output.report.json.JsonReader;
import holdfast.remote.cached.KnownClusters;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.DataFormatException;
import org.jspecify.annotations.Nullable;

/**
 * Determines cluster membership from all runs of a series, so that a host that was unreachable in the last run still
 * counts as a member.
 */
final class KnownClustersReader {

    private final Connection connection;

    KnownClustersReader(Connection connection) {
        this.connection = connection;
    }

    private record Change(int subject, String name, int content, byte @Nullable [] patch) {}

    private interface ChangeConsumer {
        void accept(Change change, String text) throws JsonReader.InvalidReportException;
    }

    KnownClusters read(String series) throws SQLException, StoreException {
        Map<String, String> clusterOf = new HashMap<>();
        each(
                series,
                StoredScope.CLUSTER,
                (change, text) -> JsonParts.cluster(text, List.of())
                        .members()
                        .forEach(member -> clusterOf.putIfAbsent(member, Integer.toString(change.subject))));
        // A host that was never reachable could be a member of any cluster.
        Set<String> hosts = new HashSet<>(clusterOf.keySet());
        each(series, StoredScope.NODE, (change, text) -> {
            if (!hosts.contains(change.name)
                    && JsonParts.node(text, 0, List.of()).state() == NodeResult.State.OK) {
                hosts.add(change.name);
            }
        });
        return new KnownClusters(clusterOf, hosts);
    }

    /** Passes every stored version of the node or cluster records to the consumer, newest first. */
    private void each(String series, String kind, ChangeConsumer consumer) throws SQLException, StoreException {
        List<Change> changes = new ArrayList<>();
        Sql.query(
                connection,
                """
                SELECT u.id, u.name, c.content, c.patch FROM subject u
                JOIN slot s ON s.subject = u.id AND s.item = ?
                JOIN change c ON c.slot = s.id
                WHERE u.series = ? AND u.kind = ?
                ORDER BY c.run DESC, u.id""",
                List.of(StoredScope.ITSELF, series, kind),
                row -> changes.add(new Change(row.getInt(1), row.getString(2), row.getInt(3), row.getBytes(4))));
        ContentCache bodies = new ContentCache(connection);
        bodies.fetch(changes.stream().map(Change::content).distinct().toList());
        try (Patch patch = new Patch()) {
            for (Change change : changes) {
                byte[] body = bodies.find(change.content);
                if (body == null) {
                    continue;
                }
                try {
                    consumer.accept(
                            change,
                            new String(
                                    change.patch == null ? body : patch.apply(body, change.patch),
                                    StandardCharsets.UTF_8));
                } catch (DataFormatException | JsonReader.InvalidReportException e) {
                    // 'holdfast history verify' reports the damage. The remaining records are enough to assign shards.
                }
            }
        }
    }
}
