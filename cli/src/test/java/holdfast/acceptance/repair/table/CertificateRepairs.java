package holdfast.acceptance.repair.table;

import static holdfast.acceptance.StagedCertificates.AUTHORITY;
import static holdfast.acceptance.StagedCertificates.CUSTOM;
import static holdfast.acceptance.StagedCertificates.OWN;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import holdfast.acceptance.Pebble;
import holdfast.acceptance.StagedCertificates;
import holdfast.acceptance.repair.RepairRow;
import holdfast.acceptance.repair.RepairTable;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;

/** The faults of the checks {@code certificate.*}. The client is curl on the node, with one trusted CA. */
final class CertificateRepairs extends RepairTable {

    /** The files of a private CA, which has a root and an intermediate certificate. */
    private static final String CA = "/run/acceptance-ca";

    private static final String ROOT = CA + "/root.pem";
    private static final String CUSTOM_KEY = "/etc/pve/local/pveproxy-ssl.key";

    /** The address of an account, and the test CA instead of the prompt for a directory. */
    private static final String MAIL = "root@example.com --directory " + Pebble.DIRECTORY;

    private static final String CREATE_CA = """
            mkdir -p %s; cd %1$s
            new() { name=$1; shift; openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 365 \\
                -subj /CN=$name -keyout $name.key -out $name.pem "$@"; }
            leaf() { new "$@" -CA issuer.pem -CAkey issuer.key -addext basicConstraints=CA:FALSE; cat $1.pem issuer.pem >$1.chain; }
            new root
            new issuer -CA root.pem -CAkey root.key
            leaf good -addext "subjectAltName=DNS:$(hostname -f),DNS:$(hostname)"
            leaf other -addext subjectAltName=DNS:other.example.com
            leaf client -addext "subjectAltName=DNS:$(hostname -f)" -addext extendedKeyUsage=clientAuth""".formatted(CA);

    private StagedCertificates staged() {
        return new StagedCertificates(node);
    }

    @BeforeEach
    void saveCertificates() {
        assumeTrue(!node.has(CUSTOM), "the node has a custom certificate");
        String own = "/etc/pve/nodes/" + node.name() + "/";
        cleanUp.restore(
                node,
                "systemctl reset-failed pveproxy; systemctl restart pveproxy",
                own + "config",
                own + "pve-ssl.pem",
                own + "pve-ssl.key",
                own + "pveproxy-ssl.pem",
                own + "pveproxy-ssl.key",
                "/etc/pve/priv/pve-root-ca.srl",
                "/etc/pve/priv/acme",
                CA);
    }

    @RepairRow(check = "certificate.expiry", fault = "expired")
    void nodeCertificateHasExpired() {
        staged().own(Duration.ofDays(-3));
        reload();
        operator.repairs(() -> verifies(AUTHORITY));
    }

    @RepairRow(check = "certificate.expiry", fault = "expired")
    void customCertificateHasExpired() {
        createCa("");
        staged().custom("/CN=expired", 365, Duration.ofDays(-3));
        reload();
        operator.fills("CERT.pem", CA + "/good.chain")
                .fills("KEY.pem", CA + "/good.key")
                .repairs(() -> verifies(ROOT));
    }

    @RepairRow(check = "certificate.expiry", fault = "expires-soon")
    void nodeCertificateWasNotRenewed() {
        staged().own(Duration.ofDays(5));
        reload();
        operator.repairs(() -> node.succeeds(
                "openssl s_client -connect 127.0.0.1:8006 </dev/null | openssl x509 -noout -checkend 2592000"));
    }

    @RepairRow(check = "certificate.expiry", fault = "unusable")
    void nodeCertificateIsEmpty() {
        node.sh(": >" + OWN);
        reload();
        operator.repairs(() -> verifies(AUTHORITY));
    }

    @RepairRow(check = "certificate.expiry", fault = "key-unusable")
    void customCertificateHasAnotherKey() {
        createCa("");
        install("good.chain", "other.key");
        uploadsGoodCertificate();
    }

    @RepairRow(check = "certificate.served", fault = "custom-key-missing")
    void keyOfTheCustomCertificateWasDeleted() {
        createCa("");
        install("good.chain", "good.key");
        node.sh("rm " + CUSTOM_KEY);
        reload();
        operator.fills("CERT.pem", CA + "/good.chain")
                .fills("KEY.pem", CA + "/good.key")
                .repairs(() -> verifies(ROOT));
    }

    @RepairRow(check = "certificate.served", fault = "not-reloaded")
    void newCertificateWasNotLoaded() {
        createCa("");
        node.sh("cat %1$s/good.chain >%2$s; cat %1$s/good.key >%3$s".formatted(CA, CUSTOM, CUSTOM_KEY));
        operator.repairs(() -> verifies(ROOT));
    }

    @RepairRow(check = "certificate.served", fault = "untrusted-issuer")
    void selfSignedCertificateIsReplacedThroughAcme() {
        String root = startPebble("require_trusted: true");
        staged().custom("/CN=self-signed", 365, Duration.ofDays(300));
        reload();
        operator.fills("MAIL", MAIL).fills("NAME", node.sh("hostname -f")).repairs(() -> verifies(root));
    }

    @RepairRow(check = "certificate.names", fault = "missing-name")
    void customCertificateIsForAnotherName() {
        createCa("names: [%s]".formatted(node.sh("hostname -f")));
        install("other.chain", "other.key");
        uploadsGoodCertificate();
    }

    @RepairRow(check = "certificate.names", fault = "issuer-missing")
    void intermediateCertificateIsMissing() {
        createCa("");
        install("good.pem", "good.key");
        uploadsGoodCertificate();
    }

    @RepairRow(check = "certificate.names", fault = "chain-invalid")
    void certificateIsOnlyForClients() {
        createCa("");
        install("client.chain", "client.key");
        uploadsGoodCertificate();
    }

    @RepairRow(check = "certificate.names", fault = "staging-ca")
    void certificateIsFromAStagingCa() {
        String root = startPebble("");
        node.sh("pvenode config set --acme \"domains=$(hostname -f)\"");
        staged().custom("/O=(STAGING) Let's Encrypt/CN=(STAGING) Test", 64, Duration.ofDays(60));
        reload();
        operator.fills("MAIL", "root@example.com")
                .fills("https://acme-v02.api.letsencrypt.org/directory", Pebble.DIRECTORY)
                .repairs(() -> verifies(root));
    }

    @RepairRow(check = "certificate.renewal")
    void acmeAccountOfAnOverdueCertificateIsMissing() {
        String root = startPebble("");
        node.sh("pvenode config set --acme \"account=former,domains=$(hostname -f)\"");
        staged().custom("/CN=overdue", 90, Duration.ofDays(5));
        reload();
        operator.fills("MAIL", MAIL).repairs(() -> verifies(root));
    }

    private void createCa(String policyKey) {
        node.sh(CREATE_CA);
        trust(ROOT, policyKey);
    }

    /** Returns the file of the root certificate, which Pebble creates when it starts. */
    private String startPebble(String policyKey) {
        assumeTrue(!node.has("/etc/pve/priv/acme/default"), "the cluster has an ACME account");
        Pebble.start(node, cleanUp, Duration.ofDays(90));
        node.sh("mkdir -p %s; curl -sf -o %s https://localhost:15000/roots/0".formatted(CA, ROOT));
        trust(ROOT, policyKey);
        return ROOT;
    }

    private void trust(String root, String policyKey) {
        holdfast.files().write("project/ca.pem", node.sh("cat " + root) + "\n");
        holdfast.useProject("certificates: { ca_file: ca.pem, %s }".formatted(policyKey));
    }

    private void install(String certificate, String key) {
        node.sh("cat %1$s/%2$s >%4$s; cat %1$s/%3$s >%5$s".formatted(CA, certificate, key, CUSTOM, CUSTOM_KEY));
        reload();
    }

    /** Unlike a reload, a restart returns only when pveproxy has read its files. */
    private void reload() {
        node.exec("systemctl restart pveproxy");
    }

    private void uploadsGoodCertificate() {
        operator.fills("FULLCHAIN.pem", CA + "/good.chain")
                .fills("KEY.pem", CA + "/good.key")
                .repairs(() -> verifies(ROOT));
    }

    private boolean verifies(String authority) {
        return node.succeeds(
                "curl -sSf -m 20 --noproxy '*' -o /dev/null --capath /nonexistent --cacert %s https://$(hostname -f):8006/api2/json/access/domains"
                        .formatted(authority));
    }
}
