package holdfast.store;

import holdfast.memory.KeptAnswer;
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
    private static final Duration KEPT = Duration.ofDays(30);

    private final Transactions transactions;
    private final Connection connection;

    ProbeCache(Transactions transactions) {
        this.transactions = transactions;
        this.connection = transactions.connection;
    }

    /** Returns the cached results of a machine, by probe name. */
    public Map<String, KeptAnswer> read(String machine) throws StoreException {
        return transactions.reading("read", () -> {
            Map<String, KeptAnswer> answers = new HashMap<>();
            if (transactions.has("answer")) {
                Sql.query(
                        connection,
                        "SELECT probe, question, at, text FROM answer WHERE machine = ?",
                        List.of(machine),
                        row -> answers.put(
                                row.getString(1),
                                new KeptAnswer(
                                        row.getString(2), Instant.ofEpochMilli(row.getLong(3)), row.getString(4))));
            }
            return answers;
        });
    }

    /**
     * Stores results, replacing earlier results of the same probes.
     *
     * @param results by machine and probe name
     * @param isLast whether this is the last batch of a scan, after which expired results are deleted
     */
    public void write(Map<String, Map<String, KeptAnswer>> results, boolean isLast, Instant now) throws StoreException {
        transactions.writing("written", () -> {
            insert(results);
            if (isLast) {
                long oldest = now.minus(KEPT).toEpochMilli();
                Sql.update(connection, "DELETE FROM answer WHERE at < ?", oldest);
                // Only earlier releases write this table.
                Sql.update(connection, "DELETE FROM visit WHERE at < ?", oldest);
            }
            return results.size();
        });
    }

    private void insert(Map<String, Map<String, KeptAnswer>> results) throws SQLException {
        try (PreparedStatement answer = connection.prepareStatement("""
                        INSERT INTO answer (machine, probe, question, at, text) VALUES (?, ?, ?, ?, ?)
                        ON CONFLICT (machine, probe) DO UPDATE
                        SET question = excluded.question, at = excluded.at, text = excluded.text""")) {
            for (Map.Entry<String, Map<String, KeptAnswer>> machine : results.entrySet()) {
                for (Map.Entry<String, KeptAnswer> one : machine.getValue().entrySet()) {
                    KeptAnswer kept = one.getValue();
                    Sql.bind(
                            answer,
                            List.of(
                                    machine.getKey(),
                                    one.getKey(),
                                    kept.question(),
                                    kept.at().toEpochMilli(),
                                    kept.text()));
                    answer.addBatch();
                }
            }
            answer.executeBatch();
        }
    }
}
