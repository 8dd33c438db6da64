package holdfast.output.store;

import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.sqlite.SQLiteConnection;

/** An SQLite database from another machine, opened in memory so that its contents are never written to disk. */
public final class SqliteImage implements AutoCloseable {

    /**
     * The offset of the header bytes that indicate WAL mode, which an in-memory image cannot use
     * (sqlite.org/fileformat, 1.3.2).
     */
    private static final int WRITE_VERSION = 18;

    private final Connection connection;

    /** SQLite's native library cannot be loaded on this machine. */
    public static final class Unavailable extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private Unavailable(Exception cause) {
            super("cannot load the SQLite library: " + cause.getMessage(), cause);
        }
    }

    private SqliteImage(Connection connection) {
        this.connection = connection;
    }

    /**
     * Opens a database image.
     *
     * @param file the database; its journal mode bytes are modified in place
     * @throws StoreException if the data is not a database
     * @throws Unavailable if SQLite itself cannot be loaded, which implies nothing about the file
     */
    public static SqliteImage open(byte[] file) throws StoreException {
        Connection connection;
        try {
            SqliteDatabase.chooseLibraryDirectory(Optional.empty());
            connection = DriverManager.getConnection("jdbc:sqlite::memory:");
        } catch (SQLException | IOException e) {
            throw new Unavailable(e);
        }
        try {
            try {
                if (file.length > WRITE_VERSION + 1) {
                    file[WRITE_VERSION] = 1;
                    file[WRITE_VERSION + 1] = 1;
                }
                connection.unwrap(SQLiteConnection.class).deserialize("main", file);
                // An untrusted file must not be able to run functions: https://www.sqlite.org/security.html
                Database.run(connection, "PRAGMA trusted_schema = OFF");
                Database.run(connection, "PRAGMA cell_size_check = ON");
                return new SqliteImage(connection);
            } catch (SQLException e) {
                connection.close();
                throw e;
            }
        } catch (SQLException e) {
            throw new StoreException(e, "not a valid SQLite database: %s", String.valueOf(e.getMessage()));
        }
    }

    /** Returns the errors found by SQLite's integrity check; empty if the database is intact. */
    public List<String> integrityErrors() throws StoreException {
        List<String> found = new ArrayList<>();
        each("PRAGMA integrity_check(10)", row -> found.add(String.valueOf(row.getFirst())));
        return found.equals(List.of("ok")) ? List.of() : found;
    }

    /** Passes every row to {@code each} as numbers, strings and byte arrays. */
    public void each(String sql, Consumer<List<Object>> each) throws StoreException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            int columns = rows.getMetaData().getColumnCount();
            while (rows.next()) {
                List<Object> row = new ArrayList<>(columns);
                for (int i = 1; i <= columns; i++) {
                    Object value = rows.getObject(i);
                    row.add(value == null ? "" : value);
                }
                each.accept(row);
            }
        } catch (SQLException e) {
            throw new StoreException(e, "cannot read the database tables: %s", String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void close() throws StoreException {
        try {
            connection.close();
        } catch (SQLException e) {
            throw new StoreException(e, "cannot close the database: %s", String.valueOf(e.getMessage()));
        }
    }
}
