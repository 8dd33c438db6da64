package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.Immutable;
import holdfast.cli.Invocation;
import holdfast.cli.OwnState;
import holdfast.lab.embedded.Fault;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.lab.embedded.SimulatedNode;
import holdfast.remote.session.Parallel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * Scans nodes with random faults: every node is reported in time, and nothing is left behind. {@code bench/storm} does
 * the same with 500 nodes and other seeds.
 */
@Tag("integration")
@Tag("exhaustive")
final class StormTest extends OwnState {

    private static final int NODES = Integer.getInteger("storm.nodes", 40);
    private static final long SEED = Long.getLong("storm.seed", 20);

    /** This machine also simulates the nodes, so more concurrent scripts would time out. */
    private static final int FORKS = 40;

    /**
     * The connection timeout in seconds; a login gets twice as long. One machine simulates all nodes, so a large fleet
     * may need more.
     */
    private static final int TIMEOUT = Integer.getInteger("storm.timeout", 10);

    private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(30);

    /** Injects a fault into a node. */
    @Immutable
    interface Injector {
        void on(SimulatedNode node);
    }

    private enum Kind {
        HEALTHY("ok", node -> {}),
        SLOW("ok", node -> node.fault(new Fault.Slow(Duration.ofSeconds(3)))),
        NOISY(
                "ok",
                node -> node.fault(new Fault.Noise(
                        "Welcome\u0000 hello \u001b[2J\n".repeat(50).getBytes(StandardCharsets.UTF_8),
                        "logout\n".getBytes(StandardCharsets.UTF_8)))),
        STRANGE_EXIT("ok", node -> node.fault(new Fault.ExitStatus(7))),
        FILES_HANG("ok", SimulatedNode::hangClusterFiles),
        REFUSED("unreachable connect", SimulatedNode::refuse),
        GONE("unreachable connect", SimulatedNode::vanish),
        NO_RESPONSE("unreachable connect", node -> node.fault(new Fault.Unresponsive())),
        HANGS_UP("unreachable connect", node -> node.fault(new Fault.HangUp())),
        OTHER_PROTOCOL("unreachable connect", node -> node.fault(new Fault.OtherProtocol())),
        OTHER_HOST_KEY("unreachable host-key", node -> node.fault(new Fault.OtherHostKey())),
        LOGIN_HANGS("unreachable authenticate", node -> node.fault(new Fault.HangInAuthentication())),
        LOGIN_REFUSED("unreachable authenticate", node -> node.fault(new Fault.RefuseLogins())),
        LOGIN_CUT_OFF("unreachable authenticate", node -> node.fault(new Fault.CutOff())),
        SUDO_NEEDS_PASSWORD("error become", node -> node.file("/state/sudo-asks", "")),
        CUT_OFF("error probe", node -> node.fault(new Fault.DropAfter(60))),
        ENDLESS("error probe", node -> node.fault(new Fault.Endless())),
        TRICKLE("error probe", node -> node.fault(new Fault.Trickle(Duration.ofMillis(500)))),
        COMMAND_HANGS("error probe", node -> node.fault(new Fault.HangInCommand()));

        private final String outcome;
        private final Injector injector;

        Kind(String outcome, Injector injector) {
            this.outcome = outcome;
            this.injector = injector;
        }
    }

    @Test
    void everyNodeIsReportedOnceAndNothingLeaks() throws IOException, InterruptedException {
        long sockets = Leftovers.now().sockets();
        int[] sizes = new int[NODES];
        Arrays.fill(sizes, 1);
        try (SimulatedCluster fleet = SimulatedCluster.fleet(sizes)) {
            Map<String, Kind> drawn = draw(fleet);
            Path inventory = inventory(fleet, drawn);
            Set<Integer> ports = fleet.nodes().stream().map(SimulatedNode::port).collect(Collectors.toSet());
            fleet.nodes()
                    .forEach(node -> Objects.requireNonNull(drawn.get(node.name()))
                            .injector
                            .on(node));
            long connections = Leftovers.connections(ports);

            Invocation run = Invocation.of(
                    "scan",
                    "-i",
                    inventory.toString(),
                    "-F",
                    fleet.sshConfig().toString(),
                    "--forks",
                    Integer.toString(FORKS),
                    "--timeout",
                    Integer.toString(TIMEOUT),
                    "--checks",
                    "certificate.expiry",
                    "--format",
                    "json");

            List<String> reported = new ArrayList<>();
            List<String> unexpected = new ArrayList<>();
            for (JsonNode node : run.json().get("nodes")) {
                String name = node.get("name").asString();
                JsonNode error = node.get("error");
                String outcome = (node.get("status").asString() + " "
                                + error.path("phase").asString(""))
                        .strip();
                reported.add(name);
                if (!outcome.equals(Objects.requireNonNull(drawn.get(name)).outcome)) {
                    unexpected.add("%s, %s: %s after %s ms: %s"
                            .formatted(name, drawn.get(name), outcome, node.get("durationMs"), error.path("message")));
                }
            }
            assertThat(reported).as("each node once").containsExactlyInAnyOrderElementsOf(drawn.keySet());
            assertThat(unexpected)
                    .as("results that do not match the injected faults, seed %d", SEED)
                    .isEmpty();

            eventually(() -> {
                assertThat(Leftovers.connections(ports)).as("connections").isLessThanOrEqualTo(connections);
                assertThat(Leftovers.now().processes())
                        .as("processes on the nodes")
                        .isZero();
                assertThat(collectionThreads()).as("threads").isEmpty();
                for (SimulatedNode node : fleet.nodes()) {
                    assertThat(node.matching("/run/holdfast.*"))
                            .as("files on %s", node.name())
                            .isEmpty();
                }
            });
        }
        // The JVM keeps one socket that it uses to close others.
        eventually(() -> assertThat(Leftovers.now().sockets()).as("sockets").isLessThanOrEqualTo(sockets + 1));
    }

    @Test
    void runningCollectionThreadIsDetected() throws InterruptedException {
        List<List<String>> seen = Parallel.onNodes(1, List.of(), List.of("pve1"), (node, ticket) -> {
            try {
                return collectionThreads();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        assertThat(seen.getFirst()).contains("node-0");
    }

    /** An assertion that is retried. */
    private interface Assertion {
        void run() throws IOException;
    }

    /** Retries the assertion, because resources take a moment to be released. */
    private static void eventually(Assertion assertion) throws IOException, InterruptedException {
        Instant end = Instant.now().plus(CLEANUP_TIMEOUT);
        while (true) {
            try {
                assertion.run();
                return;
            } catch (AssertionError e) {
                if (Instant.now().isAfter(end)) {
                    throw e;
                }
                TimeUnit.MILLISECONDS.sleep(200);
            }
        }
    }

    /** The threads that collection uses, on the controller or on a simulated node. */
    private static List<String> collectionThreads() throws IOException {
        return Leftovers.now().threads().stream()
                .filter(name -> name.startsWith("node-")
                        || name.startsWith("evaluate-")
                        || name.startsWith("ssh-")
                        || name.startsWith("practice-"))
                // This thread listens as long as its node exists.
                .filter(name -> !name.equals("practice-api"))
                .toList();
    }

    private static Map<String, Kind> draw(SimulatedCluster fleet) {
        Random random = new Random(SEED);
        Map<String, Kind> drawn = new HashMap<>();
        for (SimulatedNode node : fleet.nodes()) {
            drawn.put(node.name(), Kind.values()[random.nextInt(Kind.values().length)]);
        }
        return drawn;
    }

    private Path inventory(SimulatedCluster fleet, Map<String, Kind> drawn) throws IOException {
        StringBuilder hosts = new StringBuilder();
        for (SimulatedNode node : fleet.nodes()) {
            // A login as root would also hang.
            boolean sudo =
                    drawn.get(node.name()) == Kind.SUDO_NEEDS_PASSWORD || drawn.get(node.name()) == Kind.FILES_HANG;
            hosts.append("%s ansible_host=127.0.0.1 ansible_port=%d%s\n"
                    .formatted(node.name(), node.port(), sudo ? " ansible_user=ops ansible_become=true" : ""));
        }
        return Files.writeString(directory.resolve("hosts"), hosts);
    }
}
