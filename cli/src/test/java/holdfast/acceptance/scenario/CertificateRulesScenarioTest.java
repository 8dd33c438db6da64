package holdfast.acceptance.scenario;

import static holdfast.acceptance.StagedCertificates.AUTHORITY;
import static holdfast.acceptance.StagedCertificates.AUTHORITY_KEY;
import static holdfast.acceptance.StagedCertificates.CUSTOM;
import static holdfast.acceptance.StagedCertificates.OWN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import holdfast.acceptance.StagedCertificates;
import holdfast.cli.Invocation;
import holdfast.lab.container.ExecOutcome;
import holdfast.model.proxmox.RenewalRules;
import holdfast.remote.probe.Reading;
import holdfast.testkit.Await;
import holdfast.testkit.FakeSource;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares holdfast's rules for certificates with what the node's own programs do. A new release can fail these. */
@Tag("exhaustive")
final class CertificateRulesScenarioTest extends Scenario {

    private static final Duration MARGIN = Duration.ofHours(1);
    private static final String EXPIRY = "certificate.expiry";

    @Test
    void certificatesAreDueWhenTheNodeRenewsThem() {
        Node node = prepare();
        StagedCertificates staged = new StagedCertificates(node);
        // Without a domain, a renewal that is due ends before it contacts a CA.
        node.sh("echo 'acme: account=acceptance' >>/etc/pve/local/config");
        for (int days : List.of(90, 64, 6)) {
            staged.custom("/CN=lead", days, Duration.ofDays(days));
            Duration lead = rules(node).acmeLead().orThrow();
            for (Duration left : List.of(lead.plus(MARGIN), lead.minus(MARGIN))) {
                staged.custom("/CN=lead", days, left);
                ExecOutcome renewal = node.exec("pvenode acme cert renew");
                assertThat(renewal.err())
                        .as("%d days, %s left", days, left)
                        .contains(left.compareTo(lead) > 0 ? "'force' is not set" : "domain list");
            }
        }

        node.sh("rm " + CUSTOM);
        // pveupdate writes its proxy settings there.
        cleanUp.restore(node, "", "/etc/apt/apt.conf.d");
        RenewalRules rules = rules(node);
        Duration authorityLead = rules.authorityLead().map(Reading::orThrow).orElse(Duration.ofDays(20));
        for (boolean isDue : List.of(false, true)) {
            Duration margin = isDue ? MARGIN.negated() : MARGIN;
            staged.authority(authorityLead.plus(margin));
            staged.own(rules.nodeLead().orThrow().plus(margin));
            String authority = staged.fingerprint(AUTHORITY);
            String own = staged.fingerprint(OWN);
            boolean lacksKeyUsage = node.sh("openssl x509 -noout -ext keyUsage -in " + AUTHORITY)
                    .isEmpty();

            node.sh("systemctl start pve-daily-update.service");

            assertThat(!staged.fingerprint(OWN).equals(own)).isEqualTo(isDue);
            assertThat(!staged.fingerprint(AUTHORITY).equals(authority))
                    .isEqualTo((isDue || lacksKeyUsage) && rules.authorityLead().isPresent());
        }
        assertThat(rules.schedule().orThrow()).isPresent();
        assertThat(rules.rotatesAuthority()).isEqualTo(node.succeeds("pvecm help | grep 'pvecm ca rotate'"));
        // The fix's time limit and its note depend on this wait.
        assertThat(node.sh("cat /usr/share/perl5/PVE/CLI/pvecm.pm")).containsPattern("run_fork_with_timeout\\(\\s*80,");
    }

    @Test
    void nodeServesTheFilesAndNamesThatHoldfastExpects() {
        Node node = prepare();
        StagedCertificates staged = new StagedCertificates(node);
        String names = node.sh("""
                pvecm updatecerts --force >/dev/null
                openssl x509 -noout -ext subjectAltName -in %s | sed -n 's/DNS://g; s/IP Address://g; s/ //g; 2p'""".formatted(OWN));
        String domain = node.sh("awk '/^(search|domain)/ { domain = $2 } END { print domain }' /etc/resolv.conf");
        assertThat(names.split(",", -1))
                .containsExactlyInAnyOrder(
                        "127.0.0.1",
                        "0:0:0:0:0:0:0:1",
                        "localhost",
                        node.clusterAddress(),
                        node.name(),
                        node.name() + "." + domain);

        staged.custom("/CN=custom", 90, Duration.ofDays(80));
        cleanUp.restore(node, "systemctl reload pveproxy", "/etc/default/pveproxy", "/etc/acceptance.key");
        node.sh("install -m 640 -g www-data /etc/pve/local/pveproxy-ssl.key /etc/acceptance.key");
        node.sh("rm /etc/pve/local/pveproxy-ssl.key");
        reloadAndAwait(staged, OWN);
        assertThat(scan(1, node, "certificate.served").problems()).contains("pveproxy uses pve-ssl.pem instead");

        node.sh("echo TLS_KEY_FILE=/etc/acceptance.key >>/etc/default/pveproxy");
        reloadAndAwait(staged, CUSTOM);
        scan(0, node, "certificate.served");
    }

    @Test
    void adviceRenewsOrReplacesTheClusterCa() {
        Node node = prepare();
        StagedCertificates staged = new StagedCertificates(node);
        String publicKey = "openssl x509 -noout -pubkey -in " + AUTHORITY;
        String original = node.sh(publicKey);
        boolean renews = rules(node).renewsAuthority();
        staged.authority(Duration.ofDays(16));
        if (renews) {
            assertThat(scan(0, node, EXPIRY).out()).contains("pveupdate renews the cluster CA");
            cleanUp.run(node, "systemctl start pve-daily-update.timer");
            node.sh("systemctl stop pve-daily-update.timer");
        }

        follow(node, scan(1, node, EXPIRY));

        assertThat(node.sh(publicKey).equals(original)).isEqualTo(renews);
        assertAllPass();
        if (renews) {
            node.sh("echo damaged >" + AUTHORITY_KEY);

            follow(node, scan(1, node, EXPIRY));

            assertThat(node.sh(publicKey)).isNotEqualTo(original);
            assertAllPass();
        }
    }

    /** The first command is for one member, and any further one for the others. */
    private void follow(Node node, Invocation scan) {
        List<String> commands = AcmeScenarioTest.commands(scan);
        node.sh(commands.getFirst());
        for (String command : commands.subList(1, commands.size())) {
            cluster.nodes().stream().filter(other -> !other.equals(node)).forEach(other -> other.sh(command));
        }
    }

    private void assertAllPass() {
        cluster.onEveryNode(member -> {
            member.sh("openssl verify -CAfile %s %s".formatted(AUTHORITY, OWN));
            awaitServed(new StagedCertificates(member), OWN);
        });
        holdfast.expect(0, "scan", "--checks", "certificate.expiry,certificate.names,certificate.served");
    }

    private Node prepare() {
        // The lab's nodes have only stand-ins.
        cluster.assumeProgram("qm");
        assumeTrue(
                !cluster.fromEveryNode(member -> member.has(CUSTOM)).contains(true), "a node has a custom certificate");
        Node node = cluster.last();
        assumeTrue(!node.succeeds("grep ^acme /etc/pve/local/config"), "the node has an ACME configuration");
        cleanUp.run(cluster.nodes(), "systemctl reload pveproxy");
        cleanUp.restore(node, "", AUTHORITY, AUTHORITY_KEY, "/etc/pve/priv/pve-root-ca.srl");
        cleanUp.restore(node, "", "/root/pve-root-ca.pem", "/root/pve-root-ca.key");
        cleanUp.restore(cluster.nodes(), "", OWN, CUSTOM, "/etc/pve/local/pveproxy-ssl.key", "/etc/pve/local/config");
        return node;
    }

    private static RenewalRules rules(Node node) {
        String output =
                node.sh(RenewalRules.PROBE.commands().toList().getFirst().command());
        return RenewalRules.PROBE
                .read(new FakeSource().outputs(RenewalRules.PROBE_NAME, output))
                .orThrow();
    }

    private static void reloadAndAwait(StagedCertificates staged, String file) {
        staged.node().sh("systemctl reload pveproxy");
        awaitServed(staged, file);
    }

    private static void awaitServed(StagedCertificates staged, String file) {
        Await.within(
                Node.PATIENCE,
                file + " is served",
                () -> staged.servedFingerprint().equals(staged.fingerprint(file)));
    }

    private Invocation scan(int code, Node node, String checks) {
        return holdfast.expect(code, "scan", "-l", node.name(), "--checks", checks, "--format=json");
    }
}
