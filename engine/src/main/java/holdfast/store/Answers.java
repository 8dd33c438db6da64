package holdfast.store;

import holdfast.memory.KeptAnswer;
import holdfast.memory.LastVisit;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** What machines answered, as rows. */
final class Answers {

    /** The later one of their two tables. */
    static final String TABLE = "visit";

    /** Of a machine that no scan has visited for so long nothing is kept. */
    private static final Duration KEPT = Duration.ofDays(30);

    private Answers() {}

    static LastVisit read(Connection connection, String machine) throws SQLException, StoreException {
        Map<String, KeptAnswer> answers = new HashMap<>();
        Sql.query(
                connection,
                "SELECT probe, question, at, text FROM answer WHERE machine = ?",
                List.of(machine),
                row -> answers.put(
                        row.getString(1),
                        new KeptAnswer(row.getString(2), Instant.ofEpochMilli(row.getLong(3)), row.getString(4))));
        List<byte[]> packed = new ArrayList<>();
        Sql.query(
                connection,
                "SELECT answers FROM visit WHERE machine = ?",
                List.of(machine),
                row -> packed.add(Objects.requireNonNullElse(row.getBytes(1), new byte[0])));
        return new LastVisit(answers, packed.isEmpty() ? new byte[0] : packed.getFirst());
    }

    static void write(Connection connection, Map<String, LastVisit> visits, Instant now) throws SQLException {
        try (PreparedStatement visit = connection.prepareStatement("""
                        INSERT INTO visit (machine, at, answers) VALUES (?, ?, ?)
                        ON CONFLICT (machine) DO UPDATE SET at = excluded.at, answers = excluded.answers""");
                PreparedStatement answer = connection.prepareStatement("""
                        INSERT INTO answer (machine, probe, question, at, text) VALUES (?, ?, ?, ?, ?)
                        ON CONFLICT (machine, probe) DO UPDATE
                        SET question = excluded.question, at = excluded.at, text = excluded.text""")) {
            for (Map.Entry<String, LastVisit> machine : visits.entrySet()) {
                Sql.bind(
                        visit,
                        List.of(
                                machine.getKey(),
                                now.toEpochMilli(),
                                machine.getValue().packed()));
                visit.addBatch();
                for (Map.Entry<String, KeptAnswer> one :
                        machine.getValue().kept().entrySet()) {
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
            visit.executeBatch();
            answer.executeBatch();
        }
    }

    static void forget(Connection connection, Instant now) throws SQLException {
        long oldest = now.minus(KEPT).toEpochMilli();
        Sql.update(connection, "DELETE FROM answer WHERE at < ?", oldest);
        Sql.update(connection, "DELETE FROM visit WHERE at < ?", oldest);
    }
}
