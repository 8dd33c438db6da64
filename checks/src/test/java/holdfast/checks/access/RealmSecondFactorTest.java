package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.alice;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import org.junit.jupiter.api.Test;

final class RealmSecondFactorTest {

    @Test
    void listedRealmMustEnforceSecondFactor() {
        String policy = "access: { enforced_realms: [pve] }";
        bench(new RealmSecondFactor(), alice("").source())
                .skips("the policy does not require any realm to enforce TFA");
        bench(new RealmSecondFactor(), alice("").source())
                .under(policy)
                .failsAs(Severity.MEDIUM, "disables WebAuthn and locks out users without TOTP): pve")
                .showing("realm pve has no tfa setting; users without TOTP, who would be locked out: alice@pve")
                .advising("first have these users set up TOTP: alice@pve")
                .advising("pveum realm modify 'pve' --tfa type=oath");
        bench(
                        new RealmSecondFactor(),
                        alice("").realms("pve: pve\n\ttfa type=oath\n").source())
                .under(policy)
                .passes("pve enforces TFA (oath)")
                .neverPassesUnread()
                .detectsMutations();
        bench(new RealmSecondFactor(), alice("").source())
                .under("access: { enforced_realms: [corp] }")
                .skips("the realms in access.enforced_realms do not exist or use OpenID: corp");
    }
}
