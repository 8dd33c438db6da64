package holdfast.model.fact.linux;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Verdict;
import holdfast.testkit.FactBench;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RoutingFactTest {

    private final FactBench bench = new FactBench(new RoutingFact());

    @TempDir
    private Path root;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            /proc/net/snmp                | Ip: 1 64 900 0 0 0 0 0 900                              | false | false | false
            /proc/net/snmp                | Ip: 1 64 900 0 0 7 0 0 893                              | true  | false | false
            /proc/net/snmp6               | Ip6OutForwDatagrams 3                                   | false | true  | false
            /etc/network/interfaces       | post-up echo 1 > /proc/sys/net/ipv4/ip_forward          | true  | false | false
            /etc/network/interfaces       | ` # post-up iptables -t nat -j MASQUERADE`              | false | false | false
            /etc/network/interfaces.d/sdn | post-up iptables -t nat -j SNAT --to-source 192.0.2.1   | true  | false | false
            /etc/network/interfaces.d/sdn | ip6-forward on                                          | false | true  | false
            /proc/net/ipv6_route          | 00 00 00 00 fe80 00000400 00000001 00000000 00450003 a0 | false | false | true
            /proc/net/ipv6_route          | 00 00 00 00 fe80 00000400 00000001 00000000 00000003 a0 | false | false | false
            """)
    void readsCountersRoutesAndInterfaces(String file, String line, boolean ipv4, boolean ipv6, boolean advertised) {
        ScriptNode node = new ScriptNode(root)
                .moving("proc|usr|lib")
                .file("/proc/sys/net/ipv4/ip_forward", "1\n")
                .file(file, line + "\n");
        String item = "{all: [{routing: ipv4, used: %s}, {routing: ipv6, used: %s, autoconfigured: %s}]}"
                .formatted(ipv4, ipv6, advertised);
        assertThat(bench.run(item, node::run)).isInstanceOf(Verdict.Pass.class);
    }

    @Test
    void subjectIsAnIpVersion() {
        assertThat(bench.errors("require: [{routing: ip, used: true}]"))
                .singleElement()
                .asString()
                .contains("ipv4 or ipv6");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            iptables-legacy-save | -A POSTROUTING -s 198.51.100.0/24 -j MASQUERADE    | true
            iptables-legacy-save | -A PREROUTING -p tcp --dport 443 -j REDIRECT       | false
            iptables-legacy-save | -A ts-postrouting -m mark --mark 0x4 -j MASQUERADE | false
            nft                  | ip saddr 198.51.100.0/24 masquerade                | true
            nft                  | oifname vmbr0 snat ip to 192.0.2.1                 | true
            nft                  | ip6 saddr fd00::/64 masquerade                     | false
            """)
    void natRuleInTheKernelCountsWhateverCreatedIt(String program, String rule, boolean isUsed) {
        ScriptNode node = new ScriptNode(root)
                .moving("proc|usr|lib|sys")
                .file("/proc/sys/net/ipv4/ip_forward", "1\n")
                .file("/proc/net/ip_tables_names", "nat\n")
                .file("/proc/net/netfilter/nf_log", "")
                .program("iptables-legacy-save", ":")
                .program("nft", ":")
                .program(program, "echo '\t%s'".formatted(rule));
        assertThat(bench.run("{routing: ipv4, used: %s}".formatted(isUsed), node::run))
                .isInstanceOf(Verdict.Pass.class);
    }
}
