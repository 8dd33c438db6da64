package holdfast.output.store;

import holdfast.remote.cached.AccessEvent;
import holdfast.remote.cached.ConfigChange;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Stores what confirmed runs did to the watched items, so that later scans do not report it as drift. */
public final class ConfigChangeLog {

    private final Transactions transactions;
    private final Connection connection;

    ConfigChangeLog(Transactions transactions) {
        this.transactions = transactions;
        this.connection = transactions.connection;
    }

    /** A change, with the sequence number of the entry that made it. */
    record Sequenced(long seq, ConfigChange change) {}

    /**
     * Stores the changes of the run that is added next, in order.
     *
     * @param eventOf returns the access that a change has ended or granted, which goes to the {@link AccessEventLog}
     * @throws StoreException if the database cannot be written
     */
    public void add(List<ConfigChange> changes, Function<ConfigChange, Optional<AccessEvent>> eventOf)
            throws StoreException {
        AccessEventLog events = new AccessEventLog(transactions);
        transactions.writing("written", () -> {
            long next = ChainEntry.nextSeq(connection);
            for (int step = 0; step < changes.size(); step++) {
                ConfigChange change = changes.get(step);
                if (!AccessEvent.isOnlyEvent(change)) {
                    insert(change, next, step);
                }
                Optional<AccessEvent> event = eventOf.apply(change);
                if (event.isPresent()) {
                    events.insert(change.cluster(), event.get(), next, step);
                }
            }
            return next;
        });
    }

    private void insert(ConfigChange change, long since, int step) throws SQLException {
        Sql.update(
                connection,
                "INSERT INTO config_change (cluster, since, run, step, kind, item, digest_before, content) VALUES (?, ?, ?, ?, ?, ?, ?, ?)",
                change.cluster(),
                since,
                change.run(),
                step,
                change.kind().name(),
                change.item(),
                change.before(),
                change.after());
    }

    /** Returns a cluster's changes after an entry, in order. */
    List<Sequenced> after(String cluster, long seq) throws SQLException, StoreException {
        List<Sequenced> changes = new ArrayList<>();
        Sql.query(
                connection,
                "SELECT * FROM config_change WHERE cluster = ? AND since > ? ORDER BY since, run, step",
                List.of(cluster, seq),
                row -> {
                    ConfigChange change = new ConfigChange(
                            cluster,
                            row.getString("run"),
                            Sql.constant(row, "kind", ConfigChange.Kind.class),
                            row.getString("item"),
                            row.getString("digest_before"),
                            Optional.ofNullable(row.getString("content")));
                    changes.add(new Sequenced(row.getLong("since"), change));
                });
        return changes;
    }

    /** Removes the changes that precede all runs. */
    void prune() throws SQLException {
        Database.run(
                connection, "DELETE FROM config_change WHERE since < (SELECT MIN(seq) FROM entry WHERE kind = 'run')");
    }
}
