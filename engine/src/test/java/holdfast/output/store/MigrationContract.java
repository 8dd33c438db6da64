package holdfast.output.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.audit.check.Severity;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.base.text.Digests;
import holdfast.format.history.Migrations;
import holdfast.format.history.SqlDialect;
import holdfast.model.proxmox.NodeFacts;
import holdfast.remote.cached.AccessEvent;
import holdfast.remote.cached.AccessEvent.Access;
import holdfast.remote.cached.AccessLedger;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.cached.ConfigChange.Kind;
import holdfast.remote.cached.ConfigIdentity;
import holdfast.remote.cached.ConfigSnapshot;
import holdfast.remote.cached.KnownAuthorities;
import holdfast.testkit.ForkedJvm;
import holdfast.testkit.StoredFindings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How every store must treat a history with an older schema, on any database. */
abstract class MigrationContract {

    private static final Series SERIES = Series.parse("fleet");
    private static final String RUN = SampleRuns.id(1);
    private static final String CLUSTER = "ca1 pve1";
    private static final String TOKEN = "/etc/pve/user.cfg\tTOKEN\tci@pve!a\t\t";
    private static final String USER = "/etc/pve/user.cfg\tUSER\tann@pve\tenable\t";
    private static final String DRIFT = "failing\tnode\tpve1\tconfig.drift";
    private static final String DRIFT_STATE = "0".repeat(32) + "\ns file /a";
    private static final Finding FAILURE = StoredFindings.withoutBasis(
            "time.skew",
            "title",
            Severity.HIGH,
            Finding.Status.FAIL,
            "the clocks differ",
            "",
            "",
            List.of(),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            false,
            "f".repeat(32));

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path state;

    /** Returns the address of an empty store, which is different for each test. */
    abstract StoreAddress address();

    /** Returns an address through which the existing store can only be read. */
    abstract StoreAddress readOnlyAddress() throws IOException, SQLException;

    /** Opens a direct connection to the tables, bypassing the store. */
    abstract Connection directConnection() throws SQLException;

    final Store open() throws StoreException {
        return Store.open(address(), state);
    }

    private static NodeResult node(String name) {
        NodeFacts facts = new NodeFacts(name + ".example.com", "", "", Map.of());
        return new NodeResult(
                name,
                "192.0.2.1",
                Optional.empty(),
                NodeResult.State.OK,
                Optional.empty(),
                Optional.of(facts),
                0,
                List.of(FAILURE),
                List.of(),
                List.of());
    }

    /** Stores one run, and leaves only the tables of schema version 1, whose chain is the same as today's. */
    private void createVersionOne() throws StoreException, SQLException {
        Run empty = SampleRuns.empty(1, "scan", SERIES.text());
        try (Store store = open()) {
            store.add(
                    new Run(
                            RUN,
                            "scan",
                            empty.startedAt(),
                            empty.finishedAt(),
                            empty.context(),
                            List.of("config.drift"),
                            List.of(node("pve1"), node("pve2")),
                            List.of()),
                    Optional.empty());
        }
        try (Connection connection = directConnection()) {
            for (String table : List.of(
                    "api_use",
                    "answer",
                    "part",
                    "config_item",
                    "config_change",
                    "accepted_work",
                    "host_cluster",
                    "host_authority",
                    "access_event",
                    "settled_access",
                    "notification_state")) {
                Database.run(connection, "DROP TABLE " + table);
            }
            Database.run(
                    connection,
                    "CREATE TABLE remembered (series TEXT, channel TEXT, name TEXT, digest TEXT, at BIGINT)");
            Database.run(connection, "DELETE FROM holdfast_schema WHERE version > 1");
        }
    }

    /** Adds the tables of schema version 7, with one row of each kind. */
    final void createVersionSeven() throws StoreException, SQLException, IOException {
        createVersionOne();
        try (Connection connection = directConnection()) {
            int version = 1;
            for (String name : List.of("uses", "answers", "parts", "visits", "configuration", "defaults")) {
                version++;
                String script = script("%d-%s.sql".formatted(version, name));
                if (script.contains("CREATE")) {
                    Database.run(connection, script);
                }
                Sql.update(connection, "INSERT INTO holdfast_schema VALUES (?, ?, 0)", version, Digests.sha256(script));
            }
            Sql.insert(
                    connection,
                    "configuration",
                    List.of(
                            new Object[] {CLUSTER, "pve1:/", 1, 1, ""},
                            new Object[] {CLUSTER, "/removed", 0, 1, "text"},
                            new Object[] {CLUSTER, "/removed", 1, 0, ""},
                            new Object[] {"extended " + CLUSTER, "/system", 1, 1, "a"},
                            new Object[] {"sshd " + CLUSTER, "/sshd", 1, 1, "b"},
                            new Object[] {"certificate " + CLUSTER, "/certificate", 1, 1, "c"},
                            new Object[] {"ca2 pve2", "pve2:/", 1, 1, ""},
                            new Object[] {"ca3 pve2", "pve2:/", 1, 1, ""},
                            new Object[] {"hosts other", "pve1", 1, 1, "ca9 pve1"},
                            new Object[] {"changes accepted " + CLUSTER, RUN + " vm:100", 2, 1, "net0"},
                            new Object[] {"changes sshd " + CLUSTER, "r2 000000000 fix absent /with space", 2, 1, "new"
                            },
                            new Object[] {"changes extended " + CLUSTER, "r2 000000001 access d " + TOKEN, 2, 0, ""},
                            new Object[] {"access " + CLUSTER, "r2 000000001 access d " + TOKEN, 2, 0, ""},
                            new Object[] {
                                "changes " + CLUSTER,
                                "r3 000000000 fix %s %s".formatted(ConfigChange.digest("1"), USER),
                                3,
                                1,
                                "0"
                            },
                            new Object[] {
                                "access " + CLUSTER,
                                "r3 000000001 undo absent /holdfast/access\tKEY\tann\tSHA256:k\tpve1",
                                3,
                                1,
                                ""
                            },
                            new Object[] {"settled", "id1", 2, 1, RUN}));
            Sql.insert(
                    connection,
                    "remembered",
                    List.of(
                            new Object[] {"fleet", "mail", "failing\tnode\tpve1\ttime.skew", FAILURE.fingerprint(), 0},
                            new Object[] {"fleet", "mail", DRIFT, DRIFT_STATE, 0},
                            new Object[] {"fleet", "mail", "checks-version", "4", 0},
                            new Object[] {"fleet", "hook", DRIFT, DRIFT_STATE + "\nc -", 0}));
        }
    }

    private static String script(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(Migrations.class.getResourceAsStream(name))) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    private static void assertComplete(Store store) throws StoreException {
        assertThat(store.verify(VerificationInputs.NONE).faults()).isEmpty();
        assertThat(store.read(RUN).findings()).containsExactly(FAILURE, FAILURE);

        ConfigSnapshot.Approved baseline =
                store.configBaselines().at(RUN, CLUSTER).orElseThrow();
        assertThat(baseline.items()).isEqualTo(Map.of("pve1:/", "", "/system", "a", "/sshd", "b", "/certificate", "c"));
        assertThat(baseline.changes())
                .containsExactly(
                        new ConfigChange(CLUSTER, "", Kind.ACCEPTED, "vm:100", "", Optional.of("net0")),
                        new ConfigChange(CLUSTER, "r2", Kind.FIX, "/with space", "absent", Optional.of("new")),
                        new ConfigChange(CLUSTER, "r2", Kind.ACCESS, TOKEN, "d", Optional.empty()),
                        new ConfigChange(CLUSTER, "r3", Kind.FIX, USER, ConfigChange.digest("1"), Optional.of("0")));
        assertThat(store.configBaselines().keysOfHosts(RUN))
                .as("two standalone nodes were called pve2")
                .isEqualTo(Map.of("pve1", CLUSTER, "pve2", ConfigIdentity.NOT_RECORDED));

        KnownAuthorities authorities = store.hostAuthorities().read(SERIES);
        assertThat(authorities.storageKeysOfHosts("pve1", List.of("pve1"))).containsExactly(CLUSTER);
        assertThat(authorities.lacksKeyOf("pve1")).isTrue();

        AccessLedger ledger = store.accessEvents().ledger(List.of(CLUSTER));
        assertThat(ledger.events())
                .containsExactly(
                        new AccessEvent("r2", Kind.ACCESS, new Access(AccessEvent.Type.TOKEN, "ci@pve!a"), "", true),
                        new AccessEvent("r3", Kind.FIX, new Access(AccessEvent.Type.USER, "ann@pve"), "", true),
                        new AccessEvent(
                                "r3", Kind.UNDO, new Access(AccessEvent.Type.KEY, "ann", "SHA256:k"), "pve1", false));
        assertThat(ledger.settled()).containsExactly("id1");

        assertThat(store.notifications().sent(SERIES, "mail"))
                .isEqualTo(Map.of(
                        "failing\tnode\tpve1\ttime.skew",
                        FAILURE.fingerprint() + "\nr high\nm the clocks differ",
                        DRIFT,
                        DRIFT_STATE + "\nc not-recorded"));
        assertThat(store.notifications().sent(SERIES, "hook")).isEqualTo(Map.of(DRIFT, DRIFT_STATE));
    }

    private long schemaVersion() throws SQLException {
        try (Connection connection = directConnection()) {
            return Sql.number(connection, "SELECT max(version) FROM holdfast_schema");
        }
    }

    @Test
    void versionOneIsMigrated() throws Exception {
        createVersionOne();
        try (Store store = open()) {
            store.add(SampleRuns.fleet(2, 3, 4), Optional.empty());

            assertThat(store.read(RUN).findings()).containsExactly(FAILURE, FAILURE);
            assertThat(store.verify(VerificationInputs.NONE).faults()).isEmpty();
        }
        assertThat(schemaVersion()).isEqualTo(9);
    }

    @Test
    void versionSevenKeepsEveryKindOfRow() throws Exception {
        createVersionSeven();
        try (Store store = open();
                Connection connection = directConnection()) {
            assertComplete(store);
            for (String table : List.of("configuration", "remembered", "visit")) {
                assertThat(database(address().text()).hasTable(connection, table))
                        .as(table)
                        .isFalse();
            }
        }
    }

    @Test
    void readOnlyVersionSevenIsCompleteAndRefusesWrites() throws Exception {
        createVersionSeven();
        try (Store store = Store.open(readOnlyAddress(), state)) {
            assertComplete(store);
            assertThatThrownBy(() -> store.accessEvents().settle(RUN, List.of("id2")))
                    .hasMessageContaining("could not be migrated to the current schema");
        }
        assertThat(schemaVersion()).isEqualTo(7);
    }

    @Test
    void readOnlyVersionOneOpens() throws Exception {
        createVersionOne();
        try (Store store = Store.open(readOnlyAddress(), state)) {
            assertThat(store.read(RUN).findings()).containsExactly(FAILURE, FAILURE);
            assertThat(store.probeCache().read("pve1")).isEmpty();
            assertThat(store.accessEvents().ledger(List.of(CLUSTER)).events()).isEmpty();
        }
        assertThat(schemaVersion()).isOne();
    }

    @Test
    void damagedRunDoesNotStopTheMigrationAndIsStillReported() throws Exception {
        createVersionSeven();
        try (Connection connection = directConnection()) {
            Sql.update(connection, "UPDATE content SET body = ?", (Object) "{".getBytes(UTF_8));
        }
        try (Store store = open()) {
            assertThat(store.verify(VerificationInputs.NONE).intact()).isFalse();
        }
        assertThat(schemaVersion()).isEqualTo(9);
    }

    @Test
    void killedMigrationLeavesAHistoryThatOpens() throws Exception {
        createVersionSeven();

        assertThat(ForkedJvm.run(
                        "-Xshare:auto", KilledBeforeCommit.class, address().text()))
                .containsExactly("old table exists: false");

        assertThat(schemaVersion()).isEqualTo(7);
        try (Store store = open()) {
            assertComplete(store);
        }
        assertThat(schemaVersion()).isEqualTo(9);
    }

    @Test
    void notificationStateOfNewerVersionIsRefused() throws Exception {
        try (Store store = open();
                Connection connection = directConnection()) {
            store.notifications().recordSent(SERIES, "mail", Map.of("a", "1"), Instant.EPOCH);
            Sql.update(connection, "UPDATE notification_state SET version = 99");

            assertThatThrownBy(() -> store.notifications().sent(SERIES, "mail"))
                    .hasMessageContaining("notification state has format version 99");
        }
    }

    private static Database database(String address) {
        return address.startsWith("jdbc:") ? new PostgresqlDatabase(address) : new SqliteDatabase(Path.of(address));
    }

    /** Migrates the history in its argument, and kills its own process when only the commit remains. */
    public record KilledBeforeCommit(SqlDialect actual) implements SqlDialect {

        public static void main(String[] arguments) throws Exception {
            Database database = database(arguments[0]);
            Connection connection = database.connect();
            if (database instanceof SqliteDatabase) {
                // With so small a cache, uncommitted pages reach the file, and only the journal can restore it.
                Database.run(connection, "PRAGMA cache_size = 1");
            }
            new Migrations(new KilledBeforeCommit(database), connection).apply();
        }

        @Override
        public void end(Connection connection, boolean commit) throws SQLException {
            System.out.println("old table exists: " + hasTable(connection, "configuration"));
            try {
                new ProcessBuilder(
                                "sh",
                                "-c",
                                "kill -KILL " + ProcessHandle.current().pid())
                        .start()
                        .waitFor();
            } catch (IOException | InterruptedException e) {
                throw new IllegalStateException(e);
            }
            System.out.println("still running");
        }

        @Override
        public void beginWriting(Connection connection) throws SQLException {
            actual.beginWriting(connection);
        }

        @Override
        public String statement(String sql) {
            return actual.statement(sql);
        }

        @Override
        public boolean hasTable(Connection connection, String name) throws SQLException {
            return actual.hasTable(connection, name);
        }
    }
}
