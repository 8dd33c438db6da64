package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.with;
import static holdfast.checks.access.AccessFixture.withUsers;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Check;
import holdfast.audit.check.Severity;
import java.util.List;
import org.junit.jupiter.api.Test;

final class UnusedRolesTest {

    @Test
    void unassignedRoleIsReported() {
        withUsers(new UnusedRoles(), "role:Idle:VM.Audit:\n")
                .failsAs(Severity.LOW, "custom roles that no ACL entry uses: Idle")
                .advising("pveum role delete 'Idle'");
        withUsers(new UnusedRoles(), "role:Idle:VM.Audit:\n")
                .under("access: { lists: [ { roles: [ { name: Idle, privileges: [VM.Audit] } ] } ] }")
                .passes();
    }

    @Test
    void oversizedUserConfigIsUnknown() {
        StringBuilder users = new StringBuilder();
        for (int i = 0; i < 5000; i++) {
            users.append("user:u%d@pve:1:0::::::\nacl:1:/mapping/m%d:u%d@pve:PVEMappingUser:\n".formatted(i, i, i));
        }
        for (Check<?> check : List.of(new SelfElevation(), new IneffectiveNoAccess(), new IdleUsers())) {
            bench(check, with(users.toString()).source())
                    .isUnknown("user.cfg is too large to evaluate: 5001 users and tokens, 5014 paths");
        }
        bench(new UnusedRoles(), with(users.toString()).source()).passesThoughUnread("");
    }
}
