package holdfast.store;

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

/** A database that somebody else's SQLite wrote, read from memory: what is in it never comes to lie on a disk. */
public final class SqliteImage implements AutoCloseable {

    /** Where a file says that it is written with a log beside it, which an image has not (sqlite.org/fileformat, 1.3.2). */
    private static final int WRITE_VERSION = 18;

    private final Connection connection;

    /** SQLite's native library cannot be loaded on this machine. */
    public static final class Unavailable extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private Unavailable(Exception cause) {
            super("SQLite's library cannot be loaded: " + cause.getMessage(), cause);
        }
    }

    private SqliteImage(Connection connection) {
        this.connection = connection;
    }

    /**
     * @param file is changed where it says how it was written
     * @throws StoreException when that is no database
     * @throws Unavailable when SQLite itself cannot be loaded, which says nothing about the file
     */
    public static SqliteImage open(byte[] file) throws StoreException {
        Connection connection;
        try {
            SqliteDatabase.unpackBeside(Optional.empty());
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
                // A file of somebody else's making must not run functions: https://www.sqlite.org/security.html
                Database.run(connection, "PRAGMA trusted_schema = OFF");
                Database.run(connection, "PRAGMA cell_size_check = ON");
                return new SqliteImage(connection);
            } catch (SQLException e) {
                connection.close();
                throw e;
            }
        } catch (SQLException e) {
            throw new StoreException(e, "it is no database of SQLite: %s", String.valueOf(e.getMessage()));
        }
    }

    /** What SQLite finds wrong with it; empty when it is whole. */
    public List<String> damage() throws StoreException {
        List<String> found = new ArrayList<>();
        each("PRAGMA integrity_check(10)", row -> found.add(String.valueOf(row.getFirst())));
        return found.equals(List.of("ok")) ? List.of() : found;
    }

    /** Hands every row to {@code each}: numbers, texts and bytes. */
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
            throw new StoreException(e, "its tables cannot be read: %s", String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void close() throws StoreException {
        try {
            connection.close();
        } catch (SQLException e) {
            throw new StoreException(e, "it cannot be closed: %s", String.valueOf(e.getMessage()));
        }
    }
}
