package holdfast.output.store;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Helpers for parameterized SQL statements. */
final class Sql {

    /** The fetch size. */
    private static final int ROWS = 5000;

    private Sql() {}

    /** Consumes one row. */
    interface Row {
        void accept(ResultSet row) throws SQLException, StoreException;
    }

    /** Passes every row to {@code each}. */
    static void query(Connection connection, String sql, List<?> parameters, Row each)
            throws SQLException, StoreException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setFetchSize(ROWS);
            bind(statement, parameters);
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    each.accept(rows);
                }
            }
        }
    }

    /**
     * Like {@link #query}, with {@code IN} lists of at most 500 values. {@code sql} ends just before the {@code IN}.
     */
    static void queryIn(Connection connection, String sql, Collection<?> values, Row each)
            throws SQLException, StoreException {
        List<Object> all = List.copyOf(values);
        for (int from = 0; from < all.size(); from += 500) {
            List<Object> some = all.subList(from, Math.min(all.size(), from + 500));
            query(
                    connection,
                    sql + " IN (" + String.join(", ", Collections.nCopies(some.size(), "?")) + ")",
                    some,
                    each);
        }
    }

    /** Executes a statement and returns the number of changed rows. */
    static int update(Connection connection, String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            bind(statement, List.of(parameters));
            return statement.executeUpdate();
        }
    }

    /**
     * Inserts rows, many with each statement, which is faster than a JDBC batch in SQLite.
     *
     * @param table the table with its columns in parentheses
     */
    static void insert(Connection connection, String table, List<Object[]> rows) throws SQLException {
        int from = 0;
        while (from < rows.size()) {
            int count = Math.min(100, rows.size() - from);
            String row = "(?" + ", ?".repeat(rows.getFirst().length - 1) + ")";
            try (PreparedStatement statement = connection.prepareStatement(
                    "INSERT INTO " + table + " VALUES " + String.join(", ", Collections.nCopies(count, row)))) {
                for (; from + count <= rows.size(); from += count) {
                    int at = 1;
                    for (Object[] values : rows.subList(from, from + count)) {
                        for (Object value : values) {
                            statement.setObject(at++, value);
                        }
                    }
                    statement.addBatch();
                }
                statement.executeBatch();
            }
        }
    }

    /** Returns the single number that a query selects. */
    static long number(Connection connection, String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            bind(statement, List.of(parameters));
            try (ResultSet rows = statement.executeQuery()) {
                return rows.next() ? rows.getLong(1) : 0;
            }
        }
    }

    /** Binds the parameters in order. An empty {@code Optional} is NULL. */
    static void bind(PreparedStatement statement, List<?> parameters) throws SQLException {
        int at = 1;
        for (Object parameter : parameters) {
            switch (parameter) {
                case byte[] bytes -> statement.setBytes(at++, bytes);
                case Long number -> statement.setLong(at++, number);
                case Integer number -> statement.setInt(at++, number);
                case Optional<?> text ->
                    statement.setString(at++, text.map(Object::toString).orElse(null));
                default -> statement.setString(at++, parameter.toString());
            }
        }
    }

    /** Reads a column that has the name of a constant. */
    static <E extends Enum<E>> E constant(ResultSet row, String column, Class<E> type) throws SQLException {
        try {
            return Enum.valueOf(type, row.getString(column));
        } catch (IllegalArgumentException e) {
            throw new SQLException("the column %s has an invalid value".formatted(column), e);
        }
    }

    /** Returns the driver's error message on one line. */
    static String reason(SQLException problem) {
        return Clean.line(String.valueOf(problem.getMessage()).strip(), TextSize.VALUE);
    }
}
