package holdfast.checks.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.testkit.CheckBench;
import org.junit.jupiter.api.Test;

final class AdminNetworksTest {

    private final ExposureTest node = new ExposureTest();

    private CheckBench under(String networks) {
        return node.node(new AdminNetworks()).under("firewall: { admin_networks: [%s] }".formatted(networks));
    }

    @Test
    void localNetworkPassesAndAnEmptyListIsSkipped() {
        under("172.29.77.0/25").passes().detectsMutations();
        under("").skips("lists no firewall.admin_networks");
    }

    @Test
    void networkWithoutARuleIsAddedToTheManagementSet() {
        under("172.29.77.0/24, 203.0.113.0/24")
                .fails("blocks SSH from 203.0.113.0/24,")
                .fixedBy(steps -> assertThat(steps.advice().toString()).contains("management", "203.0.113.0/24"));
    }

    @Test
    void ruleMustCoverTheEntireNetwork() {
        node.hostRule("-s 203.0.113.0/25 -p tcp -m tcp --dport 22 -j RETURN");

        under("203.0.113.0/25").passes();
        under("203.0.113.0/24").fails("blocks SSH");
    }
}
