package holdfast.checks.firewall;

import static holdfast.checks.firewall.PlannedNode.listening;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.checks.Queries;
import holdfast.model.accounts.PlannedLoss;
import holdfast.remote.remedy.EditException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TrafficComparisonTest {

    static final String MEMBERS = """
            { "nodename": "pve1", "version": 3, "cluster": { "name": "lab", "version": 2, "nodes": 2, "quorate": 1 },
              "nodelist": { "pve1": { "id": 1, "online": 1, "ip": "10.1.0.11"}, "pve2": { "id": 2, "online": 1, "ip": "10.2.0.12"} } }
            """;

    private static final String PING = "-s 203.0.113.0/24 -p icmp -m icmp --icmp-type 8 -j RETURN";

    private final PlannedNode node = new PlannedNode();

    @Test
    void newNodeNeedsNoDecisionAndNamesItsSubnet() {
        node.sockets = listening("tcp", "0.0.0.0:111", "rpcbind") + listening("tcp", "127.0.0.1:85", "pvedaemon");
        node.compiled = List.of(PING);
        assertThat(node.ends())
                .containsExactly("standard services on pve1: ping: only from 203.0.113.0/24;"
                        + " tcp 22 (sshd), tcp 8006 (pveproxy): only from 10.1.0.0/24, 203.0.113.0/24;"
                        + " tcp 111 (rpcbind), ICMP timestamps: closed;"
                        + " every other port without a rule closes too");
        assertThat(Queries.caveats(node.steps()))
                .contains("Proxmox VE lets the node's own subnet 10.1.0.0/24 reach SSH and the API");
        assertThat(node.steps().notes()).noneMatch(note -> note.contains("Providers"));
        assertThat(Queries.query(node.steps(), "own firewall does not allow").command())
                .contains("/etc/pve/firewall");
    }

    @Test
    void planListsServicesThatWillBeBlocked() {
        node.sockets = listening("tcp", "10.1.0.11%vmbr0:8007", "proxmox-backup-")
                + listening("tcp", "0.0.0.0:2049", "")
                + listening("udp", "0.0.0.0:161", "")
                + listening("udp", "0.0.0.0:123", "chronyd");
        node.compiled =
                List.of("-p tcp -m tcp --dport 2049 -j RETURN", "-s 10.9.0.0/16 -p udp -m udp --dport 123 -j RETURN");
        assertThat(node.ends())
                .contains("udp 123 (chronyd) on pve1: only from 10.9.0.0/16")
                .anyMatch(line -> line.matches(".*tcp 8007 \\(Proxmox Backup Server\\), udp 161 \\(SNMP\\).*: closed"))
                .noneMatch(line -> line.contains("2049"));
    }

    @Test
    void changingPortsOfAnNfsServerGetOneLineWithoutTheirNumbers() {
        node.sockets = listening("tcp", "0.0.0.0:2049", "")
                + listening("tcp", "0.0.0.0:38197", "rpc.mountd")
                + listening("udp", "0.0.0.0:41001", "rpc.mountd")
                + listening("tcp", "0.0.0.0:45003", "rpc.statd")
                + listening("tcp", "0.0.0.0:39999", "")
                + listening("tcp", "0.0.0.0:40000", "other");

        assertThat(node.ends())
                .filteredOn(line -> line.contains("showmount"))
                .containsExactly("showmount and NFS version 3 on pve1, because their ports (lockd, mountd, statd)"
                        + " change at each start; NFS version 4 does not use them");
        assertThat(node.steps().toString())
                .contains("40000", "/etc/nfs.conf")
                .doesNotContain("38197", "41001", "45003", "39999");
    }

    @Test
    void planPrintsTheCommandThatSetsFixedPorts() {
        node.sockets = listening("tcp", "0.0.0.0:2049", "") + listening("tcp", "0.0.0.0:38197", "rpc.mountd");

        PlannedLoss loss = PlannedLoss.of(Queries.query(node.steps(), "showmount"), "showmount", List.of());

        assertThat(loss.text().lines().toList().getLast())
                .isEqualTo(
                        "  printf '\\n[mountd]\\nport=20048\\n' >>/etc/nfs.conf && systemctl restart rpc-statd nfs-server");
    }

    @Test
    void savedPlanComparesEachServiceOfALine() {
        node.sockets = listening("tcp", "0.0.0.0:9100", "one")
                + listening("tcp", "0.0.0.0:9200", "two")
                + listening("tcp", "0.0.0.0:111", "rpcbind");
        assertThat(Queries.query(node.steps(), "tcp 9100").identity().keys())
                .containsExactly(
                        "tcp 9100 (one) on pve1: closed (not in the policy)",
                        "tcp 9200 (two) on pve1: closed (not in the policy)");
        assertThat(Queries.query(node.steps(), "standard services").identity().keys())
                .contains("tcp 111 (rpcbind) on pve1: closed");
    }

    @Test
    void cephIsNamedOnlyForHostsOutsideItsNetwork() {
        node.storage = "10.30.0.0/24";
        node.sockets = listening("tcp", "0.0.0.0:3300", "ceph-mon") + listening("tcp", "0.0.0.0:6801", "ceph-osd");
        node.compiled = List.of("-s 10.30.0.0/24 -p tcp -m multiport --dports 3300,6789,6800:7300 -j RETURN");
        assertThat(node.ends())
                .filteredOn(line -> line.contains("3300"))
                .containsExactly("tcp 3300 (ceph-mon), tcp 6801 (ceph-osd) on pve1: only from 10.30.0.0/24");
        assertThat(node.steps().notes())
                .filteredOn(note -> note.contains("Ceph"))
                .singleElement()
                .asString()
                .startsWith("new rule: IN Ceph(ACCEPT) -source 10.30.0.0/24");
    }

    @Test
    void administratorsAndMembersKeepPing() throws EditException {
        assertThat(node.edited("cluster.fw").lines().filter(line -> line.contains("Ping")))
                .containsExactly(
                        "IN Ping(ACCEPT) -source 203.0.113.0/24 # holdfast: ping",
                        "IN Ping(ACCEPT) -source 10.1.0.0/24 # holdfast: ping");
        node.members = MEMBERS;
        assertThat(node.edited("cluster.fw")
                        .lines()
                        .filter(line -> line.contains("Ping"))
                        .map(line -> line.split(" ", -1)[3]))
                .containsExactly("203.0.113.0/24", "10.1.0.11", "10.2.0.12");
    }

    @ParameterizedTest
    @CsvSource({"IN Ping(ACCEPT)", "IN Ping(DROP)"})
    void ownRuleForPingIsRespected(String rule) throws EditException {
        node.clusterFw = "[RULES]\n" + rule + "\n";
        assertThat(node.edited("cluster.fw")).doesNotContain("holdfast: ping");
    }

    @Test
    void nftablesClusterGetsItsMembersButNoPublicSubnet() {
        node.hostFw = "[OPTIONS]\nnftables: 1\n";
        node.members = MEMBERS;
        node.scan(new Enabled()).advising("10.1.0.0/24 (local network)");
        node.address = "198.51.100.10";
        node.members = MEMBERS.replace("10.1.0.11", node.address);
        node.scan(new Enabled()).advising("198.51.100.10 (member pve1)").notAdvising("(local network)");
    }

    @Test
    void publicAddressGetsRuleForProviderMonitoring() {
        node.address = "198.51.100.10";
        node.compiled = List.of(PING);
        assertThat(node.steps().notes()).anyMatch(note -> note.matches(".*Providers may.*rule: IN Ping\\(ACCEPT\\)"));
        node.compiled = List.of("-p icmp -m icmp --icmp-type 8 -j RETURN");
        assertThat(node.steps().notes()).noneMatch(note -> note.contains("Providers"));
        assertThat(node.ends()).noneMatch(line -> line.contains("ping"));
    }

    @Test
    void ownLeasesGetRulesAndBlockedLeaseRefuses() throws EditException {
        node.sockets = listening("udp", "0.0.0.0:68", "dhclient") + listening("udp", "[fe80::1]%vmbr0:546", "dhclient");
        assertThat(node.refusal()).contains("would block the node's DHCP lease");
        node.compiled = List.of("-p udp -m udp --sport 67 --dport 68 -j RETURN");
        assertThat(node.edited("host.fw"))
                .contains("IN ACCEPT -p udp -sport 67 -dport 68 #", "IN ACCEPT -dest fe80::/10 -p udp -dport 546 #");
    }

    @Test
    void dhcpForGuestsNeedsRuleForClientsWithoutAddress() {
        node.sockets = listening("udp", "0.0.0.0%vmbr1:67", "dnsmasq");
        node.scan(new Enabled()).refusesToFix("the guests that use it").advising("--macro DHCPfwd --iface vmbr1");
        node.clusterFw = "[RULES]\nIN ACCEPT -source 10.10.10.0/24 -p udp -dport 67\n";
        node.compiled = List.of("-s 10.10.10.0/24 -p udp -m udp --dport 67 -j RETURN");
        assertThat(node.refusal()).contains("guests on vmbr1 of pve1 would lose DHCP", "--macro DHCPfwd --iface vmbr1");
        node.compiled = List.of("-i vmbr1 -p udp -m udp --sport 67:68 --dport 67:68 -j RETURN");
        assertThat(node.ends()).noneMatch(line -> line.contains("DHCP"));
        node.compiled = List.of("-i vmbr1 -p udp -m udp --sport 67:68 --dport 67:68 -j DROP");
        assertThat(node.ends()).contains("DHCP of pve1 for the hosts on vmbr1");
    }

    @ParameterizedTest
    @CsvSource({"443", "8443"})
    void reverseProxyNeedsRule(int port) {
        node.sockets = listening("tcp", "0.0.0.0:" + port, "nginx");
        assertThat(node.ends()).anyMatch(line -> line.contains("tcp %d (nginx)".formatted(port)));
        node.api = "127.0.0.1";
        assertThat(node.refusal()).contains("ports: [%d], from: [\"203.0.113.0/24\"]".formatted(port));
        node.compiled = List.of("-s 203.0.113.0/24 -p tcp -m tcp --dport %d -j RETURN".formatted(port));
        assertThat(node.ends()).contains("tcp %d (nginx) on pve1: only from 203.0.113.0/24".formatted(port));
    }

    @ParameterizedTest
    @CsvSource({"10.10.10.1, , 10.10.10.0/24", "*, 10.9.0.5, 10.9.0.5"})
    void proxyOnAnotherHostNeedsRule(String listens, String allowed, String source) {
        node.api = listens;
        if (allowed != null) {
            node.proxies =
                    section("proxies", "ALLOW_FROM=\"%s\"\nDENY_FROM=\"all\"\nPOLICY=\"allow\"".formatted(allowed));
        }
        assertThat(node.refusal()).contains("ports: [8006], from: [\"%s\"]".formatted(source));
        node.compiled = List.of("-s %s -p tcp -m tcp --dport 8006 -j RETURN".formatted(source));
        assertThat(node.ends()).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            *filter~:FORWARD DROP                                                          | would be dropped by the policy | -I FORWARD -m physdev --physdev-is-bridged -j ACCEPT
            *filter~:FORWARD ACCEPT~-A FORWARD -j REJECT                                   | would be dropped by            | -I FORWARD -m physdev --physdev-is-bridged -j ACCEPT
            *filter~:FORWARD ACCEPT~-A FORWARD -j NFQUEUE --queue-num 1                    | may be dropped by              | -I FORWARD -m physdev --physdev-is-bridged -j ACCEPT
            *mangle~:PREROUTING ACCEPT~-A PREROUTING -s 192.168.0.0/16 -j DROP             | would be dropped by            | -t mangle -I PREROUTING -i vmbr0 -m addrtype ! --dst-type LOCAL -j ACCEPT
            *nat~:PREROUTING ACCEPT~-A PREROUTING -p tcp -m tcp --dport 443 -j REDIRECT --to-ports 8006 | would be redirected by | -m addrtype --dst-type LOCAL -j REDIRECT
            *nat~:POSTROUTING ACCEPT~-A POSTROUTING -o vmbr0 -j MASQUERADE                 | another source address         | -t nat -I POSTROUTING -m physdev --physdev-is-bridged -j ACCEPT
            """)
    void ruleOfAnotherProgramThatHarmsBridgedGuestsRefuses(String rules, String harm, String advice) {
        node.others = rules.replace('~', '\n');
        assertThat(node.refusal()).contains("turns on bridge netfilter", harm, advice);
        node.bridgeNetfilter = "iptables ip6tables";
        assertThat(node.ends()).noneMatch(line -> line.contains("bridged"));
    }

    @Test
    void acceptedBridgedTrafficIsNotNamed() {
        node.others = "*filter\n:FORWARD DROP\n-A FORWARD -m physdev --physdev-is-bridged -j ACCEPT";
        assertThat(node.ends()).noneMatch(line -> line.contains("bridged"));
    }

    @Test
    void ruleForOnePortOfBridgedGuestsIsNamed() {
        node.others = "*filter\n:FORWARD ACCEPT\n-A FORWARD -p tcp -m tcp --dport 25 -j DROP";
        assertThat(node.ends())
                .anyMatch(line -> line.matches("bridged traffic on vmbr0, vmbr1 of pve1, .*--dport 25 -j DROP'"));
    }

    @Test
    void firewallBridgeBehindNatNeedsConntrackZone() {
        node.others = "*nat\n:POSTROUTING ACCEPT\n-A POSTROUTING -s 10.10.10.0/24 -o vmbr0 -j MASQUERADE";
        assertThat(node.ends()).noneMatch(line -> line.contains("bridged"));
        node.bridges += "\nfwbr100i0 vmbr1 used";
        assertThat(node.refusal())
                .contains("guests behind NAT", "iptables -t raw -I PREROUTING -i fwbr+ -j CT --zone 1");
    }

    @Test
    void serviceThatAnotherProgramAlreadyDecidesIsNotNamed() {
        node.sockets = listening("tcp", "0.0.0.0:9000", "open")
                + listening("tcp", "0.0.0.0:9001", "closed")
                + listening("tcp", "0.0.0.0:9002", "unknown");
        node.others = """
                *filter
                :INPUT ACCEPT
                -A INPUT -p tcp -m tcp --dport 9000 -j ACCEPT
                -A INPUT -p tcp -m tcp --dport 9001 -j DROP
                -A INPUT -p tcp -m tcp --dport 9002 -m geoip --source-country DE -j ACCEPT""";
        assertThat(node.ends())
                .filteredOn(line -> line.contains("tcp 900"))
                .containsExactly("tcp 9002 (unknown) on pve1: may end");
    }

    @Test
    void tunnelRefusesAndOtherProtocolIsNamed() {
        node.protocols = "4 132 3868 any SCTP";
        assertThat(node.ends()).anyMatch(line -> line.contains("IP protocol 132 port 3868 (SCTP)"));
        node.protocols = "4 47 0 192.0.2.7 tunnel gre1";
        assertThat(node.refusal()).contains("protocol: gre, from: [\"192.0.2.7\"]");
        node.compiled = List.of("-s 192.0.2.7 -p 47 -j RETURN");
        assertThat(node.ends()).contains("IP protocol 47 (GRE, tunnel gre1) on pve1: only from 192.0.2.7");
    }

    @ParameterizedTest
    @CsvSource({"udp, 239.1.2.3", "udp, 10.1.0.255", "udp, 255.255.255.255", "tcp, 10.1.0.200"})
    void socketOnGroupOrFloatingAddressIsNamed(String protocol, String address) {
        node.sockets = listening(protocol, address + ":5001", "service");
        assertThat(node.ends()).anyMatch(line -> line.contains(protocol + " 5001 (service)"));
        node.compiled = List.of("-d %s -p %2$s -m %2$s --dport 5001 -j RETURN".formatted(address, protocol));
        assertThat(node.ends()).noneMatch(line -> line.contains("5001"));
    }

    @Test
    void tunnelOnAnyUdpPortRefuses() {
        node.protocols = "4 17 8472 192.0.2.7 tunnel vx1";
        assertThat(node.refusal()).contains("udp 8472 (tunnel vx1)", "udp, ports: [8472], from: [\"192.0.2.7\"]");
        node.compiled = List.of("-s 192.0.2.7 -p udp -m udp --dport 8472 -j RETURN");
        assertThat(node.ends()).isNotEmpty();
    }

    @Test
    void untrackedRepliesRefuse() {
        String raw = "*raw\n:PREROUTING ACCEPT\n-A PREROUTING ";
        node.others = raw + "-p udp -m udp --dport 53 -j NOTRACK";
        assertThat(node.ends()).isNotEmpty();
        node.others = raw + "-p udp -m udp --sport 53 -j NOTRACK";
        assertThat(node.refusal()).contains("replies", "--sport 53").doesNotContain("IN ACCEPT");
        node.others = raw + "-s 192.0.2.77/32 -j CT --notrack";
        assertThat(node.refusal()).contains("192.0.2.77", "remove that NOTRACK rule");
        node.compiled = List.of("-s 192.0.2.77 -j RETURN");
        assertThat(node.ends()).isNotEmpty();
    }

    @Test
    void hairpinNatIsNamedAndAddressOfNatIsNoObstacle() {
        String nat = "*nat\n:PREROUTING ACCEPT\n-A PREROUTING %s-d 10.1.0.250/32 -j DNAT --to-destination 10.10.10.5";
        node.others = nat.formatted("");
        assertThat(node.ends())
                .anyMatch(line -> line.contains("guest on vmbr1 of pve1 to its own forwarded ports may end"));
        node.others = nat.formatted("-i vmbr0 ");
        assertThat(node.ends()).noneMatch(line -> line.contains("guest on") || line.contains("bridged"));
        node.bridges += "\nfwbr100i0 vmbr0 used";
        assertThat(node.ends()).noneMatch(line -> line.contains("forwarded ports"));
        node.others = nat.formatted("");
        assertThat(node.ends()).anyMatch(line -> line.endsWith("-t nat -I PREROUTING -i fwbr+ -j ACCEPT"));
        node.others = node.others.replace("-A ", "-A PREROUTING -i fwbr+ -j ACCEPT\n-A ");
        assertThat(node.ends()).noneMatch(line -> line.contains("guests with firewall=1"));
    }

    @Test
    void adviceKeepsInterceptionOfRoutedTraffic() {
        node.others =
                "*nat\n:PREROUTING ACCEPT\n-A PREROUTING -i vmbr1 -p udp -m udp --dport 53 -j DNAT --to-destination 10.10.10.1";
        String rule = "PREROUTING -i vmbr1 -d 10.10.10.0/24 -m addrtype ! --dst-type LOCAL -j ACCEPT";
        assertThat(node.refusal()).contains("-t nat -I " + rule);
        node.others = node.others.replace("-A ", "-A " + rule + "\n-A ");
        assertThat(node.ends()).noneMatch(line -> line.contains("bridged"));
    }

    @Test
    void natForRoutedVpnNetworkIsNoObstacle() {
        node.routes = "\n10.8.0.0/24 via 10.8.0.2 dev tun0";
        node.others = "*nat\n:POSTROUTING ACCEPT\n-A POSTROUTING -s 10.8.0.0/24 -o vmbr0 -j MASQUERADE";
        assertThat(node.ends()).noneMatch(line -> line.contains("bridged"));
    }

    @Test
    void eachAdminNetworkNeedsOneWayToTheProxy() {
        node.api = "127.0.0.1";
        node.sockets = listening("tcp", "0.0.0.0:8443", "caddy") + listening("tcp", "0.0.0.0:9200", "other");
        node.compiled = List.of("-s 203.0.113.0/24 -p tcp -m tcp --dport 8443 -j RETURN");
        assertThat(node.ends()).anyMatch(line -> line.contains("tcp 9200"));
        node.policy = "firewall: { admin_networks: [203.0.113.0/24, 192.0.2.0/26] }";
        assertThat(node.refusal())
                .contains("ports: [8443, 9200], from: [\"192.0.2.0/26\"]")
                .doesNotContain("203.0.113");
    }

    @Test
    void pingGoesBeforeRuleThatBlocksEverything() throws EditException {
        node.clusterFw = "[RULES]\nIN ACCEPT -source 203.0.113.0/24 -p tcp\nIN DROP -log nolog\n";
        assertThat(node.edited("host.fw")).contains("IN Ping(ACCEPT) -source 203.0.113.0/24");
        assertThat(new FirewallEdit.AddRules(FirewallLines.Kind.HOST, List.of("IN Ping(ACCEPT)"), true)
                        .apply(Optional.of("[RULES]\nIN DROP\n")))
                .isEqualTo("[RULES]\n\nIN Ping(ACCEPT)\nIN DROP\n");
    }

    @Test
    void unrecognizedOutputRefuses() {
        node.bridges = "zzqx";
        assertThat(node.refusal()).contains("could not be determined", "zzqx");
    }

    @Test
    void serviceThatKeepsEveryClientThatItAcceptsIsNoLoss() {
        node.sockets = listening("udp", "0.0.0.0:161", "snmpd");
        node.clients = List.of("allowed udp 161 203.0.113.0/24 snmpd");
        node.compiled = List.of("-s 203.0.113.0/24 -p udp -m udp --dport 161 -j RETURN");
        assertThat(node.ends()).noneMatch(line -> line.contains("udp 161"));
        node.compiled = List.of("-s 203.0.113.0/25 -p udp -m udp --dport 161 -j RETURN");
        assertThat(node.ends()).anyMatch(line -> line.contains("udp 161"));
    }

    @Test
    void rangeOfAVpnThatTheNodeDoesNotRouteIsNoLoss() {
        node.sockets = listening("udp", "0.0.0.0:41641", "tailscaled");
        node.others = """
                *filter
                :INPUT ACCEPT
                :ts-input -
                -A INPUT -j ts-input
                -A ts-input -s 100.115.92.0/23 ! -i tailscale0 -j RETURN
                -A ts-input -s 100.64.0.0/10 ! -i tailscale0 -j DROP
                -A ts-input -p udp -m udp --dport 41641 -j ACCEPT""";
        assertThat(node.ends()).noneMatch(line -> line.contains("41641"));
        node.routes = "\n100.115.92.0/24 dev vmbr1 scope link";
        assertThat(node.ends()).anyMatch(line -> line.contains("41641"));
    }
}
