package holdfast.checks.certificate;

import static holdfast.checks.certificate.CertificateNode.in;
import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.section;

import holdfast.testkit.ApiEndpointOutput;
import holdfast.testkit.CheckBench;
import holdfast.testkit.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The certificate checks on chains with intermediate CAs, and behind a reverse proxy. */
final class ChainTest {

    private static final Pem.Holder ROOT = Pem.holder("CN=Root");
    private static final Pem.Holder OLD_ROOT = Pem.holder("CN=Old Root");
    private static final Pem.Holder ISSUING = Pem.holder("CN=Issuing");
    private static final Pem.Holder NODE = Pem.holder("CN=pve1");
    private static final String LEAF = ISSUING.signs(NODE, in(334), "pve1.example.com");
    private static final String VALID = ROOT.signs(ISSUING, in(500));
    private static final String EXPIRED = ROOT.signs(ISSUING, in(-3));
    private static final String TRUSTED = ROOT.signs(ROOT, in(700));
    private static final String CROSS = OLD_ROOT.signs(ROOT, in(-90));

    private static CheckBench expiry(String issuers, String roots) {
        return bench(
                new Expiry(),
                new CertificateNode().custom(LEAF + issuers).roots(roots).source());
    }

    @Test
    void everyCaOnThePathCounts() {
        expiry(EXPIRED, TRUSTED)
                .fails("CA CN=Issuing (signed by CN=Root) expired 2 days ago")
                .advising("pvenode cert set");
        expiry(ROOT.signs(ISSUING, in(3)), "").fails("CA CN=Issuing (signed by CN=Root) expires in 3 days");
        expiry(EXPIRED, VALID + TRUSTED).fails("CA CN=Issuing (signed by CN=Root) expired");
        expiry(VALID, ROOT.signs(ROOT, in(3))).fails("CA CN=Root (signed by CN=Root) expires in 3 days");
        expiry(CROSS + VALID, OLD_ROOT.signs(OLD_ROOT, in(700))).fails("CA CN=Root (signed by CN=Old Root) expired");
    }

    @Test
    void expiredCertificateBesideAValidPathPasses() {
        expiry(VALID + CROSS, TRUSTED + OLD_ROOT.signs(OLD_ROOT, in(-90))).passes("in 334 days");
        expiry(VALID + CROSS + TRUSTED, "").passes("in 334 days");
        expiry(EXPIRED + VALID, TRUSTED).passes("in 334 days");
    }

    @Test
    void validPathToAnUntrustedRootOrWithAnotherKeyDoesNotHelp() {
        expiry(EXPIRED + OLD_ROOT.signs(ISSUING, in(500)), TRUSTED).fails("CN=Issuing (signed by CN=Root) expired");
        expiry(EXPIRED + ROOT.signs(Pem.holder("CN=Issuing"), in(500)), TRUSTED)
                .fails("CN=Issuing (signed by CN=Root) expired");
    }

    @Test
    void rootInThePolicyEndsThePath(@TempDir Path directory) throws IOException {
        String policy =
                "certificates: { ca_file: '%s' }".formatted(Files.writeString(directory.resolve("ca.pem"), TRUSTED));
        expiry(VALID + CROSS, "")
                .fails("CN=Root (signed by CN=Old Root) expired")
                .under(policy)
                .passes();
        bench(
                        new CertificateNames(),
                        new CertificateNode()
                                .custom(LEAF + VALID + CROSS)
                                .issuerMissing()
                                .source())
                .under(policy)
                .passes();
    }

    @Test
    void renewedIssuerMustBeLoaded() {
        bench(
                        new Served(),
                        new CertificateNode()
                                .custom(LEAF + VALID)
                                .serves(LEAF + EXPIRED)
                                .source())
                .fails("older certificate chain")
                .advising("systemctl reload pveproxy");
        bench(
                        new Served(),
                        new CertificateNode()
                                .custom(LEAF + EXPIRED)
                                .serves(LEAF + VALID)
                                .source())
                .refusesToFix("expired");
    }

    @Test
    void chainThatOpenSslRejectsFails() {
        String api = new ApiEndpointOutput()
                .tls("verify error:num=79:invalid CA certificate\n" + LEAF + VALID)
                .text();
        bench(
                        new CertificateNames(),
                        new CertificateNode().custom(LEAF + VALID).source().outputs("proxmox.api-endpoint", api))
                .fails("invalid CA certificate")
                .advising("have the issuing CA correct");
    }

    private static CheckBench behindProxy(CertificateNode node, String served, int status) {
        return bench(
                new Served(),
                node.proxies(section(
                                "proxy 127.0.0.1:443 nginx nginx.service",
                                served.isEmpty() ? "" : "name -\n" + served + "roots:\n" + TRUSTED,
                                status))
                        .source());
    }

    @Test
    void proxyWithAnEarlierCertificateFails() {
        behindProxy(new CertificateNode(), Pem.node(in(400)), 0)
                .fails("nginx on port 443 serves an earlier certificate")
                .advising("systemctl reload-or-restart nginx.service");
        behindProxy(new CertificateNode(), "", 124).isUnknown("reverse proxies");
        behindProxy(new CertificateNode(), LEAF, 0).passes();
        behindProxy(new CertificateNode(), ISSUING.signs(NODE, in(-10), "pve.example.com"), 0)
                .fails("expired on");
        behindProxy(new CertificateNode().custom(LEAF + VALID), LEAF + EXPIRED, 0)
                .fails("nginx");
        behindProxy(new CertificateNode().custom(LEAF + VALID), LEAF + VALID, 0).passes();
    }

    @Test
    void proxyFailsOnlyForAnExpiredCaThatClientsNeed() {
        behindProxy(new CertificateNode(), LEAF + EXPIRED, 0).fails("CA CN=Issuing (signed by CN=Root) expired");
        behindProxy(new CertificateNode(), LEAF + VALID + CROSS, 0).passes();
    }

    @Test
    void proxyMayRejectAllClientsOnOneAddress() {
        String sockets = section("proxy [::1]:443 nginx -", "", 1)
                + section("proxy 127.0.0.1:PORT nginx -", "name -\n" + LEAF + "roots:")
                + section("tested", "2");
        String probe = "proxmox.reverse-proxies";

        bench(new Served(), new CertificateNode().source().outputs(probe, sockets.replace(":PORT", ":443")))
                .passes();
        bench(new Served(), new CertificateNode().source().outputs(probe, sockets.replace(":PORT", ":8443")))
                .isUnknown("nginx on port 443 completed no TLS handshake");
    }

    @Test
    void proxyMayOrderItsOwnCertificateForTheSameName() {
        CertificateNode node = new CertificateNode().custom(LEAF).ordersFromAcme();
        behindProxy(node, ISSUING.signs(NODE, in(300)), 0).passes();
        behindProxy(node, ISSUING.signs(NODE, in(20)), 0).fails("nginx");
    }
}
