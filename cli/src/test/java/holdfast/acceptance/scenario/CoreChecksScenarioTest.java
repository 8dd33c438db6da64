package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import holdfast.cli.Invocation;
import holdfast.testkit.Await;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each core check fails for a fault that a client can see, and passes when the client works again. */
final class CoreChecksScenarioTest extends Scenario {

    /** chrony steps the clock at its start only if the clock is wrong by more than a second. */
    private static final String CLOCK_IS_RIGHT = "chronyc waitsync 1 0.5";

    private static final String ISSUE_EXPIRED_CERTIFICATE = """
            cd /etc/pve
            name=$(basename "$(readlink local)")
            expired=$(openssl req -new -key local/pve-ssl.key -subj "/CN=$name" -addext "subjectAltName=DNS:$name" |
                openssl x509 -req -copy_extensions copy -days 0 -set_serial 1 -CA pve-root-ca.pem -CAkey priv/pve-root-ca.key)
            echo "$expired" >local/pve-ssl.pem
            systemctl reload pveproxy""";

    private static final String OPEN_API_PORT = """
            [OPTIONS]
            enable: 1

            [RULES]
            IN ACCEPT -p tcp -dport 8006

            [IPSET management]
            """;

    @Test
    void weakSshdIsFoundAndFixed() {
        Node node = cluster.last();
        cleanUp.removeAdministrator(List.of(node));
        holdfast.usePolicy(WeakSshd.policy(cluster));
        WeakSshd sshd = WeakSshd.stage(node, client, cluster.privateKey());

        assertResult("fail", node, WeakSshd.CHECK);
        holdfast.expect(0, "fix", "--yes", "-l", node.name(), "--checks", WeakSshd.WITH_ADMINISTRATOR);

        assertThat(sshd.rejectsWeakClient()).isTrue();
        assertThat(client.logsIn(node, "root")).isTrue();
        assertResult("pass", node, WeakSshd.CHECK);
    }

    @Test
    void stoppedTimeDaemonIsFoundAndFixed() {
        Node node = cluster.last();
        assumeTrue(node.succeeds(CLOCK_IS_RIGHT), "chrony is not synchronized, so its start could set the clock");
        cleanUp.run(node, "systemctl start chrony");
        node.sh("systemctl stop chrony");

        assertFoundAndFixed(node, "time.synchronized");

        assertThat(node.sh("chronyc tracking")).containsPattern("Leap status +: Normal");
    }

    /** Other probes run this command during a scan. Here it lasts, because it waits for its file. */
    @Test
    void chronydThatPrintsItsConfigurationIsNoSecondDaemon() {
        Node node = cluster.last();
        assumeTrue(node.succeeds(CLOCK_IS_RIGHT), "chrony is not synchronized");
        cleanUp.run(node, "systemctl stop acceptance-print; rm -f /run/acceptance.conf");
        node.sh(
                "mkfifo /run/acceptance.conf; systemd-run --collect --unit acceptance-print chronyd -p -f /run/acceptance.conf");

        assertResult("pass", node, "time.synchronized");

        assertThat(node.succeeds("systemctl is-active acceptance-print")).isTrue();
    }

    @Test
    void stoppedApiIsFoundAndFixed() {
        Node node = cluster.last();
        cleanUp.run(node, "systemctl start pveproxy");
        node.sh("systemctl stop pveproxy");
        assertThat(client.reachesApi(node)).isFalse();

        assertFoundAndFixed(node, "pveproxy.listening");

        assertThat(client.reachesApi(node)).isTrue();
    }

    @Test
    void expiredCertificateIsFoundAndFixed() {
        Node node = cluster.last();
        String directory = "/etc/pve/nodes/" + node.name();
        assumeTrue(!node.has(directory + "/pveproxy-ssl.pem"), "the node has a custom certificate");
        cleanUp.restore(
                node,
                "systemctl reload pveproxy",
                directory + "/pve-ssl.pem",
                directory + "/pve-ssl.key",
                "/etc/pve/priv/pve-root-ca.srl");
        assertThat(client.reachesApi(node)).isTrue();
        node.sh(ISSUE_EXPIRED_CERTIFICATE);
        node.await(
                "the expired certificate is served",
                "openssl s_client -connect 127.0.0.1:8006 </dev/null | openssl x509 -noout -checkend 0 | grep 'will expire'");
        Await.within(Node.PATIENCE, "curl rejects the certificate", () -> !client.reachesApi(node));

        assertFoundAndFixed(node, "certificate.expiry");

        // The former workers of pveproxy accept connections for a few seconds after a reload.
        Await.within(Duration.ofMinutes(1), "curl trusts the certificate", () -> client.reachesApi(node));
    }

    /** Both fixes run {@code pvecm updatecerts}, so the first one changes a file of the second. */
    @Test
    @Tag("exhaustive")
    void incompleteJoinIsFixedInOneRun() {
        cluster.assumeMembers(2);
        Node node = cluster.last();
        String directory = "/etc/pve/nodes/" + node.name();
        assumeTrue(!node.has(directory + "/pveproxy-ssl.pem"), "the node has a custom certificate");
        cleanUp.restore(
                node,
                "systemctl reload pveproxy",
                "/etc/pve/priv/authorized_keys",
                directory + "/pve-ssl.pem",
                directory + "/pve-ssl.key",
                "/etc/pve/priv/pve-root-ca.srl");
        node.sh("""
                others=$(grep -vF "$(cut -d' ' -f2 /root/.ssh/id_rsa.pub)" /etc/pve/priv/authorized_keys)
                echo "$others" >/etc/pve/priv/authorized_keys
                : >/etc/pve/local/pve-ssl.pem""");
        String checks = "cluster.member-login,certificate.expiry";
        assertThat(holdfast.scan(checks).with("fail")).hasSize(2);

        assertThat(holdfast.expect(0, "fix", "--yes", "--checks", checks).out()).contains("no longer needed");

        node.sh("ssh -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null %s true"
                .formatted(cluster.first().clusterAddress()));
        Await.within(Duration.ofMinutes(1), "curl trusts the certificate", () -> client.reachesApi(node));
    }

    @Test
    void openFirewallRuleIsFoundAndFixed() {
        cluster.assumeNoWatchdog();
        Node node = cluster.last();
        cleanUp.restoreFirewall();
        holdfast.usePolicy("firewall: { admin_networks: ['%s'] }".formatted(node.controllerAddress()));
        node.sh("mkdir -p /etc/pve/firewall");
        node.write("/etc/pve/firewall/cluster.fw", OPEN_API_PORT + node.controllerAddress() + "\n");
        cluster.onEveryNode(member -> member.await(
                "the rule is loaded", "iptables-legacy -S | grep -e '8006 -j RETURN' | grep -qv -e match-set"));
        assertThat(client.connectsFromOutside(node, 8006)).isTrue();

        assertResult("fail", node, "firewall.exposure");
        holdfast.expect(0, "fix", "--yes", "--checks", "firewall.exposure");

        assertThat(cluster.fromEveryNode(member -> client.connectsFromOutside(member, 8006)))
                .containsOnly(false);
        assertThat(cluster.fromEveryNode(client::reachesApi)).containsOnly(true);
        assertResult("pass", node, "firewall.exposure");
    }

    private void assertFoundAndFixed(Node node, String check) {
        assertResult("fail", node, check);
        holdfast.expect(0, "fix", "--yes", "-l", node.name(), "--checks", check);
        assertResult("pass", node, check);
    }

    private void assertResult(String status, Node node, String check) {
        Invocation scan = holdfast.run("scan", "-l", node.name(), "--checks", check, "--format=json");
        assertThat(scan.with(status)).as(scan.problems()).containsExactly(node.name() + " " + check);
        assertThat(scan.code()).as(scan.err()).isEqualTo(status.equals("pass") ? 0 : 1);
    }
}
