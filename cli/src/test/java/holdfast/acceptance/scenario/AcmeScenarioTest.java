package holdfast.acceptance.scenario;

import static holdfast.acceptance.StagedCertificates.CUSTOM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import holdfast.acceptance.Node;
import holdfast.acceptance.Pebble;
import holdfast.acceptance.Scenario;
import holdfast.acceptance.StagedCertificates;
import holdfast.base.text.AdviceLayout;
import holdfast.cli.Invocation;
import holdfast.testkit.Await;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Proxmox VE's own ACME client orders and renews certificates from a test CA on the node. No other CA is contacted. */
@Tag("exhaustive")
final class AcmeScenarioTest extends Scenario {

    private static final String BOTH = "certificate.expiry,certificate.renewal";

    @Test
    void acmeCertificateIsRenewedOnlyWhenOverdueAndSurvivesUndo() {
        Node node = cluster.last();
        Pebble pebble = start(node, Duration.ofDays(64));
        StagedCertificates staged = new StagedCertificates(node);
        node.sh("pvenode config set --acme \"domains=$(hostname -f)\"");
        staged.custom("/O=(STAGING) Let's Encrypt/CN=(STAGING) Test", 64, Duration.ofDays(60));
        node.sh("systemctl reload pveproxy");
        awaitServed(staged);

        Invocation staging = run(1, node, "scan", "certificate.names", "--format=json");
        assertThat(staging.problems()).contains("staging CA");
        for (String command : commands(staging)) {
            String local =
                    command.replaceFirst("https://\\S+", Pebble.DIRECTORY).replace("MAIL", "root@example.com");
            node.sh("echo y | { %s; }".formatted(local));
        }
        String first = pebble.serialOf(CUSTOM);
        run(0, node, "fix", BOTH, "--yes");
        assertThat(pebble.serialOf(CUSTOM)).isEqualTo(first);
        assertThat(pebble.status(first)).contains("Valid");

        // This is why an undo keeps the new certificate.
        node.sh("pvenode acme cert renew --force 1");
        assertThat(pebble.status(first)).contains("Revoked");

        staged.custom("/CN=overdue", 64, Duration.ofDays(15));
        assertThat(run(1, node, "scan", BOTH, "--format=json").with("fail")).hasSize(2);
        run(0, node, "fix", "certificate.expiry", "--yes");
        String renewed = pebble.serialOf(CUSTOM);
        assertThat(holdfast.run("undo", "last", "--yes").out()).contains("revokes the old one");
        run(0, node, "fix", BOTH, "--yes");

        assertThat(pebble.serialOf(CUSTOM)).isEqualTo(renewed);
        assertThat(pebble.status(renewed)).contains("Valid");
        awaitServed(staged);
    }

    @Test
    void rollbackKeepsNewAcmeCertificateAndRareTimerIsReported() {
        Node node = cluster.last();
        // A certificate with this lifetime fails the verification of the fix.
        Pebble pebble = start(node, Duration.ofMinutes(20));
        StagedCertificates staged = new StagedCertificates(node);
        node.sh("""
                echo y | pvenode acme account register acceptance root@example.com --directory %s
                pvenode config set --acme account=acceptance --acmedomain0 "$(hostname -f)"
                """.formatted(Pebble.DIRECTORY));
        staged.custom("/CN=overdue", 90, Duration.ofDays(5));

        assertThat(holdfast.run("fix", "--yes", "-l", node.name(), "--checks", "certificate.expiry")
                        .out())
                .contains("rolled back", "remains:     the new ACME certificate of " + node.name());

        assertThat(pebble.status(pebble.serialOf(CUSTOM))).contains("Valid");
        awaitServed(staged);

        staged.custom("/CN=one day", 1, Duration.ofHours(23));
        Invocation rare = run(1, node, "scan", "certificate.renewal", "--format=json");
        assertThat(rare.problems()).contains("can expire before the next run");
        cleanUp.restore(node, "systemctl daemon-reload", "/etc/systemd/system/pve-daily-update.timer.d");
        // The timer would otherwise catch up on a run of its new schedule.
        cleanUp.run(node, "systemctl start pve-daily-update.timer");
        node.sh("systemctl stop pve-daily-update.timer; touch /var/lib/systemd/timers/stamp-pve-daily-update.timer");
        commands(rare).forEach(node::sh);
        run(0, node, "scan", BOTH, "--format=json");

        node.sh("systemctl stop acceptance-pebble; ! pvenode acme cert renew");
        assertThat(run(1, node, "scan", "certificate.renewal", "--format=json").problems())
                .contains("the last ACME order failed");
    }

    private Pebble start(Node node, Duration lifetime) {
        assumeTrue(!node.has(CUSTOM), "the node has a custom certificate");
        assumeTrue(!node.succeeds("grep ^acme /etc/pve/local/config"), "the node has an ACME configuration");
        assumeTrue(!node.has("/etc/pve/priv/acme/production"), "the cluster has an ACME account named production");
        Pebble pebble = Pebble.start(node, cleanUp, lifetime);
        String directory = "/etc/pve/nodes/" + node.name();
        cleanUp.restore(
                node,
                "systemctl reload pveproxy",
                directory + "/config",
                directory + "/pveproxy-ssl.pem",
                directory + "/pveproxy-ssl.key",
                "/etc/pve/priv/acme");
        return pebble;
    }

    private static void awaitServed(StagedCertificates staged) {
        Await.within(
                Node.PATIENCE,
                "the custom certificate is served",
                () -> staged.servedFingerprint().equals(staged.fingerprint(CUSTOM)));
    }

    private Invocation run(int code, Node node, String command, String checks, String option) {
        return holdfast.expect(code, command, "-l", node.name(), "--checks", checks, option);
    }

    /** Returns the commands in the advice of the first failure. */
    static List<String> commands(Invocation scan) {
        return scan.json()
                .findValues("advice")
                .getFirst()
                .valueStream()
                .map(JsonNode::asString)
                .map(step -> AdviceLayout.of(step).command())
                .filter(command -> !command.isEmpty() && !command.startsWith("holdfast "))
                .toList();
    }
}
