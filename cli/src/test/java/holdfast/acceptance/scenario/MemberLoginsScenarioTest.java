package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import holdfast.acceptance.CleanUp;
import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import holdfast.cli.Invocation;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes that leave the controller's login working, and end a login between members. Only the health check can notice them. */
@Tag("exhaustive")
final class MemberLoginsScenarioTest extends Scenario {

    private static final String DROP_IN = "/etc/ssh/sshd_config.d/00-holdfast-max-auth-tries.conf";

    private Node middle;

    @BeforeEach
    void createAdministrator() {
        cluster.assumeMembers(3);
        middle = cluster.nodes().get(1);
        cleanUp.removeAdministrator(cluster.nodes());
        cleanUp.restore(cluster.nodes(), "systemctl reload ssh", DROP_IN);
        holdfast.usePolicy(WeakSshd.policy(cluster));
        holdfast.expect(0, "fix", "--yes", "--checks=host.admin-account");
    }

    @Test
    void changeThatDeniesRootFromOnePeerIsRolledBack() {
        assertRolledBackOnFirstAndLast("DenyUsers root@" + middle.clusterAddress(), "root login from " + middle.name());
    }

    @Test
    void changeThatDeniesRootThroughTheMigrationNetworkIsRolledBack() {
        assumeFalse(middle.address().equals(middle.clusterAddress()), "the inventory uses the cluster's network");
        String network = middle.sh("ip -o addr show to %s | awk '{ print $4 }'".formatted(middle.address()))
                .strip();
        cleanUp.restore(middle, "", "/etc/pve/datacenter.cfg");
        middle.sh("pvesh set /cluster/options --migration type=secure,network=" + network);
        List<String> denied =
                cluster.nodes().stream().map(node -> "root@" + node.address()).toList();

        assertRolledBackOnFirstAndLast("DenyUsers " + String.join(" ", denied), " through ");
    }

    @Test
    void changeThatLeavesNoCipherForThePeersIsRolledBack() {
        cleanUp.restore(middle, "", "/root/.ssh/config");
        middle.write("/root/.ssh/config", "Ciphers aes128-ctr\n");

        assertRolledBackOnFirstAndLast("Ciphers aes256-ctr,aes256-gcm@openssh.com", "no matching cipher");
    }

    private void assertRolledBackOnFirstAndLast(String harm, String cause) {
        // The policy gives the value 2 only to the member that is to be harmed.
        holdfast.files().write("templates/sshd/max-auth-tries.conf.ftl", """
                # Written by holdfast for the check sshd.max-auth-tries.
                MaxAuthTries ${maxAuthTries}
                <#if maxAuthTries == 2>
                %s
                </#if>
                """.formatted(harm));
        Path templates = holdfast.files().directory().resolve("templates");
        for (Node harmed : List.of(cluster.first(), cluster.last())) {
            holdfast.usePolicy(WeakSshd.policy(cluster).replace("sshd: {", "sshd: { max_auth_tries: 3,")
                    + "overrides: { %s: { sshd: { max_auth_tries: 2 } } }\n".formatted(harmed.name()));

            Invocation fix =
                    holdfast.expect(4, "fix", "--yes", "--checks=sshd.max-auth-tries", "--templates=" + templates);

            assertThat(fix.out().replaceAll("\\s+", " ")).contains("no longer works", cause);
            assertThat(harmed.has(DROP_IN)).isFalse();
            assertThat(middle.has(DROP_IN))
                    .as("the change of the member in the middle")
                    .isEqualTo(harmed == cluster.last());
            for (String address : List.of(harmed.clusterAddress(), harmed.address())) {
                middle.sh(
                        "ssh -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null root@%s true"
                                .formatted(address));
            }
            assertThat(client.logsIn(harmed, CleanUp.ADMINISTRATOR)).isTrue();
        }
    }
}
