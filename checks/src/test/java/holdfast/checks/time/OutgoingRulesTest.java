package holdfast.checks.time;

import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.Cidr;
import holdfast.checks.time.OutgoingRules.Block;
import holdfast.checks.time.OutgoingRules.Query;
import holdfast.remote.probe.Sections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class OutgoingRulesTest {

    private static final String CLUSTER = """
            [OPTIONS]
            enable: 1
            policy_out: REJECT
            [ALIASES]
            clock 192.0.2.1
            [IPSET others]
            198.51.100.0/24
            [group closed]
            OUT DROP -p udp # no UDP
            [RULES]
            """;

    private static Optional<Block> blocking(String cluster, String host, String server) {
        return OutgoingRules.parse(Sections.parse(section("cluster.fw", cluster) + section("host.fw", host)))
                .blocking(Query.NTP, List.of(Cidr.parse(server).orElseThrow()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "OUT NTP(ACCEPT)",
                "OUT ACCEPT",
                "OUT ACCEPT -p udp -dport 53,100:200 -log nolog",
                "OUT ACCEPT -p udp -dport ntp -dest dc/clock",
                "OUT ACCEPT -dest 192.0.2.0/24",
                "OUT ACCEPT -i vmbr0"
            })
    void ruleThatMayAcceptNtpHidesThePolicy(String rule) {
        assertThat(blocking(CLUSTER + rule, "", "192.0.2.1")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "IN NTP(ACCEPT)",
                "|OUT NTP(ACCEPT)",
                "OUT DNS(ACCEPT)",
                "OUT ACCEPT -p tcp -dport 123",
                "OUT NTP(ACCEPT) -dest +dc/others",
                "OUT NTP(ACCEPT) -dest 192.0.2.2",
                "OUT DROP -i vmbr9"
            })
    void policyBlocksIfNoRuleCertainlyDecides(String rule) {
        assertThat(blocking(CLUSTER + rule, "", "192.0.2.1"))
                .contains(
                        new Block(Query.NTP, "'policy_out: REJECT' in line 3 of /etc/pve/firewall/cluster.fw", false));
    }

    @Test
    void firewallIsNotTheCauseWhileItAllowsOneOfTheServers() {
        Sections files = Sections.parse(section("cluster.fw", CLUSTER + "OUT NTP(ACCEPT) -dest 192.0.2.2"));
        List<Cidr> servers = List.of(
                Cidr.parse("192.0.2.1").orElseThrow(), Cidr.parse("192.0.2.2").orElseThrow());

        assertThat(OutgoingRules.parse(files).blocking(Query.NTP, servers)).isEmpty();
    }

    @Test
    void groupOfTheHostComesBeforeTheRulesOfTheDatacenter() {
        assertThat(blocking(CLUSTER + "OUT NTP(ACCEPT)", "[RULES]\nGROUP closed", "192.0.2.1"))
                .contains(new Block(
                        Query.NTP, "the rule 'OUT DROP -p udp' in line 9 of /etc/pve/firewall/cluster.fw", true));
    }

    @Test
    void disabledFirewallAndLoopbackAreNotBlocked() {
        assertThat(blocking(CLUSTER.replace("enable: 1", "enable: 0"), "", "192.0.2.1"))
                .isEmpty();
        assertThat(blocking(CLUSTER, "[OPTIONS]\nenable: 0", "192.0.2.1")).isEmpty();
        assertThat(blocking(CLUSTER, "", "127.0.0.1")).isEmpty();
    }
}
