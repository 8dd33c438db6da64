package holdfast.operation.maintenance.run;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.proxmox.GuestPlacement;
import holdfast.operation.maintenance.GuestMove;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.MaintenanceRequest.Reboot;
import holdfast.operation.maintenance.MaintenanceRequest.Unmovable;
import holdfast.operation.maintenance.MaintenanceState;
import holdfast.operation.maintenance.NodePlan;
import holdfast.operation.maintenance.PackageChange;
import holdfast.operation.maintenance.Remark;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The guests of a2 move to a1, which migrates none to an older version once it is upgraded. */
@NullUnmarked
final class OlderMemberTest extends SimulatedRuns {

    private static final MaintenanceRequest UPGRADE = request(Reboot.NEVER, null, true, Unmovable.REFUSE);
    private static final MaintenanceRequest REBOOT =
            with(request(Reboot.ALWAYS, null, true, Unmovable.REFUSE), "upgrade", false);
    private static final MaintenanceRequest PAUSE = with(UPGRADE, "pause", "drained");

    @BeforeEach
    void addGuests() {
        fleet.addGuest("vm:100", "a2", true);
        fleet.addGuest("vm:101", "a2", false);
        fleet.addGuest("ct:200", "a2", false);
        fleet.updates = List.of(new PackageChange("pve-manager", "9.2.20", "9.3.1"));
        fleet.nodes.values().forEach(node -> node.afterUpgrade = () -> node.keepsIdentities = true);
    }

    private void upgradeFirstMember() {
        fleet.nodes.get("a1").upgraded = true;
        fleet.nodes.get("a1").keepsIdentities = true;
    }

    private void preferHome() {
        fleet.nodeAffinities.add(
                new GuestPlacement.NodeAffinity("home", Set.of("vm:100"), Map.of("a2", 1), false, false));
    }

    private NodeOutcome maintainSecondMember(MaintenanceRequest request) throws InterruptedException {
        return run(MaintenanceState.of("run", request, List.of(plan(request).get(1))))
                .getFirst();
    }

    private void assertGuestsRunOnFirstMember() {
        fleet.restart(Duration.ofMinutes(15));
        assertThat(fleet.guests.values()).allMatch(guest -> guest.running && guest.node.equals("a1"));
        assertThat(fleet.guests.get("ct:200").stops).isOne();
        assertThat(fleet.locks).isEmpty();
        assertThat(fleet.violations).isEmpty();
    }

    @Test
    void completeUpgradeWarnsOfAnAbortAndReturnsAllGuests() throws InterruptedException {
        fleet.addGuest("vm:102", "a1", false);
        List<NodePlan> plans = plan(UPGRADE);
        assertThat(plans.getFirst().remarks().get(Remark.WARNINGS)).isEmpty();
        assertThat(plans.get(1).remarks().get(Remark.WARNINGS))
                .singleElement()
                .asString()
                .contains("vm:100", "vm:101", "ct:200", "cannot return from a1 until this node is upgraded");

        assertThat(start(UPGRADE))
                .allMatch(outcome -> outcome.status() == NodeOutcome.Status.DONE)
                .allMatch(outcome -> outcome.remarks().get(Remark.WARNINGS).isEmpty());
        assertRestored("complete upgrade");
    }

    @Test
    void upgradeBetweenNewerVersionsHasNoWarning() throws InterruptedException {
        fleet.updates = List.of(new PackageChange("pve-manager", "9.2.33", "9.3.1"));
        assertThat(plan(UPGRADE))
                .allMatch(plan -> plan.remarks().get(Remark.WARNINGS).isEmpty());
    }

    @Test
    void abortBeforeTheUpgradeLeavesTheGuestsRunning() throws InterruptedException {
        upgradeFirstMember();
        assertThat(plan(PAUSE).get(1).remarks().get(Remark.WARNINGS))
                .singleElement()
                .asString()
                .contains("ct:200", "an abort");
        assertThat(maintainSecondMember(PAUSE).status()).isEqualTo(NodeOutcome.Status.PAUSED);

        NodeOutcome aborted = resume(PAUSE, true).getFirst();

        assertThat(aborted.status()).isEqualTo(NodeOutcome.Status.ABORTED);
        assertThat(aborted.stillSet()).isEmpty();
        assertThat(aborted.remarks().get(Remark.WARNINGS))
                .hasSize(3)
                .allMatch(text -> text.contains("keeps running on a1"));
        assertGuestsRunOnFirstMember();
        assertThat(fleet.nodes.values()).noneMatch(node -> node.haMaintenance || node.noout);
    }

    @Test
    void abortReturnsTheGuestsOfAnOlderTarget() throws InterruptedException {
        upgradeFirstMember();
        fleet.prefersLastPeer = true;
        maintainSecondMember(PAUSE);

        assertThat(resume(PAUSE, true).getFirst().status()).isEqualTo(NodeOutcome.Status.ABORTED);
        assertThat(fleet.guests.values()).allMatch(guest -> guest.node.equals(guest.managed ? "a1" : "a2"));
    }

    @Test
    void runWithoutUpgradeSaysWhichGuestsStayAndLeavesThem() throws InterruptedException {
        upgradeFirstMember();
        NodePlan plan = plan(REBOOT).get(1);
        assertThat(plan.remarks().get(Remark.WARNINGS)).anyMatch(text -> text.contains("cannot return from a1, and"));
        // HA may also choose the older a3.
        assertThat(plan.guests())
                .filteredOn(GuestMove::returns)
                .extracting(GuestMove::guest)
                .containsExactly("vm:100");

        assertThat(maintainSecondMember(REBOOT).status()).isEqualTo(NodeOutcome.Status.DONE);
        assertGuestsRunOnFirstMember();
    }

    @Test
    void returnThatHaWouldRepeatWithoutEndIsRefused() throws InterruptedException {
        upgradeFirstMember();
        preferHome();
        assertThat(plan(REBOOT).get(1).refusals()).singleElement().asString().contains("without end to return vm:100");
        assertThat(plan(UPGRADE).get(1).refusals()).isEmpty();
    }

    @Test
    void abortKeepsHaFromRepeatingARefusedReturn() throws InterruptedException {
        upgradeFirstMember();
        preferHome();
        maintainSecondMember(PAUSE);

        NodeOutcome aborted = resume(PAUSE, true).getFirst();

        assertThat(aborted.status()).isEqualTo(NodeOutcome.Status.ABORTED);
        assertThat(aborted.stillSet()).anyMatch(text -> text.contains("node-maintenance disable a2"));
        assertGuestsRunOnFirstMember();
        assertThat(fleet.nodes.get("a2").haMaintenance).isTrue();
    }

    @Test
    void runStopsForHaUntilTheOperatorHasUpgradedTheNode() throws InterruptedException {
        upgradeFirstMember();
        preferHome();
        MaintenanceRequest command = with(request(Reboot.NEVER, "true", true, Unmovable.REFUSE), "upgrade", false);
        assertThat(maintainSecondMember(command).reasons()).anyMatch(text -> text.contains("without end"));

        fleet.nodes.get("a2").keepsIdentities = true;

        assertThat(statuses(resume(command, false))).containsExactly("DONE");
        assertRestored("upgraded by the operator");
    }
}
