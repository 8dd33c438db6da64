package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import holdfast.lab.container.SharedCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The program against Debian 13 with OpenSSH 10, chrony 4.6 and systemd 257, as PVE 9. */
@Tag("containers")
@Tag("exhaustive")
class RealPve9Test {

    @TempDir
    private Path directory;

    @Test
    void hardenedClusterIsClean() {
        Invocation run = new RealScan(SharedCluster.hardened(Release.TRIXIE), directory).withoutTimeouts("ops");
        assertThat(run.out() + run.err()).doesNotContain("PLANTED-SECRET", "PRIVATE KEY");
        assertThat(run.with("fail")).as(run.problems()).isEmpty();
        assertThat(run.with("unknown")).as(run.problems()).isEmpty();
        assertThat(run.code()).isZero();
    }

    @Test
    void twoNodeClusterFailsOnlyMarginCheck() {
        try (RealCluster cluster = RealCluster.start(2, Release.TRIXIE)) {
            cluster.harden();
            Invocation run = new RealScan(cluster, directory).as("ops");
            assertThat(run.with("fail")).as(run.problems()).containsExactly("cluster lab cluster.margin");
            assertThat(run.json().at("/clusters/0/margin").asInt()).isZero();
            assertThat(run.with("unknown")).as(run.problems()).isEmpty();
            assertThat(run.json()
                            .get("nodes")
                            .get(0)
                            .get("facts")
                            .get("pveVersion")
                            .asString())
                    .startsWith("9.");

            cluster.nodes().get(0).garbageCertificate();
            cluster.nodes().get(1).staleServedCertificate();
            Invocation broken = new RealScan(cluster, directory).as("ops", "-t", "tls,api");
            assertThat(broken.with("fail"))
                    .as(broken.problems())
                    .containsExactlyInAnyOrder(
                            "pve1 certificate.expiry", "pve1 pveproxy.listening", "pve2 certificate.served");
            assertThat(broken.message("pve1", "pveproxy.listening")).contains("TLS");
            assertThat(broken.message("pve1", "certificate.expiry")).contains("pveproxy-ssl.pem");
        }
    }

    @Test
    void freshStandaloneNodeHasInstallerDefaults() {
        try (RealCluster cluster = RealCluster.standalone(1, Release.TRIXIE)) {
            RealNode node = cluster.nodes().get(0);
            Invocation run = new RealScan(cluster, directory).as("root");
            // The users and tokens come from a recording, not from the installer.
            assertThat(run.with("fail"))
                    .as(run.problems())
                    .filteredOn(finding -> !finding.startsWith("pve1 access."))
                    .containsExactlyInAnyOrder(
                            "pve1 backup.cluster-config",
                            "pve1 firewall.enabled",
                            "pve1 firewall.exposure",
                            // The image has a sudo user that the policy does not list.
                            "pve1 host.privileged-users",
                            "pve1 sshd.crypto",
                            "pve1 sshd.password-authentication",
                            "pve1 sshd.root-login",
                            "pve1 updates.possible");
            assertThat(run.with("skip"))
                    .filteredOn(finding -> !finding.startsWith("pve1 access."))
                    .isNotEmpty()
                    .allMatch(
                            finding -> finding.matches(
                                    "pve1 (cluster[.].*|backup.(encryption|guests|jobs|script)|ha.(fencing|state)|ceph.(health|authentication)|network.(bonds|mtu)|storage.wear"
                                            + "|config.drift|guest.(firewall|tenant-separation)|logging.forwarding"
                                            + "|firewall.admin-networks|host.former-admins|updates.vulnerabilities"
                                            + "|host.admin-account|certificate.renewal|time.skew|sshd.break-glass|network.guest-separation)"));
            node.sh("dpkg --purge --force-all pve-manager >/dev/null");
            Invocation plain = new RealScan(cluster, directory).as("root");
            assertThat(plain.with("skip"))
                    .contains("pve1 firewall.enabled", "pve1 pveproxy.listening", "pve1 certificate.expiry");
        }
    }
}
