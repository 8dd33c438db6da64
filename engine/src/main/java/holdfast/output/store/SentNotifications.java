package holdfast.output.store;

import holdfast.audit.result.Series;
import holdfast.format.StoredFormat;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Stores what each notification channel has reported, and which process may notify it now. */
public final class SentNotifications {

    /** The name of the lock row. No condition has this name. */
    private static final String CLAIM = "\t";

    private final Transactions transactions;
    private final Connection connection;

    SentNotifications(Transactions transactions) {
        this.transactions = transactions;
        this.connection = transactions.connection;
    }

    /**
     * Locks a channel, so that two runs that finish at the same time do not send the same notification.
     *
     * @param limit the age at which an unreleased lock is ignored, because its process was killed
     * @return false if another process holds the lock
     * @throws StoreException if the database cannot be written
     */
    public boolean claim(Series series, String channel, Instant at, Duration limit) throws StoreException {
        return transactions.writing("written", () -> {
            List<Long> claims = new ArrayList<>();
            Sql.query(
                    connection,
                    "SELECT at FROM notification_state WHERE series = ? AND channel = ? AND name = ?",
                    List.of(series.text(), channel, CLAIM),
                    row -> claims.add(row.getLong(1)));
            if (claims.stream()
                    .anyMatch(since -> at.toEpochMilli() - since < limit.toMillis()
                            && since <= at.toEpochMilli() + limit.toMillis())) {
                return false;
            }
            delete(series, channel, CLAIM);
            insert(series, channel, CLAIM, "", at);
            return true;
        });
    }

    /**
     * Releases the lock on a channel.
     *
     * @throws StoreException if the database cannot be written
     */
    public void release(Series series, String channel) throws StoreException {
        transactions.writing("written", () -> {
            delete(series, channel, CLAIM);
            return true;
        });
    }

    private void insert(Series series, String channel, String name, String state, Instant at) throws SQLException {
        Sql.update(
                connection,
                "INSERT INTO notification_state (series, channel, name, state, version, at) VALUES (?, ?, ?, ?, ?, ?)",
                series.text(),
                channel,
                name,
                state,
                StoredFormat.NOTIFICATION_STATE.version(),
                at.toEpochMilli());
    }

    private void delete(Series series, String channel, String name) throws SQLException {
        Sql.update(
                connection,
                "DELETE FROM notification_state WHERE series = ? AND channel = ? AND name = ?",
                series.text(),
                channel,
                name);
    }

    /**
     * Returns the last delivered state of each condition, by key.
     *
     * @param channel the channel id
     * @throws StoreException if the database cannot be read
     */
    public Map<String, String> sent(Series series, String channel) throws StoreException {
        return transactions.reading("read", () -> states(series, channel));
    }

    private Map<String, String> states(Series series, String channel) throws SQLException, StoreException {
        Map<String, String> states = new LinkedHashMap<>();
        Sql.query(
                connection,
                "SELECT name, state, version FROM notification_state WHERE series = ? AND channel = ? AND name <> ?",
                List.of(series.text(), channel, CLAIM),
                row -> {
                    Optional<String> refusal = StoredFormat.NOTIFICATION_STATE.refusal(row.getInt("version"));
                    if (refusal.isPresent()) {
                        throw new StoreException("%s", refusal.get());
                    }
                    states.put(row.getString("name"), row.getString("state").intern());
                });
        return states;
    }

    /**
     * Replaces the delivered state of a channel.
     *
     * @throws StoreException if the database cannot be written
     */
    public void recordSent(Series series, String channel, Map<String, String> states, Instant at)
            throws StoreException {
        update(series, channel, before -> states, at);
    }

    /**
     * Changes the delivered state of a channel in one transaction.
     *
     * @throws StoreException if the database cannot be written
     */
    public void update(Series series, String channel, UnaryOperator<Map<String, String>> change, Instant at)
            throws StoreException {
        transactions.writing("written", () -> {
            Map<String, String> before = states(series, channel);
            Map<String, String> states = change.apply(before);
            for (String name : before.keySet()) {
                if (!Objects.equals(before.get(name), states.get(name))) {
                    delete(series, channel, name);
                }
            }
            for (Map.Entry<String, String> one : states.entrySet()) {
                if (!Objects.equals(before.get(one.getKey()), one.getValue())) {
                    insert(series, channel, one.getKey(), one.getValue(), at);
                }
            }
            return states.size();
        });
    }
}
