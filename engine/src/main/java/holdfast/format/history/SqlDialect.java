package holdfast.format.history;

import java.sql.Connection;
import java.sql.SQLException;

/** What a migration needs to know about SQLite or PostgreSQL. */
public interface SqlDialect {

    /** Begins an exclusive write transaction, waiting for other writers. */
    void beginWriting(Connection connection) throws SQLException;

    /** Commits or rolls back the transaction. */
    void end(Connection connection, boolean commit) throws SQLException;

    /** Adapts a portable statement by enabling the comments that are specific to this database. */
    String statement(String sql);

    /** Whether a table with this name exists. */
    boolean hasTable(Connection connection, String name) throws SQLException;
}
