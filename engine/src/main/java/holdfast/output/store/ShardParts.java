package holdfast.output.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Stores the shard results of runs that are not complete yet. */
final class ShardParts {

    /** The shard number under which the host assignment is stored. The first shard of a round decides it for all. */
    private static final int DIVISION = 0;

    /** How long the parts of an incomplete run are retained. */
    private static final Duration RETENTION = Duration.ofDays(30);

    private static final String OF_ROUND = "series = ? AND round = ? AND shards = ?";

    private ShardParts() {}

    static List<byte[]> division(Connection connection, ShardRound round, Instant now)
            throws SQLException, StoreException {
        List<byte[]> bodies = new ArrayList<>();
        Sql.query(
                connection,
                "SELECT body FROM part WHERE " + OF_ROUND + " AND shard = ? AND at > ?",
                List.of(round.series().text(), round.name(), round.shards(), DIVISION, since(round, now)),
                row -> bodies.add(row.getBytes(1)));
        return bodies;
    }

    static void divide(Connection connection, ShardRound round, byte[] body, Instant now) throws SQLException {
        if (round.name().isEmpty()) {
            // Leftovers from an earlier unnamed round can no longer become part of a run.
            Sql.update(
                    connection,
                    "DELETE FROM part WHERE series = ? AND round = '' AND at <= ?",
                    round.series().text(),
                    since(round, now));
        }
        put(connection, round, DIVISION, body, now);
    }

    /** Stores a shard's data, replacing any earlier data of the same shard. */
    static void put(Connection connection, ShardRound round, int shard, byte[] body, Instant now) throws SQLException {
        // Expire only this series, so that a controller with a wrong clock cannot delete the data of others.
        Sql.update(
                connection,
                "DELETE FROM part WHERE series = ? AND at < ?",
                round.series().text(),
                now.minus(RETENTION).toEpochMilli());
        remove(connection, round, shard);
        Sql.update(
                connection,
                "INSERT INTO part (series, round, shards, shard, at, body) VALUES (?, ?, ?, ?, ?, ?)",
                round.series().text(),
                round.name(),
                round.shards(),
                shard,
                now.toEpochMilli(),
                body);
    }

    /** Returns the numbers of the stored shards. */
    static SortedSet<Integer> present(Connection connection, ShardRound round, Instant now)
            throws SQLException, StoreException {
        SortedSet<Integer> present = new TreeSet<>();
        Sql.query(
                connection,
                "SELECT shard FROM part WHERE " + OF_ROUND + " AND shard <> ? AND at > ?",
                List.of(round.series().text(), round.name(), round.shards(), DIVISION, since(round, now)),
                row -> present.add(row.getInt(1)));
        return present;
    }

    static List<byte[]> bodies(Connection connection, ShardRound round) throws SQLException, StoreException {
        List<byte[]> bodies = new ArrayList<>();
        Sql.query(
                connection,
                "SELECT body FROM part WHERE " + OF_ROUND + " AND shard <> ? ORDER BY shard",
                List.of(round.series().text(), round.name(), round.shards(), DIVISION),
                row -> bodies.add(row.getBytes(1)));
        return bodies;
    }

    /**
     * Removes a round's parts. A named round keeps its host assignment, so that a repeated shard gets the same hosts.
     */
    static void remove(Connection connection, ShardRound round) throws SQLException {
        Sql.update(
                connection,
                "DELETE FROM part WHERE " + OF_ROUND + " AND (shard <> ? OR round = '')",
                round.series().text(),
                round.name(),
                round.shards(),
                DIVISION);
    }

    /** Returns the previous round of the series if it was never completed. */
    static Optional<IncompleteRound> before(Connection connection, ShardRound round, Instant now)
            throws SQLException, StoreException {
        IncompleteRound[] last = new IncompleteRound[1];
        Sql.query(
                connection,
                "SELECT round, shards, at FROM part WHERE series = ? AND shard = ? AND NOT (" + OF_ROUND
                        + " AND at > ?) ORDER BY at DESC LIMIT 1",
                List.of(
                        round.series().text(),
                        DIVISION,
                        round.series().text(),
                        round.name(),
                        round.shards(),
                        since(round, now)),
                row -> last[0] = new IncompleteRound(
                        new ShardRound(round.series(), row.getString(1), row.getInt(2)),
                        Instant.ofEpochMilli(row.getLong(3)),
                        List.of()));
        if (last[0] == null) {
            return Optional.empty();
        }
        ShardRound before = last[0].round();
        List<Integer> present = new ArrayList<>();
        Sql.query(
                connection,
                "SELECT shard FROM part WHERE " + OF_ROUND + " AND shard <> ? ORDER BY shard",
                List.of(before.series().text(), before.name(), before.shards(), DIVISION),
                row -> present.add(row.getInt(1)));
        return present.isEmpty()
                ? Optional.empty()
                : Optional.of(new IncompleteRound(before, last[0].began(), present));
    }

    /** Removes one shard's data and returns the number of deleted rows. */
    static int remove(Connection connection, ShardRound round, int shard) throws SQLException {
        return Sql.update(
                connection,
                "DELETE FROM part WHERE " + OF_ROUND + " AND shard = ?",
                round.series().text(),
                round.name(),
                round.shards(),
                shard);
    }

    private static long since(ShardRound round, Instant now) {
        return now.minus(round.lifetime()).toEpochMilli();
    }
}
