package holdfast.acceptance.scenario;

import static holdfast.acceptance.CleanUp.ADMINISTRATOR;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.acceptance.Holdfast;
import holdfast.acceptance.Node;
import holdfast.acceptance.Pipeline;
import holdfast.acceptance.Scenario;
import holdfast.cli.Invocation;
import holdfast.testkit.Await;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Other runs, and the node itself, meet a change that its run has not confirmed. */
@Tag("exhaustive")
final class PendingChangeScenarioTest extends Scenario {

    private static final String TRIES = "--checks=sshd.max-auth-tries";
    private static final String DROP_IN = "/etc/ssh/sshd_config.d/00-holdfast-max-auth-tries.conf";
    private static final String LOCK = "/var/lib/holdfast/lock";
    private static final String HOLD = "/run/acceptance-hold";

    /** The login that would verify a change waits, so that the change stays pending. */
    private static final String DELAY_VERIFICATION =
            "while [ -e %s ] && [ -e %s ]; do sleep 1; done\n".formatted(DROP_IN, HOLD);

    private String policy = "";

    @BeforeEach
    void createAdministrator() {
        cleanUp.removeAdministrator(cluster.nodes());
        policy = WeakSshd.policy(cluster).replace("sshd: {", "sshd: { max_auth_tries: 4,");
        holdfast.usePolicy(policy);
        holdfast.expect(0, "fix", "--yes", "--checks=host.admin-account");
        cleanUp.run(cluster.nodes(), "rm -f " + HOLD);
        cluster.onEveryNode(
                node -> node.sh("touch %s; cat >~%s/.ssh/rc".formatted(HOLD, ADMINISTRATOR), DELAY_VERIFICATION));
    }

    private static void awaitActiveChange(Node node) {
        node.await(
                "the change is active",
                "sh -c '[ -e /var/lib/holdfast/$(sed -n s/^run=//p %s)/activated ]'".formatted(LOCK));
    }

    /** Leaves a pending change on the first member, and returns the plan that its run has printed. */
    private String killFix(int seconds) {
        Node node = cluster.first();
        Holdfast.Running fix = holdfast.start("fix", "--yes", TRIES, "-l", node.name(), "--confirm-timeout=" + seconds);
        awaitActiveChange(node);
        String plan = fix.kill().out();
        assertThat(node.has(LOCK)).as(plan).isTrue();
        return plan;
    }

    @Test
    void rollbackComesDespiteReloadsOfSystemd() {
        Node node = cluster.first();
        assertThat(killFix(45)).containsIgnoringWhitespaces("after at most 75 s");
        String directory = node.sh("echo /var/lib/holdfast/$(sed -n s/^run=//p %s)".formatted(LOCK));
        String left = node.sh(
                "read -r _ latest <%s/deadline; echo $((latest - $(cut -d . -f 1 /proc/uptime)))".formatted(directory));
        assertThat(Integer.parseInt(left)).isLessThanOrEqualTo(75);

        // The reloads are more frequent than the timer, and end only with the rollback.
        node.await("the node has rolled back", "systemctl daemon-reload; sleep 2; [ ! -e %s ]".formatted(LOCK));

        assertThat(node.has(DROP_IN)).isFalse();
    }

    @Test
    void retriedApplyWaitsForTheRollbackAndThenSucceeds() throws IOException {
        Node node = cluster.first();
        Pipeline pipeline = new Pipeline(cluster, client, holdfast.files());
        StringBuilder hosts = new StringBuilder();
        cluster.nodes()
                .forEach(one ->
                        hosts.append("%s ansible_host=%s ansible_user=root\n".formatted(one.name(), one.address())));
        pipeline.commit("hosts", hosts.toString());
        pipeline.commit("policy.yml", policy);
        pipeline.commit("holdfast.yml", "inventory: hosts\npolicy: policy.yml\ntime_factor: 2\n");
        pipeline.run(0, Map.of(), "plan", TRIES);
        pipeline.runUntil(() -> awaitActiveChange(node), "apply");
        String run = node.sh("sed -n s/^run=//p " + LOCK);

        assertThat(pipeline.run(1, Map.of(), "apply")).contains(run, " UTC").doesNotContain("Review it again");
        assertThat(cluster.fromEveryNode(one -> one != node && one.has(DROP_IN)))
                .containsOnly(false);

        node.await("the node has rolled back", "[ ! -e %s ]".formatted(LOCK));
        cluster.onEveryNode(one -> one.sh("rm " + HOLD));
        pipeline.run(0, Map.of(), "apply");
        cluster.onEveryNode(one -> assertThat(one.sh("sshd -T")).contains("maxauthtries 4\n"));
    }

    @Test
    void ofTwoSimultaneousRunsOnlyOneChangesTheCluster() {
        cluster.assumeMembers(2);
        List<Node> members = List.of(cluster.first(), cluster.last());
        List<Holdfast.Running> runs = members.stream()
                .map(node -> holdfast.start("fix", "--yes", TRIES, "-l", node.name(), "--confirm-timeout=600"))
                .toList();
        Await.within(Node.PATIENCE, "one run has ended", () -> !runs.stream().allMatch(Holdfast.Running::isAlive));
        int refused = runs.getFirst().isAlive() ? 1 : 0;

        assertThat(runs.get(refused).finish().code()).isEqualTo(1);
        assertThat(members.get(refused).has(DROP_IN)).isFalse();
        cluster.onEveryNode(node -> node.sh("rm " + HOLD));
        assertThat(runs.get(1 - refused).finish().code()).isZero();
    }

    @Test
    void pendingChangeDelaysNoOffboardingOnTheOtherMembers() {
        cluster.assumeMembers(2);
        String user = "acceptance-leaver@pve";
        String password = UUID.randomUUID().toString();
        cleanUp.restoreAccess();
        cluster.last().sh("pveum user add %s --password \"$(cat)\"".formatted(user), password);
        assertThat(client.statusOfLogin(cluster.last(), user, password)).isEqualTo(200);
        killFix(600);

        Invocation offboarding = holdfast.run("access", "offboard", user, "--yes");

        assertThat(client.statusOfLogin(cluster.last(), user, password))
                .as(offboarding.out())
                .isEqualTo(401);
        assertThat(cluster.first().has(LOCK)).isTrue();
    }

    @Test
    void memberThatIsDownBlocksNoOtherMember() {
        cluster.assumeMembers(3);
        cluster.assumeNoWatchdog();
        killFix(600);
        cleanUp.run(cluster.first(), "systemctl start corosync");
        cluster.first().sh("systemctl stop corosync");
        Node other = cluster.last();
        other.await("the member is offline", "grep -q '\"online\": 0' /etc/pve/.members");
        other.sh("rm " + HOLD);

        holdfast.expect(
                0,
                "fix",
                "--yes",
                TRIES,
                "-l",
                other.name(),
                "--ignore-quorum=" + cluster.marker().cluster());

        cluster.first().sh("systemctl start corosync");
        cluster.awaitMembers();
    }
}
