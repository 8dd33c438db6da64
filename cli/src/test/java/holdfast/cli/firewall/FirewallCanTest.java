package holdfast.cli.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.JsonSchemas;
import holdfast.cli.replay.Replay;
import holdfast.output.report.FirewallReport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** {@code holdfast firewall can} on a recorded cluster. */
final class FirewallCanTest {

    @TempDir
    Path files;

    private static Invocation can(Replay cluster, String... more) {
        List<String> words = new ArrayList<>(List.of("firewall", "can"));
        words.addAll(List.of(more));
        return cluster.run(words.toArray(String[]::new));
    }

    @Test
    void resultNamesDecidingKernelRule() {
        Replay cluster = Replay.of(Replay.PVE8, files).only("pve1", "pve2");
        String admin = cluster.controller();
        Invocation allowed = can(cluster, admin, "8006");
        assertThat(allowed.code()).as(allowed.out() + allowed.err()).isZero();
        assertThat(allowed.out())
                .contains(
                        "yes          pve1: " + admin + " can reach tcp 8006 (pveproxy)",
                        "rule: -A PVEFW-HOST-IN -p tcp -m set --match-set PVEFW-0-management-v4 src -m tcp --dport 8006 -j RETURN");

        Invocation outside = can(cluster, "203.0.113.9", "8006", "-l", "pve1");
        assertThat(outside.code()).isEqualTo(1);
        assertThat(outside.out())
                .contains("no           pve1: 203.0.113.9 cannot reach tcp 8006", "rule: -A PVEFW-HOST-IN -j DROP");

        assertThat(can(cluster, admin, "9100", "-l", "pve1").out()).contains("nothing is listening on tcp 9100");
    }

    @Test
    void jsonOutputHasSameDecision() {
        Replay cluster = Replay.of(Replay.PVE8, files).only("pve1", "pve2");
        String admin = cluster.controller();
        cluster.down("pve2");
        Invocation output = can(cluster, admin, "22/tcp", "--format", "json");
        assertThat(output.code()).isEqualTo(3);
        assertThat(JsonSchemas.errors(FirewallReport.SCHEMA_RESOURCE, output.out()))
                .isEmpty();
        JsonNode report = JsonMapper.builder().build().readTree(output.out());
        assertThat(report.get("decision").asString()).isEqualTo("cannot_tell");
        assertThat(report.get("nodes").get(0).get("decision").asString()).isEqualTo("yes");
        assertThat(report.get("nodes").get(1).get("because").asString()).isNotBlank();
    }

    @ParameterizedTest
    @CsvSource({
        "pve1.example.com, 22, is not a valid IP address",
        "203.0.113.9, 70000, is not a valid port",
        "203.0.113.9, ssh, is not a valid port",
        "203.0.113.0/24, 22, is not a valid IP address"
    })
    void invalidArgumentsAreRejectedBeforeConnecting(String address, String port, String output) {
        Invocation run = Invocation.of("firewall", "can", address, port, "-i", "nowhere.invalid,");
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err()).contains(output);
    }
}
