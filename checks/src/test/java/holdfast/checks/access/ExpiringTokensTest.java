package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.in;
import static holdfast.checks.access.AccessFixture.ofCi;

import holdfast.audit.check.Severity;
import org.junit.jupiter.api.Test;

final class ExpiringTokensTest {

    @Test
    void tokenIsReportedBeforeItExpires() {
        ofCi(new ExpiringTokens(), "token:ci@pve!run:%d:1::\n".formatted(in(13)))
                .failsAs(Severity.LOW, "API tokens that expire soon: ci@pve!run (2026-12-05)")
                .advising("holdfast token rotate 'ci@pve!run'");
        ofCi(new ExpiringTokens(), "token:ci@pve!run:%d:1::\n".formatted(in(14)))
                .passes("within 14 days");
    }

    @Test
    void expiredTokenIsNotReportedAsExpiring() {
        ofCi(new ExpiringTokens(), "token:ci@pve!run:%d:1::\n".formatted(in(-1)))
                .passes();
        ofCi(new TokenExpiry(), "token:ci@pve!run:%d:1::\n".formatted(in(-1))).passes();
    }
}
