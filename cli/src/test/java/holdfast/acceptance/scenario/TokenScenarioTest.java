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

        holdfast.expect(
                0,
                "token",
                "create",
                TOKEN,
                "--yes",
                "--with-user",
                "--role=PVEAuditor",
                "--path=/vms",
                "--owner=tests",
                "--purpose=acceptance",
                "--secret-file=first");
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

    private List<Integer> statuses(String token, String secretFile) {
        String secret = holdfast.files().read("project/" + secretFile).strip();
        return cluster.fromEveryNode(node -> client.statusWithToken(node, token, secret));
    }
}
