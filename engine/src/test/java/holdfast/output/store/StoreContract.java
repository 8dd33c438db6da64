package holdfast.output.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.audit.result.Shard;
import holdfast.audit.result.ShardMerge;
import holdfast.audit.result.TrendPoint;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.Journal;
import holdfast.operation.journal.JournalDirectory;
import holdfast.operation.journal.JournalEnd;
import holdfast.operation.journal.JournalException;
import holdfast.output.report.json.JsonReport;
import holdfast.remote.cached.ApiUsageHistory;
import holdfast.remote.cached.CachedProbeResult;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.cached.ConfigSnapshot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The behavior that every store must have, on any database. */
abstract class StoreContract extends MigrationContract {

    private static final Instant NOW = Instant.parse("2026-11-22T05:00:00Z");

    private void tamper(String... statements) throws SQLException {
        try (Connection connection = directConnection();
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                assertThat(statement.executeUpdate(sql)).as(sql).isPositive();
            }
        }
    }

    private static void add(Store store, Run... runs) throws StoreException {
        for (Run run : runs) {
            store.add(run, Optional.empty());
        }
    }

    private Verification verified() throws StoreException {
        try (Store store = open()) {
            return store.verify(VerificationInputs.NONE);
        }
    }

    @Test
    void storedRunRendersSameReport() throws StoreException {
        for (int seed = 0; seed < 12; seed++) {
            List<Run> runs = new ArrayList<>();
            Random random = new Random(seed);
            try (Store store = open()) {
                for (int i = 0; i < 8; i++) {
                    Run run = SampleRuns.anything(1000 * seed + i, random.nextBoolean() ? "lab" : "office", random);
                    runs.add(run);
                    add(store, run);
                    assertThat(JsonReport.render(store.read(run.id()))).isEqualTo(JsonReport.render(run));
                }
            }
            try (Store store = open()) {
                for (Run run : runs) {
                    assertThat(JsonReport.render(store.read(run.id()))).isEqualTo(JsonReport.render(run));
                    assertThat(store.find(run.id()).counts()).contains(run.counts());
                }
            }
        }
        try (Store store = open()) {
            assertThat(store.verify(VerificationInputs.NONE).faults()).isEmpty();
        }
    }

    @Test
    void unchangedFindingsAddNoRows() throws StoreException, SQLException {
        try (Store store = open()) {
            add(store, SampleRuns.fleet(0, 40, 30));
            long rows = rows("change");
            // Of the 40 * 31 records, those that equal a default need no row.
            assertThat(rows).isEqualTo(629);
            Run same = SampleRuns.fleet(0, 40, 30);
            add(
                    store,
                    new Run(
                            SampleRuns.id(1),
                            "scan",
                            same.startedAt(),
                            same.finishedAt(),
                            same.context(),
                            same.checks(),
                            same.nodes(),
                            same.clusters()));
            assertThat(rows("change")).isEqualTo(rows);
            assertThat(store.read(SampleRuns.id(1)).nodes()).hasSize(40);
        }
    }

    @Test
    void findingThatMostNodesShareIsStoredOnce() throws StoreException, SQLException {
        try (Store store = open()) {
            add(store, SampleRuns.alike(0, 0, 40, (node, check) -> node == 7 && check == 2));
            // Each node's own record, three defaults, and the deviation.
            assertThat(rows("change")).isEqualTo(40 + 3 + 1);
            add(store, SampleRuns.alike(1, 0, 40, (node, check) -> check == 2));
            assertThat(rows("change")).isEqualTo(40 + 3 + 1 + 1);
        }
    }

    /** The nodes, the size of the fleet and the majority's findings change from run to run. */
    @Test
    void runsWithDefaultsRenderSameReportAlsoAfterPruning() throws StoreException {
        Random random = new Random(1);
        Map<String, Run> runs = new HashMap<>();
        try (Store store = open()) {
            for (int day = 0; day < 40; day++) {
                List<Boolean> usual = List.of(random.nextBoolean(), random.nextBoolean(), random.nextBoolean());
                Run run = SampleRuns.alike(
                        day,
                        random.nextInt(20) + day,
                        8 + random.nextInt(30),
                        (node, check) -> usual.get(check) ^ (random.nextInt(40) == 0));
                runs.put(run.id(), run);
                add(store, run);
                if (day % 7 == 1) {
                    store.approve(run.id(), "ann", "as agreed", NOW);
                }
                if (day % 10 == 9) {
                    store.pruner().prune(new Retention.Last(3), "ann", NOW).forEach(runs::remove);
                    for (Run kept : runs.values()) {
                        assertThat(JsonReport.render(store.read(kept.id()))).isEqualTo(JsonReport.render(kept));
                    }
                }
                assertThat(store.verify(VerificationInputs.NONE).faults()).isEmpty();
            }
        }
        assertThat(runs).hasSizeBetween(6, 12);
    }

    /** Some runs are skipped or pruned, belong to another series, or are read out of order. */
    @Test
    void consecutiveRunsAreReadAsTheyWereStored() throws StoreException {
        Random random = new Random(2);
        List<Run> runs = new ArrayList<>();
        try (Store store = open();
                RunReader reader = store.reader()) {
            for (int day = 0; day < 80; day++) {
                List<Boolean> usual = List.of(random.nextBoolean(), random.nextBoolean(), random.nextBoolean());
                Run run = day % 20 < 14
                        ? SampleRuns.alike(
                                day,
                                random.nextInt(5),
                                12 + random.nextInt(20),
                                (node, check) -> usual.get(check) ^ (random.nextInt(40) == 0))
                        : SampleRuns.anything(day, day % 5 == 0 ? "other" : "fleet", random);
                runs.add(run);
                add(store, run);
            }
            for (int day = 0; day < runs.size(); day += day % 9 == 8 ? -1 + 4 * random.nextInt(2) : 1) {
                Run run = runs.get(day);
                assertThat(JsonReport.render(reader.read(run.id()))).isEqualTo(JsonReport.render(run));
            }
            reader.read(SampleRuns.id(61));
            store.pruner().prune(new Retention.Last(12), "ann", NOW);
            assertThat(JsonReport.render(reader.read(SampleRuns.id(72)))).isEqualTo(JsonReport.render(runs.get(72)));
        }
    }

    @Test
    void unchangedFindingIsNotDecodedAgainForTheNextRun() throws StoreException {
        try (Store store = open();
                RunReader reader = store.reader()) {
            add(store, SampleRuns.alike(0, 0, 20, (node, check) -> false));
            add(store, SampleRuns.alike(1, 0, 20, (node, check) -> node == 7 && check == 2));
            List<Finding> before = reader.read(SampleRuns.id(0)).nodes().get(7).findings();
            List<Finding> after = reader.read(SampleRuns.id(1)).nodes().get(7).findings();
            assertThat(after.getFirst()).isSameAs(before.getFirst());
            assertThat(after.getLast().status()).isEqualTo(Finding.Status.FAIL);
        }
    }

    @Test
    void runAfterACorruptOneIsReadCompletely() throws StoreException, SQLException {
        Run last = SampleRuns.alike(2, 0, 20, (node, check) -> node == 9);
        try (Store store = open()) {
            add(store, SampleRuns.alike(0, 0, 20, (node, check) -> false));
            add(store, SampleRuns.alike(1, 0, 20, (node, check) -> node == 7));
            add(store, last);
        }
        tamper("UPDATE change SET content = 9999 WHERE run = 2");
        try (Store store = open();
                RunReader reader = store.reader()) {
            reader.read(SampleRuns.id(0));
            assertThatThrownBy(() -> reader.read(SampleRuns.id(1))).hasMessageContaining("is corrupt");
            assertThat(JsonReport.render(reader.read(last.id()))).isEqualTo(JsonReport.render(last));
        }
    }

    @Test
    void modifiedDefaultAndHiddenDeviationAreDetected() throws StoreException, SQLException {
        String defaults = "(SELECT s.id FROM slot s JOIN subject u ON u.id = s.subject WHERE u.kind = 'defaults')";
        for (String statement : List.of(
                "DELETE FROM change WHERE run = 2 AND slot IN " + defaults,
                "UPDATE change SET content = 1 WHERE run = 2 AND slot IN " + defaults,
                "DELETE FROM change WHERE run = 2 AND slot NOT IN " + defaults)) {
            clear();
            try (Store store = open()) {
                add(store, SampleRuns.alike(1, 0, 20, (node, check) -> false));
                add(store, SampleRuns.alike(2, 0, 20, (node, check) -> check == 1 || (node == 7 && check == 2)));
                assertThat(store.verify(VerificationInputs.NONE).faults()).isEmpty();
            }
            tamper(statement);
            assertThat(verified().faults())
                    .as(statement)
                    .extracting(Verification.Fault::where)
                    .containsExactly("run " + SampleRuns.id(2));
        }
    }

    @Test
    void insertedSecondSetOfDefaultsIsNotRead() throws StoreException, SQLException {
        Run run = SampleRuns.alike(1, 0, 20, (node, check) -> check == 1 && node != 7);
        try (Store store = open()) {
            add(store, run);
        }
        String check = SampleRuns.check(1);
        tamper(
                "INSERT INTO subject VALUES (110, 'fleet', 'defaults', 'x', '')",
                "INSERT INTO change SELECT 1, 900, c.content, c.patch FROM change c JOIN slot s ON s.id = c.slot "
                        + "JOIN subject u ON u.id = s.subject WHERE u.name = 'pve7' AND s.item = '%s'".formatted(check),
                "INSERT INTO slot VALUES (900, 110, '%s')".formatted(check));
        try (Store store = open()) {
            assertThat(JsonReport.render(store.read(run.id()))).isEqualTo(JsonReport.render(run));
        }
    }

    @Test
    void deviationWithMissingContentIsNotReadAsDefault() throws StoreException, SQLException {
        try (Store store = open()) {
            add(store, SampleRuns.alike(1, 0, 20, (node, check) -> check == 1 && node == 7));
        }
        tamper("UPDATE change SET content = 999 WHERE slot IN (SELECT s.id FROM slot s "
                + "JOIN subject u ON u.id = s.subject WHERE u.name = 'pve7' AND s.item <> '')");
        try (Store store = open()) {
            assertThatThrownBy(() -> store.read(SampleRuns.id(1))).hasMessageContaining("corrupt");
            add(store, SampleRuns.alike(2, 0, 20, (node, check) -> false));
        }
        assertThat(verified().faults()).singleElement().satisfies(fault -> {
            assertThat(fault.where()).isEqualTo("run " + SampleRuns.id(1));
            assertThat(fault.what()).doesNotContain("later runs");
        });
    }

    private long rows(String table) throws SQLException {
        try (Connection connection = directConnection()) {
            return Sql.number(connection, "SELECT count(*) FROM " + table);
        }
    }

    @Test
    void runsAreListedAndFoundByIdPrefix() throws StoreException {
        try (Store store = open()) {
            assertThat(store.list(RunFilter.ALL)).isEmpty();
            assertThat(store.latest(Series.parse("fleet"), Optional.empty(), Optional.empty()))
                    .isEmpty();
            add(
                    store,
                    SampleRuns.fleet(1, 2, 3),
                    SampleRuns.empty(2, "scan", "other"),
                    SampleRuns.fleet(3, 2, 3),
                    SampleRuns.empty(4, "fix", "fleet"));
            store.addWithoutReport(SampleRuns.empty(5, "token", ""), Optional.empty());
            assertThat(store.list(RunFilter.ALL)).extracting(StoredRun::id).containsExactly(ids(1, 2, 3, 4, 5));
            assertThat(store.list(RunFilter.ALL.newest(2)))
                    .extracting(StoredRun::id)
                    .containsExactly(ids(4, 5));
            assertThat(store.list(RunFilter.ALL
                            .ofSeries(Series.parse("fleet"))
                            .ofCommand("scan")
                            .before(SampleRuns.id(3))))
                    .extracting(StoredRun::id)
                    .containsExactly(ids(1));
            assertThat(store.latest(Series.parse("fleet"), Optional.of("scan"), Optional.empty())
                            .map(StoredRun::id))
                    .contains(SampleRuns.id(3));
            assertThat(store.latest(Series.parse("fleet"), Optional.of("scan"), Optional.of(SampleRuns.id(3)))
                            .map(StoredRun::id))
                    .contains(SampleRuns.id(1));
            assertThat(store.trend(Series.parse("fleet"), Optional.of(SampleRuns.id(3)), 5))
                    .extracting(TrendPoint::run)
                    .containsExactly(ids(1, 3));
            StoredRun found =
                    store.find(SampleRuns.id(3).substring(0, SampleRuns.id(3).length()));
            assertThat(found.by().operator()).isEqualTo("ops");
            assertThat(found.controller()).isEqualTo("desk");
            assertThat(found.counts().orElseThrow().nodes()).isEqualTo(2);
            assertThat(store.find(SampleRuns.id(5)).counts()).isEmpty();
            assertThatThrownBy(() -> store.read(SampleRuns.id(5))).hasMessageContaining("has no report");
            assertThatThrownBy(() -> store.read("20260101")).hasMessageContaining("is ambiguous");
            assertThatThrownBy(() -> store.read("2027")).hasMessageContaining("run '2027' not found");
            assertThatThrownBy(() -> store.read("%")).hasMessageContaining("is not a valid run ID");
        }
    }

    private static String[] ids(int... numbers) {
        return Arrays.stream(numbers).mapToObj(SampleRuns::id).toArray(String[]::new);
    }

    @Test
    void runIsStoredOnceAndAtomically() throws StoreException {
        try (Store store = open()) {
            add(store, SampleRuns.fleet(1, 2, 3));
            assertThatThrownBy(() -> add(store, SampleRuns.fleet(1, 2, 3)))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContaining("already");
            assertThat(store.list(RunFilter.ALL)).hasSize(1);
            add(store, SampleRuns.fleet(2, 2, 3));
            assertThat(store.verify(VerificationInputs.NONE).faults()).isEmpty();
        }
    }

    @Test
    void eachRunKeepsTheConfigurationThatItSawAlsoAfterPruning() throws StoreException {
        List<Map<String, String>> days =
                List.of(Map.of("/a", "1", "/b", "1"), Map.of("/a", "2"), Map.of("/a", "3", "/c", "1"));
        List<ConfigChange> fixed = List.of(
                new ConfigChange("one", "run", ConfigChange.Kind.FIX, "/b c", "absent", Optional.of("2")),
                new ConfigChange("one", "run", ConfigChange.Kind.UNDO, "/a", "digest", Optional.empty()));
        try (Store store = open()) {
            for (int day = 1; day <= days.size(); day++) {
                store.configChanges().add(day == 2 ? fixed : List.of(), change -> Optional.empty());
                store.configVersions()
                        .add(Map.of("one", new ConfigSnapshot(new TreeMap<>(days.get(day - 1)), Set.of())));
                Run run = SampleRuns.empty(day, "scan", "fleet");
                add(
                        store,
                        new Run(
                                run.id(),
                                run.command(),
                                run.startedAt(),
                                run.finishedAt(),
                                run.context(),
                                List.of("config.drift"),
                                List.of(),
                                List.of()));
            }
            add(store, SampleRuns.empty(4, "scan", "without the check"));
            store.approve(SampleRuns.id(1), "ann", "as agreed", NOW);
            assertThat(store.pruner().prune(new Retention.Last(1), "ann", NOW)).containsExactly(SampleRuns.id(2));

            assertThat(store.configBaselines()
                            .at(SampleRuns.id(1), "one")
                            .orElseThrow()
                            .items())
                    .isEqualTo(days.get(0));
            assertThat(store.configBaselines()
                            .at(SampleRuns.id(3), "one")
                            .orElseThrow()
                            .items())
                    .isEqualTo(days.get(2));
            assertThat(store.configBaselines()
                            .at(SampleRuns.id(3), "other")
                            .orElseThrow()
                            .items())
                    .isEmpty();
            assertThat(store.configBaselines()
                            .at(SampleRuns.id(1), "one")
                            .orElseThrow()
                            .changes())
                    .isEqualTo(fixed);
            assertThat(store.configBaselines()
                            .at(SampleRuns.id(1), "other")
                            .orElseThrow()
                            .changes())
                    .isEmpty();
            assertThat(store.configBaselines()
                            .at(SampleRuns.id(3), "one")
                            .orElseThrow()
                            .changes())
                    .isEmpty();
            assertThat(store.configBaselines().at(SampleRuns.id(4), "one")).isEmpty();
        }
    }

    @Test
    void latestApprovalOfSeriesWins() throws StoreException {
        try (Store store = open()) {
            add(store, SampleRuns.fleet(1, 2, 3), SampleRuns.fleet(2, 2, 3), SampleRuns.empty(3, "scan", "other"));
            assertThat(store.approved(Series.parse("fleet"))).isEmpty();
            store.approve(SampleRuns.id(1), "ann", "as agreed", NOW);
            Approval second = store.approve(SampleRuns.id(2), "bob", "after the move", NOW.plusSeconds(1));
            store.approve(SampleRuns.id(3), "bob", "other fleet", NOW.plusSeconds(2));
            assertThat(store.approved(Series.parse("fleet"))).contains(second);
            assertThat(second)
                    .isEqualTo(new Approval(
                            SampleRuns.id(2), Series.parse("fleet"), "bob", "after the move", NOW.plusSeconds(1)));
            assertThat(store.find(SampleRuns.id(1)).approval().orElseThrow().who())
                    .isEqualTo("ann");
            assertThat(store.verify(VerificationInputs.NONE).approvals()).isEqualTo(3);
        }
    }

    /** If two runs end at the same time, only one notifies. The claim of a killed run expires. */
    @Test
    void onlyOneRunNotifiesAtOnce() throws Exception {
        try (Store store = open();
                Store other = open()) {
            Instant now = Instant.parse("2026-11-22T04:00:00Z");
            Duration limit = Duration.ofMinutes(5);
            assertThat(store.notifications().claim(Series.parse("s"), "mail", now, limit))
                    .isTrue();
            assertThat(other.notifications().claim(Series.parse("s"), "mail", now.plusSeconds(1), limit))
                    .isFalse();
            assertThat(other.notifications().claim(Series.parse("s"), "webhook", now, limit))
                    .isTrue();
            store.notifications().recordSent(Series.parse("s"), "mail", Map.of("a", "1"), now);
            assertThat(store.notifications().sent(Series.parse("s"), "mail")).isEqualTo(Map.of("a", "1"));
            store.notifications().release(Series.parse("s"), "mail");
            assertThat(other.notifications().claim(Series.parse("s"), "mail", now.plusSeconds(2), limit))
                    .isTrue();
            assertThat(store.notifications().claim(Series.parse("s"), "mail", now.plusSeconds(400), limit))
                    .isTrue();
        }
    }

    @Test
    void sentNotificationsAreStoredPerChannel() throws Exception {
        try (Store store = open()) {
            assertThat(store.notifications().sent(Series.parse("s"), "mail")).isEmpty();
            store.notifications().recordSent(Series.parse("s"), "mail", Map.of("a", "1", "b", "2"), Instant.EPOCH);
            store.notifications().recordSent(Series.parse("s"), "webhook", Map.of("a", "9"), Instant.EPOCH);
            store.notifications().recordSent(Series.parse("s"), "mail", Map.of("b", "3", "c", "4"), Instant.EPOCH);
            assertThat(store.notifications().sent(Series.parse("s"), "mail")).isEqualTo(Map.of("b", "3", "c", "4"));
            assertThat(store.notifications().sent(Series.parse("s"), "webhook")).isEqualTo(Map.of("a", "9"));
            assertThat(store.notifications().sent(Series.parse("other"), "mail"))
                    .isEmpty();
        }
    }

    // ------------------------------------------------------------------ integrity

    private void fillFour() throws StoreException {
        try (Store store = open()) {
            add(store, SampleRuns.fleet(1, 3, 8), SampleRuns.fleet(2, 3, 8), SampleRuns.fleet(3, 3, 8));
            store.approve(SampleRuns.id(2), "ann", "as agreed", NOW);
            add(store, SampleRuns.fleet(4, 3, 8));
            assertThat(store.verify(VerificationInputs.NONE).faults()).isEmpty();
        }
    }

    @Test
    void modifiedStatusIsDetected() throws StoreException, SQLException {
        fillFour();
        try (Connection connection = directConnection();
                Statement statement = connection.createStatement()) {
            List<Integer> ids = new ArrayList<>();
            List<byte[]> bodies = new ArrayList<>();
            try (var rows = statement.executeQuery("SELECT id, body FROM content ORDER BY id")) {
                while (rows.next()) {
                    String body = new String(rows.getBytes(2), StandardCharsets.UTF_8);
                    if (body.contains("\"status\":\"pass\"") && ids.isEmpty()) {
                        ids.add(rows.getInt(1));
                        bodies.add(body.replace("\"pass\"", "\"fail\"").getBytes(StandardCharsets.UTF_8));
                    }
                }
            }
            assertThat(Sql.update(
                            connection, "UPDATE content SET body = ? WHERE id = ?", bodies.getFirst(), ids.getFirst()))
                    .isEqualTo(1);
            assertThat(verified().faults())
                    .anySatisfy(fault -> assertThat(fault.where()).contains("content record " + ids.getFirst()));
            // The change is also detected if the row's own digest is adjusted.
            Sql.update(
                    connection,
                    "UPDATE content SET digest = ? WHERE id = ?",
                    Digest.of(bodies.getFirst()).bytes(),
                    ids.getFirst());
        }
        assertThat(verified().faults()).singleElement().satisfies(fault -> {
            assertThat(fault.where()).isEqualTo("run " + SampleRuns.id(1));
            assertThat(fault.what()).contains("do not match the run's digest");
        });
    }

    @Test
    void modifiedMeasurementIsDetected() throws StoreException, SQLException {
        fillFour();
        tamper(
                "UPDATE change SET patch = (SELECT b.patch FROM change b WHERE b.run = 2 AND b.slot <> change.slot AND b.patch IS NOT NULL ORDER BY b.slot LIMIT 1) "
                        + "WHERE run = 2 AND patch IS NOT NULL AND slot = (SELECT min(c.slot) FROM change c WHERE c.run = 2 AND c.patch IS NOT NULL)");
        assertThat(verified().faults())
                .extracting(Verification.Fault::where)
                .containsExactly("run " + SampleRuns.id(2));
    }

    @Test
    void deletedAndInsertedRowsAreDetected() throws StoreException, SQLException {
        fillFour();
        tamper("DELETE FROM change WHERE run = 1 AND slot = 7");
        assertThat(verified().faults()).isNotEmpty();
        tamper("INSERT INTO change SELECT 1, slot, content, patch FROM change WHERE slot = 6 AND run = 1 AND 1 = 0 "
                + "UNION SELECT 1, 7, max(content), NULL FROM change");
        assertThat(verified().faults()).isNotEmpty();
    }

    @Test
    void modifiedEntryIsDetected() throws StoreException, SQLException {
        for (String column : List.of("body", "command", "series", "journal", "contents", "roster")) {
            tamperOne(
                    "UPDATE entry SET %s = %s || '1' WHERE seq = 2".formatted(column, column),
                    "run " + SampleRuns.id(2));
        }
        tamperOne("UPDATE entry SET at = at + 1 WHERE seq = 2", "run " + SampleRuns.id(2));
        tamperOne("UPDATE entry SET body = '{\"who\":\"eve\",\"why\":\"\"}' WHERE kind = 'approval'", "approval");
        tamperOne("UPDATE entry SET run = '%s' WHERE kind = 'approval'".formatted(SampleRuns.id(3)), "approval");
        tamperOne("UPDATE entry SET kind = 'operation' WHERE seq = 2", "run " + SampleRuns.id(2));
    }

    private void tamperOne(String statement, String where) throws StoreException, SQLException {
        clear();
        fillFour();
        tamper(statement);
        assertThat(verified().faults())
                .as(statement)
                .anySatisfy(fault -> assertThat(fault.where()).contains(where));
    }

    private void clear() throws StoreException, SQLException {
        open().close();
        try (Connection connection = directConnection()) {
            for (String table : List.of("entry", "change", "slot", "subject", "content")) {
                Sql.update(connection, "DELETE FROM " + table);
            }
        }
    }

    @Test
    void missingEntryIsDetected() throws StoreException, SQLException {
        fillFour();
        tamper("DELETE FROM entry WHERE seq = 2");
        assertThat(verified().faults()).anySatisfy(fault -> {
            assertThat(fault.where()).isEqualTo("run " + SampleRuns.id(3));
            assertThat(fault.what()).contains("1 entry is missing");
        });
        // It is also detected if the later entries are renumbered.
        tamper("UPDATE entry SET seq = seq - 1 WHERE seq = 3", "UPDATE entry SET seq = seq - 1 WHERE seq = 4");
        assertThat(verified().faults()).isNotEmpty();
    }

    @Test
    void reorderedEntriesAreDetected() throws StoreException, SQLException {
        fillFour();
        tamper(
                "UPDATE entry SET seq = 99 WHERE seq = 2",
                "UPDATE entry SET seq = 2 WHERE seq = 3",
                "UPDATE entry SET seq = 3 WHERE seq = 99");
        assertThat(verified().faults())
                .extracting(Verification.Fault::what)
                .anyMatch(what -> what.contains("the hash chain is broken"));
    }

    @Test
    void truncationIsDetectedByRecordedHeadOrGivenDigest() throws StoreException, SQLException {
        fillFour();
        String head = verified().head().orElseThrow();
        tamper("DELETE FROM entry WHERE seq = 5", "DELETE FROM change WHERE run = 5");
        assertThat(verified().faults()).extracting(Verification.Fault::where).containsExactly("end of history");
        try (Store otherController = Store.open(address(), state.resolve("elsewhere"))) {
            assertThat(otherController.verify(VerificationInputs.NONE).faults()).isEmpty();
            assertThat(otherController
                            .verify(new VerificationInputs(Optional.empty(), Optional.of(head)))
                            .faults())
                    .extracting(Verification.Fault::what)
                    .containsExactly("no entry has the digest " + head);
        }
    }

    @Test
    void journalsAreComparedWithStoredDigests() throws Exception {
        JournalDirectory journals = new JournalDirectory(state.resolve("runs"));
        VerificationInputs claims = new VerificationInputs(
                Optional.of(new VerificationInputs.Journals(journals, "ops", "desk")), Optional.empty());
        try (Store store = open()) {
            for (int number : List.of(1, 2, 3)) {
                store.add(SampleRuns.empty(number, "fix", "fleet"), Optional.of(journal(journals, number)));
            }
            journal(journals, 4);
            Verification before = store.verify(claims);
            assertThat(before.faults()).isEmpty();
            assertThat(before.journals()).isEqualTo(3);
            assertThat(before.notes()).singleElement().asString().contains("1 journal");
            Path second = journals.directory().resolve(SampleRuns.id(2)).resolve("journal.jsonl");
            Files.writeString(
                    second, Files.readString(second).lines().findFirst().orElseThrow() + "\n");
            Files.delete(journals.directory().resolve(SampleRuns.id(3)).resolve("journal.jsonl"));
            assertThat(store.verify(claims).faults())
                    .extracting(Verification.Fault::where)
                    .containsExactly("journal of run " + SampleRuns.id(2), "journal of run " + SampleRuns.id(3));
            // Another operator's journals are not reported as missing.
            assertThat(store.verify(new VerificationInputs(
                                    Optional.of(new VerificationInputs.Journals(
                                            new JournalDirectory(state.resolve("none")), "ann", "desk")),
                                    Optional.empty()))
                            .faults())
                    .isEmpty();
        }
    }

    private static JournalEnd journal(JournalDirectory journals, int number) throws JournalException {
        String id = SampleRuns.id(number);
        try (Journal journal = journals.create(id)) {
            journal.add(new Entry.Started(
                    NOW,
                    id,
                    "fix",
                    false,
                    "ops",
                    "desk",
                    "0.1.0",
                    List.of(),
                    List.of(),
                    "",
                    List.of(),
                    List.of(),
                    Optional.empty(),
                    List.of(),
                    Optional.empty()));
            journal.add(new Entry.Ended(NOW, 0));
        }
        return journals.end(id);
    }

    // ------------------------------------------------------------------ retention

    @Test
    void pruningKeepsRequiredDataAndChain() throws StoreException, SQLException {
        List<Run> runs = new ArrayList<>();
        try (Store store = open()) {
            for (int day = 0; day < 12; day++) {
                Run run = day % 4 == 3
                        ? SampleRuns.anything(day, "other", new Random(day))
                        : SampleRuns.fleet(day, 6, 12);
                runs.add(run);
                add(store, run);
            }
            store.approve(SampleRuns.id(2), "ann", "as agreed", NOW);
            long rows = rows("change");
            Retention keep = new Retention.Since(SampleRuns.empty(6, "scan", "").startedAt());
            List<String> announced =
                    store.pruner().prunable(keep).stream().map(StoredRun::id).toList();
            assertThat(announced).containsExactly(ids(0, 1, 3, 4, 5));
            assertThat(store.pruner().prune(keep, "ann", NOW)).isEqualTo(announced);
            assertThat(rows("change")).isLessThan(rows);
            assertThat(store.pruner().prune(keep, "ann", NOW)).isEmpty();
            for (Run run : runs) {
                if (announced.contains(run.id())) {
                    assertThatThrownBy(() -> store.read(run.id())).hasMessageContaining("has been pruned");
                } else {
                    assertThat(JsonReport.render(store.read(run.id()))).isEqualTo(JsonReport.render(run));
                }
            }
            Verification after = store.verify(VerificationInputs.NONE);
            assertThat(after.faults()).isEmpty();
            assertThat(after.pruned()).isEqualTo(5);
            // Prune again, on top of the first pruning.
            add(store, SampleRuns.fleet(20, 6, 12));
            store.pruner().prune(new Retention.Last(1), "ann", NOW);
            add(store, SampleRuns.fleet(21, 7, 12));
            assertThat(store.verify(VerificationInputs.NONE).faults()).isEmpty();
            assertThat(JsonReport.render(store.read(SampleRuns.id(2)))).isEqualTo(JsonReport.render(runs.get(2)));
            assertThat(JsonReport.render(store.read(SampleRuns.id(21))))
                    .isEqualTo(JsonReport.render(SampleRuns.fleet(21, 7, 12)));
        }
        tamper("DELETE FROM entry WHERE run = '%s' AND kind = 'run'".formatted(SampleRuns.id(2)));
        assertThat(verified().faults()).isNotEmpty();
    }

    // ------------------------------------------------------------------ concurrency

    @Test
    void concurrentRunsAreAllStored() throws Exception {
        int writers = 4;
        List<Callable<String>> work = new ArrayList<>();
        for (int writer = 0; writer < writers; writer++) {
            int number = writer;
            work.add(() -> {
                for (int i = 0; i < 5; i++) {
                    try (Store store = open()) {
                        store.add(SampleRuns.fleet(100 * number + i, 5, 8), Optional.empty());
                    }
                }
                return "";
            });
        }
        try (ExecutorService threads = Executors.newFixedThreadPool(writers)) {
            for (Future<String> done : threads.invokeAll(work, 60, TimeUnit.SECONDS)) {
                try {
                    assertThat(done.get()).isEmpty();
                } catch (ExecutionException e) {
                    throw new AssertionError(e.getCause());
                }
            }
        }
        Verification verified = verified();
        assertThat(verified.faults()).isEmpty();
        assertThat(verified.runs()).isEqualTo(5 * writers);
    }

    @Test
    void concurrentApiUsageUpdatesAreAllStored() throws Exception {
        List<Callable<String>> work = new ArrayList<>();
        for (int i = 1; i <= 4; i++) {
            ApiUsageHistory seen = uses("ann@pve", "192.0.2." + i, i);
            work.add(() -> {
                try (Store store = open()) {
                    store.uses()
                            .update(
                                    Map.of("lab", before -> both(before, seen), "other", before -> seen),
                                    Instant.now());
                }
                return "";
            });
        }
        try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
            for (Future<String> done : threads.invokeAll(work, 60, TimeUnit.SECONDS)) {
                assertThat(done.get()).isEmpty();
            }
        }
        try (Store store = open()) {
            ApiUsageHistory known = store.uses().memory(List.of("lab"));
            assertThat(known.usesOf("ann@pve"))
                    .hasSize(4)
                    .containsEntry("192.0.2.3", new ApiUsageHistory.DateRange(DAY.plusDays(3), DAY.plusDays(3)));
            assertThat(known.coverage()).contains(new ApiUsageHistory.DateRange(DAY, DAY.plusDays(4)));
            assertThat(known.found()).containsOnlyKeys("ann@pve");
            assertThat(store.uses().memory(List.of("other")).usesOf("ann@pve")).hasSize(1);
            assertThat(store.uses().memory(List.of("nobody"))).isEqualTo(ApiUsageHistory.NONE);
            store.uses().update(Map.of("lab", before -> ApiUsageHistory.NONE), Instant.now());
            assertThat(store.uses().memory(List.of("lab"))).isEqualTo(ApiUsageHistory.NONE);
            assertThat(store.uses().memory(List.of("other"))).isNotEqualTo(ApiUsageHistory.NONE);
        }
    }

    private static final LocalDate DAY = LocalDate.of(2026, 11, 1);

    private static ApiUsageHistory uses(String who, String address, int day) {
        ApiUsageHistory.DateRange days = new ApiUsageHistory.DateRange(DAY.plusDays(day), DAY.plusDays(day));
        return new ApiUsageHistory(
                Optional.of(new ApiUsageHistory.DateRange(DAY, days.last())),
                new TreeMap<>(Map.of(who, days)),
                new TreeMap<>(Map.of(who, new TreeMap<>(Map.of(address, days)))));
    }

    private static ApiUsageHistory both(ApiUsageHistory one, ApiUsageHistory other) {
        TreeMap<String, ApiUsageHistory.DateRange> addresses = new TreeMap<>(one.usesOf("ann@pve"));
        addresses.putAll(other.usesOf("ann@pve"));
        return new ApiUsageHistory(
                one.coverage()
                        .map(days -> days.union(other.coverage().orElseThrow()))
                        .or(other::coverage),
                other.found(),
                new TreeMap<>(Map.of("ann@pve", addresses)));
    }

    @Test
    void cachedOutputIsKeptUntilReplacedOrExpired() throws StoreException {
        Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        CachedProbeResult first = new CachedProbeResult("q", now, "it's\tfine\n");
        CachedProbeResult second = new CachedProbeResult("q", now, "");
        CachedProbeResult old = new CachedProbeResult("q", now.minus(Duration.ofDays(31)), "old");
        try (Store store = open()) {
            assertThat(store.probeCache().read("pve1")).isEmpty();
            store.probeCache().write(Map.of("pve2", Map.of("log", old)), /* isLast= */ true, old.at());
            store.probeCache().write(Map.of("pve1", Map.of("dear", first, "log", first)), /* isLast= */ false, now);
            assertThat(store.probeCache().read("pve2")).containsOnlyKeys("log");
            store.probeCache().write(Map.of("pve1", Map.of("log", second)), /* isLast= */ true, now);
            assertThat(store.probeCache().read("pve1"))
                    .containsExactlyInAnyOrderEntriesOf(Map.of("dear", first, "log", second));
            assertThat(store.probeCache().read("pve2")).isEmpty();
            assertThat(store.verify(VerificationInputs.NONE).faults()).isEmpty();
        }
    }

    // ------------------------------------------------------------------ shards

    /** Nodes 4n to 4n+3 of a fleet. */
    private static Run part(int number, int day) {
        Run complete = SampleRuns.fleet(day, 12, 5);
        List<NodeResult> nodes = complete.nodes().subList(4 * number - 4, 4 * number);
        return new Run(
                complete.id() + "-" + number,
                "scan",
                complete.startedAt(),
                complete.finishedAt(),
                complete.context().of(new Shard(number, 3, 12)),
                complete.checks(),
                nodes,
                List.of());
    }

    private static Run joined(List<Run> parts) {
        return ShardMerge.of(parts, new ShardMerge.Checks(List.of(), check -> false, check -> false))
                .run();
    }

    @Test
    void shardsAreMergedWhenLastOneArrives() throws StoreException {
        ShardRound round = new ShardRound(Series.parse("fleet"), "", 3);
        try (Store store = open()) {
            assertThat(store.shards().addPart(round, 3, part(3, 1), NOW)).containsExactly(1, 2);
            assertThat(store.shards().addPart(round, 1, part(1, 1), NOW)).containsExactly(2);
            assertThat(store.shards().join(round, StoreContract::joined, "policy", NOW))
                    .isEmpty();
            assertThat(store.list(RunFilter.ALL)).isEmpty();
            assertThat(store.shards().addPart(round, 1, part(1, 2), NOW))
                    .as("the shard is rerun after being killed")
                    .containsExactly(2);
            assertThat(store.shards().addPart(round, 2, part(2, 1), NOW)).isEmpty();

            Run complete = store.shards()
                    .join(round, StoreContract::joined, "policy", NOW)
                    .orElseThrow()
                    .run();
            assertThat(complete.nodes())
                    .extracting(NodeResult::name)
                    .hasSize(12)
                    .doesNotHaveDuplicates();
            assertThat(complete.nodes())
                    .as("the latest result of a shard wins")
                    .containsAll(store.read(complete.id()).nodes())
                    .extracting(NodeResult::name, NodeResult::durationMillis)
                    .contains(tuple(
                            part(1, 2).nodes().getFirst().name(),
                            part(1, 2).nodes().getFirst().durationMillis()));
            assertThat(store.policy(complete.id())).contains("policy");
            assertThat(JsonReport.render(store.read(complete.id()))).isEqualTo(JsonReport.render(complete));
            assertThat(store.shards().join(round, StoreContract::joined, "policy", NOW))
                    .isEmpty();
            assertThat(store.list(RunFilter.ALL)).hasSize(1);
            assertThat(store.verify(VerificationInputs.NONE).faults()).isEmpty();
        }
    }

    @Test
    void concurrentShardsProduceOneRun() throws Exception {
        ShardRound round = new ShardRound(Series.parse("fleet"), "4711", 3);
        List<Callable<Optional<Shards.Joined>>> shards = new ArrayList<>();
        for (int number = 1; number <= 3; number++) {
            int shard = number;
            shards.add(() -> {
                try (Store store = open()) {
                    store.shards().addPart(round, shard, part(shard, 1), NOW);
                    return store.shards().join(round, StoreContract::joined, "policy", NOW);
                }
            });
        }
        open().close();
        try (ExecutorService threads = Executors.newFixedThreadPool(3)) {
            int made = 0;
            for (Future<Optional<Shards.Joined>> shard : threads.invokeAll(shards, 1, TimeUnit.MINUTES)) {
                made += shard.get().isPresent() ? 1 : 0;
            }
            assertThat(made).isEqualTo(1);
        }
        try (Store store = open()) {
            assertThat(store.list(RunFilter.ALL)).hasSize(1);
            assertThat(store.verify(VerificationInputs.NONE).faults()).isEmpty();
        }
    }

    @Test
    void shardsOfOtherRoundsAreNotMerged() throws StoreException {
        ShardRound unnamed = new ShardRound(Series.parse("fleet"), "", 2);
        Instant tomorrow = NOW.plus(Duration.ofHours(24));
        try (Store store = open()) {
            store.shards().addPart(unnamed, 1, part(1, 1), NOW);
            assertThat(store.shards().addPart(new ShardRound(Series.parse("fleet"), "a", 2), 2, part(2, 1), NOW))
                    .containsExactly(1);
            assertThat(store.shards().addPart(new ShardRound(Series.parse("other"), "", 2), 2, part(2, 1), NOW))
                    .containsExactly(1);
            assertThat(store.shards().addPart(unnamed, 2, part(2, 2), tomorrow))
                    .as("yesterday's shard is not part of today's run")
                    .containsExactly(1);
            assertThat(store.shards().begin(unnamed, 2, tomorrow, known -> "first"))
                    .isEqualTo("first");
            assertThat(store.shards().addPart(unnamed, 1, part(1, 2), tomorrow))
                    .as("2 began again, and has not ended")
                    .containsExactly(2);
            assertThat(store.shards().begin(unnamed, 1, tomorrow, known -> "second"))
                    .as("all shards use the first shard's assignment")
                    .isEqualTo("first");
        }
    }

    @Test
    void namedRoundIsDividedOnceAndIncompleteRoundIsReported() throws StoreException {
        ShardRound monday = new ShardRound(Series.parse("fleet"), "monday", 3);
        ShardRound tuesday = new ShardRound(Series.parse("fleet"), "tuesday", 3);
        try (Store store = open()) {
            assertThat(store.shards().unfinished(monday, NOW)).isEmpty();
            store.shards().begin(monday, 1, NOW, known -> "first");
            for (int shard = 1; shard <= 3; shard++) {
                store.shards().addPart(monday, shard, part(shard, 1), NOW);
            }
            assertThat(store.shards().join(monday, StoreContract::joined, "policy", NOW))
                    .isPresent();
            assertThat(store.shards().begin(monday, 2, NOW, known -> "second"))
                    .as("a restarted shard gets the same hosts")
                    .isEqualTo("first");

            assertThat(store.shards().unfinished(tuesday, NOW))
                    .as("the round is complete")
                    .isEmpty();
            store.shards().begin(tuesday, 1, NOW.plusSeconds(60), known -> "");
            store.shards().addPart(tuesday, 1, part(1, 2), NOW.plusSeconds(60));
            Instant later = NOW.plus(Duration.ofDays(2));
            ShardRound unnamed = new ShardRound(Series.parse("fleet"), "", 2);
            assertThat(store.shards().unfinished(unnamed, later))
                    .contains(new IncompleteRound(tuesday, NOW.plusSeconds(60), List.of(1)));
            store.shards().begin(unnamed, 1, later, known -> "");
            assertThat(store.shards().unfinished(unnamed, later))
                    .as("the first shard has already reported it")
                    .isEmpty();
            store.shards().addPart(unnamed, 1, part(1, 3), later);
            Instant next = later.plus(Duration.ofDays(1));
            assertThat(store.shards().unfinished(unnamed, next))
                    .contains(new IncompleteRound(unnamed, later, List.of(1)));
        }
    }

    @Test
    void wrongClockDoesNotExpireOtherSeries() throws StoreException {
        ShardRound round = new ShardRound(Series.parse("fleet"), "", 2);
        try (Store store = open()) {
            store.shards().addPart(round, 1, part(1, 1), NOW);
            store.shards()
                    .addPart(
                            new ShardRound(Series.parse("other"), "", 2),
                            1,
                            part(1, 1),
                            NOW.plus(Duration.ofDays(900)));
            assertThat(store.shards().addPart(round, 2, part(2, 1), NOW)).isEmpty();
        }
    }

    @Test
    void runIsReturnedEvenIfHeadCannotBeRecorded() throws StoreException, IOException {
        ShardRound round = new ShardRound(Series.parse("fleet"), "", 1);
        try (Store store = open()) {
            Files.createFile(state.resolve("history-heads"));
            store.shards().addPart(round, 1, part(1, 1), NOW);
            Shards.Joined joined = store.shards()
                    .join(round, StoreContract::joined, "policy", NOW)
                    .orElseThrow();
            assertThat(joined.chainHeadError()).isPresent();
            assertThat(store.read(joined.run().id()).nodes())
                    .hasSameSizeAs(joined.run().nodes());
        }
    }

    @Test
    void unreachableHostAndCorruptContentDoNotBlockSharding() throws StoreException, SQLException {
        Run run = SampleRuns.fleet(1, 3, 2);
        List<NodeResult> nodes = new ArrayList<>(run.nodes());
        NodeResult unreachable = nodes.get(2);
        nodes.set(
                2,
                new NodeResult(
                        unreachable.name(),
                        unreachable.address(),
                        Optional.empty(),
                        NodeResult.State.UNREACHABLE,
                        Optional.empty(),
                        Optional.empty(),
                        1,
                        List.of(),
                        List.of()));
        try (Store store = open()) {
            store.add(
                    run.with(
                            nodes,
                            List.of(cluster(nodes.get(0).name(), nodes.get(1).name()))),
                    Optional.empty());
            store.shards().begin(new ShardRound(Series.parse("fleet"), "", 2), 1, NOW, known -> {
                assertThat(known.hosts())
                        .containsExactlyInAnyOrder(
                                nodes.get(0).name(), nodes.get(1).name());
                return "";
            });
        }
        tamper("UPDATE content SET body = substr(body, 2)");
        try (Store store = open()) {
            store.shards().begin(new ShardRound(Series.parse("fleet"), "", 3), 1, NOW, known -> {
                assertThat(known.hosts()).hasSizeLessThan(2);
                return "";
            });
        }
    }

    @Test
    void shardKnowsClusterMembershipFromHistory() throws StoreException {
        Run run = SampleRuns.fleet(1, 3, 2);
        List<String> names = run.nodes().stream().map(NodeResult::name).toList();
        try (Store store = open()) {
            store.add(run.with(run.nodes(), List.of(cluster(names.get(0), names.get(1)))), Optional.empty());
            Run next = SampleRuns.fleet(2, 3, 2);
            // A member that is unreachable in this run is still a member.
            store.add(next.with(next.nodes(), List.of(cluster(names.get(0)))), Optional.empty());
            store.shards().begin(new ShardRound(Series.parse("fleet"), "", 2), 1, NOW, known -> {
                assertThat(known.hosts()).containsExactlyInAnyOrderElementsOf(names);
                assertThat(known.clusterOf()).containsOnlyKeys(names.get(0), names.get(1));
                assertThat(known.clusterOf().values())
                        .containsOnly(known.clusterOf().get(names.get(0)));
                return "";
            });
        }
    }

    private static ClusterResult cluster(String... members) {
        return new ClusterResult(
                "lab", Optional.of("ab".repeat(32)), List.of(members), Optional.empty(), List.of(), List.of());
    }

    // ------------------------------------------------------------------ versions

    @Test
    void storeFromNewerVersionIsRejected() throws StoreException, SQLException {
        open().close();
        tamper("INSERT INTO holdfast_schema VALUES (99, 'x', 0)");
        assertThatThrownBy(this::open)
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("format version 99")
                .hasMessageContaining("upgrade holdfast");
    }

    @Test
    void policyIsStoredOnceAndPrunedWithItsLastRun() throws StoreException, SQLException {
        List<String> policies = List.of("", "old", "new", "new");
        String last = SampleRuns.fleet(3, 2, 2).id();
        try (Store store = open()) {
            for (int i = 0; i < policies.size(); i++) {
                StoredRun run = store.add(SampleRuns.fleet(i, 2, 2), Optional.empty(), policies.get(i));
                assertThat(store.policy(run.id()).orElse("")).isEqualTo(policies.get(i));
            }
            assertThat(rows("content WHERE length(body) = 3")).isEqualTo(2);

            store.pruner().prune(new Retention.Last(1), "ops", NOW);

            assertThat(rows("content WHERE length(body) = 3")).isOne();
            assertThat(store.policy(last)).contains("new");
        }
        assertThat(verified().faults()).isEmpty();
    }

    @Test
    void modifiedPolicyIsReportedAndNotReturned() throws StoreException, SQLException {
        try (Store store = open()) {
            StoredRun run = store.add(SampleRuns.fleet(0, 2, 2), Optional.empty(), "old");

            tamper("UPDATE content SET body = 'new' WHERE length(body) = 3");

            assertThat(store.policy(run.id())).isEmpty();
        }
        assertThat(verified().intact()).isFalse();
    }
}
