package holdfast.output.store;

import holdfast.audit.result.Series;
import holdfast.remote.cached.ApiUsageHistory;
import holdfast.remote.cached.ApiUsageHistory.DateRange;
import holdfast.remote.cached.ClusterIdentity;
import holdfast.remote.cached.KnownAuthorities;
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
public final class ApiUsageStore {

    private record RowKey(String name, String address) {}

    /** The number of days after which the data of a cluster that is no longer scanned is deleted. */
    private static final int RETENTION_DAYS = 400;

    private static final RowKey COVERAGE_ROW = new RowKey("", "");

    private final Transactions transactions;
    private final Connection connection;

    ApiUsageStore(Transactions transactions) {
        this.transactions = transactions;
        this.connection = transactions.connection;
    }

    /**
     * Returns a cluster's API usage as recorded by earlier scans.
     *
     * @param keys see {@link ClusterIdentity#storageKeys}
     * @throws StoreException if the database cannot be read
     */
    public ApiUsageHistory memory(List<String> keys) throws StoreException {
        return transactions.reading("read", () -> read(keys));
    }

    /**
     * Merges a scan's observations into the stored data. Concurrent scans do not lose updates.
     *
     * @param seen for each cluster, a function from the stored data to the updated data
     * @throws StoreException if the database cannot be written
     */
    public void update(Map<String, UnaryOperator<ApiUsageHistory>> seen, Instant now) throws StoreException {
        transactions.writing("written", () -> {
            KnownAuthorities known = new HostAuthorities(transactions).known(Series.NONE);
            for (Map.Entry<String, UnaryOperator<ApiUsageHistory>> one : seen.entrySet()) {
                List<String> keys = known.storageKeysOf(one.getKey());
                ApiUsageHistory updated = one.getValue().apply(read(keys));
                // The data moves to the present certificate.
                for (String key : keys) {
                    write(key, key.equals(one.getKey()) ? updated : ApiUsageHistory.NONE);
                }
            }
            deleteExpired(now);
            return seen.size();
        });
    }

    private ApiUsageHistory read(List<String> keys) throws SQLException, StoreException {
        Optional<DateRange> coverage = Optional.empty();
        SortedMap<String, DateRange> found = new TreeMap<>();
        SortedMap<String, SortedMap<String, DateRange>> used = new TreeMap<>();
        for (Map.Entry<RowKey, DateRange> row : mergedRows(keys).entrySet()) {
            RowKey key = row.getKey();
            if (key.equals(COVERAGE_ROW)) {
                coverage = Optional.of(row.getValue());
            } else if (key.address().isEmpty()) {
                found.put(key.name(), row.getValue());
            } else {
                used.computeIfAbsent(key.name(), name -> new TreeMap<>()).put(key.address(), row.getValue());
            }
        }
        return new ApiUsageHistory(coverage, found, used);
    }

    private Map<RowKey, DateRange> mergedRows(List<String> keys) throws SQLException, StoreException {
        Map<RowKey, DateRange> merged = new HashMap<>();
        for (String cluster : keys) {
            rows(cluster)
                    .forEach((key, days) -> merged.merge(
                            key, days, key.equals(COVERAGE_ROW) ? ApiUsageStore::continued : DateRange::union));
        }
        return merged;
    }

    /** The coverage has no gaps, so after one only the later range counts. */
    private static DateRange continued(DateRange one, DateRange other) {
        DateRange later = one.last().isAfter(other.last()) ? one : other;
        DateRange earlier = later.equals(one) ? other : one;
        return later.first().isAfter(earlier.last()) ? later : later.union(earlier);
    }

    /** Replaces the stored data, leaving unchanged rows untouched. */
    private void write(String cluster, ApiUsageHistory memory) throws SQLException, StoreException {
        Map<RowKey, DateRange> wanted = new HashMap<>();
        memory.coverage().ifPresent(days -> wanted.put(COVERAGE_ROW, days));
        memory.found().forEach((name, days) -> wanted.put(new RowKey(name, ""), days));
        memory.used()
                .forEach((name, addresses) ->
                        addresses.forEach((address, days) -> wanted.put(new RowKey(name, address), days)));
        for (Map.Entry<RowKey, DateRange> former : rows(cluster).entrySet()) {
            RowKey key = former.getKey();
            if (!wanted.remove(key, former.getValue())) {
                Sql.update(
                        connection,
                        "DELETE FROM api_use WHERE cluster = ? AND name = ? AND address = ?",
                        cluster,
                        key.name(),
                        key.address());
            }
        }
        for (Map.Entry<RowKey, DateRange> one : wanted.entrySet()) {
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

    private void deleteExpired(Instant now) throws SQLException, StoreException {
        Sql.update(
                connection,
                "DELETE FROM api_use WHERE cluster IN (SELECT cluster FROM api_use GROUP BY cluster HAVING MAX(last_day) < ?)",
                now.atZone(ZoneOffset.UTC).toLocalDate().toEpochDay() - RETENTION_DAYS);
    }

    private Map<RowKey, DateRange> rows(String cluster) throws SQLException, StoreException {
        Map<RowKey, DateRange> rows = new HashMap<>();
        Sql.query(
                connection,
                "SELECT name, address, first_day, last_day FROM api_use WHERE cluster = ?",
                List.of(cluster),
                row -> rows.put(
                        new RowKey(row.getString(1), row.getString(2)),
                        new DateRange(LocalDate.ofEpochDay(row.getLong(3)), LocalDate.ofEpochDay(row.getLong(4)))));
        return Collections.unmodifiableMap(rows);
    }
}
