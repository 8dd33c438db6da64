package holdfast.checks.certificate;

import static holdfast.checks.certificate.CertificateNode.in;
import static holdfast.testkit.CheckBench.bench;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Severity;
import holdfast.model.proxmox.ApiEndpoint;
import holdfast.testkit.CheckBench;
import holdfast.testkit.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CertificateNamesTest {

    private static final String LOCALS = "localhost 127.0.0.1 ::1 ";

    /** Returns a node whose certificate was issued by the cluster CA for these names and the local ones. */
    private static CertificateNode own(String names) {
        return new CertificateNode()
                .node(Pem.certificate(
                        "OU=PVE Cluster Node,O=Proxmox Virtual Environment,CN=pve1",
                        Pem.AUTHORITY,
                        in(600),
                        (LOCALS + names).split(" ")))
                .issuerMissing();
    }

    private static CertificateNode custom(String names) {
        return new CertificateNode()
                .custom(Pem.certificate(
                        "CN=" + names.split(" ")[0], "CN=R11,O=Let's Encrypt,C=US", in(80), names.split(" ")));
    }

    private static CheckBench on(CertificateNode node) {
        return bench(new CertificateNames(), node.source());
    }

    // ------------------------------------------------------------------ cluster CA

    @Test
    void defaultProxmoxNamesPass() {
        on(own("192.0.2.11 pve1 pve1.example.com"))
                .passes("port 8006 serves a certificate for localhost, 127.0.0.1,")
                .neverPassesUnread();
    }

    @Test
    void stagingCaIsNamedEvenIfTheNodeTrustsIt() {
        String pem = Pem.certificate(
                "CN=pve1", "CN=(STAGING) Wannabe Watercress R11,O=(STAGING) Let's Encrypt", in(80), "pve1.example.com");
        on(new CertificateNode().custom(pem).ordersFromAcme().issuerMissing())
                .fails("is from a staging CA")
                .advising("pvenode acme account register production")
                .advising("pvenode acme cert order --force 1")
                .notAdvising("ca_file");
        on(new CertificateNode().custom(pem)).fails("is from a staging CA").advising("production directory");
    }

    @Test
    void changedAddressFails() {
        on(own("192.0.2.99 pve1 pve1.example.com"))
                .fails("the certificate on port 8006 is not valid for 192.0.2.11")
                .showing("node names: pve1, pve1.example.com, 192.0.2.11")
                .advising("pvecm updatecerts --force")
                .fixedBy(steps -> assertThat(steps.changes()).hasSize(3).contains(ApiEndpoint.RELOAD));
    }

    @Test
    void clusterAddressIsRequired() {
        on(own("10.0.0.1 pve1 pve1.example.com").member("10.0.0.1")).passes();
        on(own("192.0.2.11 pve1 pve1.example.com").member("10.0.0.1")).fails("is not valid for 10.0.0.1");
        on(own("2001:db8::b pve1").member("2001:db8::b").hosts("")).passes();
    }

    @Test
    void anyOneAddressSufficesOnStandaloneNode() {
        on(own("2001:db8::b pve1").hosts("127.0.1.1 pve1\n192.0.2.11 pve1 # old\n2001:db8::b pve1"))
                .passes();
    }

    @Test
    void domainIsRequiredOnlyIfHostsAndResolvConfAgree() {
        on(own("192.0.2.11 pve1 pve1.old.example").resolver("search tail1234.ts.net example.com"))
                .passes();
        on(own("192.0.2.11 pve1").resolver("")).passes();
        on(own("192.0.2.11 pve1").resolver("search .")).passes();
        on(own("192.0.2.11 pve1").hosts("192.0.2.11 pve1")).passes();
        on(own("192.0.2.11 pve1 pve1.old.example"))
                .fails("is not valid for pve1.example.com")
                .advising("pvecm updatecerts --force");
    }

    @Test
    void certificateForOldNodeNameFails() {
        on(own("192.0.2.11 pve")).fails("is not valid for pve1, pve1.example.com");
    }

    @Test
    void commonNameAloneIsInsufficient() {
        on(new CertificateNode()).fails("is not valid for pve1, pve1.example.com, 192.0.2.11");
    }

    @Test
    void policyNamesAreRequired() {
        CertificateNode node = own("192.0.2.11 pve1 pve1.example.com");
        on(node).under("certificates: { names: [PVE1.example.com, 192.0.2.11] }")
                .passes();
        on(node).under("certificates: { names: [pve.example.com] }")
                .fails("is not valid for pve.example.com")
                .refusesToFix("can contain only the node's name, domain and address");
        on(own("192.0.2.11 pve1"))
                .under("certificates: { names: [pve1.example.com] }")
                .fails("is not valid for pve1.example.com")
                .fixedBy(steps -> assertThat(steps.changes()).contains(ApiEndpoint.RELOAD));
    }

    @Test
    void fixIsRefusedIfServedCertificateDiffers() {
        on(own("192.0.2.11 pve1 pve1.example.com").serves(Pem.node(in(20))))
                .fails("is not valid for pve1")
                .refusesToFix("the served certificate differs from pve-ssl.pem");
        on(own("pve").listener("LISTEN 0 511 0.0.0.0:8006 0.0.0.0:* users:((\"nginx\",pid=77,fd=6))"))
                .refusesToFix("port 8006 is in use by nginx");
    }

    // ------------------------------------------------------------------ external CA

    @Test
    void externalCertificatePassesWithNodeNameInAnyDomain() {
        on(custom("pve1.example.com")).passes().neverPassesUnread();
        on(custom("pve1.public.example")).passes();
        on(custom("*.public.example")).passes();
        on(custom("192.0.2.11")).passes();
    }

    /** Only the policy can say which names clients use for a node. */
    @Test
    void certificateForServiceNamePasses() {
        on(custom("shop.example.com")).passes("serves a certificate for shop.example.com");
        on(custom("shop.example.com"))
                .under("certificates: { names: [pve.example.com] }")
                .failsAs(Severity.MEDIUM, "is not valid for pve.example.com");
    }

    @Test
    void externalCertificateMustCoverPolicyNames() {
        on(custom("pve1.example.com"))
                .under("certificates: { names: [pve1.example.com, pve.example.com] }")
                .failsAs(Severity.MEDIUM, "is not valid for pve.example.com")
                .refusesToFix("must be ordered manually");
        on(custom("pve1.example.com").ordersFromAcme())
                .under("certificates: { names: [pve.example.com] }")
                .refusesToFix("the certificate covers the node's ACME domains");
    }

    @Test
    void missingIntermediateFails() {
        on(custom("pve1.example.com").issuerMissing())
                .failsAs(
                        Severity.LOW,
                        "its issuer C=US,O=Let's Encrypt,CN=R11 does not chain to a root CA that this node trusts, so an intermediate certificate may be missing")
                .advising("pvenode cert set FULLCHAIN.pem KEY.pem")
                .refusesToFix("only the issuing CA can provide");
        on(custom("pve1.example.com").issuerMissing())
                .under("certificates: { names: [pve.example.com] }")
                .fails(
                        "is not valid for pve.example.com; its issuer C=US,O=Let's Encrypt,CN=R11 does not chain to a root CA");
    }

    @Test
    void policyCanTrustPrivateRootCa(@TempDir Path directory) throws IOException {
        List<String> pki = Pem.rootAndNode("CN=Example Root", in(80), "pve1.example.com");
        Path file = Files.writeString(directory.resolve("roots.pem"), "Our own\n" + Pem.authority(in(90)) + pki.get(0));
        String policy = "certificates: { ca_file: %s }".formatted(file);
        CertificateNode node = new CertificateNode().custom(pki.get(1)).issuerMissing();
        on(node).fails("does not chain to a root CA that this node trusts");
        on(node).under(policy).passes();
        on(custom("pve1.example.com").issuerMissing())
                .under(policy)
                .fails("does not chain to a root CA that this node trusts");
        List<String> forged = Pem.rootAndNode("CN=Example Root", in(80), "pve1.example.com");
        on(new CertificateNode().custom(forged.get(1)).issuerMissing())
                .under(policy)
                .fails("does not chain to a root CA");
    }

    // ------------------------------------------------------------------ unknown

    @Test
    void unreadableDataDoesNotHideMissingName() {
        on(own("192.0.2.11 pve1").local(""))
                .under("certificates: { names: [pve.example.com] }")
                .fails("is not valid for pve.example.com");
        on(own("192.0.2.11 pve1").local("")).isUnknown("could not determine the node name");
        on(own("192.0.2.11 pve1").authority("")).isUnknown("whether the cluster CA issued the certificate");
    }

    @Test
    void noServedCertificateIsUnknown() {
        on(own("pve1").serves("")).isUnknown("see pveproxy.listening");
    }

    @Test
    void incompleteChainDoesNotHideMissingAlternativeNames() {
        on(new CertificateNode()
                        .custom(Pem.certificate("CN=pve1", "CN=R11", in(80)))
                        .issuerMissing())
                .fails("does not chain")
                .showing("further fault: the certificate on port 8006 has no subject alternative names");
    }
}
