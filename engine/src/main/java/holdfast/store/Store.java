package holdfast.store;

import holdfast.journal.JournalEnd;
import holdfast.result.Run;
import holdfast.result.TrendPoint;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The history of all runs: what each one found, who approved what, what was pruned, chained by digests. A finding that
 * says what it said in the run before of its series takes no room. Several processes may write to one store at once;
 * one object is for one thread at a time.
 */
public final class Store implements AutoCloseable {

    private final Database database;
    private final Connection connection;
    private final Transactions transactions;
    private final Entries entries;
    private final ChainHead witness;

    private Store(Database database, Connection connection, ChainHead witness) {
        this.database = database;
        this.connection = connection;
        this.transactions = new Transactions(database, connection);
        this.entries = new Entries(database, connection);
        this.witness = witness;
    }

    /**
     * Opens a store, made when it is not there, with its tables brought to this version.
     *
     * @param state the directory of this controller's own state, which remembers what it wrote last
     * @throws StoreException when it cannot be reached, is not ours alone, or is of a newer holdfast
     */
    public static Store open(StoreAddress address, Path state) throws StoreException {
        Database database = switch (address) {
            case StoreAddress.File file -> new SqliteDatabase(file.path());
            case StoreAddress.Server server -> new PostgresqlDatabase(server.url());
        };
        Connection connection = database.connect();
        Store store = new Store(database, connection, new ChainHead(address, state));
        try {
            Migrations.apply(database, connection);
            return store;
        } catch (SQLException e) {
            store.abandon(e);
            throw database.explained(e, "brought to this version");
        } catch (StoreException | RuntimeException e) {
            store.abandon(e);
            throw e;
        }
    }

    private void abandon(Exception problem) {
        try {
            connection.close();
        } catch (SQLException e) {
            problem.addSuppressed(e);
        }
    }

    /**
     * The digest of what this controller wrote last to a store; empty when it wrote nothing. A store that is missing
     * all the same was taken away.
     *
     * @throws StoreException when what tells that cannot be read
     */
    public static Optional<String> witnessed(StoreAddress address, Path state) throws StoreException {
        return new ChainHead(address, state).digest();
    }

    /** Keeps SQLite's native library in a file, which {@code org.sqlite.lib.path} and {@code …name} name to later starts. */
    public static void unpackLibrary(Path file) throws IOException {
        SqliteDatabase.unpackLibrary(file);
    }

    /** Tells that a history was moved, together with the state that vouches for its end. */
    public static void moved(Path from, Path to, Path state) throws StoreException {
        ChainHead.moved(new StoreAddress.File(from), new StoreAddress.File(to), state);
    }

    public Shards shards() {
        return new Shards(transactions, entries, witness);
    }

    public Pruner pruner() {
        return new Pruner(transactions, entries, witness);
    }

    public SentNotifications notifications() {
        return new SentNotifications(transactions);
    }

    public Uses uses() {
        return new Uses(transactions);
    }

    public ProbeCache probeCache() {
        return new ProbeCache(transactions);
    }

    // ------------------------------------------------------------------ runs

    /**
     * Adds a finished run.
     *
     * @param journal how far the run's journal goes, where it has one; taken after the journal was ended
     * @throws StoreException when it cannot be written, or is there already; then nothing of it is there
     */
    public StoredRun add(Run run, Optional<JournalEnd> journal) throws StoreException {
        return add(run, Link.Kind.RUN, journal);
    }

    /**
     * Adds a run that has no report, such as one of {@code token}: its nodes and clusters are not looked at.
     *
     * @throws StoreException as {@link #add}
     */
    public StoredRun addWithoutReport(Run run, Optional<JournalEnd> journal) throws StoreException {
        return add(
                new Run(
                        run.id(),
                        run.command(),
                        run.startedAt(),
                        run.finishedAt(),
                        run.context(),
                        run.checks(),
                        List.of(),
                        List.of()),
                Link.Kind.OPERATION,
                journal);
    }

    private StoredRun add(Run run, Link.Kind kind, Optional<JournalEnd> journal) throws StoreException {
        entries.checked(run.id());
        Link added = transactions.writing("written", () -> entries.insert(run, kind, journal));
        witness.note(added.seq(), added.digest());
        // What was written says the same; to read it again takes longer than to write it.
        return entries.stored(
                added, run, kind == Link.Kind.RUN ? Optional.of(run.counts()) : Optional.empty(), Map.of());
    }

    /**
     * A stored run with all that it found. Remedies are not stored; all else is as it was.
     *
     * @param id the run's id, or the beginning of it that no other stored run shares
     * @throws StoreException when there is no such run, or it has no report, or is damaged
     */
    public Run read(String id) throws StoreException {
        return transactions.reading("read", () -> {
            Link link = entries.resolved(id);
            if (link.kind() != Link.Kind.RUN) {
                throw new StoreException(
                        "the run %s of 'holdfast %s' has no report; 'holdfast history %s' tells what it did",
                        link.run(), link.command(), link.run());
            }
            try (RunReader reader = new RunReader(connection, link)) {
                return reader.read(database);
            } catch (StoreException e) {
                throw new StoreException(
                        e,
                        "the run %s in %s cannot be believed: %s; 'holdfast history verify' tells what else is damaged",
                        link.run(),
                        database.where(),
                        e.why());
            }
        });
    }

    /**
     * A stored run without its findings.
     *
     * @param id as for {@link #read}
     * @throws StoreException when there is no such run
     */
    public StoredRun find(String id) throws StoreException {
        return transactions.reading("read", () -> entries.stored(entries.resolved(id), entries.approvals()));
    }

    /**
     * The stored runs whose id begins so, the newest first, at most four.
     *
     * @throws StoreException when they cannot be read, or that is no beginning of an id
     */
    public List<StoredRun> beginning(String id) throws StoreException {
        return transactions.reading("read", () -> {
            Map<String, Approval> approvals = entries.approvals();
            List<StoredRun> runs = new ArrayList<>();
            for (Link link : entries.begun(id)) {
                runs.add(entries.stored(link, approvals));
            }
            return List.copyOf(runs);
        });
    }

    /**
     * The stored runs, oldest first.
     *
     * @throws StoreException when they cannot be read, or the run that the filter names is not there
     */
    public List<StoredRun> list(Filter filter) throws StoreException {
        return transactions.reading("read", () -> {
            StringBuilder where = new StringBuilder("WHERE kind IN ('run', 'operation')");
            List<Object> parameters = new ArrayList<>();
            if (filter.series().isPresent()) {
                where.append(" AND series = ?");
                parameters.add(filter.series().get());
            }
            if (filter.command().isPresent()) {
                where.append(" AND command = ?");
                parameters.add(filter.command().get());
            }
            if (filter.before().isPresent()) {
                where.append(" AND seq < ?");
                parameters.add(entries.resolved(filter.before().get()).seq());
            }
            where.append(" ORDER BY seq DESC LIMIT ?");
            parameters.add(filter.limit());
            Map<String, Approval> approvals = entries.approvals();
            List<StoredRun> runs = new ArrayList<>();
            Link.each(connection, where.toString(), parameters, link -> runs.add(entries.stored(link, approvals)));
            Collections.reverse(runs);
            return List.copyOf(runs);
        });
    }

    /**
     * The newest run with a report of a series.
     *
     * @param command only of this verb
     * @param before only what was stored before the run with this id
     * @throws StoreException as {@link #list}
     */
    public Optional<StoredRun> latest(String series, Optional<String> command, Optional<String> before)
            throws StoreException {
        return transactions.reading("read", () -> {
            List<Object> parameters = new ArrayList<>(List.of(series));
            StringBuilder where = new StringBuilder("WHERE kind = 'run' AND series = ?");
            if (command.isPresent()) {
                where.append(" AND command = ?");
                parameters.add(command.get());
            }
            if (before.isPresent()) {
                where.append(" AND seq < ?");
                parameters.add(entries.resolved(before.get()).seq());
            }
            List<Link> found = Link.select(
                    connection, where.append(" ORDER BY seq DESC LIMIT 1").toString(), parameters);
            return found.isEmpty()
                    ? Optional.empty()
                    : Optional.of(entries.stored(found.getFirst(), entries.approvals()));
        });
    }

    /**
     * How a series went, oldest first.
     *
     * @param upTo the last run of it that is wanted; empty for the newest
     * @param count at most so many runs, at least 1
     * @throws StoreException as {@link #list}
     */
    public List<TrendPoint> trend(String series, Optional<String> upTo, int count) throws StoreException {
        return transactions.reading("read", () -> {
            long last = upTo.isPresent() ? entries.resolved(upTo.get()).seq() : Integer.MAX_VALUE;
            List<TrendPoint> points = new ArrayList<>();
            Link.each(
                    connection,
                    "WHERE kind = 'run' AND command = 'scan' AND series = ? AND seq <= ? ORDER BY seq DESC LIMIT ?",
                    List.of(series, last, count),
                    link -> points.add(new TrendPoint(
                            link.run(),
                            Instant.ofEpochMilli(link.at()),
                            entries.counts(link).orElseThrow())));
            Collections.reverse(points);
            return List.copyOf(points);
        });
    }

    // ------------------------------------------------------------------ approvals

    /**
     * Marks a run as what its series should look like. Approvals are only ever added.
     *
     * @param run as for {@link #read}
     * @param who approves it
     * @param why in their words
     * @throws StoreException when there is no such run, or it has no report
     */
    public Approval approve(String run, String who, String why, Instant at) throws StoreException {
        Link added = transactions.writing("written", () -> {
            Link approved = entries.resolved(run);
            if (approved.kind() != Link.Kind.RUN) {
                throw new StoreException(
                        "the run %s of 'holdfast %s' has no report, and nothing that could be approved",
                        approved.run(), approved.command());
            }
            return entries.append(Link.Kind.APPROVAL, approved.run(), approved.series(), at, Note.approval(who, why));
        });
        witness.note(added.seq(), added.digest());
        return Note.approval(added);
    }

    /**
     * The last approval of a series.
     *
     * @throws StoreException when it cannot be read
     */
    public Optional<Approval> approved(String series) throws StoreException {
        return transactions.reading("read", () -> {
            List<Link> found = Link.select(
                    connection, "WHERE kind = 'approval' AND series = ? ORDER BY seq DESC LIMIT 1", List.of(series));
            return found.isEmpty() ? Optional.empty() : Optional.of(Note.approval(found.getFirst()));
        });
    }

    /**
     * Recomputes the whole chain from what is stored.
     *
     * @param claims what else has to fit
     * @throws StoreException when the store cannot be read
     */
    public Verification verify(Claims claims) throws StoreException {
        Optional<String> witnessed = witness.digest();
        return transactions.reading("verified", () -> {
            try (Verifier verifier = new Verifier(connection)) {
                return verifier.verify(claims, witnessed, witness.isExclusive());
            }
        });
    }

    /** @throws StoreException when it cannot be closed */
    @Override
    public void close() throws StoreException {
        try {
            connection.close();
        } catch (SQLException e) {
            throw database.explained(e, "closed");
        }
    }
}
