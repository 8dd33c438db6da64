package holdfast.acceptance.scenario;

import static holdfast.acceptance.CleanUp.ADMINISTRATOR;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import holdfast.base.text.Shell;
import holdfast.cli.Invocation;
import holdfast.lab.container.ExecOutcome;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The defaults neither close nor widen the owner's access. */
@Tag("exhaustive")
final class DefaultAccessScenarioTest extends Scenario {

    private static final String CLUSTER_FILE = "/etc/pve/firewall/cluster.fw";
    private static final String ROOT_KEYS = "/etc/pve/priv/authorized_keys";
    private static final int REFUSED = 1;

    @Test
    void firewallIsLimitedOnlyToAnAddressThatTheOwnerLists() {
        cluster.assumeNoWatchdog();
        cleanUp.restoreFirewall();
        Node node = cluster.first();
        // With this alias, the controller is outside the local network wherever it is.
        String disabled = "[ALIASES]\n\nlocal_network %s\n".formatted(node.clusterAddress());
        node.sh("mkdir -p /etc/pve/firewall");
        node.write(CLUSTER_FILE, disabled);

        Invocation undecided = holdfast.expect(REFUSED, "fix", "--yes", "--checks=firewall.enabled");

        assertThat(undecided.out()).contains("admin_networks");
        assertThat(node.sh("cat " + CLUSTER_FILE)).isEqualToIgnoringWhitespace(disabled);
        assertThat(client.connectsFromOutside(node, node.port())).isTrue();

        holdfast.usePolicy("firewall: { admin_networks: ['%s'] }".formatted(node.controllerAddress()));
        holdfast.expect(0, "fix", "--yes", "--checks=firewall.enabled");

        assertThat(client.logsIn(node, "root")).isTrue();
        assertThat(client.connectsFromOutside(node, node.port())).isFalse();
    }

    @Test
    void administratorKeepsTheRestrictionsOfRootsKey() {
        cleanUp.removeAdministrator(cluster.nodes());
        Node first = cluster.first();
        cleanUp.restore(first, "", ROOT_KEYS);
        String sources = String.join(
                ",",
                cluster.nodes().stream().map(Node::controllerAddress).distinct().toList());
        String options = "from=\"%s,2001:db8::/64\",no-pty".formatted(sources);
        String key = cluster.publicKey().split(" ", -1)[1];
        String others = first.sh("grep -vF %s %s || :".formatted(Shell.quote(key), ROOT_KEYS));
        first.write(
                ROOT_KEYS,
                "%s\n%s %s\n"
                        .formatted(others.strip(), options, cluster.publicKey().strip()));

        Invocation init = holdfast.init("--approve-access", "--admin-user", ADMINISTRATOR, "--backup-to=none");

        assertThat(init.out()).contains(options);
        assertThat(holdfast.files().read("project/policy.yml")).doesNotContainPattern("admin_networks: .*/(32|128)");

        holdfast.expect(0, "fix", "--yes", "--checks=host.admin-account,sshd.root-login");

        holdfast.expect(0, "scan", "--checks=host.admin-account,sshd.break-glass");
        cluster.onEveryNode(node -> {
            assertThat(client.logsIn(node, "root")).as("root's login").isFalse();
            assertThat(node.sh("cat ~%s/.ssh/authorized_keys".formatted(ADMINISTRATOR))
                            .lines())
                    .singleElement()
                    .asString()
                    .startsWith(options + " ");
            assertThat(client.ssh(node, ADMINISTRATOR, cluster.privateKey(), "sudo -n id -u")
                            .out())
                    .isEqualTo("0\n");
            ExecOutcome terminal = client.ssh(node, ADMINISTRATOR, cluster.privateKey(), "tty", "-tt");
            assertThat(terminal.exit()).as("a login with a terminal").isNotZero();
        });
        holdfast.expect(0, "undo", "last", "--yes");
    }
}
