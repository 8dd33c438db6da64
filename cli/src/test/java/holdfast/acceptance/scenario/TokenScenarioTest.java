package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.acceptance.Scenario;
import java.util.List;
import org.junit.jupiter.api.Tag;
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
    @Tag("exhaustive")
    void undoDeletesATokenInUseOnlyWithRevoke() {
        cleanUp.restoreAccess();
        String unused = "acceptance@pve!unused" + System.currentTimeMillis();
        create(unused, "unused");
        assertThat(holdfast.expect(0, "undo", "last", "--yes").err()).doesNotContain("has no report");

        // holdfast's test of the earlier token with this name is no use. A health check on a node is one.
        create(unused, "local");
        holdfast.expect(0, "undo", "last", "--check");
        cluster.last()
                .sh(
                        "openssl s_client -quiet -connect 127.0.0.1:8006 2>/dev/null | grep -a '^HTTP/1.. 200'",
                        "GET /api2/json/version HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nAuthorization: PVEAPIToken=%s=%s\r\n\r\n"
                                .formatted(unused, secret("local")));
        holdfast.expect(1, "undo", "last", "--yes");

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
