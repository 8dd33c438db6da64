package holdfast.checks.access;

import static holdfast.testkit.CheckBench.bench;

import holdfast.testkit.CheckBench;
import org.junit.jupiter.api.Test;

final class NamedAdministratorsTest {

    private static CheckBench with(String users, String passwords) {
        return bench(
                new NamedAdministrators(),
                AccessFixture.with("user:root@pam:1:0::::::\n" + users)
                        .passwords(passwords)
                        .source());
    }

    /** An edit of the common list has no effect once init has written one for the cluster. */
    @Test
    void adviceApprovesGroupWithInit() {
        with("", "").advising("holdfast init");
    }

    @Test
    void onlyAnEnabledAdministratorWhoCanLogInCounts() {
        String admin = "group:admins:alice@pve::\nacl:1:/:@admins:Administrator:\n";
        with("user:alice@pve:1:0::::::\n" + admin, "alice\n").passes("alice@pve");
        with("", "").fails("no administrator other than root@pam");
        with("user:alice@pve:0:0::::::\n" + admin, "alice\n").fails("");
        with("user:alice@pve:1:5::::::\n" + admin, "alice\n").fails("");
        with("user:alice@pve:1:0::::::\n" + admin, "").fails("");
        with("user:alice@pve:1:0::::::\nacl:1:/:alice@pve:PVEAuditor:\n", "alice\n")
                .fails("");
    }

    @Test
    void accountThatCanObtainAllPrivilegesCounts() {
        with("user:ops@pve:1:0::::::\nacl:1:/:ops@pve:PVEAdmin:\n", "ops\n").passes("ops@pve");
    }

    @Test
    void exemptAccountNamesNoPerson() {
        with("user:tf@pve:1:0::::::\nacl:1:/:tf@pve:Administrator:\n", "tf\n")
                .under("access: { without_second_factor: [tf@pve] }")
                .fails("access.without_second_factor");
    }

    @Test
    void singleAdministratorIsAVisibleExemption() {
        with("", "").under("access: { single_administrator: true }").skips("access.single_administrator: true");
    }
}
