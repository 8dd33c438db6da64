package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A fix without further options destroys nothing that works. */
@Tag("exhaustive")
final class PlainFixScenarioTest extends Scenario {

    private static final String DROP_IN = "/etc/ssh/sshd_config.d/00-holdfast-max-auth-tries.conf";
    private static final String TRIES = "--checks=sshd.max-auth-tries";
    private static final String SETTINGS = "sshd -T -C user=olddev,addr=192.0.2.1";

    private void limitTries(int limit) {
        holdfast.usePolicy(WeakSshd.policy(cluster).replace("sshd: {", "sshd: { max_auth_tries: %d,".formatted(limit)));
    }

    @Test
    void addedLinesStayUnlessTheyFailTheCheck() {
        Node node = cluster.first();
        cleanUp.removeAdministrator(List.of(node));
        cleanUp.restore(node, "systemctl reload ssh", DROP_IN);
        limitTries(5);
        holdfast.expect(0, "fix", "--yes", "-l", node.name(), TRIES + ",host.admin-account");
        node.sh("echo 'DenyUsers olddev' >>%s && systemctl reload ssh".formatted(DROP_IN));

        limitTries(4);
        holdfast.expect(0, "fix", "--yes", "-l", node.name(), TRIES);
        assertThat(node.sh(SETTINGS)).containsIgnoringCase("denyusers olddev").containsIgnoringCase("maxauthtries 4");

        node.sh("printf 'Match Address 192.0.2.0/24\\nMaxAuthTries 9\\n' >>%s && systemctl reload ssh"
                .formatted(DROP_IN));
        assertThat(holdfast.expect(1, "fix", "--yes", "-l", node.name(), TRIES).out())
                .contains("--overwrite " + DROP_IN);
        assertThat(node.sh(SETTINGS)).containsIgnoringCase("denyusers olddev");

        holdfast.expect(0, "fix", "--yes", "-l", node.name(), TRIES, "--diff", "--overwrite", DROP_IN);
        assertThat(node.sh(SETTINGS)).doesNotContain("olddev").containsIgnoringCase("maxauthtries 4");
    }

    @Test
    void noOutputShowsTheValueOfAnAddedLine() {
        Node node = cluster.first();
        cleanUp.removeAdministrator(List.of(node));
        cleanUp.restore(node, "systemctl reload ssh", DROP_IN);
        limitTries(5);
        holdfast.expect(0, "fix", "--yes", "-l", node.name(), TRIES + ",host.admin-account");
        node.sh("printf '# hunter2\\nSetEnv API_KEY=hunter2\\n' >>%s && systemctl reload ssh".formatted(DROP_IN));

        String refused = holdfast.expect(1, "undo", "last", "--check").out();
        limitTries(4);
        String kept = holdfast.expect(0, "fix", "--yes", "-l", node.name(), TRIES, "--diff")
                .out();
        limitTries(3);
        String discarded = holdfast.expect(
                        0, "fix", "--yes", "-l", node.name(), TRIES, "--diff", "--overwrite", DROP_IN)
                .out();
        String restored = holdfast.expect(0, "undo", "last", "--yes", "--diff").out();

        assertThat(List.of(refused, kept, discarded, restored))
                .allSatisfy(output -> assertThat(output).contains("SetEnv ***").doesNotContain("hunter2"));
        assertThat(node.sh(SETTINGS)).contains("API_KEY=hunter2");
    }

    @Test
    void justExpiredTokenAndPermissionToCreateAPoolStay() {
        Node node = cluster.first();
        cleanUp.restoreAccess();
        String secret = node.sh("""
                pveum user add acceptance@pve
                pveum acl modify /pool/acceptance --users acceptance@pve --roles PVEPoolAdmin
                pveum user token add acceptance@pve job --expire $(($(date +%s) - 60)) --output-format json |
                    sed -n 's/.*"value": *"\\([^"]*\\)".*/\\1/p'
                """).strip();

        holdfast.expect(1, "fix", "--yes", "--checks=access.expired-tokens,access.orphaned-acls");

        node.sh("pveum user token modify acceptance@pve job --expire $(date -d '+30 days' +%s)");
        assertThat(client.statusWithToken(node, "acceptance@pve!job", secret)).isEqualTo(200);
        assertThat(node.sh("cat /etc/pve/user.cfg")).contains("/pool/acceptance:acceptance@pve:PVEPoolAdmin");

        node.sh("pveum user token modify acceptance@pve job --expire $(($(date +%s) - 60))");
        assertThat(holdfast.expect(0, "fix", "--yes", "--checks=access.expired-tokens", "--revoke")
                        .out())
                .containsPattern("ends +[^\\n]*expired tokens")
                .contains("irreversible");
        assertThat(node.sh("cat /etc/pve/user.cfg")).doesNotContain("acceptance@pve!job");
    }
}
