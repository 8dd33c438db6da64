package holdfast.output.store;

import holdfast.audit.result.Series;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Stores the key of each host's cluster, so that its approved configuration is found after that key has changed. */
public final class HostClusters {

    private static final String UPSERT = """
            INSERT INTO host_cluster (series, host, since, cluster) VALUES (?, ?, ?, ?)
            ON CONFLICT (series, host, since) DO UPDATE SET cluster = excluded.cluster""";

    private final Transactions transactions;
    private final Connection connection;

    HostClusters(Transactions transactions) {
        this.transactions = transactions;
        this.connection = transactions.connection;
    }

    /**
     * Stores the keys that have changed, for the run that is added next.
     *
     * @throws StoreException if the database cannot be written
     */
    public void add(Series series, Map<String, String> keysOfHosts) throws StoreException {
        transactions.writing("written", () -> {
            long next = ChainEntry.nextSeq(connection);
            Map<String, String> known = at(series.text(), next);
            for (Map.Entry<String, String> host : keysOfHosts.entrySet()) {
                if (!host.getValue().equals(known.get(host.getKey()))) {
                    Sql.update(connection, UPSERT, series.text(), host.getKey(), next, host.getValue());
                }
            }
            return next;
        });
    }

    /** Returns the key of each host as it was last seen when an entry was added. */
    Map<String, String> at(String series, long seq) throws SQLException, StoreException {
        Map<String, String> keys = new HashMap<>();
        Sql.query(
                connection,
                "SELECT host, cluster FROM host_cluster WHERE series = ? AND since <= ? ORDER BY since",
                List.of(series, seq),
                row -> keys.put(row.getString(1), row.getString(2)));
        return keys;
    }

    /** Removes the replaced keys that no remaining run has seen. */
    void prune() throws SQLException {
        Database.run(connection, """
                DELETE FROM host_cluster WHERE EXISTS (
                    SELECT 1 FROM host_cluster later
                    WHERE later.series = host_cluster.series AND later.host = host_cluster.host AND later.since > host_cluster.since
                        AND NOT EXISTS (SELECT 1 FROM entry WHERE kind = 'run' AND seq >= host_cluster.since AND seq < later.since))""");
    }
}
