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

/** What machines answered, as rows. */
final class Answers {

    static final String TABLE = "answer";

    /** Of a machine that no scan has visited for so long nothing is kept. */
    private static final Duration KEPT = Duration.ofDays(30);

    private Answers() {}

    static Map<String, KeptAnswer> read(Connection connection, String machine) throws SQLException, StoreException {
        Map<String, KeptAnswer> answers = new HashMap<>();
        Sql.query(
                connection,
                "SELECT probe, question, at, text FROM answer WHERE machine = ?",
                List.of(machine),
                row -> answers.put(
                        row.getString(1),
                        new KeptAnswer(row.getString(2), Instant.ofEpochMilli(row.getLong(3)), row.getString(4))));
        return answers;
    }

    static void write(Connection connection, Map<String, Map<String, KeptAnswer>> visits, Instant now)
            throws SQLException {
        try (PreparedStatement answer = connection.prepareStatement("""
                        INSERT INTO answer (machine, probe, question, at, text) VALUES (?, ?, ?, ?, ?)
                        ON CONFLICT (machine, probe) DO UPDATE
                        SET question = excluded.question, at = excluded.at, text = excluded.text""")) {
            for (Map.Entry<String, Map<String, KeptAnswer>> machine : visits.entrySet()) {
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

    static void forget(Connection connection, Instant now) throws SQLException {
        long oldest = now.minus(KEPT).toEpochMilli();
        Sql.update(connection, "DELETE FROM answer WHERE at < ?", oldest);
        // Only earlier releases write this table.
        Sql.update(connection, "DELETE FROM visit WHERE at < ?", oldest);
    }
}
