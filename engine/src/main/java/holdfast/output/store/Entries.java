package holdfast.output.store;

import holdfast.audit.result.Counts;
import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.operation.journal.JournalEnd;
import holdfast.output.report.json.JsonParts;
import holdfast.output.report.json.JsonReader;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Appends entries to the chain and looks them up, within the caller's transaction. */
final class Entries {

    private static final Pattern ID = Pattern.compile("[0-9A-Za-z][0-9A-Za-z-]{0,63}");

    private final Database database;
    private final Connection connection;

    Entries(Database database, Connection connection) {
        this.database = database;
        this.connection = connection;
    }

    ChainEntry insert(Run run, ChainEntry.Kind kind, Optional<JournalEnd> journal, String policy)
            throws SQLException, StoreException {
        if (Sql.number(
                        connection,
                        "SELECT count(*) FROM entry WHERE run = ? AND kind IN ('run', 'operation')",
                        run.id())
                > 0) {
            throw new StoreException("run %s already exists in %s", run.id(), database.where());
        }
        Optional<ChainEntry> last = ChainEntry.last(connection);
        long seq = last.map(ChainEntry::seq).orElse(0L) + 1;
        RunWriter.Written written;
        try (RunWriter writer =
                new RunWriter(connection, database, seq, run.context().series().text())) {
            written = kind == ChainEntry.Kind.RUN ? writer.write(run, policy) : new RunWriter.Written("", "", 0);
        }
        ChainEntry link = new ChainEntry(
                        seq,
                        kind,
                        run.id(),
                        run.context().series().text(),
                        run.command(),
                        run.startedAt().toEpochMilli(),
                        StoredPolicy.linked(JsonParts.head(run), policy),
                        written.roster(),
                        written.contents(),
                        written.findings(),
                        journal.map(JournalEnd::digest).orElse(""),
                        last.map(ChainEntry::digest).orElse(ChainEntry.INITIAL_DIGEST),
                        "")
                .sealed();
        link.insert(connection);
        return link;
    }

    ChainEntry append(ChainEntry.Kind kind, String run, String series, Instant at, String body)
            throws SQLException, StoreException {
        Optional<ChainEntry> last = ChainEntry.last(connection);
        ChainEntry link = new ChainEntry(
                        last.map(ChainEntry::seq).orElse(0L) + 1,
                        kind,
                        run,
                        series,
                        "",
                        at.toEpochMilli(),
                        body,
                        "",
                        "",
                        0,
                        "",
                        last.map(ChainEntry::digest).orElse(ChainEntry.INITIAL_DIGEST),
                        "")
                .sealed();
        link.insert(connection);
        return link;
    }

    /** Returns the latest approval of each run. */
    Map<String, Approval> approvals() throws SQLException, StoreException {
        Map<String, Approval> approvals = new HashMap<>();
        ChainEntry.each(
                connection,
                "WHERE kind = 'approval' ORDER BY seq",
                List.of(),
                link -> approvals.put(link.run(), EntryBodies.approval(link)));
        return approvals;
    }

    StoredRun stored(ChainEntry link, Map<String, Approval> approvals) throws StoreException {
        try {
            return stored(link, JsonParts.run(link.body()), counts(link), approvals);
        } catch (JsonReader.InvalidReportException e) {
            throw damaged(link, e);
        }
    }

    StoredRun stored(ChainEntry link, Run head, Optional<Counts> counts, Map<String, Approval> approvals) {
        return new StoredRun(
                link.seq(),
                link.run(),
                link.command(),
                head.startedAt().truncatedTo(ChronoUnit.MILLIS),
                head.finishedAt().truncatedTo(ChronoUnit.MILLIS),
                head.context().by(),
                head.context().controller(),
                Series.parse(link.series()),
                head.context().limit(),
                counts,
                link.digest(),
                Optional.of(link.journal()).filter(digest -> !digest.isEmpty()),
                Optional.ofNullable(approvals.get(link.run())));
    }

    Optional<Counts> counts(ChainEntry link) throws StoreException {
        try {
            return link.kind() == ChainEntry.Kind.RUN ? Optional.of(JsonParts.counts(link.body())) : Optional.empty();
        } catch (JsonReader.InvalidReportException e) {
            throw damaged(link, e);
        }
    }

    private StoreException damaged(ChainEntry link, JsonReader.InvalidReportException problem) {
        return new StoreException(
                problem,
                "run %s in %s is corrupt: %s; to check the rest of the history, run 'holdfast history verify'",
                Clean.line(link.run(), TextSize.NAME),
                database.where(),
                problem.why());
    }

    ChainEntry resolved(String wanted) throws SQLException, StoreException {
        List<ChainEntry> found = withPrefix(wanted);
        for (ChainEntry link : found) {
            if (link.run().equals(wanted)) {
                return link;
            }
        }
        if (found.size() > 1) {
            throw new StoreException(
                    "run ID '%s' is ambiguous; it matches %s%s",
                    wanted,
                    String.join(
                            ", ", found.stream().limit(3).map(ChainEntry::run).toList()),
                    found.size() > 3 ? " and others" : "");
        }
        if (found.isEmpty()) {
            if (pruned().contains(wanted)) {
                throw new StoreException("run %s has been pruned from %s", wanted, database.where());
            }
            throw new StoreException(
                    "run '%s' not found in %s; to list runs, use 'holdfast history'", wanted, database.where());
        }
        return found.getFirst();
    }

    List<ChainEntry> withPrefix(String wanted) throws SQLException, StoreException {
        validateId(wanted);
        // A valid id contains no LIKE wildcards.
        return ChainEntry.select(
                connection,
                "WHERE kind IN ('run', 'operation') AND run LIKE ? ORDER BY seq DESC LIMIT 4",
                List.of(wanted + "%"));
    }

    private Set<String> pruned() throws SQLException, StoreException {
        Set<String> runs = new HashSet<>();
        ChainEntry.each(
                connection,
                "WHERE kind = 'pruning'",
                List.of(),
                link -> EntryBodies.removed(link).forEach(one -> runs.add(one.run())));
        return runs;
    }

    void validateId(String id) throws StoreException {
        if (!ID.matcher(id).matches()) {
            throw new StoreException(
                    "'%s' is not a valid run ID (example: 20261122T045259Z-a1b2c3)", Clean.line(id, TextSize.NAME));
        }
    }
}
