package holdfast.output.store;

import holdfast.output.store.ConfigChangeLog.Sequenced;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.cached.ConfigSnapshot;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Stores the routine work that scans have accepted, so that later scans watch its result. */
public final class AcceptedWorkLog {

    private static final String UPSERT = """
            INSERT INTO accepted_work (cluster, approved_run, item, since, content) VALUES (?, ?, ?, ?, ?)
            ON CONFLICT (cluster, approved_run, item) DO UPDATE SET since = excluded.since, content = excluded.content""";

    private final Transactions transactions;
    private final Connection connection;

    AcceptedWorkLog(Transactions transactions) {
        this.transactions = transactions;
        this.connection = transactions.connection;
    }

    /**
     * Stores the work that the run which is added next has accepted.
     *
     * @throws StoreException if the database cannot be written
     */
    public void add(Map<String, ConfigSnapshot.Accepted> byCluster) throws StoreException {
        transactions.writing("written", () -> {
            long next = ChainEntry.nextSeq(connection);
            for (Map.Entry<String, ConfigSnapshot.Accepted> cluster : byCluster.entrySet()) {
                ConfigSnapshot.Accepted work = cluster.getValue();
                for (Map.Entry<String, Optional<String>> item : work.items().entrySet()) {
                    Sql.update(connection, UPSERT, cluster.getKey(), work.run(), item.getKey(), next, item.getValue());
                }
            }
            return next;
        });
    }

    /** Returns the work that was accepted in a cluster after an approved run, in order. */
    List<Sequenced> after(String cluster, ChainEntry approved) throws SQLException, StoreException {
        List<Sequenced> work = new ArrayList<>();
        Sql.query(
                connection,
                "SELECT * FROM accepted_work WHERE cluster = ? AND since > ? ORDER BY since, approved_run, item",
                List.of(cluster, approved.seq()),
                row -> {
                    String item = row.getString("item");
                    if (applies(item, row.getString("approved_run"), approved.run())) {
                        Optional<String> content = Optional.ofNullable(row.getString("content"));
                        ConfigChange change =
                                new ConfigChange(cluster, "", ConfigChange.Kind.ACCEPTED, item, "", content);
                        work.add(new Sequenced(row.getLong("since"), change));
                    }
                });
        return work;
    }

    /**
     * A run can be approved days later. Work that scans have accepted meanwhile, under an earlier approval, stays watched.
     * What was compared with a later run can include changes that only its approval covers.
     */
    private static boolean applies(String item, String comparedWith, String approved) {
        boolean isDescription = item.equals(ConfigSnapshot.ACCEPTED);
        return isDescription
                ? comparedWith.equals(approved)
                : startOf(comparedWith).compareTo(startOf(approved)) <= 0;
    }

    /** A run ID has the time, which sorts as text, and a random part. */
    private static String startOf(String run) {
        return run.split("-", 2)[0];
    }

    /** Removes the work that precedes all runs. */
    void prune() throws SQLException {
        Database.run(
                connection, "DELETE FROM accepted_work WHERE since < (SELECT MIN(seq) FROM entry WHERE kind = 'run')");
    }
}
