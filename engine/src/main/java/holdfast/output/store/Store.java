package holdfast.output.store;

import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.audit.result.TrendPoint;
import holdfast.base.text.Attribution;
import holdfast.format.history.Migrations;
import holdfast.operation.journal.JournalEnd;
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
 * The history database: run results, approvals and pruning records in a hash chain. A finding that is unchanged since
 * the previous run of its series takes no space. Several processes can write to one database concurrently, but an
 * instance is not thread-safe.
 */
public final class Store implements AutoCloseable {

    private final Database database;
    private final Connection connection;
    private final Transactions transactions;
    private final Entries entries;
    private final ChainHead chainHead;

    private Store(Transactions transactions, ChainHead chainHead) {
        this.database = transactions.database;
        this.connection = transactions.connection;
        this.transactions = transactions;
        this.entries = new Entries(database, connection);
        this.chainHead = chainHead;
    }

    /**
     * Opens the database, creating it and migrating its schema as needed. A history that cannot be migrated, such as a
     * read-only one, can be read but not written.
     *
     * @param state the controller's state directory, which records the last entry written
     * @throws StoreException if the database is unreachable, writable by other users or from a newer holdfast
     */
    public static Store open(StoreAddress address, Path state) throws StoreException {
        Database database = switch (address) {
            case StoreAddress.File file -> new SqliteDatabase(file.path());
            case StoreAddress.Server server -> new PostgresqlDatabase(server.url());
        };
        Connection connection = database.connect();
        try {
            Optional<SQLException> migrationFailure = new Migrations(database, connection).apply();
            return new Store(new Transactions(database, connection, migrationFailure), new ChainHead(address, state));
        } catch (SQLException e) {
            abandon(connection, e);
            throw database.explained(e, "migrated to the current schema");
        } catch (Migrations.UnsupportedSchemaException e) {
            abandon(connection, e);
            throw new StoreException(e, "%s cannot be used: %s", database.where(), String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            abandon(connection, e);
            throw e;
        }
    }

    private static void abandon(Connection connection, Exception problem) {
        try {
            connection.close();
        } catch (SQLException e) {
            problem.addSuppressed(e);
        }
    }

    /**
     * Returns the digest of the last entry that this controller wrote; empty if it wrote none. If there is a digest but
     * no database, the database was deleted.
     *
     * @throws StoreException if the record cannot be read
     */
    public static Optional<String> lastWrittenDigest(StoreAddress address, Path state) throws StoreException {
        return new ChainHead(address, state).digest();
    }

    /**
     * Extracts SQLite's native library to a file, which later starts find through {@code org.sqlite.lib.path} and
     * {@code org.sqlite.lib.name}.
     */
    public static void unpackLibrary(Path file) throws IOException {
        SqliteDatabase.unpackLibrary(file);
    }

    public Shards shards() {
        return new Shards(transactions, entries, chainHead);
    }

    public Pruner pruner() {
        return new Pruner(transactions, entries, chainHead);
    }

    public SentNotifications notifications() {
        return new SentNotifications(transactions);
    }

    public ApiUsageStore uses() {
        return new ApiUsageStore(transactions);
    }

    public ConfigBaselines configBaselines() {
        return new ConfigBaselines(transactions);
    }

    public ConfigVersions configVersions() {
        return new ConfigVersions(transactions);
    }

    public ConfigChangeLog configChanges() {
        return new ConfigChangeLog(transactions);
    }

    public AcceptedWorkLog acceptedWork() {
        return new AcceptedWorkLog(transactions);
    }

    public HostClusters hostClusters() {
        return new HostClusters(transactions);
    }

    public HostAuthorities hostAuthorities() {
        return new HostAuthorities(transactions);
    }

    public AccessEventLog accessEvents() {
        return new AccessEventLog(transactions);
    }

    public ProbeCache probeCache() {
        return new ProbeCache(transactions);
    }

    // ------------------------------------------------------------------ runs

    /**
     * Adds a finished run.
     *
     * @param journal the end of the run's closed journal, if it has one
     * @throws StoreException if the run cannot be written or already exists, in which case nothing is stored
     */
    public StoredRun add(Run run, Optional<JournalEnd> journal) throws StoreException {
        return add(run, journal, "");
    }

    /** The same, with the text of the run's effective policy. */
    public StoredRun add(Run run, Optional<JournalEnd> journal, String policy) throws StoreException {
        return add(run, ChainEntry.Kind.RUN, journal, policy);
    }

    /**
     * Adds a run that has no report, such as a {@code token} run. Its nodes and clusters are ignored.
     *
     * @throws StoreException see {@link #add}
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
                ChainEntry.Kind.OPERATION,
                journal,
                "");
    }

    private StoredRun add(Run run, ChainEntry.Kind kind, Optional<JournalEnd> journal, String policy)
            throws StoreException {
        entries.validateId(run.id());
        ChainEntry added = transactions.writing("written", () -> entries.insert(run, kind, journal, policy));
        chainHead.record(added.seq(), added.digest());
        // Build the result from memory, because reading the run back takes longer than writing it.
        return entries.stored(
                added, run, kind == ChainEntry.Kind.RUN ? Optional.of(run.counts()) : Optional.empty(), Map.of());
    }

    /**
     * Reads a run with all its results, except remedies, which are not stored.
     *
     * @param id the run id or a unique prefix of it
     * @throws StoreException if the run does not exist, has no report or is corrupt
     */
    public Run read(String id) throws StoreException {
        try (RunReader reader = reader()) {
            return reader.read(id);
        }
    }

    /** Returns a reader for many runs. It is fastest if they are of one series, and are read oldest first. */
    public RunReader reader() {
        return new RunReader(transactions, entries);
    }

    /**
     * Reads a run without its findings.
     *
     * @param id as for {@link #read}
     * @throws StoreException if the run does not exist
     */
    public StoredRun find(String id) throws StoreException {
        return transactions.reading("read", () -> entries.stored(entries.resolved(id), entries.approvals()));
    }

    /**
     * Returns up to four runs whose id has this prefix, newest first.
     *
     * @throws StoreException if the history cannot be read or the prefix is invalid
     */
    public List<StoredRun> findByPrefix(String id) throws StoreException {
        return transactions.reading("read", () -> {
            Map<String, Approval> approvals = entries.approvals();
            List<StoredRun> runs = new ArrayList<>();
            for (ChainEntry link : entries.withPrefix(id)) {
                runs.add(entries.stored(link, approvals));
            }
            return List.copyOf(runs);
        });
    }

    /**
     * Returns the matching runs, oldest first.
     *
     * @throws StoreException if the history cannot be read or the filter refers to a run that does not exist
     */
    public List<StoredRun> list(RunFilter filter) throws StoreException {
        return transactions.reading("read", () -> {
            StringBuilder where = new StringBuilder("WHERE kind IN ('run', 'operation')");
            List<Object> parameters = new ArrayList<>();
            if (filter.series().isPresent()) {
                where.append(" AND series = ?");
                parameters.add(filter.series().get().text());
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
            ChainEntry.each(
                    connection, where.toString(), parameters, link -> runs.add(entries.stored(link, approvals)));
            Collections.reverse(runs);
            return List.copyOf(runs);
        });
    }

    /** Returns the text of a run's effective policy; empty if it was not stored or is damaged. */
    public Optional<String> policy(String id) throws StoreException {
        return transactions.reading("read", () -> StoredPolicy.read(connection, entries.resolved(id)));
    }

    public Chronology chronology() throws StoreException {
        return transactions.reading("read", () -> Chronology.read(connection, entries));
    }

    /**
     * Returns the newest run of a series that has a report.
     *
     * @param command only runs of this command
     * @param before only runs stored before the run with this id
     * @throws StoreException see {@link #list}
     */
    public Optional<StoredRun> latest(Series series, Optional<String> command, Optional<String> before)
            throws StoreException {
        return transactions.reading("read", () -> {
            List<Object> parameters = new ArrayList<>(List.of(series.text()));
            StringBuilder where = new StringBuilder("WHERE kind = 'run' AND series = ?");
            if (command.isPresent()) {
                where.append(" AND command = ?");
                parameters.add(command.get());
            }
            if (before.isPresent()) {
                where.append(" AND seq < ?");
                parameters.add(entries.resolved(before.get()).seq());
            }
            List<ChainEntry> found = ChainEntry.select(
                    connection, where.append(" ORDER BY seq DESC LIMIT 1").toString(), parameters);
            return found.isEmpty()
                    ? Optional.empty()
                    : Optional.of(entries.stored(found.getFirst(), entries.approvals()));
        });
    }

    /**
     * Returns the trend of a series, oldest first.
     *
     * @param upTo the last run to include; empty for the newest
     * @param count the maximum number of runs, at least 1
     * @throws StoreException see {@link #list}
     */
    public List<TrendPoint> trend(Series series, Optional<String> upTo, int count) throws StoreException {
        return transactions.reading("read", () -> {
            long last = upTo.isPresent() ? entries.resolved(upTo.get()).seq() : Integer.MAX_VALUE;
            List<TrendPoint> points = new ArrayList<>();
            ChainEntry.each(
                    connection,
                    "WHERE kind = 'run' AND command = 'scan' AND series = ? AND seq <= ? ORDER BY seq DESC LIMIT ?",
                    List.of(series.text(), last, count),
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
     * Approves a run as the baseline of its series. Approvals are append-only.
     *
     * @param run as for {@link #read}
     * @param who the approver
     * @param why the reason given
     * @throws StoreException if the run does not exist or has no report
     */
    public Approval approve(String run, String who, String why, Instant at) throws StoreException {
        return approve(run, Attribution.of(who), why, at, Optional.empty());
    }

    /** The same, with the labels and the time at which the next review is due. */
    public Approval approve(String run, Attribution by, String why, Instant at, Optional<Instant> until)
            throws StoreException {
        ChainEntry added = transactions.writing("written", () -> {
            ChainEntry approved = entries.resolved(run);
            if (approved.kind() != ChainEntry.Kind.RUN) {
                throw new StoreException(
                        "run %s ('holdfast %s') has no report and cannot be approved",
                        approved.run(), approved.command());
            }
            return entries.append(
                    ChainEntry.Kind.APPROVAL,
                    approved.run(),
                    approved.series(),
                    at,
                    EntryBodies.approval(by, why, until));
        });
        chainHead.record(added.seq(), added.digest());
        return EntryBodies.approval(added);
    }

    /**
     * Returns the latest approval of a series.
     *
     * @throws StoreException if the history cannot be read
     */
    public Optional<Approval> approved(Series series) throws StoreException {
        return transactions.reading("read", () -> {
            List<ChainEntry> found = ChainEntry.select(
                    connection,
                    "WHERE kind = 'approval' AND series = ? ORDER BY seq DESC LIMIT 1",
                    List.of(series.text()));
            return found.isEmpty() ? Optional.empty() : Optional.of(EntryBodies.approval(found.getFirst()));
        });
    }

    /**
     * Recomputes the entire hash chain from the stored data.
     *
     * @param claims external evidence that must also match
     * @throws StoreException if the history cannot be read
     */
    public Verification verify(VerificationInputs claims) throws StoreException {
        Optional<String> headDigest = chainHead.digest();
        return transactions.reading("verified", () -> {
            try (Verifier verifier = new Verifier(connection)) {
                return verifier.verify(claims, headDigest, chainHead.isExclusive());
            }
        });
    }

    /**
     * Closes the connection.
     *
     * @throws StoreException if that fails
     */
    @Override
    public void close() throws StoreException {
        try {
            connection.close();
        } catch (SQLException e) {
            throw database.explained(e, "closed");
        }
    }
}
