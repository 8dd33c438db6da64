package holdfast.checks.firewall;

import static holdfast.checks.firewall.PlannedNode.listening;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.ScriptNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
final class TunnelsTest {

    private final PlannedNode node = new PlannedNode();

    @BeforeEach
    void administratorsArriveThroughTun0() {
        node.links = "\n4: tun0    inet 203.0.113.1/24 scope global";
        node.routes = "\n203.0.113.0/24 dev tun0 scope link";
        node.sockets = listening("udp", "0.0.0.0:41940", "openvpn");
        node.tunnels = "tun0\tneeded\tudp\t41940\topenvpn\t192.0.2.50";
    }

    private void rule(String action, String source) {
        node.hostFw = "[RULES]\nIN %s -source %s -p udp -dport 41940\n".formatted(action, source);
        node.compiled = List.of(
                "-s %s -p udp -m udp --dport 41940 -j %s".formatted(source, action.replace("ACCEPT", "RETURN")));
    }

    @Test
    void handshakeNeedsRuleThatAdmitsThePresentPeer() {
        assertThat(node.refusal())
                .startsWith("this login arrives through the tunnel tun0")
                .endsWith("--action ACCEPT --enable 1 --proto udp --dport 41940");
        rule("ACCEPT", "192.0.2.0/24");
        assertThat(node.ends()).contains("udp 41940 (openvpn) on pve1: only from 192.0.2.0/24");
    }

    @ParameterizedTest
    @CsvSource({"DROP, 0.0.0.0/0", "ACCEPT, 203.0.113.0/24", "ACCEPT, 192.0.2.51"})
    void otherRuleForThePortIsNoDecision(String action, String source) {
        rule(action, source);
        assertThat(node.refusal()).contains("would block a new handshake at udp 41940");
    }

    @Test
    void adminNetworkCountsWithoutTheLogin() {
        node.controller = "10.1.0.50";
        assertThat(node.refusal()).startsWith("the admin network 203.0.113.0/24 arrives through");
    }

    @Test
    void outwardTunnelNeedsNoRuleOnTheStandardPort() {
        node.sockets = listening("udp", "0.0.0.0:1194", "openvpn");
        node.tunnels = "tun0\toutward\tudp\t1194\topenvpn\t-";
        assertThat(node.ends().toString()).contains("needs no open port").doesNotContain("private_services");
        assertThat(node.plan()).isInstanceOf(Remedy.Steps.class);
    }

    @Test
    void unidentifiedSocketNeedsDecisionForEachPort() {
        node.tunnels = "tun0\tunknown\t-\t0\t-\t-";
        node.sockets += listening("tcp", "0.0.0.0:4443", "stunnel");
        assertThat(node.refusal()).contains("may need udp 41940", "may need tcp 4443");
        rule("DROP", "0.0.0.0/0");
        assertThat(node.refusal()).contains("may need tcp 4443").doesNotContain("41940");
    }

    @Test
    void removedPolicyEntryDoesNotCloseTheTunnel() {
        node.enabled = true;
        rule("ACCEPT", "192.0.2.50");
        node.hostFw = node.hostFw.stripTrailing() + " # holdfast: policy\n";
        assertThat(node.refusal()).contains("would block a new handshake");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            openvpn | port 41940        | tcp LISTEN 0 0 0.0.0.0:41940 *:*   | needed tcp 41940
            openvpn | remote vpn 1194   | udp UNCONN 0 0 0.0.0.0:1194 *:*    | outward udp 1194
            openvpn | local 127.0.0.1   | tcp LISTEN 0 0 127.0.0.1:1194 *:*  | unknown - 0
            tincd   | ''                | tcp LISTEN 0 0 [::]:655 *:*        | needed tcp 655
            """)
    void socketIsFoundThroughTheProcessThatHoldsTheDevice(
            String program, String setting, String socket, String expected, @TempDir Path root) throws IOException {
        ScriptNode machine = new ScriptNode(root)
                .moving("sys|proc")
                .file("/sys/class/net/vpn/tun_flags", "0x1001\n")
                .file("/proc/7/comm", program + "\n")
                .file("/proc/7/cmdline", program + "\0--config\0vpn.conf\0")
                .file("/proc/7/cwd/vpn.conf", setting + "\n")
                .file("/proc/7/fdinfo/4", "iff:\tvpn\n")
                .program("ss", "echo '%s users:((\"x\",pid=7,fd=5))'".formatted(socket));
        Files.createSymbolicLink(
                Files.createDirectory(root.resolve("proc/7/fd")).resolve("4"), root.resolve("tun"));

        assertThat(machine.run(new ProbeCommand("tunnels", Tunnels.QUERY, Duration.ofSeconds(60)))
                        .stdout())
                .contains(("vpn " + expected).replace(' ', '\t'));
    }

    @Test
    void ruleForOtherPeersOrANamedServiceDecidesNothing() {
        node.tunnels = node.tunnels.replace("needed", "possible");
        rule("ACCEPT", "10.1.0.0/24");
        node.hostFw += "IN DROP -p udp -dport ntp\n";
        assertThat(node.refusal()).contains("may need udp 41940");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                   | Endpoint = vpn:1;PersistentKeepalive = 25   | 25  | outward
            '#ListenPort = 51820'                | endpoint=vpn:1;PersistentKeepAlive=25       | 25  | outward
            ListenPort = 0                       | Endpoint = vpn:1;PersistentKeepalive = 25   | 25  | outward
            ListenPort = 41940                   | Endpoint = home:1;PersistentKeepalive = 25  | 25  | needed
            ListenPort=41940                     | ''                                          | off | needed
            PostUp = wg set %i listen-port 41940 | Endpoint = vpn:1;PersistentKeepalive = 25   | 25  | needed
            SaveConfig = true                    | Endpoint = vpn:1;PersistentKeepalive = 25   | 25  | needed
            ''                                   | Endpoint = vpn:1                            | off | idle
            ''                                   | Endpoint = vpn:1                            | 25  | idle
            ''                                   | Endpoint = vpn:1;PersistentKeepalive = 25   | off | idle
            ''                                   | Endpoint = vpn:1;PersistentKeepalive = 600  | 600 | idle
            ''                                   | Endpoint = vpn:1;PersistentKeepalive = 30   | 30  | idle
            ''                                   | Endpoint = a:1;PersistentKeepalive=5;[Peer] | 5   | idle
            """)
    void wireGuardIsOutwardOnlyWithRandomPortAndKeepalives(
            String own, String peer, String active, String need, @TempDir Path root) {
        ScriptNode machine = withDevice(root, "wg0")
                .file(
                        "/etc/wireguard/wg0.conf",
                        "[Interface]\n%s\n[Peer]\n%s\n".formatted(own, peer.replace(';', '\n')))
                .program("wg", "if [ $3 = listen-port ]; then echo 41940; else echo 'KEY\t%s'; fi".formatted(active));
        assertThat(query(machine)).contains("wg0\t%s\tudp\t41940".formatted(need));
    }

    @ParameterizedTest
    @CsvSource({
        "wt0, netbird, echo 41940, outward udp 41940",
        "wt0, netbird, exit 127, outward udp 51820",
        "mesh, netbird, exit 127, outward udp 51830",
        "wg0, netbird, echo 41940, unsaved udp 41940",
        "wt0, sshd, echo 51820, needed udp 51820"
    })
    void netBirdIsRecognizedByItsDeviceAndProcess(
            String link, String process, String wg, String expected, @TempDir Path root) {
        ScriptNode machine = withDevice(root, link)
                .file("/proc/7/comm", process + "\n")
                .file("/var/lib/netbird/default.json", "{\"WgIface\": \"mesh\", \"WgPort\": 51830}")
                .program("ss", ":")
                .program("wg", wg);
        assertThat(query(machine)).contains((link + " " + expected).replace(' ', '\t'));
    }

    private static ScriptNode withDevice(Path root, String link) {
        return new ScriptNode(root)
                .moving("sys|proc|var")
                .file("/sys/class/net/%s/uevent".formatted(link), "DEVTYPE=wireguard\n");
    }

    private static String query(ScriptNode machine) {
        return machine.run(new ProbeCommand("tunnels", Tunnels.QUERY, Duration.ofSeconds(60)))
                .stdout();
    }

    @Test
    void randomPortNeedsKeepaliveInsteadOfRule() {
        node.tunnels = "tun0\tidle\tudp\t41940\tWireGuard\t192.0.2.50";
        assertThat(node.refusal()).contains("PersistentKeepalive = 25").doesNotContain("41940");

        rule("ACCEPT", "0.0.0.0/0");
        assertThat(node.refusal()).contains("PersistentKeepalive = 25");
    }

    @ParameterizedTest
    @CsvSource({
        "needed, --proto udp --dport 41940",
        "unsaved, set the listen port 41940",
        "idle, PersistentKeepalive = 25"
    })
    void wireGuardWithoutAdministratorsNeedsDecision(String need, String entry) {
        node.tunnels = "wg1\t%s\tudp\t41940\tWireGuard\t-".formatted(need);
        assertThat(node.refusal()).contains("wg1", entry, "IN DROP -p udp -dport 41940");

        rule("DROP", "0.0.0.0/0");
        assertThat(node.plan()).isInstanceOf(Remedy.Steps.class);
    }
}
