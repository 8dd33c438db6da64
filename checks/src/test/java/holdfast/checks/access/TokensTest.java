package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.compliant;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Check;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Tests shared by the checks of API tokens. */
final class TokensTest {

    static final List<Check<?>> CHECKS = List.of(
            new ExpiredTokens(),
            new ExpiringTokens(),
            new RootTokens(),
            new TokenExpiry(),
            new TokenOwnership(),
            new TokenPrivilegeSeparation(),
            new TokenRotation(),
            new TokenSecrets());

    @ParameterizedTest
    @FieldSource("CHECKS")
    void compliantClusterPasses(Check<?> check) {
        bench(check, compliant().source()).passes().neverPassesUnread();
    }

    @ParameterizedTest
    @FieldSource("CHECKS")
    void freshNodePasses(Check<?> check) {
        bench(check, AccessFixture.fresh().source()).passes();
    }
}
