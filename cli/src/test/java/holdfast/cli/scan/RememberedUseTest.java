package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.lab.embedded.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The history retains account activity after the members' logs have been rotated. */
@Tag("integration")
final class RememberedUseTest {

    private static final String LOG = "/var/log/pveproxy/access.log";

    private static String call(String who, int daysAgo) {
        return "::ffff:192.0.2.77 - %s [%s:00:00:01 +0000] \"GET /api2/json/version HTTP/1.1\" 200 100\n"
                .formatted(
                        who,
                        LocalDate.now(ZoneOffset.UTC)
                                .minusDays(daysAgo)
                                .format(DateTimeFormatter.ofPattern("dd/MM/yyyy")));
    }

    private static JsonNode finding(SimulatedCluster cluster, Path policy, String store, String... more) {
        Invocation scan = Invocation.of(Stream.concat(
                        Stream.of(
                                "scan",
                                "-i",
                                cluster.inventory().toString(),
                                "-F",
                                cluster.sshConfig().toString(),
                                "--policy",
                                policy.toString(),
                                "--store",
                                store,
                                "--format",
                                "json",
                                "--checks",
                                "access.unused-users"),
                        Stream.of(more))
                .toArray(String[]::new));
        return scan.json().get("clusters").get(0).get("findings").get(0);
    }

    @Test
    void useMissingFromLogsCountsUntilItExpires(@TempDir Path directory) throws IOException {
        Path policy = Files.writeString(directory.resolve("policy.yml"), "access: { unused_days: 6 }\n");
        String store = directory.resolve("history.db").toString();
        try (SimulatedCluster cluster = SimulatedCluster.start(2)) {
            cluster.share("/etc/pve/user.cfg", "user:ann@pve:1:0::::::\nuser:bob@pve:1:0::::::\n");
            cluster.node(1).file(LOG, call("ann@pve", 7) + call("ann@pve", 0));
            cluster.node(2).file(LOG, call("ann@pve", 7) + call("bob@pve", 5));
            assertThat(finding(cluster, policy, store).get("status").asString()).isEqualTo("pass");

            cluster.node(1).file(LOG, call("ann@pve", 1) + call("ann@pve", 0));
            cluster.node(2).file(LOG, call("ann@pve", 1));
            assertThat(finding(cluster, policy, "none").toString())
                    .contains("\"skip\"", "collecting data, day 1 of 6: no use of bob@pve");
            assertThat(finding(cluster, policy, store).get("status").asString()).isEqualTo("pass");

            Files.writeString(policy, "access: { unused_days: 4 }\n");
            assertThat(finding(cluster, policy, store).toString())
                    .contains("\"fail\"", "accounts with no recorded use in the last 4 days: bob@pve", "last used on ");
        }
    }
}
