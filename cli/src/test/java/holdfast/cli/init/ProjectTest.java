package holdfast.cli.init;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.inventory.Inventory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProjectTest {

    @Test
    void knowsOnlyItsNamesAddressesAndFirstHost(@TempDir Path directory) throws IOException {
        Project project = new Project(directory);
        Files.writeString(project.inventory(), "all:\n  hosts:\n    pve1:\n      ansible_host: 192.0.2.11\n");
        project.recordSeed("pve1.example.com");
        Inventory present = Inventory.load(List.of(project.inventory().toString()));

        assertThat(project.hasHost("PVE1", present)).isTrue();
        assertThat(project.hasHost("192.0.2.11", present)).isTrue();
        assertThat(project.hasHost("pve1.example.com", present)).isTrue();
        assertThat(project.hasHost("pve1.example.org", present)).isFalse();
        assertThat(project.hasHost("192.0.2.1", present)).isFalse();
    }
}
