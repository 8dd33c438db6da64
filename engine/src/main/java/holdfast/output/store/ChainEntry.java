package holdfast.output.store;

import java.security.MessageDigest;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One entry in the hash chain.
 *
 * @param seq the position, starting at 1, with gaps only where entries were pruned
 * @param kind the type of entry
 * @param run the run that the entry refers to; empty for a pruning entry
 * @param series the series of that run
 * @param command the command of that run; empty for other entries
 * @param at the time, in epoch milliseconds
 * @param body the report header or other payload, as JSON
 * @param roster a run's subjects in order, each with its duration; empty for other entries
 * @param contents the digest of all the run's results; empty for other entries
 * @param findings the number of findings
 * @param journal the digest of the run's journal; may be empty
 * @param previous the digest of the previous entry
 * @param digest the digest of all these fields except the roster, which {@code contents} covers
 */
record ChainEntry(
        long seq,
        Kind kind,
        String run,
        String series,
        String command,
        long at,
        String body,
        String roster,
        String contents,
        long findings,
        String journal,
        String previous,
        String digest) {

    /** The value of {@code previous} in the first entry. */
    static final String INITIAL_DIGEST = "0".repeat(64);

    private static final String COLUMNS =
            "seq, kind, run, series, command, at, body, roster, contents, findings, journal, previous, digest";

    /** The type of an entry. */
    enum Kind {
        RUN("run"),
        OPERATION("operation"),
        APPROVAL("approval"),
        PRUNING("pruning"),
        /** An unrecognized type: the row was modified or written by a newer holdfast. */
        OTHER("");

        private final String label;

        Kind(String label) {
            this.label = label;
        }

        /** Returns the value stored in the column. */
        String label() {
            return label;
        }

        static Kind of(String label) {
            for (Kind kind : values()) {
                if (kind.label.equals(label)) {
                    return kind;
                }
            }
            return OTHER;
        }
    }

    /** Returns a copy with its digest filled in. */
    ChainEntry sealed() {
        return new ChainEntry(
                seq, kind, run, series, command, at, body, roster, contents, findings, journal, previous, computed());
    }

    /** Computes the expected digest. */
    String computed() {
        MessageDigest digest = Digest.sha256();
        for (String part : List.of(
                "holdfast history 1",
                previous,
                Long.toString(seq),
                kind.label(),
                run,
                series,
                command,
                Long.toString(at),
                body,
                contents,
                Long.toString(findings),
                journal)) {
            Digest.feed(digest, part);
        }
        return Digest.finished(digest).hex();
    }

    void insert(Connection connection) throws SQLException {
        Sql.update(
                connection,
                "INSERT INTO entry (" + COLUMNS + ") VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
                seq,
                kind.label(),
                run,
                series,
                command,
                at,
                body,
                roster,
                contents,
                findings,
                journal,
                previous,
                digest);
    }

    /** Returns the last entry; empty if there are none. */
    static Optional<ChainEntry> last(Connection connection) throws SQLException, StoreException {
        return select(connection, "ORDER BY seq DESC LIMIT 1", List.of()).stream()
                .findFirst();
    }

    /** Returns the entries selected by the query clauses in {@code rest}. */
    static List<ChainEntry> select(Connection connection, String rest, List<?> parameters)
            throws SQLException, StoreException {
        List<ChainEntry> links = new ArrayList<>();
        each(connection, rest, parameters, links::add);
        return links;
    }

    interface EntryConsumer {
        void accept(ChainEntry link) throws SQLException, StoreException;
    }

    /** Passes the entries selected by the query clauses in {@code rest} to the consumer. */
    static void each(Connection connection, String rest, List<?> parameters, EntryConsumer consumer)
            throws SQLException, StoreException {
        Sql.query(
                connection, "SELECT " + COLUMNS + " FROM entry " + rest, parameters, row -> consumer.accept(read(row)));
    }

    private static ChainEntry read(ResultSet row) throws SQLException {
        int at = 1;
        return new ChainEntry(
                row.getLong(at++),
                Kind.of(row.getString(at++)),
                row.getString(at++),
                row.getString(at++),
                row.getString(at++),
                row.getLong(at++),
                row.getString(at++),
                row.getString(at++),
                row.getString(at++),
                row.getLong(at++),
                row.getString(at++),
                row.getString(at++),
                row.getString(at));
    }

    /** Returns the sequence number of the entry that is added next. */
    static long nextSeq(Connection connection) throws SQLException {
        return Sql.number(connection, "SELECT MAX(seq) FROM entry") + 1;
    }
}
