package holdfast.output.store;

import holdfast.remote.cached.ConfigSnapshot;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Stores the versions of each cluster's watched items, so that a scan can compare with those of any approved run. */
public final class ConfigVersions {

    private final Transactions transactions;
    private final Connection connection;

    ConfigVersions(Transactions transactions) {
        this.transactions = transactions;
        this.connection = transactions.connection;
    }

    /**
     * Stores what has changed, for the run that is added next.
     *
     * @throws StoreException if the database cannot be written
     */
    public void add(Map<String, ConfigSnapshot> byCluster) throws StoreException {
        transactions.writing("written", () -> {
            long next = ChainEntry.nextSeq(connection);
            for (Map.Entry<String, ConfigSnapshot> cluster : byCluster.entrySet()) {
                insert(cluster.getKey(), cluster.getValue(), next);
            }
            return next;
        });
    }

    private void insert(String cluster, ConfigSnapshot snapshot, long since) throws SQLException, StoreException {
        try (PreparedStatement insert = connection.prepareStatement("""
                INSERT INTO config_item (cluster, item, since, content) VALUES (?, ?, ?, ?)
                ON CONFLICT (cluster, item, since) DO UPDATE SET content = excluded.content""")) {
            for (String item : snapshot.changedSince(at(cluster, since))) {
                Optional<String> content = Optional.ofNullable(snapshot.items().get(item));
                Sql.bind(insert, List.of(cluster, item, since, content));
                insert.executeUpdate();
            }
        }
    }

    /** Returns the text of each item as it was last seen when an entry was added. */
    Map<String, String> at(String cluster, long seq) throws SQLException, StoreException {
        Map<String, String> items = new HashMap<>();
        String query = """
                SELECT item, content FROM config_item c
                WHERE cluster = ? AND content IS NOT NULL AND since =
                    (SELECT MAX(since) FROM config_item v WHERE v.cluster = c.cluster AND v.item = c.item AND v.since <= ?)""";
        Sql.query(connection, query, List.of(cluster, seq), row -> items.put(row.getString(1), row.getString(2)));
        return items;
    }

    /** Removes the replaced versions that no remaining run has seen. */
    void prune() throws SQLException {
        Database.run(connection, """
                DELETE FROM config_item WHERE EXISTS (
                    SELECT 1 FROM config_item later
                    WHERE later.cluster = config_item.cluster AND later.item = config_item.item AND later.since > config_item.since
                        AND NOT EXISTS (SELECT 1 FROM entry WHERE kind = 'run' AND seq >= config_item.since AND seq < later.since))""");
    }
}
