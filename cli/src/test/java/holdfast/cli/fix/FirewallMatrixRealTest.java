package holdfast.cli.fix;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.Shell;
import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.lab.container.RealCluster;
import holdfast.lab.container.RealNode;
import holdfast.lab.container.Release;
import holdfast.remote.probe.Sections;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Real packets show whether the plan of the firewall fix names exactly what ends. The rules are recordings: those of ufw
 * and Docker, and those that the genuine pve-firewall compiled and loaded for the same hosts.
 */
@Tag("containers")
@Tag("exhaustive")
final class FirewallMatrixRealTest {

    /** The start of the addresses in the subnet of the recorded nodes. */
    private static final String RECORDED_SUBNET = "172.30.0.";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"fresh, 0", "ufw, 2", "docker, 1", "sdn, 2", "routed, 1"})
    void planNamesWhatEndsOnPve9(String setup, int advice) {
        compare(Release.TRIXIE, "pve9-" + setup, setup, advice);
    }

    @ParameterizedTest
    @CsvSource({"fresh, 0", "ufw, 2", "docker, 1", "sdn, 2", "routed, 1"})
    void planNamesWhatEndsOnPve8(String setup, int advice) {
        compare(Release.BOOKWORM, "pve8-" + setup, setup, advice);
    }

    /**
     * Follows the advice of the refusal, and then compares the plan with the packets.
     *
     * @param advice how many steps the refusal must advise
     */
    private void compare(Release release, String recording, String setup, int advice) {
        try (RealCluster cluster = RealCluster.standalone(1, release)) {
            RealNode node = cluster.nodes().getFirst();
            Sections recorded = Sections.parse(TrafficMatrix.resource(recording + ".txt")
                    .replace(RECORDED_SUBNET, cluster.subnet().replace("0/24", "")));
            TrafficMatrix matrix = TrafficMatrix.on(node, setup);
            setBridgeNetfilter(node, 0);
            load(node, "iptables-legacy-restore", recorded.required("other-iptables"));
            load(node, "ip6tables-legacy-restore", recorded.required("other-ip6tables"));
            node.sh("mkdir -p /etc/perl/PVE");
            node.writeFile("/etc/perl/PVE/Firewall.pm", TrafficMatrix.resource("Firewall.pm"));
            // The matrix has a raw socket, which needs a decision. The recorded rules for vnet0 came from the advice.
            String compiled = "ipv4 PVEFW-HOST-IN -A PVEFW-HOST-IN -p 253 -j DROP\n" + recorded.required("compiled");
            node.writeFile("/root/compiled", compiled.replaceAll(".*HOST-IN (-i vnet0|-s 10.20.0.0).*\n", ""));
            List<TrafficMatrix.Path> before = matrix.working(TrafficMatrix.paths(setup), 1);
            assertThat(before)
                    .map(Object::toString)
                    .containsAll(recorded.required("working").lines().toList());

            // The routed node's own subnet does not include the controller.
            String policy = !setup.equals("routed")
                    ? TrafficMatrix.POLICY
                    : TrafficMatrix.POLICY.replace(
                            "]", ", %s]".formatted(cluster.subnet().replace("0/24", "1")));
            PlanClaims plan = plan(cluster, policy);
            int followed = 0;
            if (!plan.advice().isEmpty()) {
                plan.advice().forEach(node::sh);
                followed += plan.advice().size();
                node.writeFile("/root/compiled", compiled);
                plan = plan(cluster, policy);
            }
            assertThat(followed).as(plan.plan()).isEqualTo(advice);
            load(node, "ipset restore", recorded.required("ipset"));
            load(node, "iptables-legacy-restore -n", recorded.required("iptables"));
            load(node, "ip6tables-legacy-restore -n", recorded.required("ip6tables"));
            setBridgeNetfilter(node, 1);
            List<TrafficMatrix.Path> after = matrix.working(before, 2);

            assertThat(plan.faults(before, after)).as(plan.plan()).isEmpty();
            assertThat(before.stream().filter(path -> !after.contains(path)).map(Object::toString))
                    .containsExactlyInAnyOrderElementsOf(
                            recorded.required("ended").lines().toList());
            assertThat(plan.newRules())
                    .containsExactlyInAnyOrderElementsOf(
                            recorded.required("new-rules").lines().toList());
        }
    }

    private PlanClaims plan(RealCluster cluster, String policy) {
        RealFix fix = new RealFix(cluster, directory);
        Invocation run = Program.in(fix.state())
                .runWithColumns(
                        4000,
                        fix.arguments(
                                        "ops",
                                        policy,
                                        "--check",
                                        "-v",
                                        "--checks",
                                        "firewall.enabled",
                                        "--time-factor",
                                        "3")
                                .toArray(String[]::new));
        return new PlanClaims(run.out() + run.err());
    }

    private static void setBridgeNetfilter(RealNode node, int value) {
        node.sh("for setting in /proc/sys/net/bridge/bridge-nf-call-ip*tables; do echo %d >$setting; done"
                .formatted(value));
    }

    private static void load(RealNode node, String program, String rules) {
        node.sh("printf '%%s\\n' %s | %s".formatted(Shell.quote(rules), program));
    }
}
