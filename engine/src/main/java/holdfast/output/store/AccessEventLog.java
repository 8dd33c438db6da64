package holdfast.output.store;

import holdfast.remote.cached.AccessEvent;
import holdfast.remote.cached.AccessLedger;
import holdfast.remote.cached.ConfigChange;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Stores the access that runs have ended and granted. It is never pruned, because a restored backup can be of any age. */
public final class AccessEventLog {

    private final Transactions transactions;
    private final Connection connection;

    AccessEventLog(Transactions transactions) {
        this.transactions = transactions;
        this.connection = transactions.connection;
    }

    void insert(String cluster, AccessEvent event, long since, int step) throws SQLException {
        Sql.update(
                connection,
                "INSERT INTO access_event (cluster, since, run, step, cause, type, name, fingerprint, node, ended) "
                        + "VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
                cluster,
                since,
                event.run(),
                step,
                event.cause().name(),
                event.access().type().name(),
                event.access().name(),
                event.access().fingerprint(),
                event.node(),
                event.hasEnded() ? 1 : 0);
    }

    /**
     * Returns the events of a cluster.
     *
     * @param clusters see {@link AccessLedger#clusters}
     * @throws StoreException if the database cannot be read
     */
    public AccessLedger ledger(List<String> clusters) throws StoreException {
        String placeholders = String.join(", ", Collections.nCopies(clusters.size(), "?"));
        return transactions.reading("read", () -> {
            List<AccessEvent> events = new ArrayList<>();
            Sql.query(
                    connection,
                    "SELECT * FROM access_event WHERE cluster IN (%s) ORDER BY since, run, step"
                            .formatted(placeholders),
                    List.copyOf(clusters),
                    row -> events.add(event(row)));
            Set<String> settled = new HashSet<>();
            Sql.query(connection, "SELECT id FROM settled_access", List.of(), row -> settled.add(row.getString(1)));
            return new AccessLedger(clusters, events, settled);
        });
    }

    private static AccessEvent event(ResultSet row) throws SQLException {
        AccessEvent.Access access = new AccessEvent.Access(
                Sql.constant(row, "type", AccessEvent.Type.class), row.getString("name"), row.getString("fingerprint"));
        return new AccessEvent(
                row.getString("run"),
                Sql.constant(row, "cause", ConfigChange.Kind.class),
                access,
                row.getString("node"),
                row.getInt("ended") == 1);
    }

    /**
     * Records that the approval of a run has accepted these returned accesses.
     *
     * @throws StoreException if the database cannot be written
     */
    public void settle(String run, List<String> ids) throws StoreException {
        transactions.writing("written", () -> {
            for (String id : ids) {
                Sql.update(
                        connection,
                        "INSERT INTO settled_access (id, run) VALUES (?, ?) ON CONFLICT DO NOTHING",
                        id,
                        run);
            }
            return ids.size();
        });
    }
}
