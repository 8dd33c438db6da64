package holdfast.output.store;

import holdfast.audit.result.Finding;
import holdfast.audit.result.Run;
import holdfast.format.history.Patch;
import holdfast.output.report.json.JsonParts;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.zip.DataFormatException;
import org.jspecify.annotations.Nullable;

/** Writes the results of a run that are not already stored. Requires an exclusive write transaction. */
final class RunWriter implements AutoCloseable {

    /** The number of records looked up and written per batch. This limits the memory used by a first run. */
    private static final int BATCH = 4000;

    /**
     * The number of nodes and clusters whose previous results are loaded at once, so that a large fleet is never fully
     * in memory.
     */
    private static final int SUBJECTS = 200;

    /**
     * A record that occurs this often is stored once in full. That many patches would take more space, and every later
     * run would apply each again.
     */
    private static final int SHARING_THRESHOLD = 16;

    /** Matches no record, so the current value is written. Verification reports the damage. */
    private static final Digest CORRUPT = new Digest(0, 0, 0, 0);

    private final Connection connection;
    private final Database database;
    private final long seq;
    private final String series;
    private final Patch patch = new Patch();
    private final ContentCache bodies;
    private final Map<StoredScope, Integer> subjects = new HashMap<>();
    /** The previous values, by subject and item. An item is a check id, or {@link StoredScope#ITSELF}. */
    private final Map<Integer, Map<String, SlotValue>> held = new HashMap<>();

    /** The digests of the series' {@link Defaults} as of this run, by check. */
    private final Map<String, Digest> defaults = new HashMap<>();

    private final List<Object[]> newSlots = new ArrayList<>();
    private final List<Object[]> changes = new ArrayList<>();
    private final Map<Digest, Integer> known = new HashMap<>();
    private final Map<Digest, Integer> basesBySimilarity = new HashMap<>();
    private final List<Pending> pending = new ArrayList<>();
    /** A record that many slots need is serialized only once. */
    private final Map<Digest, Pending> firstPending = new HashMap<>();
    /** Nodes with identical findings often share the same object. */
    private final IdentityHashMap<Finding, Digest> digests = new IdentityHashMap<>();

    private int lastSubject;
    private int lastSlot;
    private int lastContent;

    RunWriter(Connection connection, Database database, long seq, String series) {
        this.connection = connection;
        this.database = database;
        this.seq = seq;
        this.series = series;
        this.bodies = new ContentCache(connection);
    }

    /** The value of a slot: a content record, with an optional patch. */
    private record SlotValue(int slot, int content, byte @Nullable [] digest, byte @Nullable [] patch) {}

    /** A new value for a slot. */
    private record Pending(int slot, Digest digest, Digest similarityKey, byte[] text) {}

    /** The summary of a run's findings that goes into its chain entry. */
    record Written(String roster, String contents, long findings) {}

    Written write(Run run, String policy) throws SQLException, StoreException {
        load();
        if (!policy.isEmpty()) {
            writePolicy(policy.getBytes(StandardCharsets.UTF_8));
        }
        writeDefaults(Defaults.choose(run.nodes(), this::digest));
        MessageDigest contents = Digest.sha256();
        StringBuilder roster = new StringBuilder();
        long[] findings = {0};
        List<StoredScope.SubjectResult> some = new ArrayList<>();
        StoredScope.each(run, result -> {
            some.add(result);
            findings[0] += result.findings().size();
            if (some.size() == SUBJECTS) {
                write(some, contents, roster);
                some.clear();
            }
        });
        write(some, contents, roster);
        flush(SHARING_THRESHOLD);
        return new Written(roster.toString(), Digest.finished(contents).hex(), findings[0]);
    }

    private void writePolicy(byte[] text) throws SQLException, StoreException {
        hold(List.of(StoredPolicy.SUBJECT));
        Digest digest = Digest.of(text);
        put(subject(StoredPolicy.SUBJECT), StoredPolicy.ITEM, digest, () -> text, () -> digest);
        // It is stored in full, because it is looked up by its digest.
        flush(0);
    }

    private void writeDefaults(Map<String, Finding> common) throws SQLException, StoreException {
        hold(List.of(Defaults.SUBJECT));
        for (Map<String, SlotValue> stored : held.values()) {
            for (Map.Entry<String, SlotValue> one : stored.entrySet()) {
                defaults.put(one.getKey(), digest(one.getValue()));
            }
        }
        for (Finding finding : common.values()) {
            put(subject(Defaults.SUBJECT), finding.check(), finding);
            defaults.put(finding.check(), digest(finding));
        }
        // Defaults are stored in full, because a patch would be applied again for each node that is read.
        flush(0);
    }

    private void hold(List<StoredScope> some) throws SQLException, StoreException {
        held.clear();
        Sql.queryIn(
                connection,
                database.latest(seq),
                some.stream().map(subjects::get).filter(Objects::nonNull).toList(),
                row -> held.computeIfAbsent(row.getInt(2), subject -> new HashMap<>())
                        .put(
                                row.getString(3),
                                new SlotValue(row.getInt(1), row.getInt(4), row.getBytes(5), row.getBytes(6))));
    }

    private void write(List<StoredScope.SubjectResult> some, MessageDigest contents, StringBuilder roster)
            throws SQLException, StoreException {
        hold(some.stream().map(StoredScope.SubjectResult::subject).toList());
        for (StoredScope.SubjectResult result : some) {
            int subject = subject(result.subject());
            result.subject().feed(contents, result.durationMillis(), writeSubject(subject, result));
            roster.append(roster.isEmpty() ? "" : " ").append(subject);
            if (result.durationMillis() != 0) {
                roster.append(':').append(result.durationMillis());
            }
            if (pending.size() + changes.size() >= BATCH) {
                flush(SHARING_THRESHOLD);
            }
        }
    }

    private void load() throws SQLException, StoreException {
        lastSubject = Math.toIntExact(Sql.number(connection, "SELECT max(id) FROM subject"));
        lastSlot = Math.toIntExact(Sql.number(connection, "SELECT max(id) FROM slot"));
        lastContent = Math.toIntExact(Sql.number(connection, "SELECT max(id) FROM content"));
        Sql.query(
                connection,
                "SELECT id, kind, name, identity FROM subject WHERE series = ?",
                List.of(series),
                row -> subjects.put(
                        new StoredScope(row.getString(2), row.getString(3), row.getString(4)), row.getInt(1)));
    }

    private int subject(StoredScope subject) throws SQLException {
        Integer id = subjects.get(subject);
        if (id != null) {
            return id;
        }
        int made = ++lastSubject;
        Sql.update(
                connection,
                "INSERT INTO subject (id, series, kind, name, identity) VALUES (?, ?, ?, ?, ?)",
                made,
                series,
                subject.kind(),
                subject.name(),
                subject.identity());
        subjects.put(subject, made);
        return made;
    }

    private Digest writeSubject(int subject, StoredScope.SubjectResult result) throws SQLException, StoreException {
        byte[] text = result.subjectJson().getBytes(StandardCharsets.UTF_8);
        Digest subjectDigest = Digest.of(text);
        put(
                subject,
                StoredScope.ITSELF,
                subjectDigest,
                () -> text,
                () -> StoredScope.similarityKey(result.subject().kind(), ""));
        List<String> items = result.items();
        ByteBuffer all = subjectDigest.appendTo(ByteBuffer.allocate(Digest.BYTES * (1 + items.size())));
        Map<String, SlotValue> own = held.getOrDefault(subject, Map.of());
        for (int i = 0; i < items.size(); i++) {
            String item = items.get(i);
            Finding finding = result.findings().get(i);
            Digest digest = digest(finding);
            if (own.containsKey(item) || !digest.equals(defaults.get(item))) {
                put(subject, item, finding);
            }
            digest.appendTo(all);
        }
        return Digest.of(all.array());
    }

    private Digest digest(Finding finding) {
        return digests.computeIfAbsent(finding, one -> Digest.of(text(one)));
    }

    private void put(int subject, String item, Finding finding) throws SQLException, StoreException {
        put(
                subject,
                item,
                digest(finding),
                () -> text(finding),
                () -> StoredScope.similarityKey(finding.check(), finding.fingerprint()));
    }

    private static byte[] text(Finding finding) {
        return JsonParts.finding(finding).getBytes(StandardCharsets.UTF_8);
    }

    private void put(int subject, String item, Digest digest, Supplier<byte[]> text, Supplier<Digest> similarityKey)
            throws SQLException, StoreException {
        SlotValue now = held.getOrDefault(subject, Map.of()).get(item);
        if (now != null && digest(now).equals(digest)) {
            return;
        }
        int slot = now != null ? now.slot : ++lastSlot;
        if (now == null) {
            newSlots.add(new Object[] {slot, subject, item});
        }
        Integer stored = known.get(digest);
        if (stored != null) {
            changes.add(new Object[] {seq, slot, stored, null});
            return;
        }
        Pending same = firstPending.computeIfAbsent(
                digest, first -> new Pending(slot, digest, similarityKey.get(), text.get()));
        pending.add(new Pending(slot, digest, same.similarityKey, same.text));
    }

    private Digest digest(SlotValue now) throws SQLException, StoreException {
        if (now.digest == null) {
            return CORRUPT;
        }
        try {
            return now.patch == null
                    ? Digest.read(now.digest)
                    : Digest.of(patch.apply(bodies.of(now.content), now.patch));
        } catch (DataFormatException e) {
            return CORRUPT;
        }
    }

    /**
     * Writes the pending records: as a patch if a similar record exists, otherwise in full.
     *
     * @param threshold a record that occurs this often is written in full
     */
    private void flush(int threshold) throws SQLException, StoreException {
        if (pending.isEmpty() && changes.isEmpty()) {
            return;
        }
        Sql.insert(connection, "slot (id, subject, item)", newSlots);
        newSlots.clear();
        lookUp();
        Map<Digest, Integer> occurrences = new HashMap<>();
        pending.forEach(one -> occurrences.merge(one.digest, 1, Integer::sum));
        try (PreparedStatement content =
                connection.prepareStatement("INSERT INTO content (id, digest, likeness, body) VALUES (?, ?, ?, ?)")) {
            for (Pending one : pending) {
                Integer id = known.get(one.digest);
                byte[] difference = null;
                if (id == null) {
                    Integer base = basesBySimilarity.get(one.similarityKey);
                    if (base != null && occurrences.getOrDefault(one.digest, 0) < threshold) {
                        byte[] made = patch.make(bodies.of(base), one.text);
                        // A record that differs greatly from its base is stored in full, so that others can share it.
                        if (made.length < one.text.length / 2) {
                            difference = made;
                            id = base;
                        }
                    }
                }
                if (id == null) {
                    id = ++lastContent;
                    content.setInt(1, id);
                    content.setBytes(2, one.digest.bytes());
                    content.setBytes(3, one.similarityKey.bytes());
                    content.setBytes(4, one.text);
                    content.addBatch();
                    known.put(one.digest, id);
                    if (basesBySimilarity.putIfAbsent(one.similarityKey, id) == null) {
                        bodies.put(id, one.text);
                    }
                }
                changes.add(new Object[] {seq, one.slot, id, difference});
            }
            content.executeBatch();
        }
        Sql.insert(connection, "change (run, slot, content, patch)", changes);
        changes.clear();
        pending.clear();
        firstPending.clear();
    }

    private void lookUp() throws SQLException, StoreException {
        List<byte[]> digests = pending.stream()
                .map(Pending::digest)
                .distinct()
                .filter(digest -> !known.containsKey(digest))
                .map(Digest::bytes)
                .toList();
        Sql.queryIn(
                connection,
                "SELECT id, digest FROM content WHERE digest",
                digests,
                row -> known.put(Digest.read(row.getBytes(2)), row.getInt(1)));
        List<byte[]> similarityKeys = pending.stream()
                .filter(one -> !known.containsKey(one.digest))
                .map(Pending::similarityKey)
                .distinct()
                .filter(similarityKey -> !basesBySimilarity.containsKey(similarityKey))
                .map(Digest::bytes)
                .toList();
        Sql.queryIn(
                connection,
                "SELECT id, likeness FROM content WHERE likeness",
                similarityKeys,
                row -> basesBySimilarity.merge(Digest.read(row.getBytes(2)), row.getInt(1), Math::min));
        bodies.fetch(pending.stream()
                .filter(one -> !known.containsKey(one.digest) && basesBySimilarity.containsKey(one.similarityKey))
                .map(one -> Objects.requireNonNull(basesBySimilarity.get(one.similarityKey)))
                .distinct()
                .toList());
    }

    @Override
    public void close() {
        patch.close();
    }
}
