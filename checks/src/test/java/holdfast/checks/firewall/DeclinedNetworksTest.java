package holdfast.checks.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.remedy.EditException;
import org.junit.jupiter.api.Test;

/** The firewall fix under a policy without admin networks. */
final class DeclinedNetworksTest {

    private static final String DECLINED = "firewall: { require_admin_networks: true }";

    private final PlannedNode node = new PlannedNode();

    @Test
    void fixIsRefusedBeforeItLimitsSshToThisMachine() {
        node.policy = DECLINED;
        assertThat(node.refusal()).contains("203.0.113.9", "policy add firewall.admin_networks NETWORK");
    }

    @Test
    void adviceForUfwDoesNotUseTheDeclinedAddress() {
        node.policy = DECLINED;
        node.others = """
                *filter
                :INPUT ACCEPT
                :ufw-user-input -
                -A INPUT -j ufw-user-input
                -A ufw-user-input -p tcp -m tcp --dport 22 -j ACCEPT
                """;
        assertThat(node.refusal())
                .contains("policy add firewall.admin_networks NETWORK")
                .doesNotContain("ufw allow");
    }

    @Test
    void controllerInTheNodesSubnetNeedsNoDecision() throws EditException {
        node.policy = DECLINED;
        node.controller = "10.1.0.50";
        assertThat(node.edited("cluster.fw")).contains("enable: 1").doesNotContain("10.1.0.50");
    }

    @Test
    void listedNetworkIsTheDecision() {
        node.policy = "firewall: { require_admin_networks: true, admin_networks: [203.0.113.0/24] }";
        assertThat(node.ends()).noneMatch(line -> line.contains("locked out"));
    }

    @Test
    void olderPolicyKeepsThisMachineAndWarns() throws EditException {
        node.policy = "profile: baseline";
        assertThat(node.edited("cluster.fw")).contains("203.0.113.9");
        assertThat(node.ends()).anyMatch(line -> line.contains("203.0.113.9") && line.contains("locked out"));
    }
}
