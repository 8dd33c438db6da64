package holdfast.output.store;

import holdfast.format.history.SqlDialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/** The differences between SQLite and PostgreSQL. */
sealed interface Database extends SqlDialect permits SqliteDatabase, PostgresqlDatabase {

    /** How long a statement waits for another writer, in milliseconds. */
    int LOCK_WAIT = 60_000;

    /** Describes the database for messages. */
    String where();

    /**
     * Opens a connection.
     *
     * @throws StoreException if the database is unreachable or writable by other users
     */
    Connection connect() throws StoreException;

    /** Begins a read transaction with a consistent snapshot. */
    void beginReading(Connection connection) throws SQLException;

    /**
     * Returns a query for the latest change of each slot up to a run. The caller appends the subject filter. The
     * columns are slot, subject, item, content, content digest and patch. The digest is null if the content is missing.
     */
    String latest(long run);

    /** Reclaims the space of deleted rows. */
    void shrink(Connection connection) throws SQLException;

    /** Converts an error to an exception that says what failed and what to do. */
    StoreException explained(SQLException problem, String action);

    /** Runs a statement without parameters. */
    static void run(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
