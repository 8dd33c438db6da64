package holdfast.format.history;

import holdfast.base.text.Digests;
import holdfast.format.StoredFormat;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Migrates the history to the current schema by applying numbered SQL files once each, in order, in one transaction.
 * See docs/internals/adr/0004 for the rules, and for why no library is used.
 */
public final class Migrations {

    /** The migration files, in order. A released file must never change. */
    private static final List<String> FILES = List.of(
            "1-history.sql",
            "2-uses.sql",
            "3-answers.sql",
            "4-parts.sql",
            "5-visits.sql",
            "6-configuration.sql",
            "7-defaults.sql",
            "8-tables.sql",
            "9-authorities.sql");

    private static final String VERSIONS = "holdfast_schema";

    private final SqlDialect dialect;
    private final Connection connection;
    private final MigrationSql sql;

    public Migrations(SqlDialect dialect, Connection connection) {
        this.dialect = dialect;
        this.connection = connection;
        this.sql = new MigrationSql(connection);
    }

    /** The database is not a history that this build can use. The message says why, and what to do. */
    public static final class UnsupportedSchemaException extends Exception {
        private static final long serialVersionUID = 1L;

        UnsupportedSchemaException(String message) {
            super(message);
        }
    }

    private record Step(int version, String script) {

        String digest() {
            return Digests.sha256(script);
        }
    }

    /**
     * Applies the missing migrations. If that fails for an existing history, for example because it is read-only, the
     * connection gets the missing tables as temporary ones, so that the history can still be read.
     *
     * @return why the stored schema is still an older one; the caller must then not write to the database
     */
    public Optional<SQLException> apply() throws SQLException, UnsupportedSchemaException {
        // Check without the lock first, because there is usually nothing to do.
        boolean exists = dialect.hasTable(connection, VERSIONS);
        if (exists && missing().isEmpty()) {
            return Optional.empty();
        }
        try {
            migrate();
            return Optional.empty();
        } catch (SQLException failure) {
            if (!exists || connection.isClosed()) {
                throw failure;
            }
            try {
                createTemporaryTables();
            } catch (SQLException e) {
                // A standby server has no temporary tables. Runs and approvals are readable without them.
                failure.addSuppressed(e);
            }
            return Optional.of(failure);
        }
    }

    private void migrate() throws SQLException, UnsupportedSchemaException {
        dialect.beginWriting(connection);
        try {
            if (!dialect.hasTable(connection, VERSIONS)) {
                createVersionTable();
            }
            for (Step step : missing()) {
                run(step, /* isTemporary= */ false);
                sql.insert(
                        VERSIONS, step.version(), step.digest(), Instant.now().toEpochMilli());
            }
            dialect.end(connection, true);
        } catch (SQLException | UnsupportedSchemaException | RuntimeException failure) {
            rollBack(failure);
            throw failure;
        }
    }

    /** The database may have rolled back by itself, as on a full disk. That must not hide the original error. */
    private void rollBack(Exception failure) {
        try {
            dialect.end(connection, false);
        } catch (SQLException e) {
            failure.addSuppressed(e);
        }
    }

    private void createVersionTable() throws SQLException, UnsupportedSchemaException {
        if (dialect.hasTable(connection, "entry")) {
            throw new UnsupportedSchemaException(
                    "it contains tables from another application; use a dedicated database for the history");
        }
        sql.execute("CREATE TABLE %s (version INTEGER NOT NULL PRIMARY KEY, digest TEXT NOT NULL, at BIGINT NOT NULL)"
                .formatted(VERSIONS));
    }

    private void createTemporaryTables() throws SQLException, UnsupportedSchemaException {
        connection.setAutoCommit(false);
        try {
            for (Step step : missing()) {
                run(step, /* isTemporary= */ true);
            }
        } catch (SQLException e) {
            connection.rollback();
            throw e;
        } finally {
            // This commits the transaction.
            connection.setAutoCommit(true);
        }
    }

    /** Creates and fills the new tables, converts the rows that SQL cannot, and then drops the old tables. */
    private void run(Step step, boolean isTemporary) throws SQLException {
        List<String> drops = new ArrayList<>();
        for (String statement : statements(dialect.statement(step.script()))) {
            if (statement.startsWith("DROP ")) {
                drops.add(statement);
            } else {
                sql.execute(isTemporary ? statement.replace("CREATE TABLE", "CREATE TEMP TABLE") : statement);
            }
        }
        if (step.version() == 8) {
            new ChangeRowsMigration(sql).run();
            new HostRowsMigration(sql).run();
            new ChannelRowsMigration(sql).run();
        }
        if (!isTemporary) {
            for (String drop : drops) {
                sql.execute(drop);
            }
        }
    }

    private List<Step> missing() throws SQLException, UnsupportedSchemaException {
        TreeMap<Integer, String> applied = new TreeMap<>();
        sql.query("SELECT version, digest FROM " + VERSIONS, row -> applied.put(row.getInt(1), row.getString(2)));
        Optional<String> refusal = StoredFormat.HISTORY.refusal(applied.isEmpty() ? 0 : applied.lastKey());
        if (refusal.isPresent()) {
            throw new UnsupportedSchemaException(refusal.get());
        }
        List<Step> missing = new ArrayList<>();
        for (int version = 1; version <= StoredFormat.HISTORY.version(); version++) {
            Step step = new Step(version, read(FILES.get(version - 1)));
            String digest = applied.get(version);
            if (digest == null) {
                missing.add(step);
            } else if (!digest.equals(step.digest())) {
                throw new UnsupportedSchemaException(
                        "it was created by a different build of holdfast, whose schema version %d is incompatible; use that build, or choose another database with --store"
                                .formatted(version));
            }
        }
        return missing;
    }

    private static List<String> statements(String script) {
        String code = script.lines().filter(line -> !line.startsWith("--")).collect(Collectors.joining("\n", "", "\n"));
        List<String> statements = new ArrayList<>();
        for (String statement : code.split(";\n", -1)) {
            if (!statement.isBlank()) {
                statements.add(statement.strip());
            }
        }
        return statements;
    }

    private static String read(String file) {
        try (InputStream input = Migrations.class.getResourceAsStream(file)) {
            if (input == null) {
                throw new IllegalStateException("missing migration resource " + file);
            }
            return new String(input.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
