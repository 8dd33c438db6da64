package holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Fingerprint;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.audit.result.Series;
import holdfast.checks.Catalogue;
import holdfast.cli.arguments.Arguments;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.TypedCommand;
import holdfast.cli.scan.ConsoleView;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.model.policy.Waiver;
import holdfast.remote.node.Phase;
import holdfast.testkit.StoredFindings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares console output with golden files, whose names contain the exit code; {@code -Dgolden.write=true} regenerates
 * them.
 */
public final class GoldenTest {

    private static final Path GOLDEN = Path.of("src/test/resources/golden");
    private static final Instant START = Instant.parse("2026-11-22T00:00:00Z");

    /** Terminal capabilities and display options. */
    record Display(boolean unicode, boolean colour, boolean verbose, boolean all, int columns) {}

    private static final Display PLAIN = new Display(true, false, false, false, 80);

    public static void compare(String name, int code, String text) {
        Path file = GOLDEN.resolve("%s.exit%d.txt".formatted(name, code));
        try {
            if (Boolean.getBoolean("golden.write")) {
                Files.createDirectories(GOLDEN);
                Files.writeString(file, text);
            }
            assertThat(file).as("rewrite it with -Dgolden.write=true").content().isEqualTo(text);
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    // ------------------------------------------------------------------ real scans

    /** Masks what differs between runs: directories, digests, dates and durations. */
    private static String masked(String text, SimulatedCluster cluster) {
        return text.replace(cluster.directory().toString(), "/practice")
                .replaceAll("[0-9a-f]{64}", "<sha-256>")
                .replaceAll("20\\d\\d-\\d\\d-\\d\\d", "<date>")
                .replaceAll("\\d+\\.\\d s\\b", "<time>");
    }

    private static void scanned(String name, SimulatedCluster cluster, String... more) {
        List<String> words = new java.util.ArrayList<>(List.of(
                "scan",
                "-i",
                cluster.inventory().toString(),
                "-F",
                cluster.sshConfig().toString()));
        words.addAll(List.of(more));
        // Wide enough that line breaks do not depend on the directory name.
        Invocation scan = Program.of(cluster).runWithColumns(400, words.toArray(String[]::new));
        assertThat(scan.err()).isEmpty();
        compare(name, scan.code(), masked(scan.out(), cluster));
    }

    @Test
    @Tag("integration")
    void healthyCluster() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            scanned("healthy", cluster);
        }
    }

    @Test
    @Tag("integration")
    void clusterWithDemoFaults() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3).withDemoFaults()) {
            scanned("faults", cluster);
        }
    }

    // ------------------------------------------------------------------ synthetic runs

    static Finding finding(String check, Severity severity, Finding.Status status, String message) {
        boolean failed = status == Finding.Status.FAIL || status == Finding.Status.WAIVED;
        return StoredFindings.withoutBasis(
                check,
                "Title of " + check,
                severity,
                status,
                message,
                failed ? "the expected state" : "",
                failed ? "a different state" : "",
                List.of("evidence for " + check),
                failed ? List.of("systemctl restart example") : List.of(),
                failed && check.startsWith("sshd")
                        ? Optional.of(
                                new Finding.RenderedFile("/etc/ssh/sshd_config.d/00-x.conf", "Line one\nLine two\n"))
                        : Optional.empty(),
                Optional.empty(),
                status == Finding.Status.WAIVED
                        ? Optional.of(new Waiver(
                                check, List.of("*"), "migration pending", "ops", LocalDate.parse("2027-01-31")))
                        : Optional.empty(),
                false,
                Fingerprint.of(status, severity, List.of(message)));
    }

    static NodeResult node(String name, Finding... findings) {
        return new NodeResult(
                name,
                "192.0.2.1",
                Optional.empty(),
                NodeResult.State.OK,
                Optional.empty(),
                Optional.empty(),
                100,
                List.of(findings),
                List.of());
    }

    static Run run(List<String> checks, List<NodeResult> nodes, List<ClusterResult> clusters) {
        return new Run(
                "20261122T000000Z-000001",
                "scan",
                START,
                START.plusMillis(1234),
                new Run.Context("0.1.0", "ops", "desk", List.of("fleet.yml"), "0", "", Series.parse("fleet.yml")),
                checks,
                nodes,
                clusters);
    }

    static String shown(String name, Run run, Display display) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(out, true, StandardCharsets.UTF_8);
        Terminal terminal = new Terminal(
                stream,
                stream,
                display.colour(),
                display.colour(),
                display.colour(),
                display.unicode(),
                display.columns());
        new ConsoleView(
                        terminal,
                        Catalogue.registry(),
                        display.verbose(),
                        display.all(),
                        TypedCommand.of(Arguments.plain("scan", "-i", "fleet.yml")))
                .show(run);
        String text = out.toString(StandardCharsets.UTF_8);
        compare(name, run.exitCode(Severity.LOW), text);
        return text;
    }

    private static final List<String> CHECKS = List.of("firewall.enabled", "sshd.root-login", "time.synchronized");

    /** One node of each kind. */
    private static Run everything() {
        NodeResult down = new NodeResult(
                "pve4",
                "192.0.2.4",
                Optional.empty(),
                NodeResult.State.UNREACHABLE,
                Optional.of(new NodeResult.NodeError(Phase.CONNECT, "no route to host (192.0.2.4:22)")),
                Optional.empty(),
                5000,
                CHECKS.stream()
                        .map(check -> finding(check, Severity.HIGH, Finding.Status.UNKNOWN, "no route to host"))
                        .toList(),
                List.of());
        return run(
                CHECKS,
                List.of(
                        node(
                                "pve1",
                                finding("firewall.enabled", Severity.HIGH, Finding.Status.PASS, "enabled"),
                                finding("sshd.root-login", Severity.CRITICAL, Finding.Status.FAIL, "root can log in"),
                                finding("time.synchronized", Severity.MEDIUM, Finding.Status.PASS, "synchronized")),
                        node(
                                "pve2",
                                finding(
                                        "firewall.enabled",
                                        Severity.HIGH,
                                        Finding.Status.WAIVED,
                                        "the firewall is disabled"),
                                finding("sshd.root-login", Severity.CRITICAL, Finding.Status.FAIL, "root can log in"),
                                finding("time.synchronized", Severity.LOW, Finding.Status.FAIL, "no time source")),
                        node(
                                "a-node-with-a-long-name",
                                finding(
                                        "firewall.enabled",
                                        Severity.HIGH,
                                        Finding.Status.SKIP,
                                        "not a Proxmox VE node"),
                                finding(
                                        "sshd.root-login",
                                        Severity.CRITICAL,
                                        Finding.Status.UNKNOWN,
                                        "sshd could not be queried: " + "a long reason, ".repeat(12)),
                                finding("time.synchronized", Severity.MEDIUM, Finding.Status.PASS, "synchronized")),
                        down),
                List.of(
                        new ClusterResult(
                                "lab",
                                Optional.empty(),
                                List.of("pve1", "pve2"),
                                Optional.of(new ClusterResult.Count(true, 2, 3, 2, 0)),
                                List.of(),
                                List.of()),
                        new ClusterResult(
                                "edge",
                                Optional.empty(),
                                List.of("pve4"),
                                Optional.of(new ClusterResult.Count(false, 1, 3, 2, -1)),
                                List.of(),
                                List.of()),
                        new ClusterResult(
                                "remote", Optional.empty(), List.of(), Optional.empty(), List.of(), List.of())));
    }

    @Test
    void everyStatus() {
        shown("everything", everything(), PLAIN);
    }

    @Test
    void everyStatusWithEvidence() {
        shown("everything-verbose", everything(), new Display(true, false, true, false, 100));
    }

    @Test
    void asciiTerminal() {
        shown("everything-ascii", everything(), new Display(false, false, false, false, 100));
        assertThat(GOLDEN.resolve("everything-ascii.exit3.txt")).content().matches("\\A\\p{ASCII}*\\z");
    }

    @Test
    void colorTerminal() {
        shown("everything-colour", everything(), new Display(true, true, false, false, 100));
    }

    /** The table contains everything that scripts may search the output for. */
    @Test
    void everyStatusInTable() {
        shown("everything-all", everything(), new Display(true, false, false, true, 100));
    }

    @Test
    void narrowTerminal() {
        shown("everything-narrow", everything(), new Display(true, false, false, false, 60));
    }

    @Test
    void wideTerminalAlsoShowsTitles() {
        shown("everything-wide", everything(), new Display(true, false, false, true, 160));
    }

    /** With more nodes than columns, counts replace the matrix and a shared reason is shown once. */
    @Test
    void fleetIsSummarized() {
        shown(
                "fleet",
                run(
                        CHECKS,
                        IntStream.rangeClosed(1, 30)
                                .mapToObj(i -> node(
                                        "pve%02d".formatted(i),
                                        finding(
                                                "firewall.enabled",
                                                Severity.HIGH,
                                                i % 10 == 0 ? Finding.Status.FAIL : Finding.Status.PASS,
                                                "the firewall is disabled"),
                                        finding(
                                                "sshd.root-login",
                                                Severity.CRITICAL,
                                                i > 12 ? Finding.Status.FAIL : Finding.Status.PASS,
                                                "root can log in"),
                                        finding(
                                                "time.synchronized",
                                                Severity.MEDIUM,
                                                Finding.Status.PASS,
                                                "synchronized")))
                                .toList(),
                        List.of()),
                new Display(true, false, false, false, 400));
    }
}
