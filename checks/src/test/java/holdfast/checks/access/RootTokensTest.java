package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.genuine;
import static holdfast.checks.access.AccessFixture.with;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import org.junit.jupiter.api.Test;

final class RootTokensTest {

    @Test
    void rootTokenWithoutPrivilegeSeparationIsCritical() {
        bench(new RootTokens(), genuine("pve9").source())
                .failsAs(
                        Severity.CRITICAL,
                        "API tokens of root@pam: root@pam!auto (without privilege separation), root@pam!mon")
                .advising("--owner OWNER --purpose PURPOSE")
                .showing("user.cfg line 7: token root@pam!auto, privsep 0 (full access), never expires")
                .advising("pveum user token remove 'root@pam' 'auto'");
    }

    @Test
    void rootTokenWithPrivilegeSeparationIsMedium() {
        bench(new RootTokens(), with("token:root@pam!mon:0:1::\n").source())
                .failsAs(Severity.MEDIUM, "root@pam!mon")
                .refusesToFix("removing a root@pam token immediately breaks its clients");
    }
}
