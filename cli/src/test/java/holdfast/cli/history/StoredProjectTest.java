package holdfast.cli.history;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.cli.replay.Replay;
import holdfast.output.notify.Notification;
import holdfast.output.notify.Topic;
import holdfast.output.store.Store;
import holdfast.output.store.StoreAddress;
import holdfast.output.store.StoreException;
import holdfast.remote.cached.ConfigChange;
import holdfast.remote.cached.ConfigSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A project that release 0.1.2110 has stored for a genuine cluster continues after an upgrade. */
final class StoredProjectTest {

    private static final Series SERIES = Series.parse("holdfast-compat-85193fa3");
    private static final String CLUSTER = "ee3bd24db3bfc63e4196f746fa66eb045f2d46c40e186a2d8302c6aa9c91f936 lab";
    private static final String CHANNEL =
            "b12832485b57331442aa093bee63f18f31e3809089eaa3beccf7a0ea8ae07b27 [DRIFT, CRITICAL, WAIVER, FAILURE]";

    private static final String FIRST_APPROVED = "20270105T111252Z-710df9";
    private static final String FIX = "20270105T111437Z-45ed34";
    private static final String LAST_APPROVED = "20270105T111612Z-ee5099";
    private static final String MAINTENANCE = "20270105T111627Z-474d02";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    private Path state() {
        return directory.resolve("state");
    }

    @BeforeEach
    void unpack() throws IOException {
        StoredState.unpack("0.1.2110.zip", state());
    }

    private Store open() throws StoreException {
        return Store.open(StoreAddress.of(state().resolve("history.db").toString()), state());
    }

    @Test
    void nextScanContinuesTheSeriesAndItsApproval() throws StoreException {
        Invocation scan = Replay.of(Replay.PVE8, directory)
                .run("scan", "--series", SERIES.text(), "--since", "approved", "--format", "json");

        assertThat(scan.json().path("drift").toString()).as(scan.err()).contains(LAST_APPROVED);
        try (Store store = open()) {
            assertThat(store.trend(SERIES, Optional.empty(), 10)).hasSize(4);
            assertThat(store.approved(SERIES).orElseThrow().why()).isEqualTo("after hardening");
        }
        assertThat(Program.in(state()).run("history", "verify").out()).contains("intact");
    }

    @Test
    void maintenanceIsStillPaused() {
        assertThat(Program.in(state()).run("history").out()).containsPattern(MAINTENANCE + ".*paused");
    }

    @Test
    void unchangedResultsSendNoAlert() throws StoreException {
        try (Store store = open()) {
            Run unchanged = store.read(LAST_APPROVED);
            Map<String, String> received = store.notifications().sent(SERIES, CHANNEL);

            Notification next =
                    Notification.of(unchanged, received, Optional.empty(), Optional::empty, EnumSet.allOf(Topic.class));

            assertThat(Notification.isFirst(received)).isFalse();
            assertThat(next.events()).isEmpty();
        }
    }

    @Test
    void eachApprovalKeepsItsConfigurationAndTheLaterChanges() throws StoreException {
        String sudoers = "cnode1:/etc/sudoers.d/holdfast-anna";
        try (Store store = open()) {
            ConfigSnapshot.Approved first =
                    store.configBaselines().at(FIRST_APPROVED, CLUSTER).orElseThrow();
            ConfigSnapshot.Approved last =
                    store.configBaselines().at(LAST_APPROVED, CLUSTER).orElseThrow();

            assertThat(first.items()).doesNotContainKey(sudoers);
            assertThat(first.changes())
                    .hasSize(47)
                    .contains(new ConfigChange(
                            CLUSTER,
                            FIX,
                            ConfigChange.Kind.FIX,
                            sudoers,
                            ConfigChange.digest(null),
                            Optional.ofNullable(last.items().get(sudoers))));
            assertThat(last.items())
                    .containsKeys(
                            sudoers,
                            ConfigSnapshot.GUESTS,
                            "cnode2:" + ConfigSnapshot.SSHD_READ,
                            "cnode3:" + ConfigSnapshot.CUSTOM_CERTIFICATE);
            assertThat(last.changes()).isEmpty();
            assertThat(store.accessEvents().ledger(List.of(CLUSTER)).events()).hasSize(6);
        }
    }
}
