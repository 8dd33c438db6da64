package holdfast.acceptance.scenario;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import holdfast.base.text.Cidr;
import holdfast.base.text.Shell;
import holdfast.checks.firewall.FirewallPrediction;
import holdfast.checks.firewall.LocalSubnet;
import holdfast.checks.pveproxy.DefaultCiphers;
import holdfast.checks.sshd.WithoutDropIn;
import holdfast.checks.time.Skew;
import holdfast.cli.Invocation;
import holdfast.lab.container.ExecOutcome;
import holdfast.model.netfilter.KernelRules;
import holdfast.model.netfilter.ProxyAccess;
import holdfast.model.proxmox.CorosyncConf;
import holdfast.model.proxmox.MemberLogins;
import holdfast.model.proxmox.Pmxcfs;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.ScriptFile;
import holdfast.testkit.FactBench;
import holdfast.testkit.FakeSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares the rules that holdfast has copied from Proxmox VE with the node's own programs. If a scenario fails on a new
 * release, correct the copy, and keep it right for the older releases.
 */
@Tag("exhaustive")
final class CopiedRulesScenarioTest extends Scenario {

    private static final String FIREWALL_MODULE = "/usr/share/perl5/PVE/Firewall.pm";
    private static final String NFTABLES_DAEMON = "/usr/libexec/proxmox/proxmox-firewall";
    private static final String CLUSTER_FILE = "/etc/pve/firewall/cluster.fw";
    private static final String SAMPLES = "/run/acceptance-samples";
    private static final String LOCAL_NETWORK = "203.0.113.0/28";

    /** Each address of 198.51.100.0/24 is the subject of one feature. The last four rules are invalid or disabled. */
    private static final String CLUSTER_RULES = """
            [OPTIONS]
            enable: 1
            [ALIASES]
            office 198.51.100.2
            [IPSET management]
            198.51.100.1
            198.51.100.3
            [IPSET blacklist]
            198.51.100.3
            [IPSET tools]
            198.51.100.4
            [group %1$s]
            IN ACCEPT -source 198.51.100.5
            [group %1$sg]
            IN ACCEPT -source 198.51.100.6
            [RULES]
            IN DROP -source 198.51.100.1 -p tcp -dport 3128
            IN SSH(ACCEPT) -source dc/office
            IN MDNS(ACCEPT) -source office
            IN ACCEPT -source +dc/tools -p tcp -dport 8000:8006
            GROUP %1$s
            GROUP %1$sg
            IN ACCEPT --source 198.51.100.7 --proto tcp --dport 22 -log nolog # a comment
            IN DROP -source 198.51.100.8
            |IN ACCEPT -source 198.51.100.9
            IN ACCEPT -source 198.51.100.9 -dport 22
            IN ACCEPT -source  198.51.100.9
            IN ALLOW -source 198.51.100.9
            """.formatted("g".repeat(18));

    private static final String HOST_RULES = "[RULES]\nIN ACCEPT -source 198.51.100.8 -p tcp -dport 22\n";

    /** The ports of the IP set 'management', and their neighbors. */
    private static final List<Integer> PORTS =
            List.of(21, 22, 23, 111, 3128, 5353, 5899, 5900, 5999, 6000, 8006, 8007, 59_999, 60_000, 60_050, 60_051);

    @SuppressWarnings("NullAway.Init")
    private Node node;

    @BeforeEach
    void requireProxmoxPrograms() {
        node = cluster.last();
        assumeTrue(node.has("/usr/share/perl5/PVE/API2"), "the nodes have stand-ins for Proxmox's programs");
        cleanUp.run(node, "rm -rf " + SAMPLES);
        node.sh("mkdir -p " + SAMPLES);
    }

    @Test
    void firewallMacrosMatchTheSameTraffic() {
        List<String> rows =
                node.sh(perl("PVE::Firewall", script("macros.pl"))).lines().toList();

        assertThat(rows).hasSizeGreaterThan(50).allSatisfy(row -> {
            List<String> fields = List.of(row.split("\t"));
            assertThat(FirewallPrediction.macro(fields.getFirst()))
                    .as(row)
                    .hasValueSatisfying(known ->
                            assertThat(known).containsExactlyInAnyOrderElementsOf(fields.subList(1, fields.size())));
        });
    }

    @Test
    void firewallSimulatorAcceptsThePredictedConnections() {
        node.write(SAMPLES + "/cluster.fw", CLUSTER_RULES);
        node.write(SAMPLES + "/host.fw", HOST_RULES);
        FirewallPrediction prediction =
                new FirewallPrediction(CLUSTER_RULES, HOST_RULES, network(LOCAL_NETWORK), /* nftables= */ false);
        List<String> sources = new ArrayList<>(List.of("203.0.113.2"));
        IntStream.rangeClosed(1, 10).forEach(host -> sources.add("198.51.100." + host));
        StringBuilder connections = new StringBuilder();
        List<String> predicted = new ArrayList<>();
        for (String source : sources) {
            for (String protocol : List.of("tcp", "udp")) {
                for (int port : PORTS) {
                    String connection = "%s %s %d".formatted(source, protocol, port);
                    connections.append(connection).append('\n');
                    if (prediction.allows(source, protocol, port)) {
                        predicted.add(connection);
                    }
                }
            }
        }

        String accepted = node.sh(
                perl("PVE::FirewallSimulator", script("simulate.pl"))
                        + " %1$s/cluster.fw %1$s/host.fw %2$s".formatted(SAMPLES, LOCAL_NETWORK),
                connections.toString());

        assertThat(accepted.lines()).isNotEmpty().containsExactlyInAnyOrderElementsOf(predicted);
    }

    @Test
    void firewallHasTheExpectedLocalNetworkAndPaths() {
        String detected =
                node.sh(perl("PVE::Firewall", "PVE::Cluster::cfs_update(); print PVE::Firewall::local_network()"));
        assertThat(read(LocalSubnet.probe(FactBench.POLICY)).admitted()).startsWith(network(detected));

        // An undo restores only the kernel settings that the probe has read.
        String probe = KernelRules.PROBE.commands().map(ProbeCommand::command).collect(Collectors.joining());
        assertThat(node.sh("grep -oP '\"/proc/sys/net/\\K[^\"]+' " + FIREWALL_MODULE)
                        .lines())
                .isNotEmpty()
                .allMatch(probe::contains);
        assertThat(node.sh("grep -F /usr/libexec " + FIREWALL_MODULE)).contains("-x \"" + NFTABLES_DAEMON + "\"");
    }

    /** The daemon cannot compile sample files, but its program contains its built-in rules and its messages as text. */
    @Test
    void nftablesFirewallHasTheExpectedRulesAndMessages() {
        assumeTrue(node.has(NFTABLES_DAEMON), "proxmox-firewall is not installed");
        String list = node.sh("grep -aoP 'tcp dport \\{ \\K[^}]+(?= \\} jump accept-management)' " + NFTABLES_DAEMON);
        List<Integer> managed = new ArrayList<>();
        for (String range : list.split(",\\s*", -1)) {
            String[] ends = range.split("-", -1);
            IntStream.rangeClosed(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]))
                    .forEach(managed::add);
        }
        FirewallPrediction prediction = new FirewallPrediction("", "", network(LOCAL_NETWORK), /* nftables= */ true);

        assertThat(IntStream.rangeClosed(1, 65_535).filter(port -> prediction.allows("203.0.113.2", "tcp", port)))
                .containsExactlyInAnyOrderElementsOf(managed);
        assertContains(
                NFTABLES_DAEMON,
                "udp dport 5405-5412 accept",
                "udp dport { 135, 137-139, 445 } goto do-reject",
                "tcp dport { 135, 139, 445 } goto do-reject",
                "udp dport 1900 drop",
                "jump host-in",
                "jump cluster-in",
                "error updating firewall rules: ",
                "skipping rule ");
    }

    @Test
    void firewallWarningsAndErrorsAreRecognized() {
        cluster.assumeNoWatchdog();
        assumeTrue(!node.has(CLUSTER_FILE), "the cluster has its own firewall rules");
        cleanUp.restoreFirewall();
        String dropIn = "/run/systemd/system/pve-firewall.service.d/acceptance.conf";
        String restart = "systemctl daemon-reload && systemctl restart pve-firewall";
        cleanUp.restore(node, restart, dropIn);
        node.sh("mkdir -p /etc/pve/firewall \"$(dirname %s)\"".formatted(dropIn));
        node.write(
                CLUSTER_FILE, "[OPTIONS]\nenable: 1\npolicy_in: ACCEPT\n[RULES]\nIN DROP -p tcp -dport no-such-port\n");
        node.await("the rules are loaded", "iptables -S PVEFW-HOST-IN");

        assertThat(scanFirewall().out()).contains("line 5 of cluster.fw");

        // Without its extensions, iptables-restore rejects the rules with an error of several lines, as it does an
        // invalid rule.
        node.write(dropIn, "[Service]\nEnvironment=XTABLES_LIBDIR=/nonexistent\n");
        String since = node.sh("date +%s");
        node.sh(restart);
        node.await(
                "pve-firewall has logged an error",
                "journalctl -q -u pve-firewall -p err --since @%s | grep restore".formatted(since));

        assertThat(scanFirewall().message(node.name(), "firewall.enabled")).contains("cannot load its rules");
    }

    private Invocation scanFirewall() {
        return holdfast.run("scan", "-l", node.name(), "--checks=firewall.enabled", "--format=json");
    }

    @Test
    void pveproxyHasTheExpectedDefaultCiphers() {
        String printList = """
                *AnyEvent::TLS::new = sub { my (undef, %options) = @_; print $options{cipher_list}; exit };
                PVE::APIServer::AnyEvent->new(ssl => {}, socket => IO::File->new_tmpfile, lockfh => 1, lockfile => 1)""";

        assertThat(node.sh(perl("PVE::APIServer::AnyEvent", printList)).split(":"))
                .containsExactlyElementsOf(DefaultCiphers.DEFAULTS);
    }

    @Test
    void webInterfaceHasTheExpectedScript() {
        assertContains("/usr/share/pve-manager/index.html.tpl", "/pvemanagerlib.js");
        assertContains("/var/lib/dpkg/info/pve-manager.md5sums", "/pvemanagerlib.js");
    }

    @Test
    void pveproxyAdmitsThePredictedClients() {
        String file = "/etc/default/acceptance";
        cleanUp.restore(node, "", file);
        List<String> clients = List.of("192.0.2.1", "192.0.2.9", "192.0.2.200", "198.51.100.1", "2001:db8::1");
        // The constructor sets the default policy before it sets up TLS.
        String printAdmitted = """
                my $settings = PVE::APIServer::Utils::read_proxy_config("acceptance");
                my $server;
                *PVE::APIServer::AnyEvent::open_access_log = sub { ($server) = @_; die };
                eval { PVE::APIServer::AnyEvent->new(socket => IO::File->new_tmpfile, lockfh => 1, lockfile => 1, logfile => 1,
                    map { (lc, $settings->{$_}) } qw(ALLOW_FROM DENY_FROM POLICY)) };
                print "$_\\n" for grep { $server->check_host_access($_) } @ARGV""";
        List<List<String>> samples = List.of(
                List.of("ALLOW_FROM=192.0.2.0/25"),
                List.of("ALLOW_FROM=192.0.2.0/25", "POLICY=deny"),
                List.of("ALLOW_FROM=192.0.2.1-192.0.2.5,2001:db8::/64", "DENY_FROM=all"),
                List.of("ALLOW_FROM=192.0.2.0/24", "DENY_FROM=192.0.2.9", "POLICY=deny"));
        for (List<String> settings : samples) {
            node.write(file, String.join("\n", settings) + "\n");

            String admitted =
                    node.sh(perl("PVE::APIServer::AnyEvent", printAdmitted) + " " + String.join(" ", clients));

            assertThat(admitted.lines())
                    .as(settings.toString())
                    .containsExactlyElementsOf(clients.stream()
                            .filter(address -> ProxyAccess.admits(settings, network(address)))
                            .toList());
        }
    }

    @Test
    void membersLogInWithTheSameSshOptions() {
        String printOptions = """
                my ($program, @options) = @{ PVE::SSHInfo::ssh_info_to_command({ name => $ARGV[0], ip => "192.0.2.1" }) };
                exec $program, "-G", @options""";
        // A member that has not published its host key has other options.
        for (String member : List.of(cluster.first().name(), "unpublished")) {
            String proxmox = node.sh(perl("PVE::SSHInfo", printOptions) + " " + member);
            String own = node.sh(MemberLogins.PEER_SSH + "peer_ssh %s 192.0.2.1 true -G".formatted(member));

            assertThat(withoutTimeLimits(own))
                    .contains("hostkeyalias " + member)
                    .containsExactlyElementsOf(withoutTimeLimits(proxmox));
        }
        assertContains("/usr/share/perl5/PVE/API2/Qemu.pm", MemberLogins.TICKET_VARIABLE);
    }

    private static List<String> withoutTimeLimits(String options) {
        return options.lines()
                .filter(line -> !line.matches("(?i)connect(timeout|ionattempts) .*"))
                .toList();
    }

    @Test
    void sshdAndChronyHaveTheExpectedDefaults() {
        String sshd = node.sh("sshd -T -f /dev/null | tr A-Z a-z").replace("without-password", "prohibit-password");
        WithoutDropIn.DEFAULTS.forEach(
                (keyword, value) -> assertThat(sshd.lines()).contains(keyword + " " + value));

        cluster.assumeProgram("chronyd");
        // The time fix uses these lines to predict the configuration of a chrony that it has yet to install.
        String clock = ScriptFile.beside(Skew.class, "clock.sh");
        String assumed = node.sh(clock + "\nhas_chrony() { false; }; cat() { false; }; configuration");
        String packaged =
                node.sh("sed -En 's/ iburst$//; /^(pool|server|sourcedir|makestep) /p' /usr/share/chrony/chrony.conf");
        assertThat(assumed.lines())
                .containsExactlyInAnyOrderElementsOf(packaged.lines().toList());
    }

    /** The transport udpu cannot encrypt, so corosync rejects it exactly if the other settings ask for encryption. */
    @Test
    void corosyncEncryptsWithTheExpectedSettings() {
        String sample = """
                totem {
                version: 2
                cluster_name: sample
                %s
                }
                nodelist {
                node {
                name: %s
                nodeid: 1
                ring0_addr: %s
                }
                }
                """;
        for (String settings : List.of(
                "",
                "secauth: off",
                "secauth: on",
                "crypto_cipher: aes256\ncrypto_hash: sha256",
                "secauth: on\ncrypto_cipher: none\ncrypto_hash: none")) {
            String file = SAMPLES + "/corosync.conf";
            node.write(file, sample.formatted(settings + "\ntransport: udpu", node.name(), node.clusterAddress()));

            ExecOutcome test = node.exec("corosync -t -c %s 2>&1".formatted(file));

            CorosyncConf withKnet = CorosyncConf.parse(sample.formatted(settings, node.name(), node.clusterAddress()));
            assertThat(test.exit() != 0)
                    .as("%s: %s", settings, test.out())
                    .isEqualTo(withKnet.protection().encrypted());
        }
    }

    @Test
    void corosyncCountsTheExpectedVotes() {
        cluster.assumeMembers(2);
        CorosyncConf conf = CorosyncConf.parse(node.sh("grep -vE '^\\s*key\\s*:' /etc/corosync/corosync.conf"));

        assertThat(node.sh("corosync-quorumtool -s")).containsPattern("Expected votes: +%d\n".formatted(conf.votes()));
        assertThat(node.sh("corosync-cfgtool -s"))
                .contains("transport " + conf.protection().transport());
    }

    @Test
    void clusterFileSystemHasTheExpectedGroupsAndLimit() {
        assertThat(read(Pmxcfs.PROBE).state()).isEqualTo(Pmxcfs.State.WORKS);
        assertContains("/usr/bin/pmxcfs", "pve_dcdb_v1", "pve_kvstore_v1");
        assertContains("/usr/sbin/watchdog-mux", "/run/watchdog-mux.active", "/run/watchdog-mux.sock");

        String file = "/etc/pve/acceptance-size";
        cleanUp.run(node, "rm -f " + file);
        String write = "head -c %d /dev/zero | dd of=%s bs=128k iflag=fullblock";
        assertThat(node.succeeds(write.formatted(PlannedFile.LIMIT, file))).isTrue();
        assertThat(node.succeeds(write.formatted(PlannedFile.LIMIT + 1, file))).isFalse();
    }

    @Test
    void migrationIsUnencryptedWithTheExpectedSettings() {
        cluster.assumeMembers(2);
        String file = "/etc/pve/datacenter.cfg";
        cleanUp.restore(node, "", file);
        String printType = """
                PVE::Cluster::cfs_update();
                print PVE::Cluster::cfs_read_file("datacenter.cfg")->{migration}{type} // "secure";""";
        for (String settings :
                List.of("migration: insecure", "migration_unsecure: 1", "migration: secure\nmigration_unsecure: 1")) {
            node.write(file, settings + "\n");
            boolean isEncrypted =
                    node.sh(perl("PVE::DataCenterConfig", printType)).equals("secure");

            Invocation scan = holdfast.scan("cluster.migration-encryption");

            assertThat(scan.with(isEncrypted ? "pass" : "fail")).as(settings).hasSize(1);
        }
    }

    private <T> T read(Probe<T> probe) {
        FakeSource source = new FakeSource();
        probe.commands().distinct().forEach(command -> {
            ExecOutcome outcome = node.exec("sh -c " + Shell.quote(command.command()));
            source.gives(
                    command.name(),
                    Output.of(
                            outcome.exit(),
                            outcome.out().getBytes(UTF_8),
                            outcome.err().getBytes(UTF_8),
                            false));
        });
        return probe.read(source).orThrow();
    }

    private void assertContains(String file, String... texts) {
        assertThat(texts)
                .as("the texts in " + file)
                .allMatch(text -> node.succeeds("grep -aqF %s %s".formatted(Shell.quote(text), file)));
    }

    private static String perl(String module, String code) {
        return "perl -M%s -e %s".formatted(module, Shell.quote(code));
    }

    private static String script(String name) {
        return ScriptFile.beside(CopiedRulesScenarioTest.class, name);
    }

    private static Cidr network(String text) {
        return Cidr.parse(text).orElseThrow();
    }
}
