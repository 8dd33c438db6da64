package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.compliant;
import static holdfast.checks.access.AccessFixture.with;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import org.junit.jupiter.api.Test;

final class TokenSecretsTest {

    @Test
    void missingAndOrphanedSecretsAreReported() {
        bench(
                        new TokenSecrets(),
                        with("user:ci@pve:1:0::::::\ntoken:ci@pve!run:0:1::\n")
                                .secrets("ci@pve!old\ngone@pve!x1\n")
                                .source())
                .failsAs(
                        Severity.MEDIUM,
                        "API tokens that are in only one of user.cfg and token.cfg: ci@pve!run (no secret), ci@pve!old (orphaned secret), gone@pve!x1")
                .showing("user.cfg line 2: token ci@pve!run has no secret in token.cfg")
                .showing("token.cfg has a secret for gone@pve!x1, but the token is not in user.cfg, nor is its user")
                .advising("pveum user token add 'ci@pve' 'old' >/dev/null && pveum user token remove 'ci@pve' 'old'");
    }

    @Test
    void unreadableSecretsAreUnknown() {
        bench(new TokenSecrets(), compliant().unread("secrets").source())
                .isUnknown("the token IDs in token.cfg could not be read: secrets: cat: Input/output error");
    }
}
