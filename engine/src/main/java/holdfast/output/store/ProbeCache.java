package holdfast.output.store;

import holdfast.remote.cached.CachedProbeResult;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Stores each machine's results of expensive probes and its log positions. */
public final class ProbeCache {

    /** Results older than this are deleted. */
    private static final Duration RETENTION = Duration.ofDays(30);

    private final Transactions transactions;
    private final Connection connection;

    ProbeCache(Transactions transactions) {
        this.transactions = transactions;
        this.connection = transactions.connection;
    }

    /** Returns the cached results of a machine, by probe name. */
    public Map<String, CachedProbeResult> read(String machine) throws StoreException {
        return transactions.reading("read", () -> {
            Map<String, CachedProbeResult> cached = new HashMap<>();

            Sql.query(
                    connection,
                    "SELECT probe, question, at, text FROM answer WHERE machine = ?",
                    List.of(machine),
                    row -> cached.put(
                            row.getString(1),
                            new CachedProbeResult(
                                    row.getString(2), Instant.ofEpochMilli(row.getLong(3)), row.getString(4))));
            return cached;
        });
    }

    /**
     * Stores results, replacing earlier results of the same probes.
     *
     * @param results by machine and probe name
     * @param isLast whether this is the last batch of a scan, after which expired results are deleted
     */
    public void write(Map<String, Map<String, CachedProbeResult>> results, boolean isLast, Instant now)
            throws StoreException {
        transactions.writing("written", () -> {
            insert(results);
            if (isLast) {
                Sql.update(
                        connection,
                        "DELETE FROM answer WHERE at < ?",
                        now.minus(RETENTION).toEpochMilli());
            }
            return results.size();
        });
    }

    private void insert(Map<String, Map<String, CachedProbeResult>> results) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement("""
                        INSERT INTO answer (machine, probe, question, at, text) VALUES (?, ?, ?, ?, ?)
                        ON CONFLICT (machine, probe) DO UPDATE
                        SET question = excluded.question, at = excluded.at, text = excluded.text""")) {
            for (Map.Entry<String, Map<String, CachedProbeResult>> machine : results.entrySet()) {
                for (Map.Entry<String, CachedProbeResult> one :
                        machine.getValue().entrySet()) {
                    CachedProbeResult result = one.getValue();
                    Sql.bind(
                            statement,
                            List.of(
                                    machine.getKey(),
                                    one.getKey(),
                                    result.commandDigest(),
                                    result.at().toEpochMilli(),
                                    result.text()));
                    statement.addBatch();
                }
            }
            statement.executeBatch();
        }
    }
}
