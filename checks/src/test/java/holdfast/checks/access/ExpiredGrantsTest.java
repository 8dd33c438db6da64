package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.with;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import holdfast.model.access.TemporaryRole;
import holdfast.testkit.CheckBench;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class ExpiredGrantsTest {

    private static String role(long secondsAgo) {
        return TemporaryRole.of(Instant.ofEpochSecond(AccessFixture.in(0) - secondsAgo), "PVEAuditor", "INC 1", "a1")
                .name();
    }

    private static CheckBench granted(String role) {
        String lines = "user:eve@pve:1:0::::::\nrole:%1$s:VM.Audit:\nacl:1:/vms:eve@pve:%1$s:\n".formatted(role);
        return bench(new ExpiredGrants(), with(lines).source());
    }

    @Test
    void grantFailsOneMinuteAfterItsEnd() {
        granted(role(-3600)).passes();
        granted(role(60)).passes();
        granted(role(61))
                .failsAs(Severity.HIGH, "temporary grants that did not end: " + role(61))
                .showing("the grant to eve@pve on /vms should have ended at")
                .advising("pveum role delete " + role(61));
    }

    @Test
    void roleWithSimilarNameIsNoGrant() {
        granted("holdfast-until-20209999T000000Z-x").passes();
    }
}
