package holdfast.checks.certificate;

import static holdfast.checks.certificate.CertificateNode.in;
import static holdfast.testkit.CheckBench.bench;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.proxmox.ApiEndpoint;
import holdfast.model.proxmox.NodeCertificates;
import holdfast.testkit.ApiEndpointOutput;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.Pem;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ServedTest {

    private static final String TRUSTED = Pem.certificate("CN=pve1.example.com", "CN=R11,O=Let's Encrypt,C=US", in(80));

    private static CertificateNode node() {
        return new CertificateNode();
    }

    private static CheckBench on(CertificateNode node) {
        return bench(new Served(), node.source());
    }

    @Test
    void servingCertificateOnDiskPasses() {
        on(node())
                .passes("port 8006 serves pve-ssl.pem, issued by O=PVE Cluster Manager CA,")
                .neverPassesUnread();
    }

    @Test
    void customCertificateWithKeyIsExpected() {
        on(node().custom(TRUSTED)).passes("port 8006 serves pveproxy-ssl.pem").neverPassesUnread();
    }

    @Test
    void customCertificateWithoutKeyFailsBeforeAndAfterARestart() {
        on(node().customWithoutKey(TRUSTED))
                .fails("pveproxy-ssl.pem has no key")
                .advising("pvenode cert set");
        on(node().customWithoutKey(TRUSTED).serves(TRUSTED)).fails("pveproxy-ssl.pem has no key");
    }

    @Test
    void renewalThatIsWrittenToTheWrongFileGetsANote() {
        String renewed = Pem.certificate("CN=pve1.example.com", "CN=R11,O=Let's Encrypt,C=US", in(89));
        on(node().node(renewed).custom(TRUSTED)).passes("pve-ssl.pem has a newer certificate from another CA");
    }

    @Test
    void renewedButNotReloadedCertificateFails() {
        on(node().serves(Pem.node(in(20))))
                .fails("port 8006 serves an older certificate than pve-ssl.pem: pveproxy was not reloaded")
                .advising("systemctl reload pveproxy")
                .showing("served: CN=pve1");
    }

    @Test
    void otherProcessOnPortIsReported() {
        on(node().serves(Pem.node(in(20)))
                        .listener("LISTEN 0 511 0.0.0.0:8006 0.0.0.0:* users:((\"nginx\",pid=77,fd=6))"))
                .fails("port 8006 serves the certificate of nginx, which is listening on that port instead of pveproxy")
                .refusesToFix("reloading pveproxy would have no effect");
    }

    @Test
    void servedCertificateMissingFromDiskFails() {
        on(node().withoutNode())
                .fails("port 8006 serves a certificate that is not in pve-ssl.pem: pve-ssl.pem does not exist");
    }

    @Test
    void clusterCaSufficesUnlessPolicyRequiresTrust() {
        on(node())
                .under("certificates: { require_trusted: true }")
                .fails("port 8006 serves a certificate that is self-signed or issued by the cluster CA");
        on(node().custom(TRUSTED))
                .under("certificates: { require_trusted: true }")
                .passes();
    }

    @Test
    void selfSignedCertificateIsNotTrusted() {
        on(node().custom(Pem.certificate("CN=pve1", "CN=pve1", in(80))))
                .under("certificates: { require_trusted: true }")
                .fails("self-signed or issued by the cluster CA");
    }

    @Test
    void noServedCertificateIsUnknown() {
        bench(
                        new Served(),
                        node().source()
                                .outputs(
                                        "proxmox.api-endpoint",
                                        new ApiEndpointOutput()
                                                .tls("CONNECTED(00000003)")
                                                .text()))
                .isUnknown("port 8006 serves no certificate to the node itself: see pveproxy.listening");
    }

    @Test
    void unmountedPmxcfsIsUnknown() {
        bench(
                        new Served(),
                        new FakeSource()
                                .fails("proxmox.certificates", 45, "/etc/pve is not mounted")
                                .outputs("proxmox.api-endpoint", new ApiEndpointOutput().text()))
                .isUnknown("/etc/pve is not mounted");
    }

    @Test
    void staleCertificateIsFixedByReload() {
        on(node().serves(Pem.node(in(20))))
                .fixedBy(steps -> assertThat(steps.changes()).containsExactly(ApiEndpoint.RELOAD));
    }

    @Test
    void unusableCertificateIsReissuedBeforeTheReload() {
        on(node().withoutNode()).advising("pvecm updatecerts --force && systemctl reload pveproxy");
    }

    @Test
    void untrustedCertificateIsNotFixable() {
        on(node()).under("certificates: { require_trusted: true }").refusesToFix("that holdfast does not have");
    }

    @Test
    @Tag("integration")
    void reloadIsAdvisedOnlyIfTheNamedKeyIsReadableAndMatches(@TempDir Path root) {
        Pem.Holder own = Pem.holder("CN=pve1");
        ScriptNode files = new ScriptNode(root)
                .program("setpriv", "shift 5; exec \"$@\"")
                .file("/etc/default/pveproxy", "TLS_KEY_FILE='@ROOT@/own.key' # ours\n")
                .file("/etc/pve/local/pveproxy-ssl.pem", own.signs(own, in(80)));
        Supplier<CheckBench> scan = () -> bench(new Served(), withFiles(files));
        scan.get().refusesToFix("TLS_KEY_FILE");

        files.file("/own.key", own.privateKey());
        scan.get().fixedBy(steps -> assertThat(steps.changes()).contains(ApiEndpoint.RELOAD));

        files.file("/own.key", Pem.holder("CN=other").privateKey());
        scan.get().refusesToFix("TLS_KEY_FILE");
    }

    private static FakeSource withFiles(ScriptNode files) {
        FakeSource source = node().source();
        NodeCertificates.PROBE.commands().forEach(probe -> source.gives(probe.name(), files.run(probe)));
        return source;
    }
}
