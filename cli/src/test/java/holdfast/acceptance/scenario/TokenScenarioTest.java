package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.acceptance.Scenario;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TokenScenarioTest extends Scenario {

    private static final String TOKEN = "acceptance@pve!job";
    private static final String ROTATED = TOKEN + "-r2";

    @Test
    void tokenWorksUntilItIsRotatedOrRevoked() {
        cleanUp.restoreAccess();

        create(TOKEN, "first");
        assertThat(statuses(TOKEN, "first")).containsOnly(200);

        holdfast.expect(0, "token", "rotate", TOKEN, "--yes", "--secret-file=second");
        assertThat(statuses(TOKEN, "first")).containsOnly(200);
        assertThat(statuses(ROTATED, "second")).containsOnly(200);

        holdfast.expect(0, "token", "rotate", TOKEN, "--yes", "--finish");
        assertThat(statuses(TOKEN, "first")).containsOnly(401);
        assertThat(statuses(ROTATED, "second")).containsOnly(200);

        holdfast.expect(0, "token", "revoke", ROTATED, "--yes", "--watch=0");
        assertThat(statuses(ROTATED, "second")).containsOnly(401);
    }

    @Test
    void undoDeletesATokenInUseOnlyWithRevoke() {
        cleanUp.restoreAccess();
        String unused = "acceptance@pve!unused" + System.currentTimeMillis();
        create(unused, "unused");
        holdfast.expect(0, "undo", "last", "--yes");

        create(TOKEN, "first");
        // The member that has created the token does not see this call.
        assertThat(client.statusWithToken(cluster.last(), TOKEN, secret("first")))
                .isEqualTo(200);
        assertThat(holdfast.expect(1, "undo", "last", "--yes").out())
                .containsIgnoringWhitespaces(TOKEN + " is in use")
                .contains("--revoke");
        assertThat(statuses(TOKEN, "first")).containsOnly(200);

        holdfast.expect(0, "undo", "last", "--yes", "--revoke");
        assertThat(statuses(TOKEN, "first")).containsOnly(401);
    }

    private void create(String token, String secretFile) {
        holdfast.expect(
                0,
                "token",
                "create",
                token,
                "--yes",
                "--with-user",
                "--role=PVEAuditor",
                "--path=/vms",
                "--owner=tests",
                "--purpose=acceptance",
                "--secret-file=" + secretFile);
    }

    private String secret(String file) {
        return holdfast.files().read("project/" + file).strip();
    }

    private List<Integer> statuses(String token, String secretFile) {
        String secret = secret(secretFile);
        return cluster.fromEveryNode(node -> client.statusWithToken(node, token, secret));
    }
}
