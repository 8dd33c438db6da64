package holdfast.operation.maintenance;

import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.quorum.RunActivity;
import holdfast.remote.probe.Reading;
import holdfast.testkit.FakeSource;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MaintenanceActivityTest {

    private static final String PROBE = "holdfast.cluster-locks";
    private static final String LOCK = section("maintenance", "/etc/pve/priv/holdfast-maintenance");
    private static final String HELD = LOCK + section("maintenance-holder", "run-1\nann on desk");

    private static Reading<Optional<RunActivity>> read(String sections, Optional<String> own) {
        FakeSource source = new FakeSource().outputs(PROBE, sections + finished());
        return MaintenanceActivity.probe(own).read(source).orThrow();
    }

    private static Reading<Optional<String>> absentMember(String sections) {
        return read(sections, Optional.empty()).orThrow().orElseThrow().member();
    }

    private static String at(Step step) {
        return section("maintenance-progress", new LockProgress("pve2", Checkpoint.EMPTY.at(step)).text());
    }

    @ParameterizedTest
    @CsvSource({
        "GATE,",
        "DRAIN, pve2",
        "NOOUT, pve2",
        "UPGRADE, pve2",
        "RUN, pve2",
        "REBOOT, pve2",
        "REJOIN, pve2",
        "CLEAR, pve2",
        "MOVE_BACK, pve2",
        "SCAN,",
        "DONE,"
    })
    void memberIsAbsentBetweenTheGateAndTheLastScan(Step step, String member) {
        assertThat(absentMember(HELD + at(step)).orThrow()).isEqualTo(Optional.ofNullable(member));
    }

    @Test
    void progressOfTheFirstFormatCounts() {
        String progress = section("maintenance-progress", "{\"member\":\"pve2\",\"step\":\"reboot\"}");

        assertThat(absentMember(HELD + progress).orThrow()).contains("pve2");
    }

    @Test
    void lockThatIsBeingCreatedConcernsNoMember() {
        assertThat(absentMember(LOCK).orThrow()).isEmpty();
        assertThat(absentMember(HELD + section("maintenance-progress", "")).orThrow())
                .isEmpty();
    }

    @Test
    void heldLockWithoutProgressFileConcernsAnUnknownMember() {
        assertThat(absentMember(HELD).isKnown()).isFalse();
    }

    @Test
    void onlyTheCallersOwnMaintenanceIsLeftOut() {
        assertThat(read(HELD + at(Step.RUN), Optional.of("run-1")).orThrow()).isEmpty();
        assertThat(read(HELD + at(Step.RUN), Optional.of("run-2")).orThrow()).isPresent();
    }

    @Test
    void lockIsUnknownIfEtcPveIsUnmountedOrHung() {
        FakeSource hung = new FakeSource().unavailable(PROBE, "timed out");

        assertThat(read(section("unmounted", ""), Optional.empty()).isKnown()).isFalse();
        assertThat(MaintenanceActivity.probe(Optional.empty())
                        .read(hung)
                        .orThrow()
                        .isKnown())
                .isFalse();
    }
}
