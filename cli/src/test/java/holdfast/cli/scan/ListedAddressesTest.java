package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ListedAddressesTest {

    private List<Host> hosts = List.of();

    @BeforeEach
    void load(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("hosts.ini"), """
                pve1 ansible_host=192.0.2.11 ansible_user=ops
                pve2 ansible_host=2001:db8::2 ansible_user=ops
                nat1 ansible_host=192.0.2.1 ansible_port=2201
                nat2 ansible_host=192.0.2.1 ansible_port=2202
                """);
        hosts = Inventory.load(List.of(file.toString())).hosts();
    }

    @ParameterizedTest
    @CsvSource({
        "192.0.2.11,pve1,",
        "ops@192.0.2.11,pve1,",
        "root@192.0.2.11,pve1,root",
        "ops@2001:db8::2,pve2,",
        "[2001:db8::2]:22,pve2,",
        "192.0.2.1:2202,nat2,",
        "192.0.2.1,192.0.2.1,",
        "root@pve1,pve1,root"
    })
    void addressStandsForItsHost(String argument, String name, @Nullable String user) {
        ListedAddresses listed = ListedAddresses.in(hosts, List.of(argument), true);
        assertThat(listed.nameOf(argument)).isEqualTo(name);
        assertThat(listed.otherUser()).isEqualTo(Optional.ofNullable(user));
    }

    @Test
    void anotherUserIsNeverAppliedToFurtherHosts() {
        ListedAddresses listed = ListedAddresses.in(hosts, List.of("root@192.0.2.11", "2001:db8::2"), true);
        assertThat(listed.names()).containsOnlyKeys("2001:db8::2");
        assertThat(listed.otherUser()).isEmpty();
    }
}
