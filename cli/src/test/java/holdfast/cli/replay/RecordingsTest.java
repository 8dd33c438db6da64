package holdfast.cli.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.base.text.Shell;
import holdfast.cli.GoldenTest;
import holdfast.cli.Invocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The recordings match the current probes, and the checks find the faults that were injected into the nodes. */
final class RecordingsTest {

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {Replay.PVE8, Replay.PVE8_FAULTY, Replay.PVE9, Replay.PVE9_FAULTY})
    void recordingHasExactlyCurrentProbes(String name) {
        Replay replay = Replay.of(name, directory);
        RecordTool.COMMANDS.forEach(command -> replay.run(command.split(" ")));

        Recording recording = Recording.named(name);
        assertThat(recording.origin()).startsWith("Proxmox VE " + name.charAt(3));
        recording.probeOrigins().values().forEach(origin -> Recording.requireOrigin(name, origin));
        assertThat(recording.nodes().values())
                .flatExtracting(node -> node.probes().keySet())
                .as("probes that no command runs any longer: drop them with lab/record --carry-over")
                .isSubsetOf(replay.used());
    }

    @ParameterizedTest
    @ValueSource(strings = {Replay.PVE8, Replay.PVE8_FAULTY, Replay.PVE9, Replay.PVE9_FAULTY})
    void resultsAreAsExpected(String name) {
        Invocation scan = Replay.of(name, directory).run("scan", "--format", "json");
        StringBuilder results =
                new StringBuilder("%d pass\n".formatted(scan.with("pass").size()));
        for (String status : List.of("fail", "unknown", "skip")) {
            scan.with(status).forEach(finding -> results.append(status + " " + finding + "\n"));
        }
        GoldenTest.compare("recorded-" + name, scan.code(), results.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {Replay.PVE8, Replay.PVE9})
    void healthyClusterHasNoFailureAndCanLoseOneNode(String name) {
        Replay replay = Replay.of(name, directory);

        assertThat(replay.run("scan", "--format", "json").with("fail")).isEmpty();
        assertThat(replay.run("quorum").code()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {Replay.PVE8_FAULTY, Replay.PVE9_FAULTY})
    void everyInjectedFaultIsFound(String name) {
        Replay replay = Replay.of(name, directory);

        assertThat(replay.run("scan", "--format", "json").with("fail"))
                .contains(
                        "pve1 sshd.password-authentication",
                        "pve1 sshd.root-login",
                        "pve2 firewall.enabled",
                        "pve2 time.synchronized",
                        "cluster recorded access.expired-tokens",
                        "cluster recorded access.token-expiry",
                        "cluster recorded cluster.margin");
        assertThat(replay.run("quorum", "--without", "pve1").code()).isEqualTo(1);
    }

    @Test
    void slowLinkIsOnlyANoteInQuorum() throws IOException {
        Path policy = Files.writeString(directory.resolve("latency.yml"), "cluster: { max_latency_ms: 1 }\n");
        Invocation quorum = Replay.of(Replay.PVE9, directory)
                .edit(
                        "pve1",
                        "cluster.link-statistics",
                        text -> text.replaceAll("(latency_ave \\S+ =) [1-9]\\d*", "$1 2500"))
                .run("quorum", "--policy", policy.toString());

        assertThat(quorum.code()).isZero();
        assertThat(quorum.out()).contains("link 0 has an average latency above 1 ms");
    }

    @Test
    void changedProbeFailsWithRecordingInstructions() {
        Recording current = Recording.named(Replay.PVE9);
        NavigableMap<String, Recording.Node> nodes = new TreeMap<>();
        current.nodes().forEach((name, node) -> {
            NavigableMap<String, Recording.Output> probes = new TreeMap<>();
            node.probes().forEach((key, output) -> probes.put(key.replaceFirst("^(time.state) .*", "$1 0"), output));
            nodes.put(name, new Recording.Node(node.user(), node.key(), node.offered(), probes));
        });
        Replay outdated = new Replay("old", new Recording("", current.recordedAt(), nodes), directory);

        assertThatThrownBy(() -> outdated.run("scan"))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("old has no output for [time.state ", "lab/record");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Debian 13 container", "Container lab", "Proxmox VE 8.4.21"})
    void unmarkedOriginMustNameTheRelease(String origin) {
        assertThatThrownBy(() -> Recording.requireOrigin(Replay.PVE9, origin))
                .hasMessageContainingAll("Proxmox VE 9", origin, "lab/record --lab");
    }

    @Test
    void recordingDependsOnlyOnThePartsOfTheLibraryThatItsProbeRequires() {
        String body = "# requires: files ./neighbor\n# requires: units\nprint 1;\n";

        assertThat(CollectProtocol.library(Shell.quote(body)))
                .contains("sub slurp ", "sub section ", "sub show_units ", "sub output ")
                .doesNotContain("sub own_addresses ");
    }

    @Test
    void changedCommentNeedsNoNewRecording() {
        String key = CollectProtocol.key("probe", "'# Reads a file.\ncat /a\n'");

        assertThat(CollectProtocol.key("probe", "'# It'\\''s new.\n#\n    # More.\ncat /a\n'"))
                .isEqualTo(key);
        assertThat(CollectProtocol.key("probe", "'# Reads a file.\ncat /b\n'")).isNotEqualTo(key);
        assertThat(CollectProtocol.key("probe", "'#: section\ncat /a\n'")).isNotEqualTo(key);
    }
}
