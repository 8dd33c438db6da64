package holdfast.model.netfilter;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/** Generates random rulesets, reproducibly for a given seed. */
final class RandomRules {

    static final List<Integer> PORTS = List.of(22, 111, 3128, 5900, 8006);

    private static final List<String> NETWORKS = List.of(
            "0.0.0.0/0",
            "10.0.0.0/8",
            "10.1.0.0/16",
            "10.1.2.0/24",
            "10.1.2.3",
            "172.16.0.0/12",
            "192.168.0.0/16",
            "192.168.7.0/24",
            "198.51.100.0/24",
            "203.0.113.0/25",
            "203.0.113.9");

    private static final List<String> NETWORKS6 = List.of(
            "::/0",
            "2001:db8::/32",
            "2001:db8:2::/48",
            "2001:db8:2:1::/64",
            "2001:db8:2:1::3",
            "fd00::/8",
            "fd00:1::/32",
            "fd00:1:2::/48",
            "fd00:1:2:3::9");

    private final Random random;
    private final boolean ipv6;
    private final List<String> networks;

    RandomRules(long seed, boolean ipv6) {
        this.random = new Random(seed);
        this.ipv6 = ipv6;
        this.networks = ipv6 ? NETWORKS6 : NETWORKS;
    }

    <T> T one(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    /** Returns an address of the client host. */
    String source() {
        if (ipv6) {
            return random.nextInt(2) == 0
                    ? "2001:db8:2:%d::%d".formatted(random.nextInt(3), 1 + random.nextInt(5))
                    : "fd00:%d:%d:%d::%d"
                            .formatted(random.nextInt(3), random.nextInt(4), random.nextInt(5), 1 + random.nextInt(12));
        }
        return switch (random.nextInt(6)) {
            case 0 -> "10.1.2." + (1 + random.nextInt(6));
            case 1 -> "10.%d.%d.%d".formatted(random.nextInt(3), random.nextInt(4), 1 + random.nextInt(250));
            case 2 -> "172.16.%d.%d".formatted(random.nextInt(250), 1 + random.nextInt(250));
            case 3 -> "192.168.%d.%d".formatted(6 + random.nextInt(3), 1 + random.nextInt(250));
            case 4 -> "203.0.113." + (1 + random.nextInt(250));
            default -> "198.51.100." + (1 + random.nextInt(250));
        };
    }

    /** Returns sets in {@code ipset restore} format. */
    String sets() {
        StringBuilder sets = new StringBuilder();
        for (String name : List.of("one", "two")) {
            sets.append("create %s hash:net%s\n".formatted(name, ipv6 ? " family inet6" : ""));
            List<String> entries = new ArrayList<>();
            for (int i = 0; i < 1 + random.nextInt(4); i++) {
                String network = one(networks.subList(1, networks.size()));
                if (!entries.contains(network)) {
                    entries.add(network);
                    sets.append("add %s %s%s\n".formatted(name, network, random.nextInt(4) == 0 ? " nomatch" : ""));
                }
            }
        }
        return sets.toString();
    }

    /** Returns rules in {@code iptables-restore} format. Chains only jump to later chains, so there are no loops. */
    String iptables() {
        int chains = 1 + random.nextInt(4);
        StringBuilder text = new StringBuilder("*filter\n:INPUT %s [0:0]\n".formatted(one(List.of("ACCEPT", "DROP"))));
        for (int i = 0; i < chains; i++) {
            text.append(":C%d - [0:0]\n".formatted(i));
        }
        // Replies to the host's own packets are not under test.
        text.append("-A INPUT -m conntrack --ctstate ESTABLISHED,RELATED -j ACCEPT\n");
        if (ipv6) {
            // Required for neighbor discovery.
            text.append("-A INPUT -p ipv6-icmp -j ACCEPT\n");
        }
        for (int chain = -1; chain < chains; chain++) {
            for (int i = 0; i < 2 + random.nextInt(7); i++) {
                text.append("-A %s%s%s\n"
                        .formatted(chain < 0 ? "INPUT" : "C" + chain, conditions(), target(chain, chains)));
            }
        }
        return text.append("COMMIT\n").toString();
    }

    private String not() {
        return random.nextInt(4) == 0 ? " !" : "";
    }

    private String conditions() {
        StringBuilder text = new StringBuilder();
        if (random.nextInt(2) == 0) {
            text.append(not()).append(" -s ").append(one(networks));
        }
        if (random.nextInt(8) == 0) {
            text.append(not()).append(" -i ").append(one(List.of("eth0", "eth+", "lo", "vmbr0")));
        }
        switch (random.nextInt(6)) {
            case 0 ->
                text.append(" -p tcp -m tcp").append(not()).append(" --dport ").append(one(PORTS));
            case 1 -> text.append(" -p tcp -m tcp --dport 100:6000");
            case 2 -> text.append(" -p tcp -m multiport").append(not()).append(" --dports 22,5900:5999,8006");
            case 3 -> text.append(" -p udp");
            default -> {}
        }
        switch (random.nextInt(9)) {
            case 0 ->
                text.append(" -m set")
                        .append(not())
                        .append(" --match-set ")
                        .append(one(List.of("one", "two")))
                        .append(" src");
            case 1 -> text.append(" -m mark").append(not()).append(" --mark 0x1/0x1");
            case 2 -> text.append(" -m conntrack --ctstate ").append(one(List.of("NEW", "INVALID", "NEW,INVALID")));
            case 3 ->
                text.append(" -m iprange")
                        .append(not())
                        .append(" --src-range ")
                        .append(ipv6 ? "2001:db8:2::2-2001:db8:2:1::4" : "10.1.2.2-10.1.7.9");
            case 4 ->
                text.append(" -m addrtype --dst-type ").append(one(List.of("LOCAL", ipv6 ? "MULTICAST" : "BROADCAST")));
            default -> {}
        }
        return text.toString();
    }

    private String target(int chain, int chains) {
        int later = chain + 1;
        return switch (random.nextInt(9)) {
            case 0, 1 -> " -j ACCEPT";
            case 2 -> " -j DROP";
            case 3 -> " -j REJECT";
            case 4 -> " -j RETURN";
            case 5 -> " -j MARK --set-xmark 0x1/0x1";
            case 6, 7 ->
                later < chains
                        ? (random.nextInt(3) == 0 ? " -g C" : " -j C") + (later + random.nextInt(chains - later))
                        : " -j ACCEPT";
            default -> "";
        };
    }

    /** Commands that load NAT, mark and filter rules into iptables and nftables. Only first packets are filtered. */
    String translations(List<Integer> ports) {
        StringBuilder text = new StringBuilder("""
                nft 'table inet t { chain mark1 { type filter hook prerouting priority -120; }; chain nat1 { type nat hook prerouting priority -90; }; chain in1 { type filter hook input priority 10; }; }'
                """);
        for (int i = 0; i < 14; i++) {
            String source = one(List.of("0.0.0.0/0", one(networks)));
            String port = one(List.of(one(ports).toString(), "1-1000", "1-65535"));
            int to = one(ports);
            String iptables = "-s %s -p tcp --syn --dport %s".formatted(source, port.replace('-', ':'));
            String nft = "ip saddr %s tcp flags syn tcp dport %s".formatted(source, port);
            String verdict = one(List.of("accept", "drop"));
            text.append(one(List.of(
                            "ipt -t nat -A PREROUTING %s -j REDIRECT --to-ports %d".formatted(iptables, to),
                            "ipt -t nat -A PREROUTING %s -j DNAT --to-destination 192.0.2.1:%d".formatted(iptables, to),
                            "ipt -t mangle -A PREROUTING %s -j %s"
                                    .formatted(
                                            iptables,
                                            one(List.of(
                                                    "MARK --or-mark 1",
                                                    "CONNMARK --set-mark 2",
                                                    "CONNMARK --save-mark"))),
                            "ipt -A INPUT %s -m %s -j %s"
                                    .formatted(
                                            iptables,
                                            one(List.of(
                                                    "mark --mark 1/1",
                                                    "connmark ! --mark 2",
                                                    "conntrack --ctstate DNAT",
                                                    "conntrack ! --ctorigdstport " + to)),
                                            verdict.toUpperCase(Locale.ROOT)),
                            "nft 'add rule inet t nat1 %s redirect to :%d'".formatted(nft, to),
                            "nft 'add rule inet t mark1 %s %s'"
                                    .formatted(
                                            nft,
                                            one(List.of(
                                                    "meta mark set ct mark", "meta mark set meta mark ^ 1", "drop"))),
                            "nft 'add rule inet t in1 %s %s %s'"
                                    .formatted(
                                            nft,
                                            one(List.of("meta mark & 2 == 2", "ct status dnat", "ct mark 1")),
                                            verdict))))
                    .append('\n');
        }
        return text.toString();
    }

    /** Returns rules in {@code nft -f} format. */
    String nftables() {
        int chains = 1 + random.nextInt(4);
        StringBuilder text = new StringBuilder("table inet some {\n");
        for (String name : List.of("one", "two")) {
            text.append("  set %s { type %s; flags interval; auto-merge; elements = { %s, %s } }\n"
                    .formatted(
                            name,
                            ipv6 ? "ipv6_addr" : "ipv4_addr",
                            one(networks.subList(1, networks.size())),
                            one(networks.subList(1, networks.size()))));
        }
        text.append("  map nothing { type ifname : verdict; }\n");
        // A chain must exist before a rule jumps to it.
        for (int chain = chains - 1; chain >= -1; chain--) {
            text.append(
                    chain < 0
                            ? """
                                      chain input { type filter hook input priority %d; policy %s;
                                        ct state { established, related } accept
                                        meta l4proto ipv6-icmp accept
                                        udp sport 53 drop
                                        iifname vmap @nothing
                                        meta pkttype broadcast drop
                                        tcp sport 0 drop
                                        tcp flags & (syn|rst) == syn|rst drop
                                        limit rate over 9000/second burst 9000 packets drop
                                    """.formatted(random.nextInt(20) - 10, one(List.of("accept", "drop")))
                            : "  chain c%d {\n".formatted(chain));
            for (int i = 0; i < 2 + random.nextInt(7); i++) {
                text.append("    ")
                        .append(expression())
                        .append(verdict(chain, chains))
                        .append('\n');
            }
            text.append("  }\n");
        }
        return text.append("}\n").toString();
    }

    private String unlike() {
        return random.nextInt(4) == 0 ? "!= " : "";
    }

    private String saddr() {
        return ipv6 ? "ip6 saddr " : "ip saddr ";
    }

    private String expression() {
        StringBuilder text = new StringBuilder();
        switch (random.nextInt(6)) {
            case 0 ->
                text.append(saddr())
                        .append(unlike())
                        .append(one(networks.subList(1, networks.size())))
                        .append(' ');
            case 1 ->
                text.append(saddr())
                        .append(unlike())
                        .append(
                                ipv6
                                        ? "{ 2001:db8:2:1::/64, fd00:1:2:3::9, fd00:1::1-fd00:1:3:1::9 } "
                                        : "{ 10.1.2.0/24, 203.0.113.9, 192.168.7.1-192.168.7.99 } ");
            case 2 -> text.append(saddr()).append(unlike()).append(one(List.of("@one ", "@two ")));
            case 3 ->
                text.append("iifname ").append(unlike()).append(one(List.of("\"eth0\" ", "\"eth*\" ", "\"lo\" ")));
            default -> {}
        }
        switch (random.nextInt(8)) {
            case 0 ->
                text.append("tcp dport ").append(unlike()).append(one(PORTS)).append(' ');
            case 1 -> text.append("tcp dport ").append(unlike()).append("{ 22, 5900-5999, 8006 } ");
            case 2 -> text.append("meta l4proto ").append(one(List.of("tcp ", "udp ", "{ tcp, udp } ")));
            case 3 -> text.append("meta mark ").append(unlike()).append("0x1 ");
            case 4 -> text.append("ct state ").append(one(List.of("new ", "invalid ", "{ new, invalid } ")));
            case 5 ->
                text.append(one(List.of(
                        "udp dport 53 ",
                        "tcp flags & (fin|syn|rst|ack) == syn ",
                        "tcp flags & (fin|syn|rst|ack) != syn ",
                        "meta mark & 0x3 == 0x1 ",
                        "fib daddr type local ")));
            // Next to an address match, nft omits nfproto from its listing, whatever the value.
            case 6 ->
                text.append(text.isEmpty() ? "meta nfproto " : "meta l4proto ")
                        .append(text.toString().endsWith("nfproto ") ? one(List.of("ipv4 ", "ipv6 ")) : "tcp ");
            default -> {}
        }
        return text.toString();
    }

    private String verdict(int chain, int chains) {
        int later = chain + 1;
        return switch (random.nextInt(10)) {
            case 0, 1 -> "accept";
            case 2 -> "drop";
            case 3 -> "reject";
            case 4 -> "return";
            case 5 -> "meta mark set 0x1";
            case 6, 7 ->
                later < chains
                        ? (random.nextInt(3) == 0 ? "goto c" : "jump c") + (later + random.nextInt(chains - later))
                        : "accept";
            case 8 -> "th dport vmap { 22 : accept, 8006 : drop }";
            default -> "counter";
        };
    }
}
