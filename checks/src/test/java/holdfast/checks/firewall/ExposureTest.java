package holdfast.checks.firewall;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.absent;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Check;
import holdfast.checks.Queries;
import holdfast.remote.remedy.Change;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.Transcripts;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses the rules of a real cluster node whose local network is 172.29.77.0/24. */
final class ExposureTest {

    /** The recorded rules, without the two that this check would report. */
    private static final String RECORDED = Transcripts.read("firewall-on/iptables-save.stdout")
            .replaceAll("(?m)^-A PVEFW-HOST-IN -p tcp -m tcp --dport (22|8006) -j RETURN\n", "");

    private static final String SETS = """
            create PVEFW-0-management-v4 hash:net family inet hashsize 64 maxelem 64
            add PVEFW-0-management-v4 172.29.77.0/24
            """;

    private static final String SOCKETS = """
            tcp   LISTEN 0 4096 *:8006 *:* users:(("pveproxy worker",pid=143,fd=6),("pveproxy",pid=140,fd=6))
            tcp   LISTEN 0 128 0.0.0.0:22 0.0.0.0:* users:(("sshd",pid=52,fd=3))
            tcp   LISTEN 0 4096 127.0.0.1:85 0.0.0.0:* users:(("pvedaemon",pid=100,fd=6))
            udp   UNCONN 0 0 0.0.0.0:5405 0.0.0.0:* users:(("corosync",pid=7,fd=20))
            """;

    private static final String IP_ROUTES =
            "default via 172.29.77.1 dev vmbr0 proto kernel onlink\n172.29.77.0/24 dev vmbr0 proto kernel scope link src 172.29.77.11\n";

    /** 172.29.77.0/24 in host byte order; Proxmox VE determines the local network from this route. */
    private static final String ROUTES =
            "Iface\tDestination\tGateway\tFlags\tRefCnt\tUse\tMetric\tMask\nvmbr0\t004D1DAC\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0\n";

    private String clusterFw = "[OPTIONS]\nenable: 1\n\n[RULES]\n\n";
    private String rules = RECORDED;
    private String sets = SETS;
    private String sockets = SOCKETS;
    private String proxies = absent("proxies");
    private String links = "2: vmbr0    inet 172.29.77.11/24 scope global vmbr0\n";
    private String ipRoutes = IP_ROUTES;
    private String members = "{\n\"nodename\": \"pve1\",\n\"version\": 0\n}\n";

    private CheckBench node() {
        return node(new Exposure());
    }

    CheckBench node(Check<?> check) {
        String context = section("connection", "172.29.77.1 50122 172.29.77.11 22")
                + section("self", "172.29.77.11 STREAM pve1")
                + section("networks", "")
                + section("storage", "10.20.0.0/24, 10.20.1.0/24")
                + section("names", "")
                + section("back-end", "", 1)
                + section("finished", "");
        return bench(
                check,
                new FakeSource()
                        .outputs("cluster.corosync-conf", absent("corosync.conf") + section("nodename", "pve1"))
                        .outputs("cluster.members", members)
                        .outputs(
                                "proxmox.services",
                                section("uptime", "1000.00")
                                        + section(
                                                "units",
                                                "Id=pve-firewall.service\nActiveState=active\nUnitFileState=enabled\n\nId=proxmox-firewall.service\nActiveState=active\nUnitFileState=enabled"))
                        .outputs(
                                "firewall.state",
                                section("cluster.fw", clusterFw)
                                        + absent("host.fw")
                                        + section("now", "1795400000")
                                        + context)
                        .outputs(
                                "firewall.rules",
                                section("iptables", rules)
                                        + section("sets", sets)
                                        + proxies
                                        + section("sockets", sockets)
                                        + section("addresses", links)
                                        + section("routes", ROUTES)
                                        + section("ways", ipRoutes)
                                        + section("ways6", "")
                                        + absent("routes6")
                                        + section("finished", "")));
    }

    /** Adds a host rule at the position where Proxmox VE inserts the rules of cluster.fw. */
    void hostRule(String rule) {
        rules = RECORDED.replaceFirst("(?m)^-A PVEFW-HOST-IN -j PVEFW-Drop$", "-A PVEFW-HOST-IN " + rule + "\n$0");
        assertThat(rules).isNotEqualTo(RECORDED);
    }

    @Test
    void defaultProxmoxRulesPass() {
        node().passes("TCP and unauthenticated UDP services are not open to the internet")
                .neverPassesUnread();
    }

    @Test
    void administratorsMembersAndStorageAreAllowed() {
        hostRule("-s 203.0.113.0/24 -p tcp -m tcp --dport 22 -j RETURN");
        hostRule("-s 10.20.1.0/24 -p tcp -m tcp --dport 22 -j RETURN");
        node().under("firewall: { admin_networks: [203.0.113.0/24] }")
                .passes("reachable only by administrators, cluster members and storage servers");
    }

    @Test
    void ruleWithoutSourceAllowsAnyAddress() {
        hostRule("-p tcp -m tcp --dport 8006 -j RETURN");
        clusterFw +=
                "IN ACCEPT -p tcp -dport 8006 # for the phone\nIN SSH(ACCEPT) -source 10.0.0.0/8\nIN ACCEPT -source 10.0.0.0/8 -p tcp -dport 8006\n";
        node().under("firewall: { admin_networks: [203.0.113.0/24] }")
                .fails(
                        "any address can reach tcp 8006 (pveproxy) (allowed by line 6 of cluster.fw (IN ACCEPT -p tcp -dport 8006 # for the phone))")
                .showing("tcp 22 over IPv4: 172.29.77.0/24")
                .fixedBy(steps -> assertThat(steps.changes())
                        .filteredOn(Change.EditFile.class::isInstance)
                        .last()
                        .satisfies(change -> assertThat(
                                        ((Change.EditFile) change).edit().apply(java.util.Optional.of(clusterFw)))
                                .isEqualTo(clusterFw.replace("IN ACCEPT", "|IN ACCEPT"))));
    }

    @Test
    void securityGroupIsNamedAsWritten() {
        PlannedNode grouped = new PlannedNode();
        grouped.enabled = true;
        grouped.clusterFw = "[RULES]\nGROUP gui -i vmbr0\n[group gui]\nIN ACCEPT -p tcp -dport 8006 -log nolog\n";
        grouped.compiled = List.of(
                ":GROUP-gui-IN -",
                "-A GROUP-gui-IN -j MARK --set-xmark 0x0/0x80000000",
                "-A GROUP-gui-IN -p tcp -m tcp --dport 8006 -g PVEFW-SET-ACCEPT-MARK",
                "-i vmbr0 -j GROUP-gui-IN",
                "-m mark --mark 0x80000000/0x80000000 -j RETURN");
        grouped.scan(new Exposure())
                .fails("line 6 of cluster.fw (IN ACCEPT -p tcp -dport 8006 -log nolog) in the security group 'gui'")
                .advising("--source 203.0.113.0/24 --proto tcp --dport 8006");
    }

    @Test
    void dnsMayBeOpenToGuestsButNotToUplink() {
        PlannedNode resolver = new PlannedNode();
        resolver.enabled = true;
        resolver.sockets = PlannedNode.listening("udp", "0.0.0.0:53", "dnsmasq");
        resolver.compiled = List.of("-s 10.10.10.0/24 -p udp -m udp --dport 53 -j RETURN");
        resolver.scan(new Exposure()).passes("DNS is also open to the node's internal networks");
        resolver.compiled = List.of("-p udp -m udp --dport 53 -j RETURN");
        resolver.scan(new Exposure()).fails("any address can reach udp 53");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-s 0.0.0.0/1 -p tcp -m multiport --dports 22,8006 -j RETURN",
                "! -s 10.0.0.0/8 -p tcp -m tcp --dport 22 -j RETURN",
                "-i vmbr0 -p tcp -m tcp --dport 22 -m limit --limit 3/min -j ACCEPT",
                "-p tcp -m tcp --dport 22 -m hashlimit --hashlimit-upto 10/sec --hashlimit-burst 5 --hashlimit-name ssh -j ACCEPT",
                "-p tcp -j ACCEPT",
                "-m mark --mark 0x0/0x1 -j ACCEPT"
            })
    void ruleAllowingMostOfInternetFails(String rule) {
        hostRule(rule);
        node().fails("any address can reach");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-s 10.0.0.0/8 -p tcp -m tcp --dport 22 -j RETURN",
                "-i wg0 -p tcp -m tcp --dport 22 -j RETURN",
                "-p tcp -m tcp --dport 443 -j RETURN",
                "-p udp -m udp --dport 5404:5412 -j RETURN",
                "-m conntrack --ctstate ESTABLISHED -j ACCEPT"
            })
    void restrictedRuleOrUnusedPortPasses(String rule) {
        hostRule(rule);
        node().passes();
    }

    @Test
    void sourceOutsideAdminNetworksIsReported() {
        hostRule("-s 198.51.100.0/24 -p tcp -m tcp --dport 22 -j RETURN");
        node().passes();
        node().under("firewall: { admin_networks: [203.0.113.0/24] }").fails("198.51.100.0/24 can reach tcp 22 (sshd)");
    }

    @Test
    void unrecognizedRuleIsUnknown() {
        hostRule("-p tcp -m tcp --dport 22 -m geoip --source-country DE -j RETURN");
        node().isUnknown(
                        "cannot determine whether any address can reach tcp 22 (sshd): it depends on -A PVEFW-HOST-IN -p tcp -m tcp --dport 22 -m geoip");
    }

    @Test
    void pveproxyAccessListIsEvaluated() {
        hostRule("-p tcp -m tcp --dport 8006 -j RETURN");
        proxies = section("proxies", "ALLOW_FROM=\"10.0.0.0/8\"\n");
        node().fails("any address can reach tcp 8006");
        proxies = section("proxies", "ALLOW_FROM=\"10.0.0.0/8\"\nDENY_FROM=\"all\"\nPOLICY=\"allow\"\n");
        node().passes();
        proxies = section("proxies", "ALLOW_FROM=\"10.0.0.0/8\"\nPOLICY=\"deny\"\n");
        node().passes();
    }

    @Test
    void sshdAllowUsersAddressesAreEvaluated() {
        hostRule("-p tcp -m tcp --dport 22 -j RETURN");
        proxies = section("logins", "allowusers root@10.0.0.0/8\nallowusers ops@192.168.7.9\n");
        node().passes();
        proxies = section("logins", "allowusers root@10.0.0.0/8 ops\n");
        node().fails("any address can reach tcp 22 (sshd)");
        proxies = section("logins", "allowusers root@*.example.com\n");
        node().fails("any address can reach tcp 22 (sshd)");
        proxies = section("logins", "sshd: no hostkeys available", 1);
        node().fails("any address can reach tcp 22 (sshd)");
    }

    @Test
    void policyMayDeclarePublicPort() {
        sockets = SOCKETS + "tcp LISTEN 0 511 0.0.0.0:443 0.0.0.0:* users:((\"nginx\",pid=5,fd=6))\n";
        hostRule("-p tcp -m tcp --dport 443 -j RETURN");
        clusterFw += "IN HTTPS(ACCEPT)\n";
        node().under("firewall: { admin_networks: [203.0.113.0/24] }")
                .fails("any address can reach tcp 443 (nginx)")
                .refusesToFix("the IP set 'management' does not cover");
        node().under("firewall: { public_ports: [443] }").passes();
    }

    @Test
    void nodeWithoutFirewallFails() {
        rules = "*filter\n:INPUT ACCEPT [0:0]\n";
        clusterFw = "";
        node().fails("any address can reach tcp 22 (sshd), tcp 8006 (pveproxy)")
                .refusesToFix("firewall.enabled must pass first: the firewall is disabled");
        node().under("firewall: { enabled: false }").passes("the policy does not require the firewall");
    }

    @Test
    void ruleOpeningMorePortsIsNotFixed() {
        hostRule("-p tcp -m tcp --dport 20:9000 -j RETURN");
        clusterFw += "IN ACCEPT -p tcp -dport 20:9000\n";
        node().under("firewall: { admin_networks: [203.0.113.0/24] }")
                .fails("any address can reach")
                .refusesToFix("the ports that the IP set 'management' does not cover");
    }

    @Test
    void routesLimitSourcesOfInterface() {
        hostRule("-i vmbr9 -j ACCEPT");
        links += "3: vmbr9    inet 10.9.0.1/24 scope global vmbr9\n";
        ipRoutes += "10.9.0.0/24 dev vmbr9 proto kernel scope link src 10.9.0.1\n";
        node().passes();
        node().under("firewall: { admin_networks: [203.0.113.0/24] }").fails("10.9.0.0/24 can reach");
    }

    /** Tailscale peers are in a separate routing table, and its rules drop spoofed peer addresses. */
    @Test
    void routesInOtherTablesAreEvaluated() {
        rules = RECORDED.replaceFirst(
                "(?m)^-A INPUT -j PVEFW-INPUT$",
                "-A INPUT -s 100.64.0.0/10 ! -i tailscale0 -j DROP\n-A INPUT -i tailscale0 -j ACCEPT\n$0");
        links += "3: tailscale0    inet 100.101.1.1/32 scope global tailscale0\n";
        ipRoutes += "100.64.0.0/10 dev tailscale0 table 52\n";
        node().passes();
        node().under("firewall: { admin_networks: [203.0.113.0/24] }")
                .fails("100.64.0.0/10 can reach")
                .fails("(allowed by -A INPUT -i tailscale0 -j ACCEPT)");
    }

    @Test
    void acceptPolicyOfAnotherTableIsNotReportedAsRule() {
        rules = "*raw\n:PREROUTING ACCEPT [0:0]\n*filter\n:INPUT ACCEPT [0:0]\n";
        clusterFw = "";
        node().fails("(no rule blocks it)");
    }

    @Test
    void sshMacroWithoutSourceIsDisabledAndThenCompiled() {
        hostRule("-p tcp -m tcp --dport 22 -j RETURN");
        clusterFw += "IN SSH(ACCEPT)\n";
        node().under("firewall: { admin_networks: [203.0.113.0/24] }").fixedBy(steps -> {
            assertThat(String.join("\n", steps.advice()))
                    .containsSubsequence("disable in cluster.fw: IN SSH(ACCEPT)", "pve-firewall compile");
            assertThat(steps.advice().getFirst()).doesNotContain("pve-firewall compile");
            assertThat(Queries.ends(steps))
                    .containsExactly("tcp 22 (SSH) on pve1 from any address except 172.29.77.0/24, 203.0.113.0/24");
            assertThat(Queries.compared(steps).grants()).noneMatch(line -> line.contains("SSH"));
        });
    }

    @Test
    void adviceForRuleWithSourceNamesLineAndAlternatives() {
        hostRule("-s 192.0.2.9/32 -p tcp -m tcp --dport 22 -j RETURN");
        clusterFw += "IN SSH(ACCEPT) -source 192.0.2.9 # the backup server\n";
        node().under("firewall: { admin_networks: [203.0.113.0/24] }")
                .advising("line 6 of cluster.fw (IN SSH(ACCEPT) -source 192.0.2.9")
                .advising("add its port and source to firewall.private_services")
                .notAdvising("add a -source");
    }

    @Test
    void adviceRemovesOnlyTheFormerAdminNetwork() {
        sets += "add PVEFW-0-management-v4 192.0.2.0/24\nadd PVEFW-0-management-v4 203.0.113.0/24\n";
        clusterFw += "[IPSET management]\n192.0.2.0/24 # holdfast: admin network\n203.0.113.0/24\n";
        node().under("firewall: { admin_networks: [203.0.113.0/24] }")
                .advising("pvesh delete /cluster/firewall/ipset/management/192.0.2.0/24")
                .notAdvising("management/203.0.113.0/24");
    }

    @Test
    void everyNodeAddressIsEvaluated() {
        links += "2: vmbr0    inet 203.0.113.5/32 scope global vmbr0\n";
        hostRule("-d 203.0.113.5/32 -p tcp -m tcp --dport 8006 -j RETURN");
        node().fails("any address can reach tcp 8006");
    }

    @Test
    void largeAllowlistIsEvaluatedByItsSize() {
        sets = SETS + "create geo hash:net family inet hashsize 4096 maxelem 900000\nlarge geo 0.03\n";
        hostRule("-p tcp -m tcp --dport 22 -m set --match-set geo src -j RETURN");
        node().isUnknown("it depends on -A PVEFW-HOST-IN -p tcp -m tcp --dport 22 -m set --match-set geo src");
        sets = sets.replace("0.03", "5.8e-06");
        node().passes();
        node().under("firewall: { admin_networks: [203.0.113.0/24] }").isUnknown("--match-set geo src");
    }

    @Test
    void largeBlocklistDoesNotHideOpenPort() {
        sets = SETS
                + "create abusers hash:net family inet hashsize 4096 maxelem 32768\nlarge abusers 5.82076609134674e-06\n";
        hostRule(
                "-m set --match-set abusers src -g PVEFW-reject\n-A PVEFW-HOST-IN -p tcp -m tcp --dport 8006 -j RETURN");
        node().fails(
                        "any address can reach tcp 8006 (pveproxy) (allowed by -A PVEFW-HOST-IN -p tcp -m tcp --dport 8006 -j RETURN)");
    }

    private void nat(String... lines) {
        rules += "*nat\n:PREROUTING ACCEPT [0:0]\n:POSTROUTING ACCEPT [0:0]\n" + String.join("\n", lines) + "\n";
        proxies = section("switches", "forwarding vmbr0");
    }

    @Test
    void redirectedPortCountsForTargetService() {
        String redirect = "-A PREROUTING -p tcp -m tcp --dport 443 -j REDIRECT --to-ports 8006";
        nat(redirect);
        node().passes();
        hostRule("-m conntrack --ctstate DNAT -j ACCEPT");
        nat(redirect);
        node().under("firewall: { admin_networks: [203.0.113.0/24], public_ports: [443] }")
                .fails("any address can reach tcp 8006 (pveproxy) through port 443 (allowed by " + redirect + ")")
                .refusesToFix("a NAT rule redirects port 443 to this service");
    }

    @Test
    void redirectOfRoutedAddressCounts() {
        hostRule("-m conntrack --ctstate DNAT -j ACCEPT");
        nat("-A PREROUTING -d 198.51.100.5/32 -j DNAT --to-destination 172.29.77.11");
        node().fails("any address can reach tcp 22 (sshd), tcp 8006 (pveproxy)");
    }

    @Test
    void portsForwardedToGuestAreNotNodeServices() {
        sockets = SOCKETS + "tcp LISTEN 0 4096 *:3128 *:* users:((\"spiceproxy\",pid=9,fd=7))\n";
        nat("-A PREROUTING -i vmbr0 -p tcp -m multiport ! --dports 22,8006 -j DNAT --to-destination 10.10.10.2");
        node().passes();
    }

    @Test
    void publishedContainerPortBypassesInputChain() {
        sockets = SOCKETS + "tcp LISTEN 0 4096 0.0.0.0:8080 0.0.0.0:* users:((\"docker-proxy\",pid=9,fd=7))\n";
        nat("-A PREROUTING -p tcp -m tcp --dport 8080 -j DNAT --to-destination 172.17.0.2:80");
        node().fails("any address can reach tcp 8080 (docker-proxy) (allowed by -A PREROUTING");
        rules = rules.replace("-A FORWARD -j", "-A FORWARD -m conntrack --ctorigdstport 8080 -j DROP\n-A FORWARD -j");
        node().passes();
    }

    @Test
    void portForwardedToAnotherMemberCountsWithSourceNat() {
        members = """
                {"nodename": "pve1", "version": 4, "cluster": {"name": "lab", "version": 2, "nodes": 2, "quorate": 1},
                "nodelist": {"pve1": {"id": 1, "online": 1, "ip": "172.29.77.11"}, "pve2": {"id": 2, "online": 1, "ip": "172.29.77.12"}}}
                """;
        nat("-A PREROUTING -p tcp -m tcp --dport 8007 -j DNAT --to-destination 172.29.77.12:8006");
        node().passes();
        rules += "-A POSTROUTING -o vmbr0 -j MASQUERADE\n";
        node().fails("any address can reach tcp 8006 (member 172.29.77.12) through port 8007");
    }

    @Test
    void fileOnNodeCannotApproveInternet() {
        hostRule("-p tcp -m tcp --dport 8006 -j RETURN");
        clusterFw += "[ALIASES]\nlocal_network 0.0.0.0/0\n";
        node().fails("any address can reach tcp 8006");
    }

    @Test
    void serviceInVrfCounts() {
        sockets = SOCKETS + "tcp LISTEN 0 128 0.0.0.0%mgmt:2222 0.0.0.0:* users:((\"sshd\",pid=5,fd=3))\n";
        hostRule("-p tcp -m tcp --dport 2222 -j RETURN");
        node().fails("any address can reach tcp 2222 (sshd)");
    }

    @Test
    void loopbackIsNotExternalAddress() {
        hostRule("-p tcp -m tcp --dport 8006 -j RETURN");
        proxies = section("proxies", "ALLOW_FROM=\"127.0.0.1,203.0.113.0/24\"\nDENY_FROM=\"all\"\nPOLICY=\"allow\"\n");
        node().under("firewall: { admin_networks: [203.0.113.0/24] }").passes();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ALLOW_FROM=\"10.0.0.0/8,0/1\"", "ALLOW_FROM=\"$OFFICE\"", "line 3"})
    void unrecognizedAccessListDoesNotBlock(String line) {
        proxies = section("proxies", line + "\nDENY_FROM=all\n");
        node().passes();
        hostRule("-p tcp -m tcp --dport 8006 -j RETURN");
        node().isUnknown("it depends on the service's access list, /etc/default/pveproxy");
    }

    @Test
    void allowUsersWithWildcardsCountsWithoutReverseDns() {
        hostRule("-p tcp -m tcp --dport 22 -j RETURN");
        String settings =
                "listenaddress 0.0.0.0:22\nusedns no\nallowusers root@172.29.77.*\nallowusers ops@203.0.113.0/24,172.29.77.1?\n";
        proxies = section("logins", settings);
        node().under("firewall: { admin_networks: [203.0.113.0/24] }").passes();
        proxies = section("logins", settings.replace("usedns no", "usedns yes"));
        node().fails("any address can reach tcp 22 (sshd)");
        proxies = section("logins", settings.replace(":22", ":2222"));
        node().fails("any address can reach tcp 22 (sshd)");
    }

    @Test
    void unrecognizedSocketOrRouteIsUnknown() {
        sockets = SOCKETS + "mptcp LISTEN 0 128 *:9000 *:*\n";
        node().isUnknown("unrecognized input: ss: mptcp");
        sockets = SOCKETS;
        ipRoutes += "default nhid 12 proto bgp\n";
        node().isUnknown("unrecognized input: ip route: default nhid 12");
    }

    @Test
    void fixThatWouldLockOutAdministratorsIsRefused() {
        hostRule("-p tcp -m tcp --dport 8006 -j RETURN");
        clusterFw += "IN ACCEPT -p tcp -dport 8006\n";
        node().fails("any address can reach").refusesToFix("firewall.admin_networks");
    }

    @Test
    void ruleForOneInterfaceIsNotFixed() {
        hostRule("-i vmbr0 -p tcp -m tcp --dport 8006 -j RETURN");
        clusterFw += "IN ACCEPT -i vmbr0 -p tcp -dport 8006\n";
        node().under("firewall: { admin_networks: [203.0.113.0/24] }")
                .fails("can reach")
                .refusesToFix("a specific interface or address");
    }

    @Test
    void sourcePortFilterDoesNotRestrictAccess() {
        hostRule("-p tcp -m tcp --sport 1024:65535 --dport 22 -j RETURN");
        node().fails("any address can reach tcp 22 (sshd) (allowed by");
        hostRule("-p tcp -m tcp --sport 443 -j RETURN");
        node().fails("any address can reach");
        hostRule("-p tcp -m tcp --sport 20 -j DROP");
        node().passes();
    }

    @Test
    void accessListCountsOnlyIfPveproxyHasLoadedIt() {
        hostRule("-p tcp -m tcp --dport 8006 -j RETURN");
        String list = section("proxies", "ALLOW_FROM=10.0.0.0/8\nDENY_FROM=all\n");
        proxies = list + section("proxy-states", "unreadable pveproxy");
        node().fails("www-data cannot read /etc/default/pveproxy").advising("chmod 644");
        proxies = list + section("proxy-states", "stale pveproxy");
        node().isUnknown("systemctl reload pveproxy");
    }
}
