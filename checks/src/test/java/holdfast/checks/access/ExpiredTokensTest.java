package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.ofCi;
import static holdfast.checks.access.AccessFixture.with;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import org.junit.jupiter.api.Test;

final class ExpiredTokensTest {

    @Test
    void expiredRootTokenIsReportedOnlyAsExpired() {
        bench(new RootTokens(), with("token:root@pam!mon:1700000000:0::\n").source())
                .passes("root@pam has no unexpired API tokens");
        bench(new ExpiredTokens(), with("token:root@pam!mon:1700000000:0::\n").source())
                .fails("root@pam!mon");
    }

    @Test
    void tokenCreatedWithPastExpiryIsReported() {
        ofCi(new ExpiredTokens(), "token:ci@pve!run:31536000:1::\n")
                .failsAs(Severity.LOW, "expired API tokens: ci@pve!run (never valid)")
                .showing(
                        "token ci@pve!run expired on 1971-01-01: --expire was probably given a duration instead of seconds since 1970")
                .advising("pveum user token remove 'ci@pve' 'run'");
    }
}
