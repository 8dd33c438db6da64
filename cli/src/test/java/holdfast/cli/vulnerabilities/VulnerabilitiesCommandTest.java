package holdfast.cli.vulnerabilities;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.OwnState;
import holdfast.cli.token.TokenNodes;
import holdfast.lab.embedded.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class VulnerabilitiesCommandTest extends OwnState {

    private Invocation run(SimulatedCluster cluster, String words) {
        return program()
                .run(Stream.concat(
                                Stream.of(("vulnerabilities " + words).split(" ")), TokenNodes.with(cluster).stream())
                        .toList());
    }

    @Test
    void shortHelpHasTheOptionsOfTheFirstUse() {
        assertThat(Invocation.of("vulnerabilities", "--help").out())
                .containsPattern("(?m)^ +--data")
                .containsPattern("(?m)^ +--download ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"iso27001", "nis2"})
    void frameworkMapsTheCheck(String name) {
        assertThat(Invocation.of("checks", "--framework", name, "--format", "json")
                        .out())
                .contains("updates.vulnerabilities");
    }

    @Test
    @Tag("integration")
    void simulatedNodeIsMatchedOnceTheDirectoryHasData() throws IOException {
        try (SimulatedCluster cluster = TokenNodes.start(1)) {
            Invocation empty = run(cluster, "--data " + directory);
            assertThat(empty.code()).isEqualTo(2);
            assertThat(empty.err()).contains("json", "bookworm", "trixie");

            Files.writeString(directory.resolve("json"), """
                    {"openssh": {"CVE-2024-6387": {"releases": {
                      "bookworm": {"status": "resolved", "fixed_version": "1:9.2p1-2+deb12u3"},
                      "bullseye": {"status": "resolved", "fixed_version": "0"}}}}}
                    """);
            assertThat(run(cluster, "--data " + directory).code()).isZero();

            String packages = "/state/debian-packages";
            cluster.node(1).file(packages, cluster.node(1).read(packages).replace("deb12u6", "deb12u2"));
            Invocation exposed = run(cluster, "--data " + directory);
            assertThat(exposed.code()).isEqualTo(1);
            assertThat(exposed.out()).contains("CVE-2024-6387");
            assertThat(run(cluster, "--format json --data " + directory).out())
                    .contains("holdfast.vulnerabilities/1", "\"package\" : \"openssh\"");
        }
    }

    @Test
    @Tag("integration")
    void changelogsOfSignedAndUnsignedKernelsSupplementTheData() throws IOException {
        try (SimulatedCluster cluster = TokenNodes.start(1)) {
            cluster.node(1)
                    .file("/state/packages", """
                            proxmox-kernel-6.8.12-11-pve-signed 6.8.12-11 installed
                            proxmox-kernel-6.8.12-12-pve 6.8.12-12 installed
                            """)
                    .file("/usr/share/doc/proxmox-kernel-6.8.12-11-pve-signed/changelog.gz", """
                            proxmox-kernel-signed-6.8 (6.8.12+11) bookworm; urgency=medium

                              * fix these:
                                - CVE-2026-1001
                              * revert the
                                fix for CVE-2026-1003
                            """)
                    .file(
                            "/usr/share/doc/proxmox-kernel-6.8.12-12-pve/changelog.Debian.gz",
                            "proxmox-kernel-6.8 (6.8.12-12) bookworm; urgency=medium\n\n  * fix CVE-2026-1002\n");
            Invocation withoutData = run(cluster, "CVE-2026-1001");
            assertThat(withoutData.code()).isEqualTo(2);
            assertThat(withoutData.err()).contains("--download", "--data", "tracker/data/json");

            Path data = Files.writeString(directory.resolve("json"), """
                    {"bash": {"CVE-2026-1": {"releases": {"bookworm": {"status": "resolved", "fixed_version": "1"}}}}}
                    """);
            assertThat(run(cluster, "CVE-2026-1001 --data " + data).code()).isZero();
            assertThat(run(cluster, "CVE-2026-1002 --data " + data).out()).contains("6.8.12-12", "--reboot if-needed");
            assertThat(run(cluster, "CVE-2026-1003 --data " + data).code()).isEqualTo(3);
        }
    }
}
