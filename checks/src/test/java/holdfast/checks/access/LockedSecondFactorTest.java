package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.ADMINISTRATOR;
import static holdfast.checks.access.AccessFixture.alice;
import static holdfast.checks.access.AccessFixture.compliant;
import static holdfast.checks.access.AccessFixture.in;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Check;
import holdfast.audit.check.Severity;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LockedSecondFactorTest {

    @Test
    void unreadablePasswordsOrFactorsAreUnknown() {
        bench(new SecondFactor(), alice(ADMINISTRATOR).unread("passwords").source())
                .under("access: { without_second_factor: [root@pam] }")
                .isUnknown("cannot determine whether alice@pve can log in with a password");
        for (Check<?> check : List.of(new SecondFactor(), new SecondFactorRecovery(), new LockedSecondFactor())) {
            bench(check, compliant().unread("factors").source()).isUnknown("factors: cat: Input/output error");
        }
    }

    @Test
    void lockedSecondFactorIsReported() {
        bench(
                        new LockedSecondFactor(),
                        alice("user:bob@pve:1:0::::::\nuser:eve@pve:1:0::::::\n")
                                .factors(
                                        "lock\talice@pve\t1\t0\nlock\tbob@pve\t0\t%d\nlock\teve@pve\t0\t%d\nlock\tgone@pve\t1\t0\n"
                                                .formatted(in(1), in(-1)))
                                .source())
                .failsAs(
                        Severity.MEDIUM,
                        "users locked out after a correct password and too many wrong TFA codes: alice@pve, bob@pve")
                .showing("user alice@pve: TOTP is locked until a recovery key is used")
                .showing("user bob@pve: all second factors are locked until 2026-11-23T00:00:00Z")
                .advising("pveum user tfa unlock 'bob@pve'");
    }
}
