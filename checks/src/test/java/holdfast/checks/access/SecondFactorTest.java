package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.ADMINISTRATOR;
import static holdfast.checks.access.AccessFixture.alice;
import static holdfast.checks.access.AccessFixture.with;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import org.junit.jupiter.api.Test;

final class SecondFactorTest {

    @Test
    void freshNodeFailsBecauseRootHasNoSecondFactor() {
        bench(new SecondFactor(), AccessFixture.fresh().source())
                .failsAs(Severity.HIGH, "users without two-factor authentication: root@pam")
                .showing("user root@pam (administrator): no second factor")
                .advising("policy add access.without_second_factor root@pam");
        bench(new SecondFactor(), AccessFixture.fresh().source())
                .under("access: { without_second_factor: [root@pam] }")
                .passes();
        bench(new SecondFactor(), AccessFixture.fresh().source())
                .under("access: { second_factor: nobody }")
                .skips("the policy does not require two-factor authentication");
    }

    @Test
    void administratorWithOnlyPasswordIsReported() {
        bench(new SecondFactor(), alice(ADMINISTRATOR).source())
                .under("access: { without_second_factor: [root@pam] }")
                .fails("users without two-factor authentication: alice@pve")
                .advising("pveum user modify 'alice@pve' --enable 0");
    }

    @Test
    void userWhoCanEscalateCountsAsAdministrator() {
        bench(
                        new SecondFactor(),
                        alice("acl:1:/access:alice@pve:PVEUserAdmin:\n").source())
                .under("access: { without_second_factor: [root@pam] }")
                .fails("alice@pve");
    }

    @Test
    void ordinaryUsersNeedSecondFactorOnlyIfPolicyRequires() {
        bench(new SecondFactor(), alice("acl:1:/vms:alice@pve:PVEVMUser:\n").source())
                .under("access: { without_second_factor: [root@pam] }")
                .passes();
        bench(new SecondFactor(), alice("acl:1:/vms:alice@pve:PVEVMUser:\n").source())
                .under("access: { without_second_factor: [root@pam], second_factor: everybody }")
                .fails("alice@pve");
    }

    @Test
    void legacyKeysCountOnlyIfRealmEnforcesTfa() {
        AccessFixture old = with("user:alice@pve:1:0:::::old:\n" + ADMINISTRATOR)
                .factors("")
                .passwords("alice\n");
        bench(new SecondFactor(), old.source())
                .under("access: { without_second_factor: [root@pam] }")
                .fails("users without two-factor authentication: alice@pve");
        bench(new SecondFactor(), old.realms("pve: pve\n\ttfa type=oath\n").source())
                .under("access: { without_second_factor: [root@pam] }")
                .passes();
    }

    @Test
    void userWhoCannotLogInNeedsNoSecondFactor() {
        String policy = "access: { without_second_factor: [root@pam], second_factor: everybody }";
        bench(new SecondFactor(), alice("").passwords("").source())
                .under(policy)
                .passes();
        bench(
                        new SecondFactor(),
                        with("user:eve@pam:0:0::::::\nuser:fay@nowhere:1:0::::::\n")
                                .source())
                .under(policy)
                .passes();
        bench(
                        new SecondFactor(),
                        alice("").realms("pve: pve\n\ttfa type=oath\n").source())
                .under(policy)
                .passes();
    }

    @Test
    void pamUserCannotLogInIfEveryMemberLacksItsPassword() {
        String cfg = "user:kim@pam:1:0::::::\nacl:1:/:kim@pam:Administrator:\n";
        String policy = "access: { without_second_factor: [root@pam] }";
        var first =
                with(cfg).factors("").withoutLinuxPassword("kim\n").member(1, 2).source();
        var second =
                with(cfg).factors("").withoutLinuxPassword("kim\n").member(2, 2).source();
        bench(new SecondFactor(), first, second).under(policy).passes();
        bench(new SecondFactor(), first).under(policy).fails("kim@pam");
        bench(new SecondFactor(), first, with(cfg).factors("").member(2, 2).source())
                .under(policy)
                .fails("kim@pam");
    }

    @Test
    void pamUserWithoutLinuxAccountCannotLogIn() {
        String cfg = "user:kim@pam:1:0::::::\nacl:1:/:kim@pam:Administrator:\n";
        String policy = "access: { without_second_factor: [root@pam] }";
        bench(new SecondFactor(), with(cfg).factors("").source()).under(policy).fails("kim@pam");
        bench(
                        new SecondFactor(),
                        with(cfg).factors("").withoutLinuxAccount("kim\n").source())
                .under(policy)
                .passes();
        bench(
                        new SecondFactor(),
                        with(cfg)
                                .factors("")
                                .withoutLinuxAccount("kim\n")
                                .member(1, 2)
                                .source(),
                        with(cfg).factors("").member(2, 2).source())
                .under(policy)
                .fails("kim@pam");
    }

    @Test
    void openIdProviderIsResponsibleForSecondFactor() {
        bench(
                        new SecondFactor(),
                        with("user:dan@sso:1:0::::::\nacl:1:/:dan@sso:Administrator:\n")
                                .realms("openid: sso\n\tissuer-url https://sso.example.org\n")
                                .source())
                .under("access: { without_second_factor: [root@pam] }")
                .passes("dan@sso logs in through OpenID, where the provider must enforce TFA");
    }

    @Test
    void disabledFactorDoesNotCount() {
        String off = "lock\talice@pve\t0\t0\nfactor\talice@pve\ttotp\t0\t0\t1\n";
        bench(new SecondFactor(), alice(ADMINISTRATOR).factors(off).source())
                .under("access: { without_second_factor: [root@pam] }")
                .fails("alice@pve")
                .showing("all second factors are disabled");
    }

    @Test
    void webauthnKeyNeedsItsSetting() {
        String key = "factor\talice@pve\twebauthn\t1\t0\t1\n";
        String policy = "access: { without_second_factor: [root@pam] }";
        bench(new SecondFactor(), alice(ADMINISTRATOR).factors(key).source())
                .under(policy)
                .fails("alice@pve")
                .showing("accept the password alone");
        bench(
                        new SecondFactor(),
                        alice(ADMINISTRATOR)
                                .factors(key)
                                .webauthn("webauthn: rp=a,id=example.com")
                                .source())
                .under(policy)
                .passes();
        bench(
                        new SecondFactor(),
                        alice(ADMINISTRATOR).factors(key).unread("webauthn").source())
                .under(policy)
                .isUnknown("Input/output error");
    }

    @Test
    void usedRecoveryKeysAreALockout() {
        var source = alice(ADMINISTRATOR)
                .factors("factor\talice@pve\trecovery\t1\t0\t0\n")
                .source();
        bench(new SecondFactor(), source)
                .under("access: { without_second_factor: [root@pam] }")
                .passes("alice@pve cannot log in");
        bench(new LockedSecondFactor(), source).fails("alice@pve").advising("pveum user tfa delete 'alice@pve'");
    }

    @Test
    void adviceForUsedRecoveryKeysDependsOnLocksKeysAndTheRealm() {
        String used = "factor\talice@pve\trecovery\t1\t0\t0\n";
        bench(
                        new LockedSecondFactor(),
                        alice(ADMINISTRATOR)
                                .factors("lock\talice@pve\t1\t0\n" + used)
                                .source())
                .fails("too many wrong")
                .advising("change the password");
        bench(
                        new LockedSecondFactor(),
                        alice(ADMINISTRATOR)
                                .factors(used + "factor\talice@pve\twebauthn\t1\t0\t1\n")
                                .source())
                .fails("alice@pve")
                .advising("restore the webauthn setting");
        bench(
                        new LockedSecondFactor(),
                        alice(ADMINISTRATOR)
                                .factors(used)
                                .realms("pve: pve\n\ttfa type=oath\n")
                                .source())
                .fails("alice@pve")
                .advising("the realm enforces TFA");
    }

    @Test
    void adviceOffersATokenOrTheExemptionForATool() {
        bench(
                        new SecondFactor(),
                        AccessFixture.with("user:tf@pve:1:0::::::\nacl:1:/:tf@pve:Administrator:\n")
                                .passwords("tf\n")
                                .source())
                .advising("if a tool uses tf@pve")
                .advising("holdfast token create");
    }
}
