package holdfast.cli.access;

import static holdfast.cli.access.AccessNodes.access;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.JsonSchemas;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.output.report.ActivityReport;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
final class AccessLogCommandTest {

    private static final String LOG = "/var/log/pveproxy/access.log";
    private static final DateTimeFormatter LOGGED =
            DateTimeFormatter.ofPattern("dd/MM/uuuu:HH:mm:ss xx").withZone(ZoneOffset.UTC);

    private final Instant start = Instant.now().minusSeconds(3600);

    private String line(int second, String who, String request) {
        return "::ffff:192.0.2.7 - %s [%s] \"%s HTTP/1.1\" 200 9\n"
                .formatted(who, LOGGED.format(start.plusSeconds(second)), request.replaceFirst(" ", " /api2/extjs"));
    }

    @Test
    void membersAreMergedByTheirClocks() throws IOException {
        try (SimulatedCluster cluster = AccessNodes.with(SimulatedCluster.start(2), AccessNodes.USER_CFG)) {
            cluster.share("/etc/pve/.clusterlog", "{\n\"data\": [\n]\n}\n");
            cluster.node(1)
                    .file(
                            LOG,
                            line(0, "bob@pve", "PUT /pools/a?x=hunter2")
                                    + line(60, "bob@pve!a-token-with-a-very-long-name", "PUT /pools/c"));
            cluster.node(2)
                    .file("/bin/date", "#!/bin/sh\nexec /usr/bin/date -d '+300 seconds' \"$@\"\n")
                    .file(LOG, line(330, "=eve@pve", "PUT /pools/b"));
            Invocation console = access(cluster, "log");
            assertThat(console.code()).as(console.err()).isZero();
            assertThat(console.out().replaceAll(" +", " "))
                    .containsSubsequence("pve1 bob@pve 192.0.2.7 PUT /pools/a unknown", "/pools/b", "/pools/c");
            assertThat(console.out()
                            .lines()
                            .skip(1)
                            .map(row -> row.indexOf("PUT"))
                            .distinct())
                    .hasSize(1);
            assertThat(console.err()).containsPattern("pve2: the clock is (299|30[01]) s ahead of the controller's");
            Invocation csv = access(cluster, "log", "--format", "csv", "--by", "=eve@pve");
            assertThat(csv.out().lines()).hasSize(2).last().asString().contains("\"api\",\"'=eve@pve\"");
            assertThat(csv.err()).contains("=eve@pve does not currently exist in");
        }
    }

    @Test
    @Tag("exhaustive")
    void longLogIsPagedAndMissingMemberIsReported() throws IOException {
        try (SimulatedCluster cluster = AccessNodes.with(SimulatedCluster.start(2), AccessNodes.USER_CFG)) {
            cluster.share("/etc/pve/.clusterlog", "");
            cluster.node(1).file(LOG, line(0, "bob@pve", "PUT /pools/a").repeat(20_000));
            Invocation json = access(cluster, "log", "--format", "json", "-l", "pve1");
            assertThat(json.code()).isEqualTo(3);
            assertThat(json.err()).contains("pve2");
            assertThat(JsonSchemas.errors(ActivityReport.SCHEMA_RESOURCE, json.out()))
                    .isEmpty();
            assertThat(json.json().get("events")).hasSize(20_000);
            assertThat(json.json().get("complete").asBoolean()).isFalse();
        }
    }

    @Test
    void invalidFiltersAreUsageErrors() {
        for (String option : new String[] {"--by", "--from", "--path"}) {
            Invocation run = Invocation.of("access", "log", option, "/vm/100");
            assertThat(run.code()).isEqualTo(2);
            assertThat(run.err()).contains(option + " must be");
        }
    }
}
