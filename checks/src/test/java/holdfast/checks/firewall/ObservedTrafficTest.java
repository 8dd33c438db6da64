package holdfast.checks.firewall;

import static holdfast.checks.firewall.PlannedNode.listening;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.checks.Queries;
import holdfast.remote.remedy.Change;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ObservedTrafficTest {

    private static final String DAY = "period 1798588800 1798675200 1798675200 missed 0\n";

    private final PlannedNode node = new PlannedNode();

    private List<String> observed() {
        return node.ends().stream().filter(line -> line.startsWith("observed")).toList();
    }

    @Test
    void blockedSourcesAreGroupedByPortAndNetworkAndChangeNoRule() {
        node.sockets = listening("tcp", "0.0.0.0:9100", "node_exporter") + listening("tcp", "[::]:9200", "java");
        List<Change> without = Queries.actions(node.steps());
        node.observations = section("counted 20261230T000000Z-a1b2c3", DAY + """
                tcp 9100 vmbr0 192.0.2.7 10.1.0.11 unicast 900
                tcp 9100 vmbr0 10.9.0.5 10.1.0.11 unicast 2
                tcp 9100 vmbr0 10.9.0.6 10.1.0.11 unicast 3
                tcp 9100 vmbr0 10.8.0.1 10.1.0.11 unicast 1
                tcp 9100 vmbr0 10.8.0.2 10.1.0.11 unicast 1
                tcp 9100 vmbr0 10.8.0.3 10.1.0.11 unicast 1
                tcp 9100 vmbr0 10.8.0.4 10.1.0.11 unicast 1
                tcp 9200 vmbr0 192.0.2.7 10.1.0.11 unicast 2
                tcp 22 vmbr0 203.0.113.9 10.1.0.11 unicast 4
                tcp 9000 vmbr1 10.10.10.5 10.10.10.1 unicast 1
                ping 0 vmbr0 192.0.2.7 10.1.0.11 unicast 60""");
        assertThat(observed())
                .containsExactly(
                        "observed access to ping on pve1: 192.0.2.7 on vmbr0 (60 packets)",
                        "observed access to tcp 9100 (node_exporter) on pve1: 10.9.0.5 and 10.9.0.6 on vmbr0 (5 attempts), 10.8.0.0/24 on vmbr0 (4 hosts, 4 attempts), 192.0.2.7 on vmbr0 (900 attempts)");
        assertThat(node.steps().notes())
                .contains(
                        "nothing listens now for these observed attempts on pve1, which the firewall will block: tcp 9000 from 10.10.10.5 on vmbr1 (1 attempt), tcp 9200 from 192.0.2.7 on vmbr0 (2 attempts)",
                        "traffic to pve1 was observed from 2026-12-30 00:00 to 2026-12-31 00:00 UTC; all counts are in /var/lib/holdfast-observe-20261230T000000Z-a1b2c3/counts");
        assertThat(Queries.actions(node.steps())).isEqualTo(without);
    }

    @Test
    void trafficThatIsAlreadyBlockedIsNotNamed() {
        node.others = "*filter\n:INPUT ACCEPT\n-A INPUT -s 192.0.2.7 -j DROP";
        node.observations = section("counted a", DAY + "tcp 22 vmbr0 192.0.2.7 10.1.0.11 unicast 4");
        assertThat(observed()).isEmpty();
    }

    @Test
    void incompleteCountsAreReportedAndNeverRefuse() {
        String early = "period 1798588800 1798592400 1798675200 missed 7\n";
        node.observations = section("counted a", early + "full tcp 22\nfull closed")
                + section("counting b", early)
                + section("counted c", DAY + "zzqx")
                + section("counted d", "Input/output error", 1);
        assertThat(String.join("\n", node.steps().notes()))
                .contains(
                        "counting stopped before 2026-12-31 00:00; the table was full for tcp 22, the closed ports",
                        "7 packets arrived too fast",
                        "counting continues until 2026-12-31 00:00",
                        "run c observed on pve1 is unknown",
                        "run d observed on pve1 is unknown");
    }

    @Test
    void fixOfExposureNamesOnlySourcesThatItBlocks() {
        node.enabled = true;
        node.clusterFw = "[RULES]\nIN SSH(ACCEPT)\n";
        node.compiled = List.of("-p tcp -m tcp --dport 22 -j RETURN");
        node.observations = section("counted a", DAY + """
                tcp 22 vmbr0 192.0.2.7 10.1.0.11 unicast 4
                tcp 22 vmbr0 203.0.113.9 10.1.0.11 unicast 4
                tcp 22 vmbr0 10.1.0.50 10.1.0.11 unicast 4
                tcp 8006 vmbr0 192.0.2.7 10.1.0.11 unicast 4""");
        assertThat(observed())
                .containsExactly("observed access to tcp 22 (sshd) on pve1: 192.0.2.7 on vmbr0 (4 attempts)");
    }
}
