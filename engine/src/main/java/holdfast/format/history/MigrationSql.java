package holdfast.format.history;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** Runs the statements of a migration. */
record MigrationSql(Connection connection) {

    private static final int FETCH_SIZE = 1000;

    /** Consumes one row. */
    interface RowConsumer {
        void accept(ResultSet row) throws SQLException;
    }

    void query(String sql, RowConsumer each, Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setFetchSize(FETCH_SIZE);
            bind(statement, parameters);
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    each.accept(rows);
                }
            }
        }
    }

    void execute(String sql, @Nullable Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            bind(statement, parameters);
            statement.execute();
        }
    }

    void insert(String table, @Nullable Object... values) throws SQLException {
        String placeholders = "?" + ", ?".repeat(values.length - 1);
        execute("INSERT INTO %s VALUES (%s)".formatted(table, placeholders), values);
    }

    private static void bind(PreparedStatement statement, @Nullable Object[] parameters) throws SQLException {
        for (int i = 0; i < parameters.length; i++) {
            statement.setObject(i + 1, parameters[i]);
        }
    }
}
