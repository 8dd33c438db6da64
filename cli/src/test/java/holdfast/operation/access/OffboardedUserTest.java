package holdfast.operation.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class OffboardedUserTest {

    @Test
    void disabledUserThatLostOnlyAnEntryIsOffboarded() {
        AccessState lost = new AccessState()
                .put("ACL entry PVEAdmin on / for hal@pve", "propagation", "yes")
                .put("token ci@pve!hal", "comment", "");
        AccessHistory history = EndedRuns.removal("access offboard", lost);
        assertThat(history.offboardedUser("hal@pve")).isPresent();
        assertThat(history.offboardedUser("al@pve")).isEmpty();
        assertThat(history.offboardedUser("ci@pve")).isEmpty();
        assertThat(EndedRuns.removal("fix", lost).offboardedUser("hal@pve")).isEmpty();
    }
}
