package holdfast.output.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/** The differences between SQLite and PostgreSQL. */
sealed interface Database permits SqliteDatabase, PostgresqlDatabase {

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

    /** Begins an exclusive write transaction, waiting for other writers. */
    void beginWriting(Connection connection) throws SQLException;

    /** Commits or rolls back the transaction. */
    void end(Connection connection, boolean commit) throws SQLException;

    /** Adapts a portable statement by enabling the comments that are specific to this database. */
    String statement(String sql);

    /** Whether a table with this name exists. */
    boolean hasTable(Connection connection, String name) throws SQLException;

    /**
     * Returns a query for the latest change of each slot up to a run. The caller appends the subject filter. The
     * columns are slot, subject, item, content, content digest and patch. The digest is null if the content is missing.
     */
    String latest(long run);

    /** Reclaims the space of deleted rows. */
    void shrink(Connection connection) throws SQLException;

    /** Whether the error means that the database is read-only. */
    boolean isReadOnly(SQLException problem);

    /** Converts an error to an exception that says what failed and what to do. */
    StoreException explained(SQLException problem, String action);

    /** Runs a statement without parameters. */
    static void run(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
