package holdfast.acceptance.scenario;

import static holdfast.acceptance.CleanUp.ADMINISTRATOR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import holdfast.acceptance.ClusterState;
import holdfast.acceptance.Guest;
import holdfast.acceptance.Guests.Storage;
import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import holdfast.base.text.Shell;
import holdfast.cli.Invocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** An owner's first day, from {@code init} to {@code undo}. The steps build on each other, and each has its own result. */
final class HardeningScenarioTest extends Scenario {

    /** These fixes can install updates or microcode, change the boot loader, or set the clock. */
    static final String HARMLESS_FIXES = "--checks=*,!updates.*,!time.*,!host.boots,!host.cpu-vulnerabilities";

    /** A waiver for one of these would hide a fix that did not work. */
    private static final String MUST_BE_FIXED = "(sshd|firewall|pveproxy|certificate)\\..*|host\\.admin-account";

    private static final int SPICE_PORT = 3128;

    @TestFactory
    List<DynamicTest> initAndFixHardenTheCluster() {
        cluster.assumeNoWatchdog();
        cleanUp.removeAdministrator(cluster.nodes());
        cleanUp.restoreFirewall();
        cleanUp.restoreAccess();
        ClusterState before = ClusterState.of(cluster);
        assertOpenLogins();

        holdfast.initWithAdministrator();
        assertThat(before.differencesTo(ClusterState.of(cluster)))
                .as("changes by init")
                .isEmpty();

        Invocation fix = holdfast.run("fix", "--yes", HARMLESS_FIXES);
        // The failures that need a decision remain.
        assertThat(fix.code()).as(fix.out() + fix.err()).isIn(0, 1, 3);
        assertThat(fix.out()).as(fix.err()).contains("holdfast undo ");

        return List.of(
                dynamicTest("… logins and connections agree with the plan", () -> assertAccessAgreesWith(fix.out())),
                dynamicTest("… a scan exits with 0 after waive", this::waiveAndScan),
                dynamicTest("… a second fix changes nothing", this::fixAgain),
                dynamicTest("… a live migration works", this::migrateLive),
                dynamicTest("… undo restores the files and the logins", () -> undo(before)));
    }

    private void assertOpenLogins() {
        cluster.onEveryNode(node -> {
            assertThat(client.logsIn(node, "root")).as("root's login").isTrue();
            assertThat(client.logsIn(node, ADMINISTRATOR))
                    .as("the administrator's login")
                    .isFalse();
        });
    }

    private void assertAccessAgreesWith(String plan) {
        assertThat(plan.replaceAll("\\s+", " "))
                .contains("ends SSH login as root", "grants root access for the account " + ADMINISTRATOR)
                .containsPattern("tcp 8006 \\(pveproxy\\)[^;]*: only from ");
        cluster.onEveryNode(node -> {
            assertThat(client.logsIn(node, "root")).as("root's login").isFalse();
            assertThat(client.loginMethods(node)).contains("(publickey)");
            assertThat(client.ssh(node, ADMINISTRATOR, cluster.privateKey(), "sudo -n id -u")
                            .out())
                    .isEqualTo("0\n");
            assertThat(client.reachesApi(node))
                    .as("the API from the admin network")
                    .isTrue();
            assertThat(portsOpenToOutside(node)).isEmpty();
            assertMembersLogIn(node);
        });
    }

    private List<Integer> portsOpenToOutside(Node node) {
        List<Integer> ports = List.of(node.port(), SPICE_PORT, 8006);
        return ports.stream()
                .filter(port -> client.connectsFromOutside(node, port))
                .toList();
    }

    /** Logs in as Proxmox VE does for a migration or a console. */
    private void assertMembersLogIn(Node from) {
        for (Node to : cluster.nodes()) {
            if (to != from) {
                from.sh(
                        "ssh -n -o BatchMode=yes -o HostKeyAlias=%1$s -o UserKnownHostsFile=/etc/pve/nodes/%1$s/ssh_known_hosts root@%2$s true"
                                .formatted(Shell.quote(to.name()), Shell.quote(to.clusterAddress())));
            }
        }
    }

    private void waiveAndScan() {
        Invocation scan = holdfast.run("scan", "--format=json");
        List<String> findings = new ArrayList<>(scan.with("fail"));
        findings.addAll(scan.with("unknown"));
        Set<String> open = new TreeSet<>();
        for (String finding : findings) {
            open.add(finding.substring(finding.lastIndexOf(' ') + 1));
        }
        assertThat(open).as(scan.problems()).noneMatch(check -> check.matches(MUST_BE_FIXED));

        // There is always something to waive, because the policy has no destination for backups.
        List<String> waive = new ArrayList<>(List.of("waive", "--until=30d", "--why=acceptance"));
        waive.addAll(open);
        holdfast.expect(0, waive.toArray(String[]::new));

        holdfast.expect(0, "scan");
    }

    private void fixAgain() {
        ClusterState hardened = ClusterState.withRuns(cluster);

        Invocation second = holdfast.run("fix", "--yes", HARMLESS_FIXES);

        assertThat(second.out()).as(second.err()).contains("nothing to change");
        assertThat(hardened.differencesTo(ClusterState.withRuns(cluster))).isEmpty();
    }

    private void migrateLive() {
        cluster.assumeMembers(2);
        Storage storage = guests.storages().stream()
                .filter(candidate -> guests.obstacle(Guest.Kind.VM, candidate).isEmpty())
                .findFirst()
                .orElseGet(() -> Assumptions.abort("no storage of the marker can hold a VM"));
        Guest vm = guests.start(Guest.Kind.VM, storage, cluster.first());

        try {
            cluster.first()
                    .sh("qm migrate %d %s --online --with-local-disks"
                            .formatted(vm.vmid(), Shell.quote(cluster.last().name())));
            assertThat(vm.runsOn(cluster.last())).isTrue();
        } finally {
            guests.remove(vm);
        }
    }

    private void undo(ClusterState before) {
        holdfast.expect(0, "undo", "last", "--yes");

        assertThat(before.remainingDifferences(cluster)).isEmpty();
        assertOpenLogins();
    }
}
