package holdfast.checks.firewall;

import static holdfast.checks.firewall.PlannedNode.listening;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.Cidr;
import holdfast.checks.Queries;
import holdfast.model.netfilter.AddressSet;
import holdfast.model.netfilter.Loss;
import holdfast.model.netfilter.Reachability;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.remedy.EditException;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.AdvisedCommands;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PrivateServicesTest {

    private static final String RULE = "IN ACCEPT -source 10.9.0.5 -p tcp -dport 9100 # holdfast: policy";
    private static final String COMPILED = "-s 10.9.0.5 -p tcp -m tcp --dport 9100 -j RETURN";
    private static final String POLICY = "firewall:\n  admin_networks: [203.0.113.0/24]\n";

    private final PlannedNode node = new PlannedNode();

    @BeforeEach
    void exporter() {
        node.sockets = listening("tcp", "0.0.0.0:9100", "node_exporter");
    }

    @Test
    void oneRefusalHasAllReasonsAndItsBlockEndsInACleanScan() throws EditException {
        node.sockets += listening("tcp", "0.0.0.0:2049", "");
        node.clients = List.of("seen tcp 9100 10.9.0.5 TCP", "allowed tcp 2049 10.20.0.0/24 the NFS exports");
        node.protocols = "4 51 0 vmbr0 keepalived\n4 17 4789 10.20.0.7 tunnel vx0";
        String refusal = node.refusal();
        assertThat(refusal)
                .containsSubsequence(
                        "NFS exports", "keepalived", "tunnel vx0", "tcp 9100", "policy add firewall.private_services");

        node.policy = AdvisedCommands.applied(POLICY, refusal);
        node.compiled = List.of(
                COMPILED,
                "-s 10.20.0.0/24 -p tcp -m tcp --dport 2049 -j RETURN",
                "-s 10.1.0.0/24 -p 51 -j RETURN",
                "-s 10.20.0.7 -p udp -m udp --dport 4789 -j RETURN");
        node.hostFw = node.edited("host.fw");
        assertThat(node.hostFw)
                .contains(RULE, "10.20.0.0/24 -p tcp -dport 2049", "10.1.0.0/24 -p 51", "10.20.0.7 -p udp -dport 4789");

        node.enabled = true;
        node.scan(new Exposure()).passes();
        node.scan(new AdminNetworks()).passes();
    }

    @Test
    void entryIsAddedAndRemovedWhileTheFirewallIsOn() throws EditException {
        node.enabled = true;
        node.policy = POLICY + "  private_services: [{ protocol: tcp, ports: [9100], from: [10.9.0.5] }]";
        node.scan(new AdminNetworks()).fails("blocks tcp 9100 from 10.9.0.5");
        node.check = Optional.of(new AdminNetworks());
        assertThat(Queries.compared(node.steps()).grants()).contains("tcp 9100 on pve1 from 10.9.0.5");
        node.hostFw = node.edited("host.fw");
        assertThat(node.hostFw.lines()).contains(RULE);
        node.compiled = List.of(COMPILED);
        node.scan(new Exposure()).passes();

        node.policy = POLICY;
        node.sockets = "";
        node.check = Optional.empty();
        node.scan(new Exposure()).fails("9100");
        assertThat(node.edited("host.fw").lines()).doesNotContain(RULE);
    }

    @ParameterizedTest
    @CsvSource({"udp, 9100, 10.9.0.5", "tcp, 9101, 10.9.0.5", "tcp, 9100, 10.9.0.6"})
    void entryApprovesNothingElse(String protocol, int port, String source) {
        node.enabled = true;
        node.compiled = List.of(COMPILED);
        node.policy = POLICY
                + "  private_services: [{ protocol: %s, ports: [%d], from: [%s] }]".formatted(protocol, port, source);
        node.scan(new Exposure()).fails("10.9.0.5");
    }

    @ParameterizedTest
    @CsvSource({"9100, true", "7000, true", "3260, false"})
    void dropIsADecisionExceptForStorage(int port, boolean proceeds) {
        node.sockets = listening("tcp", "0.0.0.0:" + port, "server");
        node.clients = List.of("seen tcp %d 10.9.0.5 TCP".formatted(port));
        assertThat(node.refusal().contains("IN DROP")).isEqualTo(proceeds);
        node.hostFw = "[RULES]\nIN DROP -p tcp -dport %d\n".formatted(port);
        assertThat(node.plan() instanceof Remedy.Steps).isEqualTo(proceeds);
    }

    @ParameterizedTest
    @CsvSource({"udp, true", "udp, false", "tcp, false"})
    void listedPortIsExaminedAgainstItsSources(String protocol, boolean hasAdminNetworks) {
        node.enabled = true;
        node.sockets = listening(protocol, "0.0.0.0:6001", "server");
        node.policy = (hasAdminNetworks ? POLICY : "firewall:\n")
                + "  private_services: [{ protocol: %s, ports: ['6000:6005'], from: [10.9.0.5] }]".formatted(protocol);
        node.hostFw = "[RULES]\nIN ACCEPT -source 10.9.0.0/16 -p %s -dport 6001\n".formatted(protocol);
        node.compiled = List.of("-s 10.9.0.0/16 -p %1$s -m %1$s --dport 6001 -j RETURN".formatted(protocol));
        node.scan(new Exposure())
                .fails("10.9.0.0/16")
                .advising("--source 10.9.0.5 --proto %s --dport 6000:6005".formatted(protocol));
        node.compiled = List.of(node.compiled.getFirst().replace("0.0/16", "0.5"));
        node.scan(new Exposure()).passes();
    }

    @Test
    void clientThatAServiceRefusesIsNoPass() {
        node.enabled = true;
        node.policy = POLICY + "  private_services: [{ protocol: tcp, ports: [8006, 9100], from: [10.9.0.5] }]";
        node.hostFw = "[RULES]\nIN ACCEPT -source 10.9.0.5\n";
        node.proxies = section("proxies", "ALLOW_FROM=203.0.113.1-203.0.113.254\nDENY_FROM=all");
        node.scan(new AdminNetworks())
                .fails("tcp 8006 from 10.9.0.5 is refused")
                .notAdvising("203.0.113");
        node.proxies = section("proxies", "ALLOW_FROM=203.0.113.0/24,10.9.0.5\nDENY_FROM=all");
        node.scan(new AdminNetworks()).passes();
        node.proxies += section("proxy-states", "stale pveproxy");
        node.scan(new AdminNetworks()).isUnknown("systemctl reload pveproxy");

        node.proxies = section("proxies", "") + section("wrappers", "hosts.deny\t3\tALL\tALL EXCEPT 203.0.113.\t-");
        node.scan(new AdminNetworks()).passes();
        node.proxies += section("wrapped", "node_exporter");
        node.scan(new AdminNetworks()).fails("tcp 9100 from 10.9.0.5 is refused by line 3 of /etc/hosts.deny");
    }

    @Test
    void socketUnitIsNamed() {
        node.sockets = listening("tcp", "0.0.0.0:6556", "systemd");
        node.units = "6556 check-mk-agent.socket";
        assertThat(node.ends()).first().isEqualTo("tcp 6556 (check-mk-agent.socket) on pve1: closed");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /etc/letsencrypt/renewal/pve.conf | authenticator = standalone     | true
            /etc/letsencrypt/renewal/pve.conf | authenticator = dns-cloudflare | false
            /root/.acme.sh/pve/pve.conf       | Le_Webroot='no'                | true
            /root/.acme.sh/pve/pve.conf       | Le_Webroot='dns_cf'            | false
            """)
    void acmeClientNeedsPort80UnlessItUsesDns(String file, String line, boolean needs, @TempDir Path root) {
        String clients = new ScriptNode(root)
                .file(file, line + "\n")
                .program("ss", "true")
                .run(new ProbeCommand("clients", KnownClient.QUERY, Duration.ofSeconds(60)))
                .stdout();
        assertThat(clients.contains("allowed tcp 80 any ACME")).isEqualTo(needs);
    }

    @Test
    void closedServiceHasTheEntryThatKeepsIt() throws EditException {
        String entry = Queries.query(node.steps(), "tcp 9100").instead().toString();
        node.policy = AdvisedCommands.applied(POLICY, entry);
        assertThat(node.edited("host.fw")).contains("IN ACCEPT -source 203.0.113.0/24 -p tcp -dport 9100");
    }

    @Test
    void entryHasTheSourcesOfAnotherFirewallWhichIsNamed() {
        node.others = """
*filter
:INPUT ACCEPT [0:0]
:INPUT_ZONES - [0:0]
-A INPUT -j INPUT_ZONES
-A INPUT_ZONES ! -s 10.1.0.0/24 -p tcp -m tcp --dport 9100 -j DROP
COMMIT
""";
        assertThat(Queries.query(node.steps(), "tcp 9100").instead()).contains("from: [\"10.1.0.0/24\"] }");
        assertThat(node.steps().notes()).anyMatch(note -> note.startsWith("firewalld also filters"));
    }

    @Test
    void newAdminNetworkIsGrantedAndEndsNothing() {
        node.enabled = true;
        node.clusterFw = "[IPSET management]\n203.0.113.0/24\n";
        node.policy = POLICY.replace("]", ", 10.77.9.0/24]");
        node.check = Optional.of(new AdminNetworks());
        assertThat(Queries.compared(node.steps()).grants())
                .singleElement()
                .asString()
                .contains("tcp 22 (SSH)", "tcp 5900:5999", "tcp 8006")
                .endsWith("from 10.77.9.0/24");
        assertThat(node.ends()).isEmpty();
    }

    @Test
    void narrowedRangeEndsOnlyItsRest() {
        node.enabled = true;
        node.sockets = "";
        node.hostFw = "[RULES]\n" + RULE.replace("9100", "7000:7010") + "\n";
        node.policy = POLICY + "  private_services: [{ protocol: tcp, ports: ['7000:7005'], from: [10.9.0.5] }]";
        assertThat(node.ends())
                .containsExactly(
                        "tcp 7006:7010 on pve1 from 10.9.0.5\nto keep it, add to the policy:\nholdfast policy add firewall.private_services '{ protocol: tcp, ports: [\"7006:7010\"], from: [\"10.9.0.5\"] }'");
    }

    @Test
    void networkThatKeepsOneHostIsNamedByThatHost() {
        AddressSet host = AddressSet.of(Cidr.parse("fd77:7::20").orElseThrow());
        AddressSet none = AddressSet.none(true);
        LossText text = new LossText(List.of());
        text.add(
                "queries",
                List.of(new Loss(
                        Cidr.address("ff02::1").orElseThrow(),
                        host,
                        AddressSet.of(Cidr.parse("fd77::/16").orElseThrow()).minus(host),
                        none,
                        new Reachability(host, none, List.of()))));
        assertThat(text.lines("pve1").getFirst().text()).isEqualTo("queries on pve1: only from fd77:7::20");
    }
}
