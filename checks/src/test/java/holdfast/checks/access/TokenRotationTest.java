package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.ofCi;
import static holdfast.checks.access.AccessFixture.with;
import static holdfast.testkit.CheckBench.bench;

import holdfast.audit.check.Severity;
import org.junit.jupiter.api.Test;

final class TokenRotationTest {

    @Test
    void oldSecretIsReported() {
        ofCi(new TokenRotation(), "token:ci@pve!run:0:1:created=2025-01-01:\n")
                .failsAs(Severity.MEDIUM, "API tokens with secrets older than 365 days: ci@pve!run")
                .showing("token ci@pve!run: the secret dates from 2025-01-01 (690 days old)");
    }

    @Test
    void mostRecentDateCounts() {
        ofCi(new TokenRotation(), "token:ci@pve!run:0:1:created=2025-01-01 rotated=2026-11-01:\n")
                .passes();
        ofCi(new TokenRotation(), "token:ci@pve!run:0:1:created=2025-01-01:\n")
                .under("access: { lists: [ { tokens: [ { id: 'ci@pve!run', rotated: 2026-11-01 } ] } ] }")
                .passes();
    }

    @Test
    void rotateDaysOverridesTheLimitAlsoForSuccessors() {
        ofCi(new TokenRotation(), "token:ci@pve!run-r2:0:1:rotated=2026-11-01:\n")
                .under("access: { lists: [ { tokens: [ { id: 'ci@pve!run', rotate_days: 7 } ] } ] }")
                .failsAs(Severity.MEDIUM, "(or the token's rotate_days): ci@pve!run-r2");
        ofCi(new TokenRotation(), "token:ci@pve!run:0:1:created=2025-01-01:\n")
                .under("access: { lists: [ { tokens: [ { id: 'ci@pve!run', rotate_days: 1000 } ] } ] }")
                .passes();
    }

    @Test
    void tokenWithoutValidDateFails() {
        ofCi(new TokenRotation(), "token:ci@pve!run:0:1:for the build:\n")
                .failsAs(Severity.LOW, "API tokens with secrets of unknown age: ci@pve!run")
                .advising("--comment 'for the build owner=NAME purpose=\"PURPOSE\" created=YYYY-MM-DD'");
        ofCi(new TokenRotation(), "token:ci@pve!run:0:1:rotated=2030-01-01:\n")
                .failsAs(Severity.LOW, "secrets of unknown age")
                .showing("the date 2030-01-01 is in the future");
    }

    @Test
    void oldSecretTakesPrecedenceOverUnknownAge() {
        ofCi(new TokenRotation(), "token:ci@pve!old:0:1:created=2025-01-01:\ntoken:ci@pve!who:0:1::\n")
                .failsAs(Severity.MEDIUM, "older than 365 days: ci@pve!old")
                .fails("unknown age: ci@pve!who")
                .showing("token ci@pve!who: no date");
    }

    @Test
    void clusterSpecificListRequiresClusterIdentity() {
        bench(
                        new TokenRotation(),
                        with("user:ci@pve:1:0::::::\ntoken:ci@pve!run:0:1:created=2026-11-01:\n")
                                .source()
                                .fails("proxmox.certificates", 45, "/etc/pve is not mounted"))
                .under("access: { lists: [ { cluster: 'ca-key:1234' } ] }")
                .isUnknown("pve-root-ca.pem could not be read");
        bench(
                        new TokenRotation(),
                        with("user:ci@pve:1:0::::::\ntoken:ci@pve!run:0:1::\n")
                                .source()
                                .fails("proxmox.certificates", 45, "/etc/pve is not mounted"))
                .under(
                        "access: { lists: [ { cluster: pve1, tokens: [ { id: 'ci@pve!run', created: 2026-11-01 } ] } ] }")
                .passesThoughUnread("1 token has a secret at most 365 days old");
    }

    @Test
    void bothChecksAdviseTheSameCommentWithoutTheInvalidDate() {
        String token = "token:ci@pve!run:0:1:purpose=ci rotated=2030-01-01:\n";
        String comment = "--comment 'purpose=ci owner=NAME created=YYYY-MM-DD'";
        ofCi(new TokenRotation(), token).advising(comment);
        ofCi(new TokenOwnership(), token).advising(comment);
    }

    @Test
    void regeneratingRecordsTheNewDate() {
        ofCi(new TokenRotation(), "token:ci@pve!run:0:1:rotated=2025-01-01 owner=ops purpose=ci:\n")
                .advising("--regenerate 1 --comment 'owner=ops purpose=ci rotated='\"$(date -uI)\"");
        ofCi(new TokenRotation(), "token:ci@pve!run:0:1:rotated=2025-01-01:\n").notAdvising("--comment");
    }
}
