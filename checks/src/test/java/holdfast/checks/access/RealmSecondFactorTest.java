package holdfast.checks.access;

import static holdfast.checks.access.SomeAccess.alice;
import static holdfast.testkit.CheckBench.bench;

import holdfast.check.Severity;
import org.junit.jupiter.api.Test;

final class RealmSecondFactorTest {

    @Test
    void listedRealmMustEnforceSecondFactor() {
        String policy = "access: { enforced_realms: [pve] }";
        bench(new RealmSecondFactor(), alice("").source()).skips("the policy names no realm");
        bench(new RealmSecondFactor(), alice("").source())
                .under(policy)
                .failsAs(Severity.MEDIUM, "WebAuthn is refused there, and who has no TOTP is locked out): pve")
                .showing("realm pve has no tfa; without TOTP, and locked out once it demands it: alice@pve")
                .advising("first each of these sets up TOTP: alice@pve")
                .advising("pveum realm modify 'pve' --tfa type=oath");
        bench(
                        new RealmSecondFactor(),
                        alice("").realms("pve: pve\n\ttfa type=oath\n").source())
                .under(policy)
                .passes("pve demands oath")
                .neverPassesUnread()
                .detectsMutations();
        bench(new RealmSecondFactor(), alice("").source())
                .under("access: { enforced_realms: [corp] }")
                .skips("there is no realm corp");
    }
}
