package holdfast.operation.token;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.access.Privileges;
import holdfast.model.access.UserConfig;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class TokenAccountTest {

    private static Optional<String> loss(String acl) {
        String before = "user:a@pve:1:0\ngroup:ops:a@pve\n" + acl;
        UserConfig after = UserConfig.parse(before + "acl:1:/vms:a@pve:PVEAuditor\n", Privileges.PVE_9);
        return new TokenAccount(List.of(), after).loss(UserConfig.parse(before, Privileges.PVE_9), 0);
    }

    @Test
    void entryThatOverridesTheRoleOfAGroupIsALoss() {
        assertThat(loss("acl:1:/:@ops:Administrator\n").orElseThrow()).contains("a@pve would lose", "on /vms");
        assertThat(loss("acl:1:/storage:@ops:Administrator\n")).isEmpty();
    }
}
