package holdfast.model.netfilter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import holdfast.audit.query.FirewallPoll;
import holdfast.audit.query.FirewallPoll.Decision;
import holdfast.base.text.Cidr;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Sections;
import java.net.InetAddress;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Loads each scenario, opens real connections and runs the probe. {@code -Dgolden.write=true} records its output. */
@Tag("netns")
@Tag("exhaustive")
final class ScenarioKernelTest {

    private static final List<Integer> PORTS = List.of(22, 3128, 8006);

    private static final String PREPARE = """
            ipt() { iptables-legacy -w "$@"; }
            ip6t() { ip6tables-legacy -w "$@"; }
            input() { nft "table inet f { chain i { type filter hook input priority 0; $1; }; }"; }
            for t in ipt ip6t; do
                for table in $(cat /proc/net/ip_tables_names /proc/net/ip6_tables_names | sort -u); do $t -t $table -F; $t -t $table -X; done
                $t -P INPUT ACCEPT; $t -P FORWARD ACCEPT
            done
            nft flush ruleset; ipset destroy
            echo 0 >/proc/sys/net/ipv4/ip_forward; echo 0 >/proc/sys/net/ipv4/conf/eth0/route_localnet
            """;

    /** Java cannot set IP_TRANSPARENT. */
    private static final String SOCKETS = """
            use Socket;
            for (["127.0.0.1", 85, 0], ["0.0.0.0", 9040, 1]) {
                socket(my $s, PF_INET, SOCK_STREAM, 0);
                setsockopt($s, 0, 19, 0 + $_->[2]) && bind($s, sockaddr_in($_->[1], inet_aton($_->[0]))) && listen($s, 99) or die $!;
                push @open, $s;
            }
            $| = 1; print "ready\\n"; <STDIN>;
            """;

    @Test
    void kernelAndModelGiveExpectedResults() throws Exception {
        StringBuilder recorded = new StringBuilder();
        SoftAssertions softly = new SoftAssertions();
        try (TwoHosts hosts = new TwoHosts(PORTS)) {
            hosts.start("perl", "-e", SOCKETS);
            recorded.append("Output of rules.pl, recorded by ScenarioKernelTest with ")
                    .append(hosts.on("echo $(nft -v) and $(iptables-legacy -V)"))
                    .append("== host\n")
                    .append(sections(probe(hosts, KernelRules.PROBE), "sockets", "addresses", "ways", "ways6"));
            for (Scenario scenario : Scenario.all()) {
                hosts.on(PREPARE + scenario.script());
                String output = probe(hosts, KernelRules.PROBE);
                for (Scenario.Query query : scenario.queries()) {
                    String to = query.client().contains(":") ? TwoHosts.ADDRESS6 : TwoHosts.ADDRESS;
                    softly.assertThat(hosts.call(List.of(query.client()), to, List.of(query.port())))
                            .as("the kernel: %s: %s", scenario, query)
                            .containsExactly(query.isOpen());
                }
                softly.assertThatCode(() -> scenario.verify(output)).doesNotThrowAnyException();
                recorded.append("== %s\n".formatted(scenario))
                        .append(sections(
                                output,
                                "iptables",
                                "ip6tables",
                                "iptables-nft",
                                "nft",
                                "sets",
                                "switches",
                                "transparent"));
            }
        }
        if (Boolean.getBoolean("golden.write")) {
            Files.writeString(Scenario.DIRECTORY.resolve("recorded.txt"), recorded);
        }
        softly.assertAll();
    }

    @Test
    void modelMatchesKernelForRandomNatRules() throws Exception {
        List<Integer> ports = List.of(22, 80, 443, 3128, 8006);
        try (TwoHosts hosts = new TwoHosts(PORTS)) {
            for (int seed = 0; seed < Integer.getInteger("lists", 20); seed++) {
                RandomRules some = new RandomRules(seed, false);
                String rules = some.translations(ports);
                hosts.on(PREPARE + rules);
                List<String> clients = Stream.generate(some::source).limit(30).toList();
                List<Integer> targetPorts =
                        clients.stream().map(client -> some.one(ports)).toList();
                List<Boolean> open = hosts.call(clients, TwoHosts.ADDRESS, targetPorts);
                List<Scenario.Query> queries = IntStream.range(0, clients.size())
                        .mapToObj(i ->
                                new Scenario.Query(clients.get(i), targetPorts.get(i), open.get(i) ? "open" : "closed"))
                        .toList();
                new Scenario(rules, rules, queries).verify(probe(hosts, KernelRules.PROBE));
            }
        }
    }

    @Test
    void largeSetsAreCountedAndSearchedOnNode() throws Exception {
        String members = "awk 'BEGIN { for (i = 0; i < 30000; i++) printf \"%s10.%%d.%%d.9%s\", i / 200, i %% 200 }'";
        try (TwoHosts hosts = new TwoHosts(PORTS)) {
            for (String rules : List.of(
                    "ipset create banned hash:net; %s | ipset restore; ipt -A INPUT -m set --match-set banned src -j DROP"
                            .formatted(members.formatted("add banned ", "\\n")),
                    "{ echo 'table ip b { set banned { type ipv4_addr; flags interval; elements = { 172.16.0.0/12,'; %s; echo '192.168.0.1-192.168.0.9 }; }; chain i { type filter hook input priority 0; ip saddr @banned drop; }; }'; } | nft -f -"
                            .formatted(members.formatted("", ",")))) {
                hosts.on(PREPARE + rules);
                PacketFilter filter = Scenario.filter(probe(hosts, KernelRules.PROBE));
                assertThat(filter.largeSetShare(false) * Math.pow(2, 32))
                        .isCloseTo(rules.startsWith("ipset") ? 30_000 : 30_009 + (1 << 20), within(0.1));
                for (String client : List.of("10.1.2.9", "10.1.2.8")) {
                    InetAddress address = Cidr.address(client).orElseThrow();
                    boolean open = hosts.call(List.of(client), TwoHosts.ADDRESS, List.of(22))
                            .getFirst();
                    assertThat(open).isEqualTo(client.endsWith("8"));
                    assertThat(FirewallPoll.result(
                                            "node",
                                            Scenario.filter(probe(hosts, KernelRules.probeFor(address))),
                                            new FirewallPoll.FirewallQuery(address, Transport.TCP, 22))
                                    .decision())
                            .isEqualTo(open ? Decision.YES : Decision.NO);
                }
            }
        }
    }

    private static String probe(TwoHosts hosts, Probe<KernelRules> probe) throws Exception {
        return hosts.on(probe.commands().findFirst().orElseThrow().command());
    }

    /** Returns the named sections, without tables that have no rules. */
    private static String sections(String output, String... names) {
        Sections all = Sections.parse(output);
        return List.of(names).stream()
                .flatMap(name -> all.section(name).stream()
                        .map(section -> (section.text() + "\n")
                                .replaceAll("(?m)^\\*\\w+\n(?::\\w+ ACCEPT\n)*(?=\\*|\\z)", "")
                                .replaceAll(" +\n", "\n"))
                        .filter(text -> !text.isEmpty() && !(name.equals("nft") && !text.contains("\"table\"")))
                        .map(text -> "#: %s\n%s#= 0\n".formatted(name, text)))
                .collect(Collectors.joining());
    }
}
