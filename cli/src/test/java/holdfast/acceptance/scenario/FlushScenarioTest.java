package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("exhaustive")
final class FlushScenarioTest extends Scenario {

    private static final String USER = "acceptance@pve";
    private static final String USERS = "cat /etc/pve/user.cfg";

    /** holdfast's PATH has this directory before that of the real program. */
    private static final String WRAPPER = "/usr/sbin/sync";

    private static final String FAILING = """
            #!/bin/sh
            case $* in *pve-cluster*) echo 'Input/output error' >&2; exit 1 ;; esac
            exec /bin/sync "$@"
            """;

    @Test
    void onlyAnEndOfAccessIsConfirmedWithoutAFlush() {
        cluster.assumeMembers(2);
        Node failing = cluster.last();
        cleanUp.restoreAccess();
        cleanUp.restore(List.of(failing), "", WRAPPER);
        cluster.first().sh("pveum user add %1$s && pveum user token add %1$s job >/dev/null".formatted(USER));
        failing.sh("cat >%1$s && chmod 755 %1$s".formatted(WRAPPER), FAILING);

        holdfast.expect(4, "fix", "--yes", "--checks=access.token-expiry");
        assertThat(failing.sh(USERS)).contains("token:%s!job:0:".formatted(USER));

        assertThat(holdfast.expect(3, "access", "offboard", USER, "--yes", "--reviewed")
                        .out())
                .containsIgnoringWhitespaces(failing.name() + ": Input/output error");
        assertThat(failing.sh(USERS)).contains("user:%s:0:".formatted(USER)).doesNotContain(USER + "!job");
        assertThat(cluster.first().has("/var/lib/holdfast/lock")).isFalse();
    }
}
