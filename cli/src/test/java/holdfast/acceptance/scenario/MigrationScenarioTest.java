package holdfast.acceptance.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import holdfast.acceptance.Guest;
import holdfast.acceptance.Guest.Kind;
import holdfast.acceptance.Guests.Storage;
import holdfast.acceptance.Holdfast;
import holdfast.acceptance.Node;
import holdfast.acceptance.Scenario;
import holdfast.base.text.Shell;
import holdfast.cli.Invocation;
import holdfast.testkit.Await;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What keeps a VM from leaving its node or from returning. The maintenance drains a member, and does not reboot it. */
// Container nodes have no guests.
@Tag("exhaustive")
final class MigrationScenarioTest extends Scenario {

    private static final String CHECK = "cluster.member-login";

    @BeforeEach
    void requireCluster() {
        cluster.assumeMembers(3);
        cluster.assumeNoWatchdog();
    }

    @Test
    void brokenTunnelIsRefusedUntilItsAdviceIsFollowed() {
        Node home = cluster.last();
        Guest vm = guests.start(Kind.VM, guests.shared(), home);
        cleanUp.restore(home, "", "/root/.bashrc");
        home.sh("echo 'AllowTcpForwarding no' >/etc/ssh/sshd_config.d/01-acceptance.conf; systemctl reload ssh");
        home.sh("echo 'echo Welcome' >>/root/.bashrc");

        // Only the migration to this member fails, so the VM can leave it.
        home.sh(migration(vm, cluster.first()));
        assertThat(cluster.first().succeeds(migration(vm, home)))
                .as("Proxmox VE migrates the VM")
                .isFalse();
        Invocation scan = holdfast.scan(CHECK);
        assertThat(scan.with("fail")).as(scan.problems()).hasSize(1);
        assertThat(scan.out()).contains("allowtcpforwarding no", "prints text");
        // A member without guests needs no tunnel.
        holdfast.expect(0, "maintain", "--check", "-l", home.name(), "--run", "true");

        for (JsonNode step : scan.json().findValues("advice").getFirst()) {
            home.sh(step.asString().split(": ", 2)[1]);
        }
        Invocation again = holdfast.scan(CHECK);
        assertThat(again.with("pass")).as(again.problems()).hasSize(1);
        cluster.first().sh(migration(vm, home));

        home.sh("rm /etc/ssh/sshd_config.d/00-live-migration.conf; systemctl reload ssh");
        assertThat(holdfast.expect(1, "maintain", "--check", "-l", home.name(), "--run", "true")
                        .out())
                .contains("allowtcpforwarding no");
        cluster.onEveryNode(node -> node.await("no socket of a tunnel remains", "! ls /run/holdfast-tunnel-*"));
    }

    @Test
    void insecureMigrationNeedsNoForwarding() {
        Node home = cluster.last();
        Guest vm = guests.start(Kind.VM, guests.shared(), home);
        cleanUp.restore(home, "", "/etc/pve/datacenter.cfg");
        home.sh("pvesh set /cluster/options --migration type=insecure");
        cluster.onEveryNode(node -> node.sh(
                "echo 'DisableForwarding yes' >/etc/ssh/sshd_config.d/01-acceptance.conf; systemctl reload ssh"));
        Invocation scan = holdfast.scan(CHECK);
        assertThat(scan.with("pass")).as(scan.problems()).hasSize(1);
        home.sh(migration(vm, cluster.first()));
    }

    /** A replication holds this lock while it runs. Holding it directly works on any storage. */
    @Test
    void drainWaitsForTheLockOfAReplication() {
        Node home = cluster.last();
        Guest vm = guests.start(Kind.VM, guests.shared(), home);
        cleanUp.endMaintenance(home);
        cleanUp.run(home, "systemctl stop holdfast-acceptance-lock || :");
        home.sh(
                "systemd-run --collect --unit holdfast-acceptance-lock flock /var/lock/pve-manager/pve-migrate-%d sleep infinity"
                        .formatted(vm.vmid()));
        Holdfast.Running running = holdfast.start("maintain", "--yes", "-l", home.name(), "--run", "true");
        Await.within(
                Node.PATIENCE,
                "holdfast waits for the lock",
                () -> !running.isAlive() || running.hasPrinted("pvesr status"));
        assertThat(vm.runsOn(home)).isTrue();
        home.sh("systemctl stop holdfast-acceptance-lock");
        Invocation night = running.finish();
        assertThat(night.code()).as(night.out() + night.err()).isZero();
        assertThat(vm.runsOn(home)).isTrue();
    }

    @Test
    void haGuestsReturnUnlessTheirFailbackIsDisabled() {
        Node home = cluster.last();
        assumeTrue(home.succeeds("ha-manager rules config"), "this release has no HA rules");
        Storage shared = guests.shared();
        List<Guest> pair = List.of(guests.start(Kind.VM, shared, home), guests.start(Kind.VM, shared, home));
        Guest sticky = guests.start(Kind.VM, shared, home);
        cleanUp.endMaintenance(home);
        guests.manageWithHa(List.of(pair.get(0), pair.get(1), sticky), home);
        home.sh("ha-manager set vm:%d --failback 0".formatted(sticky.vmid()));
        home.sh("ha-manager rules add resource-affinity holdfast-acceptance --affinity positive --resources vm:%d,vm:%d"
                .formatted(pair.get(0).vmid(), pair.get(1).vmid()));

        Invocation night =
                holdfast.expect(0, "maintain", "--yes", "-l", home.name(), "--run", "true", "--format", "json");
        assertThat(night.json().findValues("returns"))
                .extracting(JsonNode::asBoolean)
                .containsExactlyInAnyOrder(true, true, false);
        assertThat(pair).allMatch(vm -> vm.runsOn(home));
        JsonNode changes = night.json().findValue("guestChanges");
        assertThat(changes).hasSize(1);
        home.sh(changes.get(0).asString().replaceFirst(".*: ", ""));
        Await.within(Node.PATIENCE, "the printed command returns the guest", () -> sticky.runsOn(home));
    }

    private static String migration(Guest vm, Node target) {
        return "qm migrate %d %s --online".formatted(vm.vmid(), Shell.quote(target.name()));
    }
}
