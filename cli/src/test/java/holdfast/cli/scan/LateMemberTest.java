package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.OwnState;
import holdfast.lab.embedded.Fault;
import holdfast.lab.embedded.SimulatedCluster;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A cluster is evaluated as soon as it appears complete; a member that responds later is still included. */
@Tag("integration")
@Tag("exhaustive")
final class LateMemberTest extends OwnState {

    @Test
    void removedMemberGivesSameResultRegardlessOfResponseOrder() throws IOException {
        try (SimulatedCluster cluster = SimulatedCluster.start(3)) {
            cluster.remove(cluster.node(3));
            JsonNode others = clusters(cluster, "-l", "pve1,pve2");
            // Sequential: the first two members list only each other.
            JsonNode late = clusters(cluster, "-f", "1");
            cluster.node(1).fault(new Fault.Slow(Duration.ofSeconds(3)));
            JsonNode early = clusters(cluster, "-f", "3");

            assertThat(late).hasSize(1).isEqualTo(early);
            assertThat(late.get(0).get("members")).hasSize(3);
            assertThat(late.get(0).get("findings")).isNotEqualTo(others.get(0).get("findings"));
        }
    }

    private static JsonNode clusters(SimulatedCluster cluster, String option, String value) {
        return SimulatedScan.report(cluster, "cluster.config,cluster.partition", "--store", "none", option, value)
                .get("clusters");
    }
}
