package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import holdfast.operation.journal.JournalException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code firewall observe} counts real packets. */
@Tag("containers")
@Tag("exhaustive")
final class FirewallObserveRealTest {

    private static final String COUNTS = "/run/holdfast-observe-*/counts";
    private static final String NETFILTER =
            "iptables-legacy -S; nft list ruleset; cat /proc/sys/net/bridge/bridge-nf-call-ip*tables; sed -n /192.0.2.77/p /proc/net/nf_conntrack";

    private static Invocation run(RealFix fix, String command) {
        List<String> words = new ArrayList<>(List.of(command.split(" ")));
        words.addAll(fix.arguments("ops", TrafficMatrix.POLICY, "--time-factor", "3").stream()
                .skip(1)
                .toList());
        return Program.in(fix.state()).runWithColumns(4000, words.toArray(String[]::new));
    }

    @Test
    void planNamesCountedClientsAndUndoRemovesEverything(@TempDir Path directory) throws JournalException {
        try (RealCluster cluster = RealCluster.standalone(1, Release.BOOKWORM)) {
            RealNode node = cluster.nodes().getFirst();
            RealFix fix = new RealFix(cluster, directory);
            TrafficMatrix matrix = TrafficMatrix.on(node, "fresh");
            // The container engine's rules would turn connection tracking on.
            node.sh("nft flush ruleset && echo 0 | tee /proc/sys/net/bridge/bridge-nf-call-ip*tables");
            // The matrix has a raw socket, which needs a decision.
            node.sh("printf '[RULES]\\nIN DROP -p 253\\n' >/etc/pve/local/host.fw");
            NodeState before = NodeState.withRuntime(node);
            String rules = node.sh(NETFILTER);

            Invocation started = run(fix, "firewall observe --for 1h --yes");
            assertThat(started.code()).as(started.out() + started.err()).isZero();
            assertThat(run(fix, "firewall observe --for 1h --yes").out())
                    .contains(FixBench.journal(started).id());
            List<TrafficMatrix.Path> paths = TrafficMatrix.paths("fresh");
            assertThat(matrix.working(paths, 1)).isEqualTo(paths);
            node.sh("ip netns exec internet ping -c 1 -I 2001:db8:f::77 fe80::10%eth0");
            node.await("the counts", "grep -q '^ping 0 wan0 .* fe80:' " + COUNTS);

            assertThat(node.sh(NETFILTER)).isEqualTo(rules);
            assertThat(node.sh("cat " + COUNTS))
                    .contains("tcp 9000 wan0 192.0.2.77 198.51.100.10 unicast 1\n", "udp 9001 wan0 2001:db8:f:")
                    .doesNotContain("request", "192.168.77.", "fd77:");
            assertThat(run(fix, "fix --check --checks firewall.enabled")
                            .out()
                            .lines()
                            .filter(line -> line.contains("observed")))
                    .anyMatch(line -> line.contains("tcp 9000") && line.contains("203.0.113.9"))
                    .anyMatch(line ->
                            line.contains("tcp 22") && line.contains("192.0.2.77") && !line.contains("203.0.113.9"));
            assertBoundedAndStopsByItself(node);

            fix.undo(started);
            before.assertStillOn(node, "undone");
            assertThat(node.sh("ls /run /var/lib")).doesNotContain("holdfast-observe");
        }
    }

    /** Runs the installed script for some seconds, with five entries for each port, while a host scans ports. */
    private static void assertBoundedAndStopsByItself(RealNode node) {
        String counts = node.sh("""
                mkdir /root/state /root/runtime
                STATE_DIRECTORY=/root/state RUNTIME_DIRECTORY=/root/runtime perl /var/lib/holdfast-observe-*/observe.pl 8 5 100 &
                until [ -s /root/runtime/counts ]; do sleep 0.1; done
                ip netns exec internet bash -c 'for port in {30001..30020} 9000; do : 3<>/dev/tcp/198.51.100.10/$port; done' 2>/dev/null
                wait $! && cat /root/state/counts""");
        assertThat(counts).contains("full closed\n", "tcp 9000 wan0");
        assertThat(counts.lines().filter(line -> line.startsWith("tcp 300"))).hasSize(5);
    }
}
