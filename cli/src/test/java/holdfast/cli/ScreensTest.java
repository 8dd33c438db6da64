package holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Finding.Status;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.cli.GoldenTest.Display;
import holdfast.remote.node.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The first screen of a scan: one node, a cluster and a fleet, on a narrow and on a wide terminal. */
final class ScreensTest {

    private static final List<String> CHECKS = List.of(
            "certificate.expiry", "firewall.enabled", "pveproxy.listening", "sshd.root-login", "time.synchronized");

    private static Finding expiry(int i) {
        return i % 7 == 3
                ? GoldenTest.finding(
                        "certificate.expiry",
                        Severity.HIGH,
                        Status.FAIL,
                        "pve-ssl.pem expires in %d days, on 2026-12-%02d: pveupdate should have renewed it"
                                .formatted(i % 13, 1 + i % 13))
                : GoldenTest.finding("certificate.expiry", Severity.HIGH, Status.PASS, "valid");
    }

    private static NodeResult node(int i) {
        if (i % 20 == 19) {
            return new NodeResult(
                    "pve%03d".formatted(i),
                    "192.0.2.1",
                    Optional.empty(),
                    NodeResult.State.UNREACHABLE,
                    Optional.of(new NodeResult.NodeError(
                            Phase.CONNECT,
                            "unknown host key for pve%03d: log in once with ssh root@pve%03d".formatted(i, i))),
                    Optional.empty(),
                    5000,
                    List.of(),
                    List.of());
        }
        return GoldenTest.node(
                "pve%03d".formatted(i),
                expiry(i),
                GoldenTest.finding(
                        "firewall.enabled",
                        Severity.HIGH,
                        i % 50 == 1 ? Status.FAIL : Status.PASS,
                        "the firewall is enabled, but pve-firewall is inactive, so no rules are active"),
                GoldenTest.finding(
                        "pveproxy.listening",
                        Severity.HIGH,
                        i % 90 == 2 ? Status.UNKNOWN : Status.PASS,
                        "curl timed out: the node was busy"),
                GoldenTest.finding(
                        "sshd.root-login",
                        Severity.CRITICAL,
                        i % 2 == 0 ? Status.FAIL : Status.PASS,
                        "root can log in with a password from any address: PermitRootLogin yes is set in /etc/ssh/sshd_config:2"),
                GoldenTest.finding("time.synchronized", Severity.MEDIUM, Status.PASS, "synchronized"));
    }

    private static Run run(int nodes) {
        List<ClusterResult> clusters = new ArrayList<>();
        for (int first = 0; first + 2 < nodes; first += 3) {
            boolean lost = first % 120 == 60;
            clusters.add(new ClusterResult(
                    "site%02d".formatted(first / 3),
                    Optional.empty(),
                    IntStream.range(first, first + 3)
                            .mapToObj("pve%03d"::formatted)
                            .toList(),
                    Optional.of(new ClusterResult.Count(!lost, lost ? 1 : 3, 3, 2, lost ? -1 : 1)),
                    List.of(),
                    List.of()));
        }
        return GoldenTest.run(
                CHECKS, IntStream.range(0, nodes).mapToObj(ScreensTest::node).toList(), clusters);
    }

    @ParameterizedTest
    @CsvSource({"1, 80", "1, 120", "3, 80", "3, 120", "300, 80", "300, 120"})
    void firstScreenFitsTerminal(int nodes, int columns) {
        String name = "screen-%d-%d".formatted(nodes, columns);
        String text = GoldenTest.shown(name, run(nodes), new Display(true, false, false, false, columns));
        assertThat(text.lines().filter(line -> line.length() > columns))
                .as("only commands to be pasted may be wider")
                .isEmpty();
        assertThat(text.lines().count()).isLessThan(60);
    }

    @ParameterizedTest
    @CsvSource("3, 80")
    void firstScreenWithColors(int nodes, int columns) {
        GoldenTest.shown(
                "screen-%d-%d-colour".formatted(nodes, columns),
                run(nodes),
                new Display(true, true, false, false, columns));
    }
}
