package holdfast.acceptance.repair.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import holdfast.acceptance.Node;
import holdfast.acceptance.repair.RepairRow;
import holdfast.acceptance.repair.RepairTable;
import holdfast.acceptance.repair.WithoutRow;
import org.junit.jupiter.api.BeforeEach;

/** The faults of the checks {@code firewall.*}. */
@WithoutRow(
        check = "firewall.enabled",
        fault = "rules-not-loaded",
        reason = "pve-firewall restores removed rules within ten seconds, so the state does not last until the fix")
@WithoutRow(
        check = "firewall.enabled",
        fault = "configuration-rejected",
        reason = "no rule is known that the parser of a present release accepts and the kernel rejects")
final class FirewallRepairs extends RepairTable {

    private static final String CLUSTER_FILE = "/etc/pve/firewall/cluster.fw";
    private static final String HOST_FILE = "/etc/pve/local/host.fw";
    private static final int WEB_PORT = 8006;
    private static final int SPICE_PORT = 3128;

    /** The network of {@link holdfast.acceptance.Client#connectsFromOutside}. */
    private static final String OUTSIDE = "198.51.100.0/30";

    @BeforeEach
    void saveFirewall() {
        cluster.assumeNoWatchdog();
        cleanUp.restoreFirewall();
        usePolicy("", "");
        operator.scansAllNodes();
    }

    @RepairRow(check = "firewall.enabled", fault = "datacenter-disabled")
    void firewallWasNeverEnabled() {
        operator.repairs(this::admitsOnlyAdministrators);
    }

    @RepairRow(check = "firewall.enabled", fault = "node-disabled")
    void hostFileDisablesTheFirewall() {
        node.write(HOST_FILE, "[OPTIONS]\nenable: 0\n");
        writeClusterFile("enable: 1", "");
        operator.repairs(this::admitsOnlyAdministrators);
    }

    @RepairRow(check = "firewall.enabled", fault = "datacenter-disabled")
    void memberKeepsItsFormerLocalNetwork() {
        cluster.assumeMembers(2);
        String reload = "systemctl reload-or-restart pve-firewall";
        String device = node.sh("ip -o address show to %s | cut -d ' ' -f 2".formatted(node.clusterAddress()));
        String half = node.clusterAddress().replaceFirst("\\d+$", "0/25");
        assumeTrue(
                node.succeeds("ip -o address show to %s | grep /24".formatted(half)),
                "needs an address in the lower half of a /24");
        String route = "%s dev %s".formatted(half, device);
        cleanUp.run(node, "ip route delete %s || :; %s".formatted(route, reload));
        // The daemon takes its network from the routes when it first builds the rules.
        node.sh("ip route add %s; %s".formatted(route, reload));
        enable("", node.clusterAddress().replaceFirst("\\d+$", "0/24"), "");
        node.sh("ip route delete " + route);
        node.sh("rm " + CLUSTER_FILE);
        cluster.onEveryNode(member -> member.await("the rules are removed", "! iptables-save | grep PVEFW"));

        String failed = holdfast.runOffline("fix", "--yes", "--checks", "firewall.enabled")
                .out();

        assertThat(failed.replaceAll("\\s+", " ")).contains(node.name(), "run there: " + reload);
        node.sh(reload);
        operator.repairs(this::admitsOnlyAdministrators);
    }

    @RepairRow(check = "firewall.enabled", fault = "service-inactive")
    void firewallServiceWasStopped() {
        enable("", "", "");
        cleanUp.run(node, "systemctl start pve-firewall");
        node.sh("pve-firewall stop; systemctl stop pve-firewall");
        operator.repairs(this::admitsOnlyAdministrators);
    }

    @RepairRow(check = "firewall.enabled", fault = "trial-running")
    void trialWasNotMadePermanent() {
        // A later start makes the trial outlast the scan.
        writeClusterFile("enable: " + node.sh("date -d '+1 hour' +%s"), "");
        operator.repairs(
                () -> node.succeeds("pvesh get /cluster/firewall/options --output-format yaml | grep -x 'enable: 1'")
                        && admitsOnlyAdministrators());
    }

    @RepairRow(check = "firewall.enabled", fault = "input-policy")
    void inputPolicyAcceptsEverything() {
        enable("policy_in: ACCEPT", "", "");
        operator.repairs(this::admitsOnlyAdministrators);
    }

    @RepairRow(check = "firewall.enabled", fault = "accept-all-rule")
    void ruleAcceptsEverything() {
        enable("", "", "IN ACCEPT");
        operator.edits(
                        "add a -source or -dport to the rule, or remove it",
                        "sed -i '/^IN ACCEPT$/d; /^IN ACCEPT -log nolog$/d' " + CLUSTER_FILE)
                .repairs(this::admitsOnlyAdministrators);
    }

    @RepairRow(check = "firewall.enabled", fault = "bypass-rule")
    void iptablesRuleBypassesTheFirewall() {
        enable("", "", "");
        cleanUp.run(node, "iptables -D INPUT -j ACCEPT || :");
        node.sh("iptables -I INPUT -j ACCEPT");
        operator.edits("remove these rules", "iptables -D INPUT -j ACCEPT").repairs(this::admitsOnlyAdministrators);
    }

    @RepairRow(check = "firewall.enabled", fault = "ignored-rule")
    void dropRuleLacksItsProtocol() {
        enable("", OUTSIDE, "IN DROP -source %s -dport %d".formatted(OUTSIDE, WEB_PORT));
        operator.edits("correct or remove these lines", "sed -i 's/^IN DROP/& -p tcp/' " + CLUSTER_FILE)
                .repairs(this::admitsOnlyAdministrators);
    }

    @RepairRow(check = "firewall.exposure")
    void ruleOpensTheWebInterfaceToAnyAddress() {
        enable("", "", "IN ACCEPT -p tcp -dport " + WEB_PORT);
        operator.repairs(this::admitsOnlyAdministrators);
    }

    @RepairRow(check = "firewall.admin-networks", fault = "blocked-network")
    void newAdminNetworkIsBlocked() {
        enable("", "", "");
        usePolicy(OUTSIDE, "");
        operator.repairs(() -> client.connectsFromOutside(node, WEB_PORT));
    }

    @RepairRow(check = "firewall.admin-networks", fault = "blocked-network")
    void lastRuleOfOneMemberBlocksANewAdminNetwork() {
        String accepted = "IN ACCEPT -source %s\nIN ACCEPT -source %s/24\n"
                .formatted(node.controllerAddress(), node.clusterAddress());
        node.write(HOST_FILE, "[RULES]\n" + accepted + "IN DROP\n");
        enable("", "", "");
        usePolicy(OUTSIDE, "");
        operator.repairs(
                () -> cluster.nodes().stream().allMatch(member -> client.connectsFromOutside(member, WEB_PORT)));
    }

    @RepairRow(check = "firewall.admin-networks", fault = "blocked-service")
    void approvedClientOfAServiceIsBlocked() {
        enable("", "", "");
        usePolicy("", "private_services: [{ protocol: tcp, ports: [%d], from: [%s] }]".formatted(SPICE_PORT, OUTSIDE));
        operator.repairs(() -> client.connectsFromOutside(node, SPICE_PORT));
    }

    @RepairRow(check = "firewall.admin-networks", fault = "refused-client")
    void accessListOfPveproxyRefusesTheAdminNetwork() {
        String file = "/etc/default/pveproxy";
        enable("", "", "");
        cleanUp.restore(node, "systemctl restart pveproxy spiceproxy", file);
        node.write(
                file,
                "ALLOW_FROM=\"127.0.0.1,%s/24\"\nDENY_FROM=\"all\"\nPOLICY=\"allow\"\n"
                        .formatted(node.clusterAddress().replaceFirst("\\d+$", "0")));
        node.sh("systemctl restart pveproxy");
        assumeTrue(!node.address().equals(node.clusterAddress()), "the nodes have only one network");
        operator.edits(
                        "ALLOW_FROM in " + file,
                        "sed -i 's/^ALLOW_FROM=\"/&%s,/' %s".formatted(node.controllerAddress(), file))
                .repairs(() -> client.reachesApi(node));
    }

    @RepairRow(check = "firewall.admin-networks", fault = "blocked-members")
    void newMigrationNetworkIsBlocked() {
        cluster.assumeMembers(2);
        assumeTrue(!node.address().equals(node.clusterAddress()), "the nodes have only one network");
        Node source = cluster.first();
        enable("", "", "");
        cleanUp.restore(source, "", "/etc/pve/datacenter.cfg");
        source.sh(
                "pvesh set /cluster/options --migration type=secure,network=$(ip -o route show src %s | cut -d ' ' -f 1)"
                        .formatted(source.address()));
        operator.repairs(() -> source.succeeds("ssh-keyscan -T 3 %s | grep .".formatted(node.address())));
    }

    private void usePolicy(String furtherAdminNetwork, String furtherKey) {
        holdfast.useProject("firewall: { admin_networks: ['%s', %s], %s }"
                .formatted(node.controllerAddress(), furtherAdminNetwork, furtherKey));
    }

    private void writeClusterFile(String options, String rest) {
        node.write(
                CLUSTER_FILE,
                "[OPTIONS]\n%s\n[IPSET management]\n%s\n%s\n".formatted(options, node.controllerAddress(), rest));
    }

    /** Enables the firewall for this machine, and waits until every node has loaded it. */
    private void enable(String option, String furtherAdminNetwork, String rule) {
        writeClusterFile("enable: 1\n" + option, furtherAdminNetwork + "\n[RULES]\n" + rule);
        cluster.onEveryNode(member -> member.await("the rules are loaded", "iptables-save | grep PVEFW-HOST-IN"));
    }

    private boolean admitsOnlyAdministrators() {
        return client.reachesApi(node) && !client.connectsFromOutside(node, WEB_PORT);
    }
}
