package holdfast.store;

import holdfast.memory.Memory;
import holdfast.memory.Memory.Days;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Stores the API usage history of each cluster. */
public final class Uses {

    private record Place(String name, String address) {}

    private static final String TABLE = "api_use";

    /** The number of days after which the data of a cluster that is no longer scanned is deleted. */
    private static final int KEPT = 400;

    private static final Place TOLD = new Place("", "");

    private final Transactions transactions;
    private final Connection connection;

    Uses(Transactions transactions) {
        this.transactions = transactions;
        this.connection = transactions.connection;
    }

    /**
     * Returns a cluster's API usage as recorded by earlier scans.
     *
     * @throws StoreException if the database cannot be read
     */
    public Memory memory(String cluster) throws StoreException {
        return transactions.reading("read", () -> transactions.has(TABLE) ? read(cluster) : Memory.NONE);
    }

    /**
     * Merges a scan's observations into the stored data. Concurrent scans do not lose updates.
     *
     * @param seen for each cluster, a function from the stored data to the updated data
     * @throws StoreException if the database cannot be written
     */
    public void remember(Map<String, UnaryOperator<Memory>> seen, Instant now) throws StoreException {
        transactions.writing("written", () -> {
            for (Map.Entry<String, UnaryOperator<Memory>> one : seen.entrySet()) {
                write(one.getKey(), one.getValue().apply(read(one.getKey())));
            }
            forget(now);
            return seen.size();
        });
    }

    private Memory read(String cluster) throws SQLException, StoreException {
        Optional<Days> told = Optional.empty();
        SortedMap<String, Days> found = new TreeMap<>();
        SortedMap<String, SortedMap<String, Days>> used = new TreeMap<>();
        for (Map.Entry<Place, Days> row : rows(cluster).entrySet()) {
            Place place = row.getKey();
            if (place.equals(TOLD)) {
                told = Optional.of(row.getValue());
            } else if (place.address().isEmpty()) {
                found.put(place.name(), row.getValue());
            } else {
                used.computeIfAbsent(place.name(), name -> new TreeMap<>()).put(place.address(), row.getValue());
            }
        }
        return new Memory(told, found, used);
    }

    /** Replaces the stored data, leaving unchanged rows untouched. */
    private void write(String cluster, Memory memory) throws SQLException, StoreException {
        Map<Place, Days> wanted = new HashMap<>();
        memory.told().ifPresent(days -> wanted.put(TOLD, days));
        memory.found().forEach((name, days) -> wanted.put(new Place(name, ""), days));
        memory.used()
                .forEach((name, addresses) ->
                        addresses.forEach((address, days) -> wanted.put(new Place(name, address), days)));
        for (Map.Entry<Place, Days> former : rows(cluster).entrySet()) {
            Place place = former.getKey();
            if (!wanted.remove(place, former.getValue())) {
                Sql.update(
                        connection,
                        "DELETE FROM api_use WHERE cluster = ? AND name = ? AND address = ?",
                        cluster,
                        place.name(),
                        place.address());
            }
        }
        for (Map.Entry<Place, Days> one : wanted.entrySet()) {
            Sql.update(
                    connection,
                    "INSERT INTO api_use (cluster, name, address, first_day, last_day) VALUES (?, ?, ?, ?, ?)",
                    cluster,
                    one.getKey().name(),
                    one.getKey().address(),
                    one.getValue().first().toEpochDay(),
                    one.getValue().last().toEpochDay());
        }
    }

    private void forget(Instant now) throws SQLException, StoreException {
        Sql.update(
                connection,
                "DELETE FROM api_use WHERE cluster IN (SELECT cluster FROM api_use GROUP BY cluster HAVING MAX(last_day) < ?)",
                now.atZone(ZoneOffset.UTC).toLocalDate().toEpochDay() - KEPT);
    }

    private Map<Place, Days> rows(String cluster) throws SQLException, StoreException {
        Map<Place, Days> rows = new HashMap<>();
        Sql.query(
                connection,
                "SELECT name, address, first_day, last_day FROM api_use WHERE cluster = ?",
                List.of(cluster),
                row -> rows.put(
                        new Place(row.getString(1), row.getString(2)),
                        new Days(LocalDate.ofEpochDay(row.getLong(3)), LocalDate.ofEpochDay(row.getLong(4)))));
        return Collections.unmodifiableMap(rows);
    }
}
