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

        holdfast.expect(4, "fix", "--yes", "-l", node.name(), "--checks=sshd.max-auth-tries", "--templates=" + templates);

        assertThat(node.sh(BROKEN_LOGINS)).as("logins that the change has broken").isNotEqualTo(brokenBefore);
        assertThat(client.logsIn(node, "root")).isTrue();
        assertThat(client.logsIn(node, CleanUp.ADMINISTRATOR)).isTrue();
        assertThat(before.remainingDifferences(cluster)).isEmpty();
    }

    @Test
    void changeOfAKilledControllerIsRolledBack() {
        Node node = cluster.first();
        WeakSshd sshd = WeakSshd.stage(node, client, cluster.privateKey());
        ClusterState before = ClusterState.of(cluster);
        // The login that would verify the change waits, so that the kill certainly comes before the confirmation.
        cleanUp.restore(node, "", "/etc/ssh/sshrc");
        node.write("/etc/ssh/sshrc", "if ls /etc/ssh/sshd_config.d | grep -q holdfast-crypto; then sleep 10; fi\n");

        Holdfast.Running fix =
                holdfast.start("fix", "--yes", "-l", node.name(), "--checks=" + WeakSshd.CHECK, "--confirm-timeout=15");
        Await.within(Node.PATIENCE, "the change is active", () -> !fix.isAlive() || sshd.rejectsWeakClient());
        boolean wasRunning = fix.isAlive();
        assertThat(wasRunning).as(fix.kill().out()).isTrue();
        node.sh("rm /etc/ssh/sshrc");

        Await.within(Duration.ofMinutes(3), "the node has rolled the change back", sshd::acceptsWeakClient);
        assertThat(before.remainingDifferences(cluster)).isEmpty();
        assertThat(node.has("/var/lib/holdfast/lock")).isFalse();
    }
}
