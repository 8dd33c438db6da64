package holdfast.output.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Set;

/** Runs work in transactions on the connection of a store. */
final class Transactions {

    final Database database;
    final Connection connection;
    private final Set<String> tables = new HashSet<>();

    Transactions(Database database, Connection connection) {
        this.database = database;
        this.connection = connection;
    }

    /**
     * Whether a table exists; a database that could not be migrated lacks some. Cached, because a scan checks this for
     * every node.
     */
    boolean has(String table) throws SQLException {
        if (!tables.contains(table) && database.hasTable(connection, table)) {
            tables.add(table);
        }
        return tables.contains(table);
    }

    interface Work<T> {
        T done() throws SQLException, StoreException;
    }

    <T> T reading(String action, Work<T> work) throws StoreException {
        return transaction(false, action, work);
    }

    <T> T writing(String action, Work<T> work) throws StoreException {
        return transaction(true, action, work);
    }

    private <T> T transaction(boolean write, String action, Work<T> work) throws StoreException {
        try {
            if (write) {
                database.beginWriting(connection);
            } else {
                database.beginReading(connection);
            }
            boolean done = false;
            try {
                T result = work.done();
                done = true;
                return result;
            } finally {
                if (!done) {
                    undo();
                } else {
                    database.end(connection, write);
                }
            }
        } catch (SQLException e) {
            throw database.explained(e, action);
        }
    }

    /** Rolls back and ignores errors, so that the original error is reported. */
    private void undo() {
        try {
            database.end(connection, false);
        } catch (SQLException e) {
            // A lost connection rolls back its transaction.
        }
    }
}
