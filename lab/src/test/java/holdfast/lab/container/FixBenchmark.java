package holdfast.lab.container;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Starts the nodes for {@code bench/fix}. Its name keeps it out of {@code ./verify}. */
@Tag("containers")
final class FixBenchmark {

    @TempDir
    private Path work = Path.of("");

    static IntStream clusterSizes() {
        return Stream.of(System.getProperty("bench.members", "3").split(",")).mapToInt(Integer::parseInt);
    }

    @ParameterizedTest
    @MethodSource("clusterSizes")
    void containersBesidePlaybook(int members) throws IOException, InterruptedException {
        System.out.printf("%d members%n", members);
        try (RealCluster cluster = RealCluster.start(members, Release.BOOKWORM)) {
            cluster.onEveryNode(node -> node.install("python3"));
            Path inventory = Files.writeString(work.resolve("hosts.yml"), cluster.inventory("ops"));
            Path config = Files.writeString(
                    work.resolve("ssh_config"),
                    "UserKnownHostsFile %s\nIdentityAgent none\n".formatted(cluster.knownHosts()));
            System.out.print(run(
                    0,
                    "../bench/fix",
                    "-r",
                    System.getProperty("bench.rounds", "3"),
                    "-b",
                    System.getProperty("bench.other", ""),
                    "-i",
                    inventory.toString(),
                    "-F",
                    config.toString()));
        }
    }

    @Test
    void simulatedFix() throws IOException, InterruptedException {
        simulate(30, "--yes", 0);
    }

    @Test
    void simulatedDryRun() throws IOException, InterruptedException {
        simulate(300, "--check", 6);
    }

    private void simulate(int nodes, String option, int exit) throws IOException, InterruptedException {
        try (SimulatedCluster fleet = SimulatedCluster.fleet(
                IntStream.generate(() -> 3).limit(nodes / 3).toArray())) {
            for (SimulatedNode node : fleet.nodes()) {
                node.file("/etc/ssh/sshd_config", "Include sshd_config.d/*.conf\nPermitRootLogin yes\nUsePAM yes\n")
                        .without("/etc/ssh/sshd_config.d/00-root.conf");
            }
            long start = System.nanoTime();
            // The nodes share this machine's cores, so their probes would time out with more forks.
            run(
                    exit,
                    "../holdfast",
                    "fix",
                    option,
                    "--detailed-exitcode",
                    "--forks=10",
                    "--user=ops",
                    "--become",
                    "--checks=sshd.root-login,sshd.password-authentication",
                    "-i",
                    fleet.inventory().toString(),
                    "-F",
                    fleet.sshConfig().toString());
            System.out.printf(
                    "fix %s on %d simulated nodes: %.1f s, %.1f logins per node, load %.1f%n",
                    option,
                    nodes,
                    (System.nanoTime() - start) / 1e9,
                    fleet.nodes().stream()
                            .mapToInt(SimulatedNode::logins)
                            .average()
                            .orElseThrow(),
                    ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
        }
    }

    private static String run(int exit, String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(exit);
        return output;
    }
}
