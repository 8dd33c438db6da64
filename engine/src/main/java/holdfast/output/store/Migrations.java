package holdfast.output.store;

import holdfast.base.text.Digests;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Migrates the schema to the current version by applying numbered SQL files once each, in order, in one transaction.
 * See docs/internals/adr/0004 for why no library is used.
 */
final class Migrations {

    /** The migration files, in order. A released file must never change. */
    private static final List<String> FILES = List.of(
            "1-history.sql",
            "2-uses.sql",
            "3-answers.sql",
            "4-parts.sql",
            "5-visits.sql",
            "6-configuration.sql",
            "7-defaults.sql");

    private static final String TABLE = "holdfast_schema";

    private Migrations() {}

    /**
     * Applies the missing migrations.
     *
     * @throws StoreException if the database is from a newer holdfast or from a build with different migrations
     */
    static void apply(Database database, Connection connection) throws SQLException, StoreException {
        // Check without the lock first, because there is usually nothing to do.
        boolean exists = database.hasTable(connection, TABLE);
        if (exists && missing(database, connection).isEmpty()) {
            return;
        }
        try {
            write(database, connection);
        } catch (SQLException e) {
            // A read-only history is still usable with its older schema.
            if (!exists || !database.isReadOnly(e)) {
                throw e;
            }
        }
    }

    private static void write(Database database, Connection connection) throws SQLException, StoreException {
        database.beginWriting(connection);
        boolean done = false;
        try {
            if (!database.hasTable(connection, TABLE)) {
                if (database.hasTable(connection, "entry")) {
                    throw new StoreException(
                            "%s contains tables from another application: use a dedicated database for the history",
                            database.where());
                }
                Database.run(
                        connection,
                        "CREATE TABLE %s (version INTEGER NOT NULL PRIMARY KEY, digest TEXT NOT NULL, at BIGINT NOT NULL)"
                                .formatted(TABLE));
            }
            for (Step step : missing(database, connection)) {
                for (String statement : statements(database.statement(step.sql))) {
                    Database.run(connection, statement);
                }
                Sql.update(
                        connection,
                        "INSERT INTO %s VALUES (?, ?, ?)".formatted(TABLE),
                        step.version,
                        step.digest,
                        Instant.now().toEpochMilli());
            }
            done = true;
        } finally {
            database.end(connection, done);
        }
    }

    private record Step(int version, String digest, String sql) {}

    private static List<Step> missing(Database database, Connection connection) throws SQLException, StoreException {
        Map<Integer, String> applied = new HashMap<>();
        Sql.query(
                connection,
                "SELECT version, digest FROM " + TABLE,
                List.of(),
                row -> applied.put(row.getInt(1), row.getString(2)));
        List<Step> missing = new ArrayList<>();
        for (int i = 0; i < FILES.size(); i++) {
            String sql = read(FILES.get(i));
            Step step = new Step(i + 1, Digests.sha256(sql), sql);
            String digest = applied.remove(step.version);
            if (digest == null) {
                missing.add(step);
            } else if (!digest.equals(step.digest)) {
                throw new StoreException(
                        "%s was created by a different build of holdfast: its schema version %d is incompatible; use that build, or choose another database with --store",
                        database.where(), step.version);
            }
        }
        if (!applied.isEmpty()) {
            throw new StoreException(
                    "%s was written by a newer holdfast (schema version %d, supported up to %d); upgrade holdfast on this machine",
                    database.where(),
                    applied.keySet().stream().max(Integer::compare).orElseThrow(),
                    FILES.size());
        }
        return missing;
    }

    private static List<String> statements(String sql) {
        String code = sql.lines().filter(line -> !line.startsWith("--")).reduce("", (a, b) -> a + b + "\n");
        List<String> statements = new ArrayList<>();
        for (String statement : code.split(";\n")) {
            if (!statement.isBlank()) {
                statements.add(statement);
            }
        }
        return statements;
    }

    private static String read(String file) {
        try (InputStream input = Migrations.class.getResourceAsStream("/holdfast/format/history/" + file)) {
            if (input == null) {
                throw new IllegalStateException("missing migration resource " + file);
            }
            return new String(input.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
