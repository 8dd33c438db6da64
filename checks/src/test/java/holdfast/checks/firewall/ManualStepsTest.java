package holdfast.checks.firewall;

import static holdfast.checks.firewall.PlannedNode.listening;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ManualStepsTest {

    private final PlannedNode node = new PlannedNode();

    @Test
    void ufwAllowsAdministratorsBeforeItDeletes() {
        node.others = """
                *filter
                :INPUT DROP
                :ufw-user-input -
                -A INPUT -j ufw-user-input
                -A ufw-user-input -p tcp -m tcp --dport 22 -j ACCEPT
                -A ufw-user-input -p udp -m udp --dport 22 -j ACCEPT
                -A ufw-user-input -p tcp -m tcp --dport 8006 -j ACCEPT""";
        assertThat(node.refusal())
                .containsSubsequence(
                        "ufw allow from 203.0.113.0/24 to any port 22,8006 proto tcp &&",
                        "ufw delete allow 22 &&",
                        "ufw delete allow 8006/tcp");
    }

    @Test
    void everyOpenRuleIsListedWithTheWidestFirst() {
        node.enabled = true;
        node.sockets = listening("tcp", "0.0.0.0:9100", "node_exporter");
        node.clusterFw =
                "[RULES]\nIN ACCEPT -source 10.9.0.5 -p tcp -dport 9100\nGROUP management\n[group management]\nIN ACCEPT -p tcp -dport 22\n";
        node.compiled =
                List.of("-s 10.9.0.5 -p tcp -m tcp --dport 9100 -j RETURN", "-p tcp -m tcp --dport 22 -j RETURN");
        assertThat(node.refusal())
                .containsSubsequence(
                        "security group 'management' opens tcp 22 (sshd) to any address",
                        "opens tcp 9100",
                        "ports: [9100], from: [\"10.9.0.5\"]",
                        "--source 203.0.113.0/24 --proto tcp --dport 22",
                        "then remove line 7")
                .doesNotContain("pvesh delete");
    }

    @Test
    void ownAddressIsNoUntrustedClient() {
        node.enabled = true;
        node.compiled = List.of("-s 10.10.10.1 -p tcp -m tcp --dport 22 -j RETURN");
        node.scan(new Exposure()).passes();
        node.compiled = List.of("-s 10.10.10.2 -p tcp -m tcp --dport 22 -j RETURN");
        node.scan(new Exposure()).fails("10.10.10.2");
    }

    @Test
    void sharedRuleIsReplacedForAllMembersWithItsPorts() {
        node.enabled = true;
        node.members = TrafficComparisonTest.MEMBERS;
        node.storage = "10.20.0.0/24";
        node.policy =
                "firewall: { admin_networks: [203.0.113.0/24], public_ports: [443], private_services: [{ protocol: tcp, ports: [22], from: [10.9.0.5] }] }";
        node.sockets = listening("tcp", "0.0.0.0:6800", "ceph-osd") + listening("tcp", "0.0.0.0:443", "openvpn");
        node.clusterFw = "[RULES]\nIN Ceph(ACCEPT)\nIN ACCEPT -i vmbr0 -p tcp -dport 22,443\n";
        node.compiled = List.of("-p tcp -m multiport --dports 22,443,6800:7300 -j RETURN");
        String create = "pvesh create /cluster/firewall/rules --type in --action ACCEPT --enable 1 ";
        assertThat(node.refusal())
                .contains(
                        create + "--macro Ceph --source 10.20.0.0/24\n",
                        create + "--iface vmbr0 --source 203.0.113.0/24 --proto tcp --dport 22,443\n",
                        create + "--iface vmbr0 --proto tcp --dport 443\n",
                        "each affected node:\npvesh create /nodes/localhost/firewall/rules --type in --action ACCEPT --enable 1 --source 10.9.0.5 --proto tcp --dport 22 --comment 'holdfast: policy'");
    }

    @Test
    void noBanIsLifted() {
        node.policy =
                "firewall: { admin_networks: [203.0.113.0/24], private_services: [{ protocol: tcp, ports: [9100], from: [10.30.0.0/24] }] }";
        node.hostFw = "[RULES]\nIN DROP -p tcp -dport 9100\nIN DROP -source 10.30.0.66\nIN DROP -source 203.0.113.66\n";
        assertThat(node.refusal())
                .contains("10.30.0.66) blocks tcp 9100", "narrow or remove line 4")
                .doesNotContain("pvesh create");
    }

    @Test
    void dormantRuleThatAcceptsEverythingRefuses() {
        node.clusterFw = "[RULES]\nIN ACCEPT\n";
        assertThat(node.refusal())
                .containsSubsequence(
                        "line 2 of cluster.fw", "--source 203.0.113.0/24", "remove it", "test a new login");
    }
}
