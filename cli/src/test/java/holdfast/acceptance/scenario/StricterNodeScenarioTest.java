package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that is stricter than the policy keeps its settings through a plain fix, and an undo keeps its logs. */
@Tag("exhaustive")
final class StricterNodeScenarioTest extends Scenario {

    private static final String FORWARDING = "logging.forwarding";
    private static final String PROXY = "/etc/default/pveproxy";
    private static final String JAIL = "/etc/fail2ban/jail.d/zz-holdfast.local";
    private static final String STRONG_SUITE = "ECDHE-RSA-AES256-GCM-SHA384";

    private String fix(String checks, String... options) {
        List<String> words =
                new ArrayList<>(List.of("fix", "--yes", "-l", cluster.first().name(), "--checks=" + checks));
        words.addAll(List.of(options));
        return holdfast.expect(0, words.toArray(String[]::new)).out();
    }

    private String rootLoginFrom(String address) {
        return cluster.first().sh("sshd -T -C user=root,addr=%s | sed -n 's/^permitrootlogin //Ip'".formatted(address));
    }

    private void allowRootFrom(String addresses) {
        holdfast.usePolicy(
                WeakSshd.policy(cluster).replace("sshd: {", "sshd: { root_login_from: [%s],".formatted(addresses)));
    }

    @Test
    void rootLoginAndCipherSuitesStayUntilAReconciliation() {
        Node node = cluster.first();
        cleanUp.removeAdministrator(List.of(node));
        cleanUp.restore(node, "systemctl reload pveproxy", PROXY);
        node.sh("""
                printf 'PermitRootLogin no\\nMatch Address %s\\nPermitRootLogin prohibit-password\\n' >/etc/ssh/sshd_config.d/50-acceptance.conf
                echo 'CIPHERS=%s:AES256-GCM-SHA384' >>%s
                systemctl reload ssh && systemctl restart pveproxy
                """.formatted(node.controllerAddress(), STRONG_SUITE, PROXY));
        node.await("pveproxy accepts the weak suite", handshake("AES256-GCM-SHA384"));
        allowRootFrom("192.0.2.40");

        fix("host.admin-account,sshd.root-login,pveproxy.tls");

        assertThat(rootLoginFrom("203.0.113.5")).isEqualTo("no");
        assertThat(rootLoginFrom("192.0.2.40")).endsWith("-password");
        assertThat(rootLoginFrom(cluster.last().clusterAddress())).endsWith("-password");
        assertThat(node.succeeds(handshake(STRONG_SUITE))).isTrue();
        assertThat(node.succeeds(handshake("ECDHE-RSA-AES128-GCM-SHA256:AES256-GCM-SHA384")))
                .isFalse();
        assertThat(fix("sshd.root-login,pveproxy.tls", "--reconcile")).contains("nothing to change");

        node.sh("sed -i '/^PermitRootLogin no/d' /etc/ssh/sshd_config.d/50-acceptance.conf && systemctl reload ssh");
        allowRootFrom("192.0.2.41");
        assertThat(fix("sshd.root-login", "--reconcile"))
                .containsPattern("ends +the restriction 'PermitRootLogin no'")
                .doesNotContainPattern("risk +safe");
        assertThat(rootLoginFrom("203.0.113.5")).endsWith("-password");
    }

    private static String handshake(String suites) {
        return "openssl s_client -connect 127.0.0.1:8006 -tls1_2 -cipher %s </dev/null".formatted(suites);
    }

    @Test
    void fail2banKeepsItsLimitsAndItsLogSurvivesTheUndo() {
        Node node = cluster.first();
        assumeFalse(node.hasProgram("fail2ban-client"), "fail2ban is already installed");
        cleanUp.restore(node, "", "/etc/fail2ban", "/var/lib/fail2ban", "/var/log/fail2ban.log");
        cleanUp.run(node, "! dpkg -s fail2ban || apt-get -y -o DPkg::Lock::Timeout=60 purge fail2ban");
        holdfast.usePolicy("host: { fail2ban: true }");
        String installation = runOf(fix("host.brute-force"));
        node.sh("""
                cp %1$s %1$s.before
                sed -i 's/^maxretry = .*/maxretry = 3/; s/^bantime = .*/bantime = 1w/; s/^port = 22$/port = 0:65535/' %1$s
                """.formatted(JAIL));

        holdfast.usePolicy("host: { fail2ban: true, fail2ban_exempt: [192.0.2.40] }");
        String exemption = runOf(fix("host.brute-force"));

        assertThat(node.sh("fail2ban-client get holdfast-proxmox ignoreip")).contains("192.0.2.40");
        assertThat(node.sh("fail2ban-client get holdfast-proxmox maxretry")).isEqualTo("3");
        assertThat(node.sh("fail2ban-client get holdfast-proxmox bantime")).isEqualTo("604800");
        assertThat(node.sh("cat " + JAIL)).contains("port = 0:65535\n");
        assertThat(fix("host.brute-force", "--reconcile")).contains("nothing to change");

        holdfast.expect(0, "undo", exemption, "--yes");
        node.sh("mv %1$s.before %1$s".formatted(JAIL));
        holdfast.expect(0, "undo", installation, "--yes");
        assertThat(node.hasProgram("fail2ban-client")).isFalse();
        assertThat(node.sh("cat /var/log/fail2ban.log")).contains("holdfast-proxmox");
    }

    @Test
    void forwardedLogsStayEncrypted() {
        cluster.assumeMembers(2);
        Node node = cluster.first();
        Node collector = cluster.last();
        assumeFalse(node.hasProgram("rsyslogd"), "rsyslog is already installed");
        cleanUp.restore(node, "", "/etc/rsyslog.d", "/var/spool/rsyslog");
        cleanUp.run(node, "! dpkg -s rsyslog || apt-get -y -o DPkg::Lock::Timeout=60 purge rsyslog");
        cleanUp.run(collector, "systemctl stop acceptance-collector || :; rm -f /run/acceptance-collector.*");
        holdfast.files().write("ca.pem", collector.sh("""
                        cd /run
                        openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=%s -keyout acceptance-collector.key -out acceptance-collector.pem 2>/dev/null
                        systemd-run -q --collect -u acceptance-collector --working-directory /run sh -c \\
                            'sleep infinity | openssl s_server -quiet -accept 6514 -key acceptance-collector.key -cert acceptance-collector.pem >/dev/null'
                        cat acceptance-collector.pem
                        """.formatted(collector.clusterAddress())) + "\n");
        String policy = "logging: { collector: '%s:%d', %s }";
        holdfast.usePolicy(policy.formatted(collector.clusterAddress(), 6514, "collector_ca: ca.pem"));
        String installation = runOf(fix(FORWARDING));
        String encrypted = node.sh("cat /etc/rsyslog.d/*holdfast*");

        holdfast.usePolicy(policy.formatted(collector.clusterAddress(), 6514, "transport: tcp"));
        node.sh("systemctl disable -q rsyslog");
        assertThat(fix(FORWARDING)).contains("fix --reconcile");
        assertThat(node.succeeds("systemctl is-enabled rsyslog")).isTrue();
        assertThat(node.sh("pgrep -x rsyslogd").lines()).hasSize(1);

        holdfast.usePolicy(policy.formatted(collector.clusterAddress(), 514, "transport: tcp"));
        holdfast.expect(1, "fix", "--yes", "-l", node.name(), "--checks=" + FORWARDING);
        assertThat(holdfast.run("fix", "--check", "--reconcile", "-l", node.name(), "--checks=" + FORWARDING)
                        .out())
                .containsPattern("ends +the encryption of the forwarded logs")
                .doesNotContainPattern("risk +safe");
        assertThat(node.sh("cat /etc/rsyslog.d/*holdfast*")).isEqualTo(encrypted);
        holdfast.expect(0, "undo", installation, "--yes");
    }

    private static String runOf(String output) {
        return Pattern.compile("holdfast undo (\\S+)")
                .matcher(output)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }
}
