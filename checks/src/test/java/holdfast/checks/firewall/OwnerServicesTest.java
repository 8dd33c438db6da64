package holdfast.checks.firewall;

import static holdfast.checks.firewall.PlannedNode.listening;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.problem.Problems;
import holdfast.base.yaml.TextFile;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class OwnerServicesTest {

    private final PlannedNode node = new PlannedNode();
    private String log = "";

    private OwnerServices.Closed closed() {
        Problems problems = new Problems();
        Policy policy = Policies.of(
                        TextFile.parse(Path.of("policy.yml"), node.policy, problems)
                                .orElseThrow(),
                        problems)
                .base();
        assertThat(problems.list()).isEmpty();
        return OwnerServices.probe(Policies.builtIn().base())
                .read(node.source()
                        .outputs("firewall.known-clients", String.join("\n", node.clients))
                        .outputs("access.log", log + "end\n"))
                .orThrow()
                .apply(policy);
    }

    private List<String> services() {
        return closed().services().orThrow().stream()
                .map(service -> service.port() + " "
                        + service.from().stream()
                                .map(source -> source.network().shortest())
                                .toList())
                .toList();
    }

    private List<String> api() {
        return closed().api().orThrow().stream()
                .map(client -> client.address().shortest())
                .toList();
    }

    private void keep(int port, String from) {
        node.policy =
                "firewall: {admin_networks: [203.0.113.0/24], private_services: [{protocol: tcp, ports: [%d], from: [%s]}]}"
                        .formatted(port, from);
    }

    @Test
    void standardLocalAndTemporarySocketsAreNotListed() {
        node.sockets = listening("tcp", "*:111", "rpcbind")
                + listening("tcp", "*:3128", "spiceproxy")
                + listening("tcp", "127.0.0.1:25", "master")
                + listening("udp", "*:5405", "corosync")
                + listening("udp", "*:41234", "pvestatd")
                + listening("tcp", "*:41235", "rpc.statd")
                + listening("udp", "127.0.0.1:723", "rpc.statd")
                + listening("udp", "*:68", "dhcpcd")
                + listening("udp", "*:1194", "openvpn")
                + listening("tcp", "*:8080", "docker-proxy");
        assertThat(closed()).isEqualTo(OwnerServices.Closed.NONE);
    }

    @Test
    void proxyIsListedUntilThePolicyOrARuleDecides() {
        node.sockets = listening("tcp", "*:443", "nginx");
        assertThat(services()).containsExactly("443 [203.0.113.0/24]");
        keep(443, "192.0.2.7");
        assertThat(services()).isEmpty();
        node.policy = "firewall: {enabled: false}";
        assertThat(services()).isEmpty();
        node.policy = PlannedNode.POLICY;
        node.hostFw = "[RULES]\nIN DROP -p tcp -dport 443\n";
        assertThat(services()).isEmpty();
    }

    @Test
    void activeFirewallLeavesOnlyPortsThatAreOpenToUnapprovedSources() {
        node.sockets = listening("tcp", "*:443", "nginx")
                + listening("tcp", "*:9100", "exporter")
                + listening("tcp", "*:3000", "grafana");
        node.enabled = true;
        node.hostFw =
                "[RULES]\nIN ACCEPT -source 192.0.2.7 -p tcp -dport 9100\nIN ACCEPT -source 203.0.113.0/24 -p tcp -dport 443\n";
        node.compiled = List.of(
                "-s 192.0.2.7/32 -p tcp -m tcp --dport 9100 -j RETURN",
                "-s 203.0.113.0/24 -p tcp -m tcp --dport 443 -j RETURN");
        assertThat(services()).containsExactly("9100 [192.0.2.7]");
    }

    @Test
    void storageGetsTheSourcesOfAnotherFirewallAndNoGuess() {
        node.sockets = listening("tcp", "0.0.0.0:2049", "nfsd");
        assertThat(services()).containsExactly("2049 []");
        node.others = "*filter\n:INPUT DROP\n-A INPUT -s 10.1.0.0/24 -p tcp -m tcp --dport 2049 -j ACCEPT\n";
        assertThat(services()).containsExactly("2049 [10.1.0.0/24]");
    }

    @Test
    void configuredClientIsListedOnlyIfTheFixDoesNotKeepIt() {
        node.sockets = listening("tcp", "*:4949", "munin-node");
        node.clients = List.of("allowed tcp 4949 10.1.0.5 Munin");
        assertThat(services()).isEmpty();
        node.clients = List.of("allowed tcp 4949 10.1.0.5 Munin", "allowed tcp 4949 192.0.2.7 Munin");
        assertThat(services()).containsExactly("4949 [192.0.2.7]");
    }

    @Test
    void onlyAuthenticatedApiClientsThatLoseAccessAreListed() {
        log = Stream.of("192.0.2.7", "203.0.113.5", "10.1.0.5", "127.0.0.1", "10.10.10.1", "198.51.100.5")
                        .map("use\tmon@pve!t\t%s\t2026-11-21\t5\t0\n"::formatted)
                        .collect(Collectors.joining())
                + "use\t-\t192.0.2.66\t2026-11-21\t5\t0\nuse\troot@pam\t192.0.2.67\t2026-11-21\t5\t5\n";
        assertThat(api()).containsExactly("192.0.2.7", "198.51.100.5");
        keep(8006, "192.0.2.0/28");
        assertThat(api()).containsExactly("198.51.100.5");
        // The fix restricts a public subnet of the node too.
        node.address = "198.51.100.10";
        assertThat(api()).containsExactly("10.1.0.5", "198.51.100.5");
    }

    @Test
    void unreadableLogIsUnknownAndHidesNoService() {
        node.sockets = listening("tcp", "*:443", "nginx");
        log = "bad\n";
        assertThat(closed().api().isKnown()).isFalse();
        assertThat(services()).hasSize(1);
    }
}
