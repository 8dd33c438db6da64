package holdfast.cli.init;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClusterEntryTest {

    private static final String CLUSTER = """
            # SHA-256 fingerprint of the CA certificate: %1$s
            all:
              children:
                lab:
                  hosts:
                    # verified
                    pve1:
                      ansible_host: 192.0.2.%1$s
            """;

    @Test
    void addedClusterGetsFreeNamesAndNoApprovals(@TempDir Path directory) throws IOException {
        Project project = new Project(directory);
        List<String> sources = List.of(
                Files.writeString(project.inventory(), (CLUSTER.formatted(1) + "# mine\n").replace("\n", "\r\n"))
                        .toString());
        List<Path> policies = List.of(Files.writeString(
                project.policy(), "access:\n  administrators: [ci@pve]  # ticket\n  unused_days: 7\n"));
        assertThat(project.hasCluster(CLUSTER.formatted(1), Inventory.load(sources)))
                .isTrue();
        assertThat(project.hasCluster(CLUSTER.formatted(2), Inventory.load(sources)))
                .isFalse();

        assertThat(project.add(CLUSTER.formatted(2), Inventory.load(sources), Optional.of("bob"), policies))
                .isEqualTo("lab_2");

        Inventory after = Inventory.load(sources, List.of(), policies);
        assertThat(project.hasCluster(CLUSTER.formatted(2), after)).isTrue();
        Host added = after.select("lab_2").getFirst();
        assertThat(added.name()).isEqualTo("pve1-2");
        assertThat(added.access().user()).contains("bob");
        assertThat(added.policy().access().administrators()).isEmpty();
        assertThat(added.policy().access().unusedDays()).isEqualTo(7);
        assertThat(after.select("lab").getFirst().policy().access().administrators())
                .containsExactly("ci@pve");
        assertThat(project.inventory()).content().contains("# mine\r\n").doesNotContainPattern("[^\r]\n");
        assertThat(project.policy()).content().contains("# ticket");
        assertThat(Inventory.load(List.of("other,"), List.of(), policies).notices())
                .singleElement()
                .asString()
                .contains("'lab'");
    }

    @Test
    void hostsAreNamedByTheLargestGroupsThatFit() {
        Map<String, List<String>> groups =
                Map.of("ams", List.of("a1", "a2"), "canary", List.of("a1"), "ber", List.of("b1", "web"));
        assertThat(HostGroups.covering(List.of("a1", "a2", "b1"), groups)).containsExactly("ams", "b1");
    }
}
