package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.POLICY;
import static holdfast.checks.access.AccessFixture.compliant;
import static holdfast.checks.access.AccessFixture.log;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Check;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Tests shared by the checks of users, realms and second factors. */
final class AccountsTest {

    static final List<Check<?>> CHECKS = List.of(
            new Consistency(),
            new ExpiredUsers(),
            new IdleUsers(),
            new LockedSecondFactor(),
            new RootDailyUse(),
            new SecondFactor(),
            new SecondFactorRecovery(),
            new SharedAccounts(),
            new UnusedTokens(),
            new UnusedUsers());

    @ParameterizedTest
    @FieldSource("CHECKS")
    void compliantClusterPasses(Check<?> check) {
        bench(
                        check,
                        compliant()
                                .log(log("alice@pve", "alice@pve!backup", "bob@pve", "carol@pve"))
                                .source())
                .under(POLICY)
                .passes()
                .neverPassesUnread();
    }
}
