package holdfast.cli.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Single probes are recorded, carried over or taken from the container lab, and the file says so. */
final class PartialRecordingTest {

    private static final String PROBE = "time.state";

    private final Recording healthy = copy(Replay.PVE9, Duration.ZERO);

    @TempDir
    Path directory;

    @Test
    void singleProbeHasItsOwnOriginAndKeepsTheClock() {
        Recording source = copy(Replay.PVE9_FAULTY, Duration.ZERO);

        Recording merged = merge(outdated().carriedOver(PROBE + " 1"), source, PROBE);

        assertThat(merged.probeOrigins()).isEqualTo(Map.of(PROBE, "pve9-faulty, at " + source.recordedAt()));
        assertThat(merged.recordedAt()).isEqualTo(healthy.recordedAt());
        assertThat(merged.nodes().values()).allMatch(node -> node.outputs(PROBE).size() == 1);
        assertThat(new Replay(Replay.PVE9, merged, directory)
                        .run("scan", "--format", "json")
                        .with("fail"))
                .containsExactly("pve1 time.synchronized", "pve2 time.synchronized", "pve3 time.synchronized");
    }

    @Test
    void loginKeyFollowsTheOutputThatListsIt() {
        String key = healthy.nodes().firstEntry().getValue().key();
        String other = "SHA256:" + "A".repeat(43);
        Recording source = healthy.edited(Map.of(), text -> text.replace(key, other));

        assertThat(merge(healthy, source, "sshd.effective").nodes().values())
                .allMatch(node -> node.key().equals(other));
        assertThat(healthy.withProbe(PROBE, source).nodes()).isEqualTo(healthy.nodes());
    }

    @Test
    void outputWithOtherAddressesIsRefused() {
        Recording source = healthy.edited(Map.of(), text -> text.replace("10.200.0.", "10.200.7."));

        assertThatThrownBy(() -> merge(healthy, source, "network.addresses"))
                .hasMessageContaining("addresses that pve9-healthy lacks");
    }

    @Test
    void outputThatNeedsAnotherClockIsRefused() {
        Recording old = copy(Replay.PVE9, Duration.ofDays(3000));

        assertThatThrownBy(() -> merge(old, healthy, "proxmox.certificates"))
                .hasMessageContaining("changes the results");
    }

    @Test
    void outputOfAProbeThatTimedOutIsRefused() {
        Recording source = healthy.edited(Map.of(), text -> text);
        source.nodes()
                .firstEntry()
                .getValue()
                .outputs(PROBE)
                .replaceAll((key, output) -> Recording.Output.of(137, "", ""));

        assertThatThrownBy(() -> merge(healthy, source, PROBE)).hasMessageContainingAll("timed out", PROBE);
    }

    @Test
    void probeWithoutOutputIsRefused() {
        assertThatThrownBy(() -> merge(healthy, healthy, "time"))
                .hasMessageStartingWith("no node has output for the probe time.");
        assertThatThrownBy(() -> healthy.carriedOver("new 0")).hasMessageEndingWith("lab/record --lab new");
    }

    @Test
    void carriedOverOutputIsMarkedInTheFile() {
        Path file = directory.resolve("recording.json");

        Recording carried = RecordTool.carryOver(Replay.PVE9, outdated(), directory);
        carried.write(file);

        assertThat(carried.nodes()).isEqualTo(healthy.nodes());
        assertThat(carried.probeOrigins()).containsOnlyKeys(PROBE);
        assertThat(file)
                .content()
                .contains("\n  \"time.state\" : \"carried over from an earlier script on pve9-healthy\"");
    }

    @Test
    void outputOfARemovedProbeIsDroppedWithItsMark() {
        Recording old = healthy.edited(Map.of(), text -> text);
        old.nodes().values().forEach(node -> node.probes().put("host.gone 0", Recording.Output.of(0, "x", "")));

        assertThat(RecordTool.carryOver(Replay.PVE9, old.carriedOver("host.gone 1"), directory))
                .isEqualTo(healthy);
    }

    @Test
    void newProbeFromTheLabIsMarkedAndHasTheMembersAddresses() {
        Recording old = healthy.edited(Map.of(), text -> text);
        old.nodes().values().forEach(node -> node.outputs("network.addresses").clear());
        Path file = directory.resolve("recording.json");

        Recording supplied = RecordTool.supply(old, lab(), List.of("network.addresses"));
        supplied.write(file);

        assertThat(supplied.nodes()).isEqualTo(healthy.nodes());
        assertThat(file).content().contains("\n  \"network.addresses\" : \"container lab, at ");
    }

    @Test
    void labReplacesOnlyOutdatedOrMarkedOutput() {
        List<String> probes = List.of(PROBE, "accounts");
        Recording carried = RecordTool.carryOver(Replay.PVE9, outdated(), directory);

        assertThat(RecordTool.supply(healthy, lab(), probes)).isEqualTo(healthy);
        for (Recording old : List.of(outdated(), carried)) {
            assertThat(RecordTool.supply(old, lab(), probes).probeOrigins())
                    .isEqualTo(Map.of(PROBE, "container lab, at " + healthy.recordedAt()));
        }
    }

    private Recording lab() {
        return new Recording(Recording.LAB, healthy.recordedAt(), healthy.nodes())
                .edited(Map.of(), text -> text.replace("10.200.0.1", "10.200.7.5"));
    }

    private Recording merge(Recording old, Recording source, String probe) {
        return RecordTool.merge(Replay.PVE9, old, source, List.of(probe), directory);
    }

    private Recording outdated() {
        return new Recording(
                healthy.origin(),
                healthy.recordedAt(),
                healthy.carriedOver(PROBE + " 0").nodes());
    }

    private static Recording copy(String name, Duration shift) {
        Recording recording = Recording.named(name);
        return new Recording(name, recording.recordedAt().plus(shift), recording.nodes());
    }
}
