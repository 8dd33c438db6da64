package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("exhaustive")
final class LogRetentionScenarioTest extends Scenario {

    private static final String CHECKS = "--checks=logging.retention";
    private static final String LOGROTATE = "/etc/logrotate.d/pve";
    private static final String JOURNALD = "/etc/systemd/journald.conf.d";
    private static final String OLD_LOGS = "/var/log/pveproxy/access.log.";
    private static final String LIMITS =
            "grep -w rotate %s; systemd-analyze cat-config systemd/journald.conf".formatted(LOGROTATE)
                    + " | grep ^MaxRetentionSec | tail -n 1";

    @Test
    void undoKeepsTheHigherLimitsAndOnlyAReconciliationLowersThem() {
        Node node = cluster.first();
        Assumptions.assumeTrue(node.has(LOGROTATE), "the node does not rotate its API log");
        String limit = "--limit=" + node.name();
        cleanUp.restore(node, "systemctl restart systemd-journald", LOGROTATE, JOURNALD);
        Assumptions.assumeFalse(node.has(OLD_LOGS + "19.gz"), "the node has old API logs");
        cleanUp.run(node, "rm -f " + OLD_LOGS + "[1-4][0-9].gz");
        node.sh("mkdir -p %1$s && printf '[Journal]\\nMaxRetentionSec=10day\\n' >%1$s/acceptance.conf"
                .formatted(JOURNALD));
        for (int days : List.of(30, 60)) {
            holdfast.usePolicy("logging: { days: %d }".formatted(days));
            holdfast.expect(0, "fix", "--yes", limit, CHECKS);
        }

        for (int run = 0; run < 2; run++) {
            assertThat(holdfast.expect(0, "undo", "last", "--yes").out())
                    .containsIgnoringWhitespaces("keeps the higher retention");
            assertThat(node.sh(LIMITS)).contains("rotate 60", "MaxRetentionSec=60day");
        }
        assertThat(holdfast.expect(2, "undo", "last", "--yes").err()).contains("already been undone");

        node.sh("for n in $(seq 15 40); do echo $n | gzip >%s$n.gz; done".formatted(OLD_LOGS));
        holdfast.usePolicy("logging: { days: 20 }");
        assertThat(holdfast.expect(0, "fix", "--yes", "--reconcile", limit, CHECKS)
                        .out())
                .containsIgnoringWhitespaces("the journal's entries after 20 days")
                .containsIgnoringWhitespaces("to be deleted: 2 files")
                .containsIgnoringWhitespaces("leaves the 19 with a number above 21")
                .doesNotContain("could not be determined");
        assertThat(node.sh(LIMITS)).contains("rotate 20", "MaxRetentionSec=20day");
        node.sh("logrotate -f -s /dev/null " + LOGROTATE);
        assertThat(node.sh("zcat %s[1-4][0-9].gz".formatted(OLD_LOGS)).lines())
                .hasSize(24)
                .doesNotContain("20", "21");
    }
}
