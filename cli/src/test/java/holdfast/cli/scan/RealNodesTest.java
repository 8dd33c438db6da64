package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.result.NodeResult;
import holdfast.audit.scan.Progress;
import holdfast.audit.scan.Scan;
import holdfast.base.template.Templates;
import holdfast.checks.Catalogue;
import holdfast.cli.Invocation;
import holdfast.inventory.Assignment;
import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import holdfast.lab.container.SharedCluster;
import holdfast.model.policy.Policies;
import holdfast.remote.node.Secret;
import holdfast.remote.node.Target;
import holdfast.remote.node.ssh.SshConnector;
import holdfast.remote.node.ssh.config.SshEnvironment;
import holdfast.remote.node.ssh.config.SshOptions;
import holdfast.remote.session.Sessions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The program against a hardened cluster of three with real sshd, chrony, iptables and corosync: Debian 12, PVE 8. */
@Tag("containers")
class RealNodesTest {

    private RealCluster cluster;

    @TempDir
    private Path directory;

    @BeforeEach
    void start() {
        cluster = SharedCluster.hardened(Release.BOOKWORM);
    }

    private Invocation scan(String user, String... more) {
        return new RealScan(cluster, directory).as(user, more);
    }

    private RealNode node(int number) {
        return cluster.nodes().get(number - 1);
    }

    /** The other scans of containers have longer limits, because other tests load the machine. */
    @Test
    @Tag("exhaustive")
    void nodeIsReadWithinShippedTimeLimits() {
        Invocation run = scan("ops", "-l", "pve1", "--time-factor", "1");
        assertThat(run.with("unknown")).as(run.problems()).isEmpty();
        assertThat(run.code()).isZero();
    }

    /** Process starts are most of a scan's cost on a node (bench/README.md). */
    @Test
    @Tag("exhaustive")
    void scanStartsFewProcesses() {
        RealScan scans = new RealScan(cluster, directory);
        // The first scan fills the cache of expensive probes.
        Invocation first = scans.as("ops", "-l", "pve1");
        assertThat(first.code()).as(first.problems()).isZero();
        // These daemons start processes every two seconds, which would count as the scan's.
        String daemons =
                "$(pidof pmxcfs-status) $(systemctl show -P MainPID pve-firewall proxmox-firewall | grep -vx 0)";
        node(1).sh("kill -STOP " + daemons);
        try {
            int before = lastProcess();
            assertThat(scans.as("ops", "-l", "pve1").code()).isZero();
            assertThat(lastProcess() - before).isLessThan(203);
        } finally {
            node(1).sh("kill -CONT " + daemons);
        }
    }

    private int lastProcess() {
        return Integer.parseInt(node(1).sh("cat /proc/sys/kernel/ns_last_pid").strip());
    }

    @Test
    @Tag("exhaustive")
    void exactlyInjectedFaultsAreFound() {
        node(1).allowPasswordLogin();
        node(1).allowRootPasswordFrom("198.51.100.0/24");
        node(2).stopFirewallService();
        node(2).serveExpiredCertificate();
        node(3).stopChrony();
        node(3).squatOnProxyPort();

        Invocation run = scan("ops");

        assertThat(run.with("fail"))
                .as(run.problems())
                .containsExactlyInAnyOrder(
                        "pve1 sshd.password-authentication",
                        "pve1 sshd.root-login",
                        "pve2 firewall.enabled",
                        "pve2 firewall.exposure",
                        "pve2 certificate.expiry",
                        "pve3 time.synchronized",
                        "pve3 pveproxy.listening",
                        // The process that occupies the port also accepts old TLS versions.
                        "pve3 pveproxy.tls");
        assertThat(run.with("unknown")).isEmpty();
        assertThat(run.code()).isEqualTo(1);
        assertThat(run.message("pve1", "sshd.password-authentication"))
                .contains("/etc/ssh/sshd_config.d/00-a-old-habits.conf:1");
        assertThat(run.message("pve1", "sshd.root-login"))
                .contains("with a password", "198.51.100.", "/etc/ssh/sshd_config.d/99-legacy.conf:2");
        assertThat(run.message("pve3", "pveproxy.listening")).contains("openssl");
    }

    @Test
    @Tag("exhaustive")
    void obscureSshdMatchAndIncludeRulesAreFound() {
        RealNode node = node(2);
        String open = " PermitRootLogin yes\n PasswordAuthentication yes\n";
        String drop = "/etc/ssh/sshd_config.d/zz-hidden.conf";
        node.writeFile("/etc/ssh/odd dir/1.conf", "Match Address 192.0.2.9\n" + open);
        for (String lines : List.of(
                "Match Address 10.99.2.0/24,!10.99.2.1\n" + open,
                "Match Address 10.99.2.0/24\n PermitRootLogin no\n PasswordAuthentication no\n"
                        + "Match Address 10.99.0.0/16\n" + open,
                "Match Address 10.99.2.5\r\n" + open,
                "\"Match\" Address 2001:db8:99::/48\n" + open,
                "Include \"/etc/ssh/odd dir/[0-9]*.conf\"\n",
                "AllowUsers ops root@10.99.0.0/16,10.98.0.0/16\nMatch LocalPort 22 Address 10.98.7.*\n" + open)) {
            node.writeFile(drop, lines);
            node.sh("/usr/sbin/sshd -t && systemctl reload ssh && sleep 0.5");
            Invocation run = scan("ops", "--checks", "sshd.*", "-l", node.name());
            assertThat(run.with("fail"))
                    .as(lines + run.out())
                    .containsExactlyInAnyOrder("pve2 sshd.password-authentication", "pve2 sshd.root-login");
        }
    }

    @Test
    @Tag("exhaustive")
    void breakGlassUsersAreVerified() {
        String check = "pve2 sshd.break-glass";
        assertThat(breakGlass("ops").with("pass")).containsExactly(check);
        assertThat(breakGlass("root").with("fail")).containsExactly(check);
        node(2).sh("useradd -m -s /bin/bash rescue && install -d -o rescue -g rescue /home/rescue/.ssh"
                + " && install -o rescue -m 600 ~ops/.ssh/authorized_keys /home/rescue/.ssh/");
        assertThat(breakGlass("ops, rescue").message("pve2", "sshd.break-glass"))
                .contains("rescue", "sudo");
        for (String rule : List.of("(ALL, !root) NOPASSWD: ALL", "(root) NOPASSWD: /usr/bin/id")) {
            node(2).sh("echo 'rescue ALL=" + rule + "' >/etc/sudoers.d/rescue");
            assertThat(breakGlass("rescue").with("fail")).as(rule).containsExactly(check);
        }
        node(2).sh("echo 'rescue ALL=(ALL) NOPASSWD: ALL, PASSWD: ALL' >/etc/sudoers.d/rescue");
        assertThat(breakGlass("rescue").with("fail")).containsExactly(check);
        // Debian's sshd allows group write access if the owner is the group's only member.
        node(2).sh(
                        "echo 'rescue ALL=(ALL) NOPASSWD: /usr/bin/id, ALL' >/etc/sudoers.d/rescue; chmod 775 /home/rescue/.ssh");
        assertThat(breakGlass("ops, rescue").with("pass")).containsExactly(check);
        node(2).sh("echo 'account required pam_succeed_if.so user != rescue' >>/etc/pam.d/sshd");
        assertThat(breakGlass("ops, rescue").with("fail")).containsExactly(check);
        node(2).sh("sed -i '$d' /etc/pam.d/sshd");
        assertThat(scan("rescue", "--checks", "time.synchronized", "-l", "pve2").with("pass"))
                .hasSize(1);
        node(2).sh("sed -i 's/^/command=\"true\" /' /home/rescue/.ssh/authorized_keys");
        assertThat(breakGlass("ops, rescue").message("pve2", "sshd.break-glass"))
                .contains("rescue", "command=");
        node(2).sh("chown root /home/rescue/.ssh/authorized_keys");
        assertThat(breakGlass("ops, rescue").message("pve2", "sshd.break-glass"))
                .contains("/home/rescue/.ssh/authorized_keys");
        node(2).sh("chown rescue /home/rescue/.ssh/authorized_keys; chmod 777 /home/rescue/.ssh; usermod -e 1 rescue");
        assertThat(breakGlass("rescue").message("pve2", "sshd.break-glass")).contains("expired", "/home/rescue/.ssh");
    }

    private Invocation breakGlass(String users) {
        return new RealScan(cluster, directory)
                .under(
                        "sshd: { break_glass: [%s] }\n".formatted(users),
                        "ops",
                        "--checks",
                        "sshd.break-glass",
                        "-l",
                        "pve2");
    }

    @Test
    @Tag("exhaustive")
    void quorumResultsFollowCorosync() {
        node(3).stopCorosync();
        node(1).await("two of three", "corosync-quorumtool -s | grep -q 'Total votes: *2'");
        Invocation degraded = scan("ops", "--checks", "cluster.*");
        assertThat(degraded.with("fail"))
                .containsExactlyInAnyOrder(
                        "cluster lab cluster.margin", "cluster lab cluster.quorum", "cluster lab cluster.votes");
        assertThat(degraded.message("lab", "cluster.quorum")).contains("pve3");
        assertThat(degraded.json().at("/clusters/0/votes").asInt()).isEqualTo(2);
        assertThat(degraded.json().at("/clusters/0/margin").asInt()).isZero();
        assertThat(degraded.with("unknown")).contains("cluster lab cluster.partition");

        node(2).stopCorosync();
        cluster.onEveryNode(RealNode::awaitNotQuorate);
        Invocation lost = scan("ops", "--checks", "cluster.quorum", "-l", "pve1");
        assertThat(lost.with("fail")).containsExactly("cluster lab cluster.quorum");
        assertThat(lost.json().at("/clusters/0/votes").asInt()).isEqualTo(1);
        assertThat(lost.json().get("clusters").get(0).get("quorate").asBoolean())
                .isFalse();

        Invocation stopped = scan("ops", "--checks", "cluster.quorum", "-l", "pve2,pve3");
        assertThat(stopped.with("fail")).containsExactly("cluster lab cluster.quorum");
        assertThat(stopped.message("lab", "cluster.quorum")).contains("pve2, pve3");
        assertThat(stopped.code()).isEqualTo(1);

        node(1).sh("corosync-quorumtool -e 1");
        node(1).awaitQuorate();
        Invocation forced = scan("ops", "--checks", "cluster.votes", "-l", "pve1");
        assertThat(forced.message("lab", "cluster.votes")).contains("pvecm expected");
    }

    @Test
    @Tag("exhaustive")
    void splitClusterIsReportedFromBothSides() {
        cluster.partition(node(3));
        node(3).awaitNotQuorate();
        node(1).await("two of three", "corosync-quorumtool -s | grep -q 'Total votes: *2'");
        Invocation run = scan("ops", "--checks", "cluster.*");
        assertThat(run.with("fail")).contains("cluster lab cluster.quorum", "cluster lab cluster.partition");
        assertThat(run.message("lab", "cluster.partition")).contains("pve1, pve2", "pve3");
    }

    @Test
    @Tag("exhaustive")
    void hungClusterFileSystemAffectsOnlyDependentChecks() {
        node(2).hangClusterFiles();
        Invocation run = scan("ops", "--time-factor", "2");
        assertThat(run.with("unknown"))
                .as(run.problems())
                .contains("pve2 firewall.enabled", "pve2 certificate.expiry", "pve2 certificate.served");
        // Root's keys are stored there, so no other member can log in.
        assertThat(run.with("fail"))
                .as(run.problems())
                .allMatch(finding -> finding.startsWith("pve2 ") || finding.equals("cluster lab cluster.member-login"));
        assertThat(run.with("pass"))
                .contains("pve2 sshd.password-authentication", "pve2 time.synchronized", "pve1 firewall.enabled");
        // corosync responds, but pmxcfs on one member does not, so the cluster is not safe to change.
        assertThat(run.with("unknown")).contains("cluster lab cluster.config", "cluster lab cluster.quorum");
        assertThat(run.with("pass"))
                .contains(
                        "cluster lab cluster.encryption",
                        "cluster lab cluster.links",
                        "cluster lab cluster.margin",
                        "cluster lab cluster.partition",
                        "cluster lab cluster.votes");
        assertThat(run.json().get("clusters")).hasSize(1);
        assertThat(run.json().get("clusters").get(0).get("quorate").asBoolean()).isTrue();
    }

    @Test
    @Tag("exhaustive")
    void disabledFirewallSettingIsNamed() {
        node(1).disableHostFirewall();
        node(2).useNftables();
        Invocation run = scan("ops", "--checks", "firewall.enabled");
        assertThat(run.with("fail")).as(run.problems()).containsExactly("pve1 firewall.enabled");
        assertThat(run.message("pve1", "firewall.enabled")).contains("host.fw");
        assertThat(run.message("pve2", "firewall.enabled")).contains("nftables");
    }

    @Test
    @Tag("exhaustive")
    void configNotLoadedBySshdMakesResultUnknown() {
        try {
            node(1).writeFile("/etc/ssh/sshd_config.d/00-c-late.conf", "# touched\n");
            // An edit within a second of an earlier test's reload counts as loaded.
            node(1).sh("sleep 3; touch /etc/ssh/sshd_config.d/00-c-late.conf");
            Invocation run = scan("ops", "-t", "sshd", "-l", "pve1");
            assertThat(run.with("unknown"))
                    .containsExactlyInAnyOrder(
                            "pve1 sshd.authorized-keys",
                            "pve1 sshd.max-auth-tries",
                            "pve1 sshd.password-authentication",
                            "pve1 sshd.root-login");
            assertThat(run.message("pve1", "sshd.root-login")).contains("00-c-late.conf", "systemctl reload ssh");
        } finally {
            node(1).sh("rm /etc/ssh/sshd_config.d/00-c-late.conf; sleep 2; systemctl reload ssh && sleep 0.5");
        }
        assertThat(scan("ops", "-t", "sshd", "-l", "pve1").code()).isZero();
    }

    @Test
    @Tag("exhaustive")
    void everyBecomeMethodWorksOrGivesAdvice() {
        assertThat(scan("noisy", "-t", "sshd").with("pass"))
                .contains("pve3 sshd.root-login")
                .isEqualTo(scan("ops", "-t", "sshd").with("pass"));

        Invocation needsPassword = scan("carl", "-t", "sshd", "-l", "pve1");
        assertThat(needsPassword.code()).isEqualTo(3);
        assertThat(needsPassword
                        .json()
                        .get("nodes")
                        .get(0)
                        .get("error")
                        .get("message")
                        .asString())
                .contains("missing sudo password for carl: use -K");

        Invocation noSudo = scan("plain", "-t", "sshd", "-l", "pve1");
        assertThat(noSudo.code()).isEqualTo(3);
        assertThat(noSudo.json().get("nodes").get(0).get("error").get("phase").asString())
                .isEqualTo("become");
    }

    @Test
    @Tag("exhaustive")
    void sudoPasswordIsSentOnlyOnStandardInput() throws Exception {
        Secret right = Secret.of(cluster.keys().carlPassword().toCharArray());
        assertThat(scanAsCarl(right).state()).isEqualTo(NodeResult.State.OK);
        assertThat(node(1).sh("journalctl -o cat --no-pager"))
                .doesNotContain(cluster.keys().carlPassword());

        NodeResult wrong = scanAsCarl(Secret.of("wrong".toCharArray()));
        assertThat(wrong.error().orElseThrow().message()).contains("sudo", "carl");
    }

    private NodeResult scanAsCarl(Secret password) throws Exception {
        Path config = Files.writeString(
                directory.resolve("carl_config"),
                "Host *\n  UserKnownHostsFile %s\n  IdentityAgent none\n".formatted(cluster.knownHosts()));
        SshOptions options =
                SshOptions.of(SshEnvironment.ofThisProcess(), notice -> {}).withConfigFiles(List.of(config));
        try (SshConnector connector = SshConnector.of(options)) {
            Scan scan = new Scan(
                    new Sessions(connector, Optional.of(password), Clock.systemUTC()),
                    Catalogue.ALL.stream()
                            .filter(check -> check.runsByDefault())
                            .toList(),
                    1,
                    Progress.NONE,
                    new Templates(Catalogue.class.getClassLoader()));
            Target target = new Target(
                    "pve1",
                    node(1).address(),
                    OptionalInt.of(node(1).port()),
                    Optional.of("carl"),
                    Optional.of(cluster.keys().privateKey()),
                    true,
                    false);
            return scan.run(List.of(new Assignment(target, Policies.builtIn().base())))
                    .nodes()
                    .get(0);
        }
    }

    @Test
    @Tag("exhaustive")
    void nodeLostDuringScanIsReportedAndOthersAreEvaluated() {
        // The node takes three seconds to respond, long enough to disconnect it during collection.
        node(3).writeFile("/root/cut", """
                until ls -d /run/holdfast.*; do sleep 0.02; done
                nft -f - <<'NFT'
                table ip cut {
                chain in { type filter hook input priority -300; tcp dport 22 drop; }
                chain out { type filter hook output priority -300; tcp sport 22 drop; }
                }
                NFT
                """);
        node(3).sh("systemd-run -q --collect --unit=cut sh /root/cut");
        Invocation run = scan("ops");
        assertThat(node(3).sh("nft list tables")).contains("table ip cut");
        assertThat(run.code()).isEqualTo(3);
        assertThat(run.with("unknown"))
                .as(run.problems())
                .anyMatch(finding -> finding.startsWith("pve3 "))
                // The cut can precede any probe, so every check of the cluster may lack this member's data.
                .allMatch(finding -> finding.matches("pve3 .*|cluster lab .*"));
        assertThat(run.with("pass")).contains("pve1 firewall.enabled", "pve2 firewall.enabled");
    }
}
