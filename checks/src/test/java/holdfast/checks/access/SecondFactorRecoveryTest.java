package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.ADMINISTRATOR;
import static holdfast.checks.access.AccessFixture.alice;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import org.junit.jupiter.api.Test;

final class SecondFactorRecoveryTest {

    @Test
    void soleAdministratorWithSecondFactorNeedsRecoveryKeys() {
        String totp =
                "lock\talice@pve\t0\t0\nfactor\talice@pve\ttotp\t1\t0\t1\nfactor\talice@pve\trecovery\t1\t0\t%d\n";
        bench(
                        new SecondFactorRecovery(),
                        alice(ADMINISTRATOR).factors(totp.formatted(2)).source())
                .failsAs(
                        Severity.MEDIUM,
                        "the only administrator with a second factor has too few recovery keys left: alice@pve (2 recovery keys)")
                .showing("user alice@pve: totp, recovery; 2 recovery keys left")
                .advising("remove the old recovery keys, then add")
                .advising("pveum user tfa delete 'alice@pve'");
        bench(
                        new SecondFactorRecovery(),
                        alice(ADMINISTRATOR).factors(totp.formatted(3)).source())
                .passes("alice@pve has 3 recovery keys left");
        bench(
                        new SecondFactorRecovery(),
                        alice(ADMINISTRATOR).factors(totp.formatted(0)).source())
                .under("access: { without_second_factor: [root@pam] }")
                .passes("2 administrators can restore each other's access");
        bench(new SecondFactorRecovery(), AccessFixture.fresh().source()).skips("no administrator has a second factor");
    }
}
