package holdfast.cli.history;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.result.Series;
import holdfast.cli.replay.Replay;
import holdfast.output.store.Store;
import holdfast.output.store.StoreAddress;
import holdfast.output.store.StoreException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ProjectRunsTest {

    private static final ProjectRuns ACME =
            new ProjectRuns(Series.parse("acme"), List.of("/acme/fleet.yml"), Optional.empty());

    @ParameterizedTest
    @ValueSource(strings = {"acme", "acme -l pve1", "acme --checks sshd.*", "acme -l a --framework cis -t sshd"})
    void everySelectionBelongsToTheProject(String series) {
        assertThat(ACME.includes(Series.parse(series), List.of("fleet.yml"))).isTrue();
    }

    @Test
    void anotherSeriesBelongsToItOnlyWithTheSameFiles() {
        assertThat(ACME.includes(Series.parse("weekly"), List.of("/acme/fleet.yml")))
                .isTrue();
        assertThat(ACME.includes(Series.parse("acme-2"), List.of("/other/fleet.yml")))
                .isFalse();
        assertThat(new ProjectRuns(Series.parse("acme"), List.of("fleet.yml"), Optional.empty())
                        .includes(Series.parse("other"), List.of("fleet.yml")))
                .isFalse();
        assertThat(new ProjectRuns(Series.parse("acme"), List.of(), Optional.empty())
                        .includes(Series.parse("other"), List.of("/shared/hosts")))
                .isFalse();
    }

    @Test
    void lastScanAndHistoryKeepProjectsApart(@TempDir Path directory) throws StoreException {
        Replay replay = Replay.of(Replay.PVE8, directory);
        String store = directory.resolve("shared.db").toString();
        replay.run("scan", "-t", "time", "--series", "acme", "--store", store);
        replay.run("scan", "-t", "sshd", "-l", "pve1", "--series", "acme", "--store", store);
        assertThat(replay.program().run("history", "--store", store).out()).doesNotContain("  acme  ");
        replay.run("scan", "-t", "time", "--series", "other", "--store", store);

        assertThat(replay.program().run("history", "--store", store).out()).contains("  acme  ", "  other  ");
        try (Store history = Store.open(StoreAddress.of(store), directory)) {
            assertThat(ACME.lastScan(history).orElseThrow().context().limit()).isEqualTo("pve1");
            assertThat(new ProjectRuns(Series.parse("new"), List.of(), Optional.empty()).lastScan(history))
                    .isEmpty();
        }
    }
}
