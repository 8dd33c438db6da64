package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.replay.Replay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Results that are neither a full pass nor a failure, as a scan shows them. */
final class UnknownResultTest {

    @TempDir
    Path directory;

    private Replay withUnrecognizedLines() {
        return Replay.of(Replay.PVE9, directory)
                .edit("pve2", "time.state", output -> output.replace("#: units\n", "#: units\nfirst\nsecond\n"));
    }

    private Invocation waived(Replay cluster, String expires) throws IOException {
        Path policy = Files.writeString(
                directory.resolve("policy.yml"),
                "waivers: [{ check: time.synchronized, nodes: [pve2], reason: known, owner: ops, expires: %s }]"
                        .formatted(expires));
        return cluster.run("scan", "--checks", "time.synchronized", "--policy", policy.toString(), "--format", "json");
    }

    @Test
    void unrecognizedLinesAreShownAsEvidence() {
        for (String format : new String[] {"console", "json", "html"}) {
            Invocation scan = withUnrecognizedLines().run("scan", "--checks", "time.synchronized", "--format", format);
            assertThat(scan.code()).as(scan.err()).isEqualTo(3);
            assertThat(scan.out()).contains("unrecognized input: time.state, units: first", "units: second");
        }
    }

    @Test
    void waiverCoversUnknownResultUntilItExpires() throws IOException {
        Invocation scan = waived(withUnrecognizedLines(), "2099-01-01");
        assertThat(scan.code()).as(scan.err()).isZero();
        assertThat(scan.with("waived")).containsExactly("pve2 time.synchronized");
        assertThat(scan.message("pve2", "time.synchronized")).startsWith("unknown: unrecognized input");
        assertThat(withUnrecognizedLines()
                        .run(
                                "scan",
                                "--checks",
                                "time.synchronized",
                                "--policy",
                                directory.resolve("policy.yml").toString())
                        .out())
                .contains("time.synchronized: unknown, waived until 2099-01-01 by ops");

        assertThat(waived(withUnrecognizedLines(), "2020-01-01").code()).isEqualTo(3);
    }

    @Test
    void waivedUnknownIsNotConfirmedFailureInOscal() throws IOException {
        Path report = Files.writeString(
                directory.resolve("report.json"),
                waived(withUnrecognizedLines(), "2099-01-01").out());
        assertThat(Invocation.of("report", "show", report.toString(), "--format", "oscal")
                        .out())
                .containsPattern("\"reason\" ?: \"other\"");
    }

    @Test
    void waiverDoesNotHideUnreachableNode() throws IOException {
        Invocation scan = waived(Replay.of(Replay.PVE9, directory).down("pve2"), "2099-01-01");
        assertThat(scan.code()).isEqualTo(3);
        assertThat(scan.with("unknown")).containsExactly("pve2 time.synchronized");
    }

    @Test
    void collectingDataIsShownAndDoesNotChangeExitCode() {
        Invocation scan = Replay.of(Replay.PVE9, directory)
                .section("access.files", "users", "user:root@pam:1:0::::::\nuser:alice@pve:1:0::::::")
                .run("scan", "--checks", "access.unused-users");
        assertThat(scan.code()).isZero();
        assertThat(scan.out()).containsPattern("access.unused-users: collecting data, day \\d of 90");
    }

    @Test
    void passOnSomeMembersShowsCoverage() {
        Replay cluster = Replay.of(Replay.PVE9, directory);
        String[] scan = {"scan", "--checks", "cluster.encryption", "--format", "json"};
        assertThat(cluster.run(scan).out()).doesNotContain("checked on");
        assertThat(cluster.only("pve1").run(scan).out()).contains("(checked on 1 of 3 members)");
        assertThat(cluster.run("scan", "--checks", "cluster.encryption").out())
                .contains("cluster checks ran on 1 of 3 members");
    }

    @Test
    void nodeInInterruptedUpgradeIsStillProxmoxVe() {
        Invocation scan = Replay.of(Replay.PVE9, directory)
                .edit(
                        "pve1",
                        "node.facts",
                        output -> output.replaceAll("(pve-manager \\S+) installed", "$1 half-configured"))
                .run("scan", "--checks", "firewall.enabled", "--format", "json");
        assertThat(scan.with("pass")).contains("pve1 firewall.enabled");
    }
}
