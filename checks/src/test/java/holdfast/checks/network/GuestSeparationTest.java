package holdfast.checks.network;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.absent;
import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;

import holdfast.audit.check.Severity;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.Transcripts;
import org.junit.jupiter.api.Test;

final class GuestSeparationTest {

    private static final String SOCKETS = """
            tcp   LISTEN 0 4096 *:8006 *:* users:(("pveproxy worker",pid=143,fd=6),("pveproxy",pid=140,fd=6))
            tcp   LISTEN 0 128 0.0.0.0:22 0.0.0.0:* users:(("sshd",pid=52,fd=3))
            tcp   LISTEN 0 128 [::]:22 [::]:* users:(("sshd",pid=52,fd=4))
            tcp   LISTEN 0 4096 127.0.0.1:85 0.0.0.0:* users:(("pvedaemon",pid=100,fd=6))
            tcp   LISTEN 0 4096 0.0.0.0:111 0.0.0.0:* users:(("rpcbind",pid=10,fd=6))
            udp   UNCONN 0 0 10.9.0.11:5405 0.0.0.0:* users:(("corosync",pid=7,fd=20))
            """;

    private static final String ADDRESSES = """
            1: lo    inet 127.0.0.1/8 scope host lo
            2: vmbr0    inet 172.29.77.11/24 scope global vmbr0
            2: vmbr0    inet6 fe80::1/64 scope link
            3: vmbr1    inet6 fe80::2/64 scope link
            4: eno2    inet 10.9.0.11/24 scope global eno2
            """;

    private static final String ROUTES =
            "default via 172.29.77.1 dev vmbr0 proto kernel onlink\n172.29.77.0/24 dev vmbr0 proto kernel scope link src 172.29.77.11\n10.9.0.0/24 dev eno2 proto kernel scope link src 10.9.0.11\n";

    private static final String ROUTES6 = "fe80::/64 dev vmbr0 proto kernel\nfe80::/64 dev vmbr1 proto kernel\n";

    private static final String NO_IPV6 = section("ip6tables", "*filter\n:INPUT DROP [0:0]\nCOMMIT\n");

    private static final String BRIDGES = "bridge vmbr0 0\nbridge vmbr1 0\nport eno1 vmbr0\n";

    private static final String MEMBERS = """
            {"nodename": "pve1", "version": 4, "cluster": {"name": "lab", "version": 2, "nodes": 2, "quorate": 1},
            "nodelist": {"pve1": {"id": 1, "online": 1, "ip": "172.29.77.11"}, "pve2": {"id": 2, "online": 1, "ip": "172.29.77.12"}}}
            """;

    /** The recorded rules, without the two that accept any address. */
    private static final String FIREWALL = Transcripts.read("firewall-on/iptables-save.stdout")
            .replaceAll("(?m)^-A PVEFW-HOST-IN -p tcp -m tcp --dport (22|8006) -j RETURN\n", "");

    private String routes = ROUTES;
    private String rules = "";
    private String sockets = SOCKETS;

    private CheckBench node(String links) {
        return bench(
                new GuestSeparation(),
                new FakeSource()
                        .outputs("cluster.corosync-conf", absent("corosync.conf") + section("nodename", "pve1"))
                        .outputs("cluster.members", MEMBERS)
                        .outputs(
                                "firewall.rules",
                                absent("proxies")
                                        + section("sockets", sockets)
                                        + section("addresses", ADDRESSES)
                                        + section("routes", "")
                                        + absent("routes6")
                                        + section("ways", routes)
                                        + section("ways6", ROUTES6)
                                        + section("links", links)
                                        + rules
                                        + finished()));
    }

    /** Every host on a link has a link-local address, so such a rule restricts nothing. */
    @Test
    void linkLocalRuleAllowsEveryGuest() {
        rules = section("iptables", "*filter\n:INPUT DROP [0:0]\nCOMMIT\n")
                + section("ip6tables", "*filter\n:INPUT DROP [0:0]\n-A INPUT -s fe80::/10 -j ACCEPT\nCOMMIT\n");
        node(BRIDGES + "nic tap100i0 tap100i0 vmbr0\n")
                .failsAs(
                        Severity.LOW,
                        "guests on vmbr0 can reach these ports through the node's IPv6 link-local address: 22 (sshd)");
    }

    /** SDN VLANs on Open vSwitch are Linux bridges with a port on the switch. */
    @Test
    void trafficThroughOpenVswitchPortIsUnknown() {
        node("bridge net10 0\nport ln_net10 net10\novs ln_net10\nnic tap100i0 tap100i0 net10\n")
                .isUnknown("could not trace traffic through ln_net10");
    }

    @Test
    void sharedBridgeWithoutFirewallFails() {
        node(BRIDGES + "nic tap100i0 tap100i0 vmbr0\nnic veth101i0 veth101i0 vmbr0\n")
                .failsAs(
                        Severity.MEDIUM,
                        "guests on vmbr0 can reach these node ports, and no firewall rule blocks them: 22 (sshd), 5405 (corosync), 8006 (pveproxy)")
                .showing("from guests 100, 101")
                .advising("not even an IPv6 link-local one")
                .advising("see firewall.enabled")
                .offersNoFix();
        node(BRIDGES + "nic tap100i0 tap100i0 vmbr0\n")
                .under("firewall: { public_ports: [22, 5405, 8006] }")
                .passes();
    }

    private void firewall(String more, String... management) {
        rules = section("iptables", FIREWALL + more)
                + NO_IPV6
                + section("switches", "forwarding vmbr1")
                + section(
                        "sets",
                        "create PVEFW-0-management-v4 hash:net family inet hashsize 64 maxelem 64\nadd PVEFW-0-management-v4 "
                                + String.join("\nadd PVEFW-0-management-v4 ", management));
    }

    @Test
    void guestInAllowedNetworkIsLow() {
        firewall("", "172.29.77.0/24");
        node(BRIDGES + "nic tap100i0 fwpr100p0 vmbr0\n")
                .failsAs(
                        Severity.LOW,
                        "guests on vmbr0 can reach these node ports: 22 (sshd), 8006 (pveproxy); the firewall allows their network 172.29.77.0/24")
                .advising("local_network");
        node(BRIDGES + "nic tap100i0 tap100i0 ovs-system\n").isUnknown("tap100i0 is connected to ovs-system");
    }

    @Test
    void firewallThatAllowsSingleHostsPasses() {
        firewall("", "172.29.77.11", "172.29.77.12");
        node(BRIDGES + "nic tap100i0 fwpr100p0 vmbr0\n").passes("unless a guest uses an address in 172.29.77.11");
        // The result does not depend on how Open vSwitch forwards the frames.
        node(BRIDGES + "nic tap100i0 tap100i0 ovs-system\n").passes("rules block guests");
    }

    @Test
    void guestBehindNatReachesOtherMembers() {
        String guest = BRIDGES + "nic tap100i0 tap100i0 vmbr1\n";
        String nat = "*nat\n:POSTROUTING ACCEPT\n-A POSTROUTING -s 192.168.100.0/24 -o vmbr0 -j %s\n";
        routes += "192.168.100.0/24 dev vmbr1 proto kernel scope link src 192.168.100.1\n";
        firewall("", "172.29.77.0/24");
        node(guest).passes("no running guest can reach").detectsMutations();
        firewall(nat.formatted("SNAT --to-source 198.51.100.5"), "172.29.77.0/24");
        node(guest).passes();
        firewall(nat.formatted("MASQUERADE"), "172.29.77.0/24");
        node(guest)
                .failsAs(
                        Severity.MEDIUM,
                        "guests on vmbr1 can reach other cluster members (172.29.77.12 port 22, 172.29.77.12 port 8006)")
                .advising("every address of each member")
                .advising("iptables -I FORWARD -i vmbr1");
        rules = rules.replace(
                "-A FORWARD -j",
                "-A FORWARD -d 172.29.77.12/32 -i vmbr1 -m conntrack --ctstate NEW -j DROP\n-A FORWARD -j");
        node(guest).passes();
    }

    @Test
    void ruleForAnyAddressDoesNotSeparateGuests() {
        rules = section(
                "iptables",
                "*filter\n:INPUT DROP [0:0]\n-A INPUT -p tcp -m tcp --dport 8006 -j ACCEPT\n-A INPUT -s 172.29.77.0/24 -p tcp -m tcp --dport 22 -j ACCEPT\nCOMMIT\n");
        node(BRIDGES + "nic tap100i0 tap100i0 vmbr0\n")
                .fails("guests on vmbr0 can reach these node ports, and no firewall rule blocks them: 8006 (pveproxy)");
    }

    @Test
    void unrecognizedRuleIsUnknown() {
        rules = NO_IPV6
                + section(
                        "iptables",
                        "*filter\n:INPUT DROP [0:0]\n-A INPUT -m bpf --bytecode \"1,6 0 0 0\" -j ACCEPT\nCOMMIT\n");
        node(BRIDGES + "nic tap100i0 tap100i0 vmbr0\n").isUnknown("depends on -A INPUT -m bpf");
    }

    @Test
    void ipv4OnlyRulesLeaveIpv6Open() {
        rules = section("iptables", "*filter\n:INPUT DROP [0:0]\nCOMMIT\n");
        node(BRIDGES + "nic tap100i0 tap100i0 vmbr0\n")
                .failsAs(Severity.LOW, "through the node's IPv6 link-local address");
    }

    @Test
    void bridgeWithoutAddressIsReachableOverLinkLocal() {
        node(BRIDGES + "nic tap100i0 tap100i0 vmbr1\n")
                .failsAs(
                        Severity.LOW,
                        "guests on vmbr1 can reach these ports through the node's IPv6 link-local address: 22 (sshd), 8006 (pveproxy)")
                .advising("net.ipv6.conf.vmbr1.disable_ipv6=1");
        sockets = SOCKETS.replaceAll("(?m)^.*(\\*:8006|\\[::]:22).*\n", "");
        node(BRIDGES + "nic tap100i0 tap100i0 vmbr1\n").passes();
    }

    @Test
    void guestInNodeVlanFails() {
        String vlans = "bridge vmbr0 1\nvlan eno2 10 vmbr0\nnic tap100i0 tap100i0 vmbr0\n";
        rules = section(
                "vlans",
                "[{\"ifname\":\"vmbr0\",\"vlans\":[{\"vlan\":10}]},{\"ifname\":\"tap100i0\",\"vlans\":[{\"vlan\":1,\"flags\":[\"PVID\"]},{\"vlan\":2,\"vlanEnd\":4094}]}]");
        node(vlans).fails("guests on eno2 can reach").advising("give each guest network device a VLAN tag");
        rules = rules.replace("{\"vlan\":2,", "{\"vlan\":20,");
        node(vlans).passes();
    }

    @Test
    void openVswitchIsUnknownButHidesNoFailure() {
        String ovs = BRIDGES + "nic tap100i0 tap100i0 ovs-system\n";
        node(ovs).isUnknown("tap100i0 is connected to ovs-system");
        node(ovs + "nic tap101i0 tap101i0 vmbr0\n").fails("guests on vmbr0 can reach");
    }

    @Test
    void unrecognizedNetworkDeviceIsUnknown() {
        node(BRIDGES + "nic tap100 tap100 vmbr0\n").isUnknown("unrecognized input: nic tap100");
    }

    @Test
    void nodeWithoutGuestsIsSkipped() {
        node("").skips("no running guest on this node has a network device");
    }
}
