package holdfast.output.store;

import holdfast.audit.result.Run;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.base.text.TextSize;
import holdfast.format.history.Patch;
import holdfast.operation.journal.JournalEnd;
import holdfast.operation.journal.JournalException;
import holdfast.output.report.json.JsonParts;
import holdfast.output.report.json.JsonReader;
import java.security.MessageDigest;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.zip.DataFormatException;
import org.jspecify.annotations.Nullable;

/** Recomputes every digest of a store from its rows, in one pass, within one transaction. */
final class Verifier implements AutoCloseable {

    private static final int MAX_FAULTS = 100;

    private final Connection connection;
    private final Patch patch = new Patch();
    private final ContentCache bodies;
    private final List<Verification.Fault> faults = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final Map<Long, EntryBodies.Removed> removed = new HashMap<>();
    private final Set<String> digests = new HashSet<>();
    private final List<String> later = new ArrayList<>();
    private final Map<Long, String> seriesOf = new HashMap<>();
    private final Deque<RunEntry> runs = new ArrayDeque<>();
    private final Map<String, JournalClaim> journals = new LinkedHashMap<>();
    private final Map<Integer, Digest> contents = new HashMap<>();
    private final Map<Integer, SubjectState> subjects = new HashMap<>();
    private final Map<Integer, Slot> slots = new HashMap<>();
    private final Map<String, CorruptRange> broken = new LinkedHashMap<>();
    private final MessageDigest sha = Digest.sha256();
    private long findings;
    private int strayRows;

    Verifier(Connection connection) {
        this.connection = connection;
        this.bodies = new ContentCache(connection);
    }

    private record RunEntry(long seq, String run, String series, String contents, long findings) {}

    private record JournalClaim(String digest, String user, String controller) {}

    /** The value of a slot after the rows applied so far. */
    private static final class Slot {
        private final SubjectState subject;
        private final String item;
        private @Nullable Digest digest;

        Slot(SubjectState subject, String item) {
            this.subject = subject;
            this.item = item;
        }
    }

    /** The state of a node or cluster after the rows applied so far. */
    private static final class SubjectState {
        private final StoredScope subject;
        private final String series;
        /** The slots that have had a row so far. */
        private final Map<String, Slot> slots = new HashMap<>();

        private List<String> items = List.of();
        private @Nullable Digest resultDigest;
        private boolean stale = true;

        SubjectState(StoredScope subject, String series) {
            this.subject = subject;
            this.series = series;
        }
    }

    /** A range of consecutive corrupt runs in a series. */
    private static final class CorruptRange {
        private final String first;
        private String last;
        private int count = 1;

        CorruptRange(String first) {
            this.first = first;
            this.last = first;
        }
    }

    /**
     * Verifies the history.
     *
     * @param recordedHead the digest of the last entry that this controller wrote
     * @param exclusive whether only this controller writes to the database
     */
    Verification verify(VerificationInputs claims, Optional<String> recordedHead, boolean exclusive)
            throws SQLException, StoreException {
        Chain chain = chain(recordedHead);
        contents();
        loadSlots();
        changes();
        new ArrayList<>(broken.keySet()).forEach(this::report);
        if (strayRows > 0) {
            fault(
                    "history database",
                    "%s to no run: either rows were inserted or a run was deleted"
                            .formatted(Plural.count(strayRows, "stored finding belongs", "stored findings belong")));
        }
        // This controller records its own pruning as the new head, so a pruned head is valid only if another controller
        // can prune.
        boolean headFound = recordedHead.isPresent()
                && (chain.recordedHead || (!exclusive && digests.contains(recordedHead.get())));
        if (recordedHead.isEmpty() && chain.seq > 0) {
            notes.add("this machine has no record of the last history entry, so truncation cannot be detected");
        }
        if (headFound && !later.isEmpty()) {
            String what = "found %d %s newer than the last one written by this controller: %s"
                    .formatted(
                            later.size(),
                            Plural.of(later.size(), "entry", "entries"),
                            String.join(", ", later.subList(0, Math.min(5, later.size()))));
            if (exclusive) {
                fault("end of history", what + "; no other controller should write to this history");
            } else {
                notes.add(what + "; confirm that this is expected");
            }
        }
        if (recordedHead.isPresent() && !headFound) {
            fault(
                    "end of history",
                    "the last entry written by this controller (digest %s) is missing: the history was truncated or restored from an older backup"
                            .formatted(recordedHead.get()));
        }
        if (claims.head().isPresent() && !digests.contains(claims.head().get())) {
            fault(
                    "end of history",
                    "no entry has the digest %s"
                            .formatted(Clean.line(claims.head().get(), TextSize.NAME)));
        }
        int intact = claims.journals().isPresent() ? journals(claims.journals().get()) : 0;
        return new Verification(
                chain.runs,
                findings,
                chain.approvals,
                chain.prunings,
                removed.size(),
                intact,
                chain.head,
                faults,
                notes);
    }

    private void fault(String where, String what) {
        if (faults.size() < MAX_FAULTS) {
            faults.add(new Verification.Fault(where, what));
        }
    }

    // ------------------------------------------------------------------ entries

    private static final class Chain {
        private int runs;
        private int approvals;
        private int prunings;
        private Optional<String> head = Optional.empty();
        private long seq;
        private String digest = ChainEntry.INITIAL_DIGEST;
        private boolean recordedHead;
    }

    private Chain chain(Optional<String> recordedHead) throws SQLException, StoreException {
        ChainEntry.each(connection, "WHERE kind = 'pruning' ORDER BY seq", List.of(), link -> {
            try {
                for (EntryBodies.Removed one : EntryBodies.removed(link)) {
                    if (one.seq() >= link.seq()) {
                        fault(
                                where(link),
                                "the pruning record lists entry %d, which is newer than the record itself"
                                        .formatted(one.seq()));
                    } else {
                        removed.put(one.seq(), one);
                    }
                }
            } catch (StoreException e) {
                // The entry's digest does not match either, which is reported below.
            }
        });
        removed.values().forEach(one -> digests.add(one.digest()));
        Chain chain = new Chain();
        ChainEntry.each(connection, "ORDER BY seq", List.of(), link -> {
            entry(chain, link);
            if (chain.recordedHead) {
                later.add(where(link));
            }
            chain.recordedHead |= recordedHead.filter(link.digest()::equals).isPresent();
        });
        return chain;
    }

    private void entry(Chain chain, ChainEntry link) {
        String where = where(link);
        long missing = 0;
        // Bound the loop, because a forged sequence number could be huge.
        for (long seq = chain.seq + 1; seq < link.seq() && missing < 1_000_000; seq++) {
            EntryBodies.Removed one = removed.get(seq);
            if (one == null) {
                missing++;
            } else {
                chain.digest = one.digest();
            }
        }
        if (missing > 0) {
            fault(
                    where,
                    "%s missing before this entry".formatted(missing == 1 ? "1 entry is" : missing + " entries are"));
        } else if (!link.previous().equals(chain.digest)) {
            fault(where, "the hash chain is broken here: an earlier entry was removed, modified or moved");
        }
        if (removed.containsKey(link.seq())) {
            fault(where, "the entry was pruned but has reappeared");
        }
        if (link.kind() == ChainEntry.Kind.OTHER) {
            fault(where, "the entry type is not supported by this version of holdfast");
        } else if (!link.computed().equals(link.digest())) {
            fault(where, "the entry was modified after it was written: its digest does not match");
        }
        chain.seq = link.seq();
        chain.digest = link.digest();
        chain.head = Optional.of(link.digest());
        digests.add(link.digest());
        switch (link.kind()) {
            case RUN -> {
                chain.runs++;
                seriesOf.put(link.seq(), link.series());
                runs.add(new RunEntry(link.seq(), link.run(), link.series(), link.contents(), link.findings()));
                claim(link);
            }
            case OPERATION -> {
                chain.runs++;
                claim(link);
            }
            case APPROVAL -> chain.approvals++;
            case PRUNING -> chain.prunings++;
            case OTHER -> {}
        }
    }

    private static String where(ChainEntry link) {
        String run = Clean.line(link.run(), TextSize.NAME);
        return switch (link.kind()) {
            case RUN, OPERATION -> "run " + run;
            case APPROVAL -> "approval of run %s (entry %d)".formatted(run, link.seq());
            case PRUNING -> "pruning record (entry %d)".formatted(link.seq());
            case OTHER -> "entry %d".formatted(link.seq());
        };
    }

    private void claim(ChainEntry link) {
        try {
            Run.Context context = JsonParts.run(link.body()).context();
            journals.put(
                    link.run(), new JournalClaim(link.journal(), context.by().user(), context.controller()));
        } catch (JsonReader.InvalidReportException e) {
            fault(where(link), "the report header cannot be read: " + e.why());
        }
    }

    // ------------------------------------------------------------------ findings

    private void contents() throws SQLException, StoreException {
        Sql.query(connection, "SELECT id, digest, body FROM content ORDER BY id", List.of(), row -> {
            Digest digest = Digest.finished(sha, row.getBytes(3));
            contents.put(row.getInt(1), digest);
            if (!Arrays.equals(digest.bytes(), row.getBytes(2))) {
                fault(
                        "content record %d".formatted(row.getInt(1)),
                        "the record was modified after it was written; the affected runs are listed below");
            }
        });
    }

    private void loadSlots() throws SQLException, StoreException {
        Sql.query(
                connection,
                "SELECT id, series, kind, name, identity FROM subject",
                List.of(),
                row -> subjects.put(
                        row.getInt(1),
                        new SubjectState(
                                new StoredScope(row.getString(3), row.getString(4), row.getString(5)),
                                row.getString(2))));
        Map<String, String> items = new HashMap<>();
        Sql.query(connection, "SELECT id, subject, item FROM slot", List.of(), row -> {
            SubjectState subject = subjects.get(row.getInt(2));
            if (subject != null) {
                slots.put(row.getInt(1), new Slot(subject, items.computeIfAbsent(row.getString(3), name -> name)));
            }
        });
    }

    private void changes() throws SQLException, StoreException {
        Sql.query(connection, "SELECT run, slot, content, patch FROM change ORDER BY run, slot", List.of(), row -> {
            long run = row.getLong(1);
            while (!runs.isEmpty() && runs.getFirst().seq < run) {
                close(runs.removeFirst());
            }
            Slot slot = slots.get(row.getInt(2));
            String series = seriesOf.get(run);
            if (slot == null || (series == null ? !removed.containsKey(run) : !series.equals(slot.subject.series))) {
                strayRows++;
            }
            if (slot != null) {
                apply(slot, row.getInt(3), row.getBytes(4));
            }
        });
        while (!runs.isEmpty()) {
            close(runs.removeFirst());
        }
    }

    private void apply(Slot slot, int content, byte @Nullable [] difference) throws SQLException, StoreException {
        slot.subject.slots.put(slot.item, slot);
        slot.subject.stale = true;
        slot.digest = null;
        boolean itself = slot.item.equals(StoredScope.ITSELF);
        if (difference == null && !itself) {
            slot.digest = contents.get(content);
            return;
        }
        byte[] text = bodies.find(content);
        try {
            if (text != null && difference != null) {
                text = patch.apply(text, difference);
            }
            if (text != null) {
                slot.digest = Digest.finished(sha, text);
                if (itself) {
                    slot.subject.items = StoredScope.items(text);
                }
            }
        } catch (DataFormatException | JsonReader.InvalidReportException e) {
            slot.digest = null;
        }
    }

    private void close(RunEntry run) throws SQLException, StoreException {
        if (isIntact(run)) {
            report(run.series);
            return;
        }
        CorruptRange series = broken.get(run.series);
        if (series == null) {
            broken.put(run.series, new CorruptRange(run.run));
        } else {
            series.last = run.run;
            series.count++;
        }
    }

    private void report(String name) {
        CorruptRange series = broken.remove(name);
        if (series != null) {
            fault(
                    "run " + Clean.line(series.first, TextSize.NAME),
                    "the stored findings do not match the run's digest"
                            + (series.count == 1
                                    ? ""
                                    : "; later runs of the same series are also affected (%d, up to %s)"
                                            .formatted(series.count - 1, Clean.line(series.last, TextSize.NAME))));
        }
    }

    private boolean isIntact(RunEntry run) throws SQLException, StoreException {
        List<String> roster = new ArrayList<>();
        Sql.query(
                connection,
                "SELECT roster FROM entry WHERE seq = ?",
                List.of(run.seq),
                row -> roster.add(row.getString(1)));
        MessageDigest all = Digest.sha256();
        long found = 0;
        List<RunReader.RosterEntry> rosterEntries;
        try {
            rosterEntries = RunReader.rosterEntries(roster.isEmpty() ? "?" : roster.getFirst());
        } catch (StoreException e) {
            return false;
        }
        Map<String, Slot> common = defaultsOf(run.series);
        for (RunReader.RosterEntry rosterEntry : rosterEntries) {
            SubjectState state = subjects.get(rosterEntry.subject());
            Digest resultDigest =
                    state == null || !state.series.equals(run.series) ? null : resultDigest(state, common);
            if (state == null || resultDigest == null) {
                return false;
            }
            state.subject.feed(all, rosterEntry.durationMillis(), resultDigest);
            found += state.items.size();
        }
        findings += found;
        return found == run.findings && Digest.finished(all).hex().equals(run.contents);
    }

    /** Returns the default slots of a series. A change to them invalidates the cached digests of its subjects. */
    private Map<String, Slot> defaultsOf(String series) throws SQLException {
        SubjectState common = subjects.get(Defaults.subject(connection, series));
        if (common != null && common.stale) {
            subjects.values().forEach(state -> state.stale |= state.series.equals(series));
            common.stale = false;
        }
        return common == null ? Map.of() : common.slots;
    }

    private @Nullable Digest resultDigest(SubjectState state, Map<String, Slot> common) {
        if (state.stale) {
            state.stale = false;
            state.resultDigest = null;
            Slot itself = state.slots.get(StoredScope.ITSELF);
            if (itself == null || itself.digest == null) {
                return null;
            }
            sha.update(itself.digest.bytes());
            for (String item : state.items) {
                Slot slot = state.slots.getOrDefault(item, common.get(item));
                if (slot == null || slot.digest == null) {
                    sha.reset();
                    return null;
                }
                sha.update(slot.digest.bytes());
            }
            state.resultDigest = Digest.finished(sha);
        }
        return state.resultDigest;
    }

    // ------------------------------------------------------------------ journals

    private int journals(VerificationInputs.Journals claim) {
        int intact = 0;
        List<String> localIds;
        try {
            localIds = claim.runs().ids();
        } catch (JournalException e) {
            fault("journals", e.why());
            return 0;
        }
        for (Map.Entry<String, JournalClaim> one : journals.entrySet()) {
            JournalClaim expected = one.getValue();
            if (expected.digest.isEmpty()
                    || !expected.user.equals(claim.user())
                    || !expected.controller.equals(claim.controller())) {
                continue;
            }
            String where = "journal of run " + Clean.line(one.getKey(), TextSize.NAME);
            if (!localIds.contains(one.getKey())) {
                fault(where, "not found in %s".formatted(claim.runs().directory()));
                continue;
            }
            try {
                JournalEnd end = claim.runs().end(one.getKey());
                if (end.digest().equals(expected.digest)) {
                    intact++;
                } else {
                    fault(
                            where,
                            "the journal has changed since the run was stored: it was truncated, replaced or appended to");
                }
            } catch (JournalException e) {
                fault(where, e.why());
            }
        }
        Set<String> pruned = new HashSet<>();
        removed.values().forEach(one -> pruned.add(one.run()));
        List<String> unknown = localIds.stream()
                .filter(id -> !journals.containsKey(id) && !pruned.contains(id))
                .toList();
        for (String id : unknown) {
            try {
                if (!claim.runs().neverStarted(id)) {
                    claim.runs().end(id);
                }
            } catch (JournalException e) {
                fault("journal of run " + id, e.why());
            }
        }
        if (!unknown.isEmpty()) {
            notes.add("%s on this controller %s not in the history (older than the history, or from an interrupted run)"
                    .formatted(Plural.count(unknown.size(), "journal"), Plural.of(unknown.size(), "is", "are")));
        }
        return intact;
    }

    @Override
    public void close() {
        patch.close();
    }
}
