package holdfast.checks.host;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.section;

import holdfast.testkit.CheckBench;
import org.junit.jupiter.api.Test;

final class FormerAdminsTest {

    private static CheckBench node(String listed, int isExpired, String created, String rules) {
        return bench(
                        new FormerAdmins(),
                        AdminAccountTest.source(0, isExpired, "")
                                .outputs(
                                        "host.managed-accounts", section("created", created) + section("rules", rules)))
                .under("host: { admins: [{name: %s, keys: ['%s']}] }".formatted(listed, AdminAccountTest.KEY));
    }

    @Test
    void listedExpiredAndUnmanagedAccountsPass() {
        node("rescue", 0, "rescue", "rescue").passes().detectsMutations();
        node("ann", 1, "rescue", "rescue").passes();
        node("ann", 0, "", "").passes();
    }

    @Test
    void removedNamePointsToOffboarding() {
        node("ann", 0, "rescue", "")
                .fails("no longer in host.admins: rescue")
                .advising("holdfast access offboard rescue@pam --linux-user rescue");
        node("ann", 0, "", "rescue").fails("rescue");
    }
}
