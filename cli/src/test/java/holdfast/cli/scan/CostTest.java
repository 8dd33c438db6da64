package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures the cost of a scan in counts, which unlike time do not depend on the machine. Each limit in
 * {@code cost.properties} is 10% above the count when it was set; a commit that raises one must give the reason.
 */
@Tag("integration")
@Tag("exhaustive")
final class CostTest {

    /** The largest cluster whose members query their backup server without taking turns. */
    private static final int NODES = 5;

    @Test
    void scanStaysWithinCostLimits(@TempDir Path directory) throws Exception {
        Map<String, Long> counted = new TreeMap<>();
        Allocations perNode;
        try (SimulatedCluster cluster = SimulatedCluster.start(NODES).withTcpDelays()) {
            overTheWire(cluster, directory, counted);
            // Measured without JFR, which loads additional classes.
            counted.put("classes", scanAlone(cluster, List.of()));
            perNode = allocated(cluster, directory.resolve("all.jfr"))
                    .perNode(allocated(cluster, directory.resolve("one.jfr"), "-l", "pve1"), NODES - 1);
            counted.put("allocated-bytes-per-node", perNode.total());
        }
        Map<String, Long> over = new TreeMap<>(counted);
        over.entrySet().removeIf(entry -> entry.getValue() <= limits().getOrDefault(entry.getKey(), 0L));
        assertThat(over)
                .as(
                        "more than cost.properties allows; counted: %s; most memory for a node: %s",
                        counted, perNode.largest())
                .isEmpty();
        assertThat(limits().keySet()).isEqualTo(counted.keySet());
        // A busy relay reads several messages at once, and counts fewer round trips.
        counted.computeIfPresent("round-trips", (what, count) -> 2 * count);
        assertThat(counted)
                .as("a limit far above the count is ineffective, and a failed scan costs little")
                .allSatisfy(
                        (what, count) -> assertThat(2 * count).isGreaterThanOrEqualTo(limits().getOrDefault(what, 0L)));
    }

    private static void overTheWire(SimulatedCluster cluster, Path directory, Map<String, Long> counted)
            throws IOException {
        SimulatedNode node = cluster.node(1);
        try (CountingRelay relay = new CountingRelay(node.port())) {
            Path config = Files.writeString(
                    directory.resolve("ssh_config"),
                    Files.readString(cluster.sshConfig()).replace("Port " + node.port(), "Port " + relay.port()));
            Path known = cluster.directory().resolve("known_hosts");
            Files.writeString(
                    known,
                    Files.readString(known)
                            + node.knownHostsLine().replace(":" + node.port(), ":" + relay.port())
                            + "\n");
            Path inventory = Files.writeString(directory.resolve("hosts"), node.name() + "\n");
            String[] scan = {"scan", "-i", inventory.toString(), "-F", config.toString(), "--format", "json"};
            assertThat(Invocation.of(scan)
                            .json()
                            .get("nodes")
                            .get(0)
                            .get("status")
                            .asString())
                    .isEqualTo("ok");
            counted.put("connections", (long) relay.connections.get());
            counted.put("round-trips", (long) relay.roundTrips.get());
            counted.put("bytes-sent", relay.sent.get());
            counted.put("bytes-received", relay.received.get());
        }
    }

    private static Allocations allocated(SimulatedCluster cluster, Path recording, String... more) throws Exception {
        scanAlone(cluster, Allocations.recordedTo(recording), more);
        return Allocations.read(recording);
    }

    /** Scans in a separate JVM with these options and returns the number of loaded classes. */
    private static long scanAlone(SimulatedCluster cluster, List<String> options, String... more) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"))));
        command.addAll(options);
        command.add(Counted.class.getName());
        // Sequential, so that each node always reuses what was cached for the previous one.
        command.addAll(SimulatedScan.words(cluster, "--store", "none", "-f", "1"));
        command.addAll(List.of(more));
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String[] words = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .strip()
                .split(" ");
        assertThat(process.waitFor()).isZero();
        assertThat(words).as("exit code, classes").hasSize(2);
        assertThat(words[0]).as("a result may be unknown on a busy machine").isIn("0", "3");
        return Long.parseLong(words[1]);
    }

    private static Map<String, Long> limits() {
        Properties limits = new Properties();
        try (InputStream in = Objects.requireNonNull(CostTest.class.getResourceAsStream("cost.properties"))) {
            limits.load(in);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        Map<String, Long> all = new TreeMap<>();
        limits.stringPropertyNames().forEach(name -> all.put(name, Long.valueOf(limits.getProperty(name))));
        return all;
    }
}
