package holdfast.acceptance.repair.table;

import holdfast.acceptance.repair.RepairRow;
import holdfast.acceptance.repair.RepairTable;
import org.junit.jupiter.api.BeforeEach;

/** The faults of the checks {@code firewall.*}. */
final class FirewallRepairs extends RepairTable {

    private static final int WEB_PORT = 8006;

    @BeforeEach
    void saveFirewall() {
        cluster.assumeNoWatchdog();
        cleanUp.restoreFirewall();
        holdfast.useProject("firewall: { admin_networks: ['%s'] }".formatted(node.controllerAddress()));
        operator.scansAllNodes();
    }

    private boolean admitsOnlyAdministrators() {
        return client.reachesApi(node) && !client.connectsFromOutside(node, WEB_PORT);
    }

    @RepairRow(check = "firewall.enabled", fault = "datacenter-disabled")
    void firewallWasNeverEnabled() {
        operator.repairs(this::admitsOnlyAdministrators);
    }
}
