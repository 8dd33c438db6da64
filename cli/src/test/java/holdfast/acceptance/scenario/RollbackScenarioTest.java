package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.acceptance.CleanUp;
import holdfast.acceptance.ClusterState;
import holdfast.acceptance.Holdfast;
import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import holdfast.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class RollbackScenarioTest extends Scenario {

    /** {@code sshd -t} accepts this template, and a key still authenticates. Only a real login shows the harm. */
    private static final String HARMFUL_TEMPLATE = """
            # Written by holdfast for the check sshd.max-auth-tries.
            MaxAuthTries ${maxAuthTries}
            ForceCommand logger -t acceptance-login-broken lost; false
            """;

    private static final String DROP_IN = "/etc/ssh/sshd_config.d/00-holdfast-crypto.conf";

    /** The login that would verify the change waits for its rollback, so the kill comes before any confirmation. */
    private static final String DELAY_VERIFICATION = "while [ -e " + DROP_IN + " ]; do sleep 1; done\n";

    private static final String BROKEN_LOGINS = "journalctl -q -o cat -t acceptance-login-broken | wc -l";

    @BeforeEach
    void createAdministrator() {
        cleanUp.removeAdministrator(List.of(cluster.first()));
        holdfast.usePolicy(WeakSshd.policy(cluster));
        holdfast.expect(0, "fix", "--yes", "-l", cluster.first().name(), "--checks=host.admin-account");
    }

    @Test
    void changeThatBreaksTheLoginIsRolledBack() {
        Node node = cluster.first();
        holdfast.usePolicy(WeakSshd.policy(cluster).replace("sshd: {", "sshd: { max_auth_tries: 3,"));
        holdfast.files().write("templates/sshd/max-auth-tries.conf.ftl", HARMFUL_TEMPLATE);
        Path templates = holdfast.files().directory().resolve("templates");
        String brokenBefore = node.sh(BROKEN_LOGINS);
        ClusterState before = ClusterState.of(cluster);

        holdfast.expect(
                4, "fix", "--yes", "-l", node.name(), "--checks=sshd.max-auth-tries", "--templates=" + templates);

        assertThat(node.sh(BROKEN_LOGINS))
                .as("logins that the change has broken")
                .isNotEqualTo(brokenBefore);
        assertThat(client.logsIn(node, "root")).isTrue();
        assertThat(client.logsIn(node, CleanUp.ADMINISTRATOR)).isTrue();
        assertThat(before.remainingDifferences(cluster)).isEmpty();
    }

    @Test
    void changeOfAKilledControllerIsRolledBack() {
        Node node = cluster.first();
        WeakSshd sshd = WeakSshd.stage(node, client, cluster.privateKey());
        ClusterState before = ClusterState.of(cluster);
        node.sh("cat >~%s/.ssh/rc".formatted(CleanUp.ADMINISTRATOR), DELAY_VERIFICATION);

        Holdfast.Running fix =
                holdfast.start("fix", "--yes", "-l", node.name(), "--checks=" + WeakSshd.CHECK, "--confirm-timeout=20");
        Await.within(Node.PATIENCE, "the change is active", () -> !fix.isAlive() || sshd.rejectsWeakClient());
        boolean wasRunning = fix.isAlive();
        assertThat(wasRunning).as(fix.kill().out()).isTrue();

        // Many rejected logins would make sshd block this machine, so the node's file is watched first.
        Await.within(Duration.ofMinutes(2), "the node has rolled the change back", () -> !node.has(DROP_IN));
        Await.within(Duration.ofMinutes(1), "sshd has its former configuration", sshd::acceptsWeakClient);
        assertThat(before.remainingDifferences(cluster)).isEmpty();
        assertThat(node.has("/var/lib/holdfast/lock")).isFalse();
    }
}
