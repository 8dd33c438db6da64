package holdfast.checks.access;

import static holdfast.checks.access.AccessFixture.ofCi;

import holdfast.audit.check.Severity;
import org.junit.jupiter.api.Test;

final class TokenOwnershipTest {

    @Test
    void tokenWithoutOwnerOrPurposeIsReported() {
        ofCi(new TokenOwnership(), "token:ci@pve!run:0:1:full token:\ntoken:ci@pve!two:0:1:owner=ops:\n")
                .failsAs(Severity.LOW, "API tokens without a recorded owner or purpose: ci@pve!run, ci@pve!two")
                .showing("token ci@pve!run has no owner and purpose; its comment is 'full token'")
                .showing("token ci@pve!two has no purpose")
                .advising("--comment 'full token owner=NAME purpose=\"PURPOSE\" created=YYYY-MM-DD'");
    }

    @Test
    void accessListAndCommentAreCombined() {
        ofCi(new TokenOwnership(), "token:ci@pve!run:0:1:owner=ops:\n")
                .under("access: { lists: [ { tokens: [ { id: 'ci@pve!run', purpose: builds } ] } ] }")
                .passes();
    }
}
