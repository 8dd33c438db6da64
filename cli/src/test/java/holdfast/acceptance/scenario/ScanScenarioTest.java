package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import holdfast.acceptance.ClusterState;
import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import holdfast.cli.Invocation;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ScanScenarioTest extends Scenario {

    /** Downloads package lists, as Proxmox VE does every day, and installs nothing. */
    private static final String REPOSITORIES_WORK =
            "apt-get -qq -o APT::Update::Error-Mode=any update && apt-cache policy | grep -q o=Proxmox";

    @Test
    void scanChangesNothing() {
        ClusterState before = ClusterState.withRuns(cluster);

        Invocation scan = holdfast.run("scan", "--format", "json");

        assertThat(before.differencesTo(ClusterState.withRuns(cluster))).isEmpty();
        assertEveryNodeWasRead(scan);
        assertThat(scan.out() + scan.err()).doesNotContain("PRIVATE KEY", "PLANTED-SECRET");
    }

    @Test
    void scanOfHealthyNodesHasNoUnknownResult() {
        List<Boolean> working = cluster.fromEveryNode(node -> node.succeeds(REPOSITORIES_WORK));
        assumeFalse(working.contains(false), "apt-get update fails, or finds no repository of Proxmox");

        Invocation scan = holdfast.run("scan", "--format", "json");

        assertEveryNodeWasRead(scan);
        assertThat(scan.with("unknown")).as(scan.problems()).isEmpty();
        assertThat(scan.code()).as(scan.err()).isIn(0, 1);
    }

    private void assertEveryNodeWasRead(Invocation scan) {
        for (Node node : cluster.nodes()) {
            assertThat(scan.with("pass")).as(scan.problems()).contains(node.name() + " pveproxy.listening");
        }
    }
}
