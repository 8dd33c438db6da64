package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import holdfast.cli.Invocation;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class OffboardingScenarioTest extends Scenario {

    private static final String ACCOUNT = "acceptance-leaver";
    private static final String USER = ACCOUNT + "@pve";

    private static final String ADD_ACCOUNT = """
            useradd --create-home --password '*' %1$s
            install -d -o %1$s -m 700 ~%1$s/.ssh
            cat >~%1$s/.ssh/authorized_keys""".formatted(ACCOUNT);

    @Test
    void offboardedUserCannotLogIn() {
        String password = UUID.randomUUID().toString();
        Path key = holdfast.files().directory().resolve("key");
        cluster.workspace().run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", ACCOUNT, "-f", key.toString());
        cleanUp.restoreAccess();
        cleanUp.removeAccount(cluster.nodes(), ACCOUNT);
        cluster.first().sh("pveum user add %s --password \"$(cat)\"".formatted(USER), password);
        cluster.first().sh("pveum acl modify /vms --users %s --roles PVEAuditor".formatted(USER));
        cluster.onEveryNode(node -> node.sh(ADD_ACCOUNT, holdfast.files().read("key.pub")));
        assertThat(apiLogins(password)).containsOnly(200);
        assertThat(sshLogins(key)).containsOnly(0);
        // An open session would remain as a manual step.
        cluster.onEveryNode(node -> node.await("the logins have ended", "! pgrep -u " + ACCOUNT));
        holdfast.expect(
                codeOfCompleteOffboarding(),
                "access",
                "offboard",
                USER,
                "--linux-user",
                ACCOUNT,
                "--ssh-key",
                key + ".pub",
                "--yes");

        assertThat(apiLogins(password)).containsOnly(401);
        assertThat(sshLogins(key)).doesNotContain(0);
        assertThat(cluster.fromEveryNode(node -> client.logsIn(node, "root"))).containsOnly(true);
    }

    @Test
    void memberThatMissedAnOffboardingFailsUntilItIsCompleted() {
        missAnOffboarding(cluster.nodes());
    }

    @Test
    @Tag("exhaustive")
    void accountThatOnlyTheMissedMemberHasIsFound() {
        missAnOffboarding(List.of(cluster.last()));
    }

    /** A member that is not selected is left out in the same way as one that is down. */
    private void missAnOffboarding(List<Node> withAccount) {
        cluster.assumeMembers(2);
        Path key = holdfast.files().directory().resolve("key");
        cluster.workspace().run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", ACCOUNT, "-f", key.toString());
        cleanUp.restoreAccess();
        cleanUp.removeAccount(cluster.nodes(), ACCOUNT);
        cluster.first().sh("pveum user add " + USER);
        withAccount.forEach(node -> node.sh(ADD_ACCOUNT, holdfast.files().read("key.pub")));
        String others = "!" + cluster.last().name();
        holdfast.expect(3, "access", "offboard", USER, "--linux-user", ACCOUNT, "--limit", others, "--yes");

        Invocation scan = holdfast.scan("config.drift");
        assertThat(scan.with("fail")).as(scan.problems()).hasSize(1);
        assertThat(scan.out()).contains("access offboard %s --linux-user %s".formatted(USER, ACCOUNT));

        holdfast.expect(codeOfCompleteOffboarding(), "access", "offboard", USER, "--linux-user", ACCOUNT, "--yes");
        assertThat(sshLogins(key)).doesNotContain(0);
        assertThat(holdfast.scan("config.drift").with("fail")).isEmpty();
    }

    /** The lab's stand-ins cannot issue the session with which holdfast verifies its work, so that is unknown there. */
    private int codeOfCompleteOffboarding() {
        return cluster.first().hasProgram("qm") ? 0 : 3;
    }

    private List<Integer> apiLogins(String password) {
        return cluster.fromEveryNode(node -> client.statusOfLogin(node, USER, password));
    }

    private List<Integer> sshLogins(Path key) {
        return cluster.fromEveryNode(
                node -> client.ssh(node, ACCOUNT, key, "true").exit());
    }
}
