package holdfast.cli.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** {@code holdfast quorum} against real corosync: its output, and whether its predictions are correct. */
@Tag("containers")
class RealQuorumTest {

    @TempDir
    private Path directory;

    @SuppressWarnings("NullAway.Init") // each test starts its own
    private RealCluster cluster;

    private Invocation quorum(String... more) {
        try {
            Path inventory = Files.writeString(directory.resolve("ops.yml"), cluster.inventory("ops"));
            Path config = Files.writeString(
                    directory.resolve("ssh_config"),
                    "Host *\n  UserKnownHostsFile %s\n  IdentityAgent none\n".formatted(cluster.knownHosts()));
            Path policy = Files.writeString(directory.resolve("policy.yml"), "time: { max_skew_ms: 20000 }\n");
            List<String> words = new ArrayList<>(List.of(
                    "quorum",
                    "-i",
                    inventory.toString(),
                    "-F",
                    config.toString(),
                    "--policy",
                    policy.toString(),
                    "--timeout",
                    "8"));
            words.addAll(List.of(more));
            return Invocation.of(words.toArray(String[]::new));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Asserts the exit code, and returns the output as a single line. */
    private String output(int code, String... more) {
        Invocation result = quorum(more);
        assertThat(result.code()).as(result.out() + result.err()).isEqualTo(code);
        return result.out().strip().replaceAll("\\s+", " ");
    }

    /** The cluster in the JSON report of a command that exits with this code. */
    private JsonNode decided(int code, String... more) {
        Invocation result = quorum(
                Stream.concat(Stream.of(more), Stream.of("--format", "json")).toArray(String[]::new));
        assertThat(result.code()).as(result.out() + result.err()).isEqualTo(code);
        return result.json().at("/clusters/0");
    }

    private void settle(int code, String... more) {
        long end = System.nanoTime() + Duration.ofSeconds(60).toNanos();
        while (quorum(more).code() != code && System.nanoTime() < end) {
            pause();
        }
        output(code, more);
    }

    private static void pause() {
        try {
            Thread.sleep(500);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Pauses the members and asserts that the prediction for their loss was correct. */
    private void assertPrediction(boolean survives, String... lost) {
        assertThat(quorum("--without", String.join(",", lost)).code()).isEqualTo(survives ? 0 : 1);
        List<RealNode> gone = Arrays.stream(lost).map(cluster::node).toList();
        gone.forEach(RealNode::pause);
        try {
            for (RealNode node : cluster.nodes()) {
                if (!gone.contains(node)) {
                    node.await(
                            "alone with the survivors",
                            "corosync-quorumtool -s | grep -q '^Nodes: *%d$'"
                                    .formatted(cluster.nodes().size() - gone.size()));
                    if (survives) {
                        node.awaitQuorate();
                    } else {
                        node.awaitNotQuorate();
                    }
                }
            }
        } finally {
            gone.forEach(RealNode::resume);
        }
        settle(0, "--all-present", "--without", cluster.nodes().getLast().name());
    }

    @Test
    @Tag("exhaustive")
    void fiveMemberClusterIsAssessedInEveryState() {
        try (RealCluster five = RealCluster.start(5, Release.BOOKWORM)) {
            cluster = five;
            JsonNode healthy = decided(0, "--plan");
            assertThat(healthy.at("/votes/margin").asInt()).isEqualTo(2);
            assertThat(healthy.at("/plan/possible").asBoolean()).isTrue();
            assertThat(healthy.get("notes")).isEmpty();
            assertPrediction(true, "pve4", "pve5");

            // A real partition, seen from both sides. Then quorum is forced on the smaller side.
            cluster.partition(cluster.node("pve4"), cluster.node("pve5"));
            cluster.node("pve4").awaitNotQuorate();
            cluster.node("pve1").await("three left", "corosync-quorumtool -s | grep -q '^Nodes: *3$'");
            assertThat(decided(1).at("/members").findValuesAsString("answer"))
                    .containsExactly("quorate", "quorate", "quorate", "not-quorate", "not-quorate");
            // corosync rejects a value below the number of votes present.
            cluster.lowerExpected(cluster.node("pve4"), 2);
            cluster.node("pve4").awaitQuorate();
            assertThat(output(1)).contains("pvecm expected");
            // One side alone cannot see the partition, but its lowered expected votes reveal it.
            assertThat(output(1, "-l", "pve4,pve5")).contains("pvecm expected");
            cluster.heal();
            settle(0, "--all-present");

            // A degraded cluster can still be a GO.
            cluster.node("pve5").stopCorosync();
            cluster.node("pve1").await("four left", "corosync-quorumtool -s | grep -q '^Nodes: *4$'");
            assertThat(decided(0).at("/votes/margin").asInt()).isEqualTo(1);
            assertThat(decided(1, "--all-present").at("/reasons").toString()).contains("pve5");
            assertThat(decided(0, "--without", "pve4").at("/forecast/votes").asInt())
                    .isEqualTo(3);
            assertThat(decided(1, "--without", "pve4,pve3")
                            .at("/forecast/votes")
                            .asInt())
                    .isEqualTo(2);
            cluster.node("pve5").startCorosync();
            settle(0, "--all-present");

            // One member's sshd hangs, and SSH packets to another are dropped.
            cluster.node("pve5").hangSsh();
            cluster.node("pve4").dropSsh();
            assertThat(decided(3).at("/reasons").toString()).contains("pve4", "pve5");
            assertThat(decided(0, "--without", "pve4,pve5")
                            .at("/forecast/votes")
                            .asInt())
                    .isEqualTo(3);
            cluster.node("pve3").dropSsh();
            output(3);
        }
    }

    @Test
    @Tag("exhaustive")
    void hungEtcPveDoesNotBlockAssessment() {
        try (RealCluster three = RealCluster.of(3, Release.TRIXIE).links(2).start()) {
            cluster = three;
            settle(0);
            cluster.node("pve2").hangClusterFiles();
            assertThat(decided(1).at("/reasons").toString()).contains("pve2", "/etc/pve");
            assertThat(decided(0, "--without", "pve2").at("/forecast/votes").asInt())
                    .isEqualTo(2);
            // Root's keys are stored there too, so its login hangs while corosync still counts the member.
            assertThat(output(3, "-e", "ansible_user=root", "--without", "pve1"))
                    .contains("pve2", "/etc/pve");
            cluster.node("pve2").resumeClusterFiles();
            settle(0);

            cluster.cutLink(1, cluster.node("pve3"));
            cluster.node("pve3").await("one link down", "corosync-cfgtool -s | grep -q disconnected");
            assertThat(decided(0).at("/notes").toString()).contains("link 1", "pve3");
            cluster.heal();

            cluster.runOldConfiguration(cluster.node("pve3"));
            assertThat(Set.copyOf(decided(1).get("members").findValuesAsString("configVersion")))
                    .hasSize(2);
            assertThat(output(0, "--without", "pve3")).contains("GO");
        }
    }

    @Test
    @Tag("exhaustive")
    void twoMembersNeedTwoNodeModeOrQDevice() {
        try (RealCluster two = RealCluster.start(2, Release.BOOKWORM)) {
            cluster = two;
            assertThat(decided(1, "--plan").at("/plan/possible").asBoolean()).isFalse();
            assertThat(decided(1, "--without", "pve2").at("/forecast/votes").asInt())
                    .isEqualTo(1);
        }
        try (RealCluster two =
                RealCluster.of(2, Release.BOOKWORM).quorum("two_node: 1").start()) {
            cluster = two;
            assertThat(output(0, "--plan")).contains("two_node");
            assertPrediction(true, "pve2");
        }
        try (RealCluster two =
                RealCluster.of(2, Release.BOOKWORM).device("ffsplit").start()) {
            cluster = two;
            two.nodes().forEach(RealNode::awaitDevice);
            assertThat(decided(0, "--plan").at("/qdevice/countedBy")).hasSize(2);
            assertPrediction(true, "pve2");
            two.nodes().forEach(RealNode::awaitDevice);
            cluster.cutOffFromDevice(cluster.node("pve2"));
            cluster.node("pve2").awaitDeviceGone();
            assertThat(decided(1, "--without", "pve1")
                            .at("/qdevice/notCountedBy")
                            .toString())
                    .contains("pve2");
            assertThat(decided(0, "--without", "pve2").at("/forecast/votes").asInt())
                    .isEqualTo(2);
            cluster.stopDeviceHost();
            two.nodes().forEach(RealNode::awaitDeviceGone);
            assertThat(decided(1).at("/qdevice/countedBy")).isEmpty();
        }
    }

    @Test
    @Tag("exhaustive")
    void lmsAndTieBreakerPredictionsAreCorrect() {
        try (RealCluster three =
                RealCluster.of(3, Release.BOOKWORM).device("lms").start()) {
            cluster = three;
            three.nodes().forEach(RealNode::awaitDevice);
            assertPrediction(true, "pve2", "pve3");
        }
        try (RealCluster four = RealCluster.of(4, Release.BOOKWORM)
                .quorum("auto_tie_breaker: 1", "wait_for_all: 1")
                .start()) {
            cluster = four;
            assertPrediction(true, "pve3", "pve4");
            assertPrediction(false, "pve1", "pve2");
        }
    }
}
