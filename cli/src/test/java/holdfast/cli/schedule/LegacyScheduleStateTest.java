package holdfast.cli.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.base.text.Digests;
import holdfast.cli.console.UsageError;
import holdfast.output.store.Store;
import holdfast.output.store.StoreAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Migration moves all of a schedule's state out of the directory for fixes, and nothing else. */
final class LegacyScheduleStateTest {

    private static final String RUN = "20261122T045259Z-a1b2c3";

    @TempDir
    Path lib;

    private LegacyScheduleState state() {
        return new LegacyScheduleState(lib);
    }

    /** Creates the layout that systemd uses for a dynamic user. */
    private void linked() throws Exception {
        Path real = Files.createDirectories(lib.resolve("private/holdfast"));
        Files.createDirectories(real.resolve("reports"));
        Files.writeString(real.resolve("reports/fleet.html"), "a page");
        Files.createDirectories(real.resolve(RUN + "/files"));
        Files.writeString(real.resolve(RUN + "/rollback"), "rollback script");
        Files.createSymbolicLink(lib.resolve("holdfast"), Path.of("private/holdfast"));
        Store.open(StoreAddress.of(lib.resolve("holdfast/history.db").toString()), lib.resolve("holdfast"))
                .close();
    }

    @Test
    void historyMovesAndRollbackDataStays() throws Exception {
        linked();
        assertThat(state().isPresent()).isTrue();
        state().move();

        assertThat(lib.resolve("holdfast")).isDirectory().matches(path -> !Files.isSymbolicLink(path));
        assertThat(lib.resolve("holdfast/" + RUN + "/rollback")).hasContent("rollback script");
        assertThat(lib.resolve("holdfast-schedule")).isSymbolicLink();
        assertThat(lib.resolve("holdfast-schedule/history.db")).isNotEmptyFile();
        assertThat(lib.resolve("holdfast-schedule/" + RUN)).doesNotExist();
        assertThat(lib.resolve("holdfast/reports/fleet.html")).hasContent("a page");
        assertThat(state().isPresent()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void interruptedMoveIsCompletedByNextMove(int steps) throws Exception {
        linked();
        Path real = lib.resolve("private/holdfast").toRealPath();
        Files.writeString(lib.resolve("holdfast-schedule.moving"), real + "\n");
        if (steps > 0) {
            Files.move(real, real.resolveSibling("holdfast-schedule"));
        }
        if (steps > 1) {
            Files.delete(lib.resolve("holdfast"));
        }
        if (steps > 2) {
            Files.createSymbolicLink(lib.resolve("holdfast-schedule"), Path.of("private/holdfast-schedule"));
            Files.createDirectory(lib.resolve("holdfast"));
        }
        assertThat(state().isPresent()).isTrue();
        state().move();
        assertThat(lib.resolve("holdfast/" + RUN + "/rollback")).hasContent("rollback script");
        assertThat(lib.resolve("holdfast-schedule/history.db")).isNotEmptyFile();
        assertThat(lib.resolve("holdfast/reports/fleet.html")).hasContent("a page");
        assertThat(state().isPresent()).isFalse();
    }

    @Test
    void twoHistoriesAreNotMerged() throws Exception {
        linked();
        Files.createDirectories(lib.resolve("holdfast-schedule"));
        Files.writeString(lib.resolve("holdfast-schedule/history.db"), "another");

        assertThatThrownBy(() -> state().move())
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("found schedule histories in both");
        assertThat(lib.resolve("holdfast/history.db")).exists();
    }

    @Test
    void directoryWithOnlyFixesIsNotMigrated() throws IOException {
        Files.createDirectories(lib.resolve("holdfast/" + RUN));
        assertThat(state().isPresent()).isFalse();
    }

    @Test
    void serviceIsPointedToNewStateDirectory() throws IOException {
        String former = """
                # Written by holdfast: holdfast schedule remove takes it away, holdfast schedule print shows it.
                ExecStart=/opt/holdfast scan -i /etc/holdfast/fleet.yml --report html=/var/lib/holdfast/reports/fleet.html
                Environment=HOME=%S/holdfast
                StateDirectory=holdfast holdfast/reports
                Environment=XDG_STATE_HOME=%S
                """;
        Path units = Files.createDirectories(lib.resolve("units"));
        Files.writeString(units.resolve("holdfast-nightly.timer"), "");
        Path service = Files.writeString(units.resolve("holdfast-nightly.service"), sealed(former));
        Systemd systemd = new Systemd(false, units);

        assertThat(LegacyScheduleState.services(systemd, Set.of(service))).isEmpty();
        Map<Path, String> services = LegacyScheduleState.services(systemd, Set.of());
        assertThat(services.get(service))
                .contains(
                        "html=/var/lib/holdfast-schedule/reports/fleet.html\n",
                        "HOME=%S/holdfast-schedule\n",
                        "StateDirectory=holdfast-schedule holdfast-schedule/reports\n",
                        "-i /etc/holdfast/fleet.yml");
        Files.writeString(service, services.get(service));
        assertThat(LegacyScheduleState.services(systemd, Set.of())).isEmpty();

        Files.writeString(service, sealed(former).replace("Environment=HOME", "Environment=LANG=C\nEnvironment=HOME"));
        assertThatThrownBy(() -> LegacyScheduleState.services(systemd, Set.of()))
                .hasMessageContaining("was edited manually");
    }

    private static String sealed(String text) {
        return text + "# holdfast sha256 " + Digests.sha256(text) + "\n";
    }
}
