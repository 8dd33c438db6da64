package holdfast.model.access;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.inventory.Inventory;
import holdfast.model.policy.PolicyKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The roles in {@code inventories/roles.yml}. */
final class JobRolesTest {

    @Test
    void rolesFitAnAccessListAndBothReleases(@TempDir Path directory) throws IOException {
        Path policy = Files.writeString(
                directory.resolve("policy.yml"),
                "access:\n  lists:\n    - cluster: lab\n"
                        + Files.readString(Path.of("../inventories/roles.yml")).indent(6));
        List<AccessList.RoleEntry> roles = Inventory.load(
                        List.of("../inventories/one-node.yml"), List.of(), List.of(policy))
                .hosts()
                .getFirst()
                .policy()
                .get(PolicyKeys.ACCESS_LISTS)
                .getFirst()
                .roles();

        assertThat(roles).hasSize(8).allSatisfy(role -> {
            assertThat(Privileges.PVE_8.all()).containsAll(role.privileges());
            assertThat(Privileges.PVE_9.all()).containsAll(role.privileges());
            assertThat(Privileges.areAdministrative(Set.copyOf(role.privileges())))
                    .isFalse();
            assertThat(role.privileges()).doesNotContain("Datastore.Allocate", "Sys.Console", "User.Modify");
            assertThat(role.privileges().contains("VM.Allocate"))
                    .isEqualTo(role.name().equals("Provisioning"));
            // Proxmox VE reserves this prefix.
            assertThat(role.name()).doesNotStartWith("PVE");
        });
    }
}
