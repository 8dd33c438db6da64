package holdfast.checks.certificate;

import static holdfast.checks.certificate.CertificateNode.in;
import static holdfast.testkit.CheckBench.bench;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import holdfast.model.proxmox.ApiEndpoint;
import holdfast.model.proxmox.Reissue;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.FixRisk;
import holdfast.remote.remedy.Service;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.Pem;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ExpiryTest {

    private static final String GARBAGE =
            "-----BEGIN CERTIFICATE-----\nbm90IGEgY2VydGlmaWNhdGU=\n-----END CERTIFICATE-----\n";

    private static CertificateNode node() {
        return new CertificateNode();
    }

    private static CheckBench on(CertificateNode node) {
        return bench(new Expiry(), node.source());
    }

    @Test
    void validCertificatesPass() {
        on(node())
                .passes("the next certificate to expire is pve-ssl.pem, in 600 days")
                .neverPassesUnread();
    }

    @Test
    void customCertificateAndCaAreIncluded() {
        on(node().custom(Pem.node(in(90)))).passes("the next certificate to expire is pveproxy-ssl.pem, in 90 days");
        on(node().authority(Pem.authority(in(400))))
                .passes("the next certificate to expire is pve-root-ca.pem, in 400 days");
    }

    @Test
    void expiryWithinWarnDaysIsLow() {
        on(node().custom(Pem.node(in(29)))).failsAs(Severity.LOW, "pveproxy-ssl.pem expires in 29 days, on 2026-12-21");
        on(node().custom(Pem.node(in(30)))).passes();
    }

    @Test
    void expiryWithinFailDaysIsHigh() {
        on(node().node(Pem.node(in(6))))
                .failsAs(Severity.HIGH, "pve-ssl.pem expires in 6 days")
                .advising("pvecm updatecerts --force");
        on(node().node(Pem.node(in(1)))).failsAs(Severity.HIGH, "pve-ssl.pem expires in 1 day,");
        on(node().node(Pem.node(in(7)))).failsAs(Severity.LOW, "pve-ssl.pem expires in 7 days");
    }

    @Test
    void autoRenewedCertificatePassesUntilRenewalIsOverdue() {
        on(node().node(Pem.node(in(13)))).passes("the next certificate to expire is pve-ssl.pem, in 13 days");
        on(node().node(Pem.node(in(12))))
                .failsAs(Severity.LOW, "pveupdate should have renewed it 14 days before expiry")
                .fixedBy(steps -> assertThat(steps.changes()).contains(UPDATECERTS));
        on(node().custom(Pem.node(in(29))).ordersFromAcme()).passes();
        on(node().custom(Pem.node(in(28))).ordersFromAcme())
                .failsAs(Severity.LOW, "pveupdate should have renewed it 30 days before expiry");
    }

    @Test
    void manualCertificateIsReportedBeforeAutoRenewedOne() {
        on(node().node(Pem.node(in(14))).custom(Pem.node(in(20))))
                .fails("pveproxy-ssl.pem expires in 20 days")
                .differsAfter(
                        node().node(Pem.node(in(14))).custom(Pem.node(in(21))).source());
    }

    @Test
    void shortLivedCertificateIsExpectedToRenewDaily() {
        on(node().custom(Pem.lasting(Duration.ofDays(6), in(5))).ordersFromAcme())
                .passes();
        on(node().custom(Pem.lasting(Duration.ofDays(6), in(3))).ordersFromAcme())
                .fails("pveproxy-ssl.pem expires in 3 days");
    }

    @Test
    void policySetsThresholds() {
        on(node().custom(Pem.node(in(80))))
                .under("certificates: { warn_days: 90, fail_days: 85 }")
                .failsAs(Severity.HIGH, "expires in 80 days");
    }

    @Test
    void expiredCertificateIsReported() {
        on(node().node(Pem.node(in(-3)))).failsAs(Severity.HIGH, "pve-ssl.pem expired 2 days ago, on 2026-11-19");
        on(node().node(Pem.node(FakeSource.NOW.minusSeconds(60)))).fails("pve-ssl.pem expired 0 days ago");
    }

    @Test
    void expiredCustomCertificateHasSpecificAdvice() {
        on(node().custom(Pem.node(in(-1))))
                .fails("pveproxy-ssl.pem expired")
                .advising("pvenode cert set CERT.pem KEY.pem");
    }

    @Test
    void expiringCaRequiresManualReplacement() {
        on(node().authority(Pem.authority(in(5))))
                .fails("pve-root-ca.pem expires in 5 days")
                .advising("replace the CA on one member");
    }

    @Test
    void unreadableCaIsRestoredOrCreated() {
        on(node().authority(GARBAGE))
                .fails("pve-root-ca.pem cannot be used")
                .advising("restore /etc/pve/pve-root-ca.pem from a backup")
                .advising("replace the CA");
    }

    @Test
    void invalidFileContentFails() {
        on(node().node(GARBAGE)).fails("pve-ssl.pem cannot be used: pve-ssl.pem contains no readable certificate");
        on(node().custom(GARBAGE)).fails("pveproxy-ssl.pem cannot be used");
        on(node().node("")).fails("pve-ssl.pem contains no readable certificate");
    }

    @Test
    void missingFileFails() {
        on(node().withoutNode()).fails("pve-ssl.pem cannot be used: pve-ssl.pem does not exist");
    }

    @Test
    void evidenceListsEveryFile() {
        on(node().custom(Pem.node(in(3))))
                .fails("pveproxy-ssl.pem")
                .showing("pve-ssl.pem: valid until 2028-07-14, 600 days left")
                .showing("pve-root-ca.pem");
    }

    @Test
    void unmountedPmxcfsIsUnknown() {
        bench(
                        new Expiry(),
                        new FakeSource()
                                .fails(
                                        "proxmox.certificates",
                                        45,
                                        "/etc/pve is not mounted: pve-cluster is not running"))
                .isUnknown("/etc/pve is not mounted");
    }

    // ------------------------------------------------------------------ fix

    private static final Change.Run UPDATECERTS = new Change.Run(
            "pvecm updatecerts --force",
            "issue a new node certificate from the cluster CA",
            "",
            List.of("/etc/pve/nodes/pve1/pve-ssl.pem", "/etc/pve/nodes/pve1/pve-ssl.key"),
            Duration.ofSeconds(100));

    private static final Change.Run ORDER = new Change.Run(
                    "openssl x509 -noout -checkend 2592000 -in /etc/pve/local/pveproxy-ssl.pem >/dev/null || pvenode acme cert renew",
                    "renew the ACME certificate, which revokes the old one",
                    "",
                    List.of(),
                    Duration.ofMinutes(3))
            .manual("pvenode acme cert renew")
            .loading(Service.PVEPROXY.reload());

    @Test
    void fixRenewsNodeCertificateAndReloadsWithoutRestart() {
        on(node().node(Pem.node(in(-3)))).fixedBy(steps -> {
            assertThat(steps.changes()).containsExactly(Reissue.AUTHORITY_KEY, UPDATECERTS, ApiEndpoint.RELOAD);
            assertThat(steps.risk()).isEqualTo(FixRisk.SAFE);
        });
        assertThat(ApiEndpoint.RELOAD.command())
                .contains("systemctl reload pveproxy.service")
                .doesNotContain("restart");
    }

    @Test
    void warningIsFixable() {
        on(node().node(Pem.node(in(10))))
                .fixedBy(steps -> assertThat(steps.changes()).contains(UPDATECERTS));
    }

    @Test
    void missingOrInvalidNodeCertificateIsRegenerated() {
        on(node().withoutNode()).fixedBy(steps -> assertThat(steps.changes()).contains(UPDATECERTS));
        on(node().node(GARBAGE)).fixedBy(steps -> assertThat(steps.changes()).contains(UPDATECERTS));
    }

    @Test
    void manuallyInstalledNodeCertificateIsNotReplaced() {
        on(node().node(Pem.certificate("CN=pve1", "CN=Corporate CA", in(3))))
                .refusesToFix("pve-ssl.pem was installed manually: its issuer is CN=Corporate CA, not the cluster CA");
    }

    @Test
    void certificateFromAFormerClusterCaIsReplaced() {
        on(node().node(Pem.certificate("CN=pve1", Pem.AUTHORITY.replace("OU=", "OU=former"), in(3))))
                .fixedBy(steps -> assertThat(steps.changes()).contains(UPDATECERTS));
    }

    @Test
    void fixIsRefusedIfCaExpiresSoon() {
        on(node().authority(Pem.authority(in(5)))).refusesToFix("cannot renew the cluster CA");
        on(node().node(Pem.node(in(1))).authority(Pem.authority(in(5)))).refusesToFix("cannot renew the cluster CA");
        on(node().node(Pem.node(in(1))).authority(Pem.authority(in(14))))
                .under("certificates: { warn_days: 10, fail_days: 5 }")
                .refusesToFix("the cluster CA expires in 14 days");
        on(node().node(Pem.node(in(1))).authority(Pem.authority(in(15))))
                .under("certificates: { warn_days: 10, fail_days: 5 }")
                .fixedBy(steps -> assertThat(steps.changes()).contains(UPDATECERTS));
    }

    @Test
    void acmeCertificateIsRenewed() {
        on(node().custom(Pem.node(in(3))).ordersFromAcme())
                .fixedBy(steps -> assertThat(steps.changes()).containsExactly(ORDER, ApiEndpoint.RELOAD));
    }

    @Test
    void bothCertificatesAreRenewedWithOneReload() {
        on(node().node(Pem.node(in(3))).custom(Pem.node(in(3))).ordersFromAcme())
                .fixedBy(steps -> assertThat(steps.changes())
                        .containsExactly(Reissue.AUTHORITY_KEY, UPDATECERTS, ORDER, ApiEndpoint.RELOAD));
    }

    @Test
    void uploadedCertificateIsNotReplaced() {
        on(node().custom(Pem.node(in(3)))).refusesToFix("pveproxy-ssl.pem was uploaded manually");
        on(node().node(Pem.node(in(3))).custom(Pem.node(in(3)))).refusesToFix("was uploaded manually");
    }

    @Test
    void unreadableAcmeCertificateIsNotRenewed() {
        on(node().custom(GARBAGE).ordersFromAcme()).refusesToFix("ACME renewal requires a readable certificate");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "nodes/", "nodes/../priv", "nodes/pve1;reboot", "/etc/passwd", "nodes/pve1\nnodes/pve2"})
    void fixIsRefusedWithoutValidNodeName(String target) {
        on(node().node(Pem.node(in(3))).local(target))
                .refusesToFix("the node's name under /etc/pve/nodes could not be read");
    }

    @Test
    void customCertificateWithoutKeyIsNotExamined() {
        String expired = Pem.certificate("CN=pve1.example.com", "CN=R11", CertificateNode.in(-3));
        bench(new Expiry(), new CertificateNode().customWithoutKey(expired).source())
                .passes();
    }
}
