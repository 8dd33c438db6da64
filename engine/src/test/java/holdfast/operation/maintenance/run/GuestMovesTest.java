package holdfast.operation.maintenance.run;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.proxmox.StartupOrder;
import holdfast.model.quorum.GuestNeed;
import holdfast.model.quorum.MoveObstacle;
import holdfast.operation.maintenance.Gate;
import holdfast.operation.maintenance.GuestMove;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.MaintenanceRequest.Reboot;
import holdfast.operation.maintenance.MaintenanceRequest.Unmovable;
import holdfast.operation.maintenance.MaintenanceState;
import holdfast.operation.maintenance.Remark;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How guests leave a node and return to it. */
@NullUnmarked
class GuestMovesTest extends SimulatedRuns {

    private SimulatedFleet.Guest unmovable(String id, String startup) {
        SimulatedFleet.Guest guest = fleet.addGuest(id, "a1", false);
        guest.movable = false;
        guest.startup = StartupOrder.parse(startup);
        return guest;
    }

    private String refusal(String guest, MoveObstacle obstacle) {
        return new GuestMove(guest, false, StartupOrder.NONE, new GuestMove.Stays(obstacle))
                .refusal(plain())
                .orElseThrow();
    }

    @Test
    void refusalSuggestsLocalDisksOnlyForVmWhoseDisksAreMissing() {
        MoveObstacle disks = new MoveObstacle.NoTarget(List.of(GuestNeed.REPLICA, GuestNeed.disksIn("local-lvm")));

        assertThat(refusal("vm:100", disks)).contains("add --local-disks");
        assertThat(refusal("ct:100", disks)).doesNotContain("--local-disks");
        assertThat(refusal("vm:100", new MoveObstacle.NoTarget(GuestNeed.REPLICA)))
                .doesNotContain("--local-disks");
        assertThat(refusal("vm:100", new MoveObstacle.Stated(disks.text()))).doesNotContain("--local-disks");
    }

    @Test
    void refusalSuggestsHaRuleIfHaMayChooseUnsuitableMember() {
        assertThat(refusal("vm:100", new MoveObstacle.HaChoice("a2", GuestNeed.disksIn("local-lvm"))))
                .contains("prefer other members in an HA rule, add --local-disks");
    }

    @Test
    void guestsFollowStartupOrderAndDelays() throws InterruptedException {
        unmovable("vm:100", "order=1,up=300");
        unmovable("vm:99", "down=600,order=2");
        unmovable("vm:1000", "");
        unmovable("ct:200", "down=5");
        unmovable("ct:50", "3").movable = true;
        assertThat(statuses(start(EVERYTHING))).containsOnly("DONE");
        assertThat(String.join(" ", fleet.started))
                .startsWith("shutdown-1000 shutdown-200 migrate-50 shutdown-99 shutdown-100 upgrade"
                        + " start-100 start-99 migrate-50 start-200 start-1000");
        assertThat(fleet.lastJobs.get("shutdown-99").command()).endsWith("--timeout 600 --forceStop 0");
        assertThat(fleet.lastJobs.get("shutdown-200").command()).contains("--timeout 180");
        assertThat(fleet.startedAt.get("start-99"))
                .isAfter(fleet.startedAt.get("start-100").plusSeconds(300));
        assertRestored("");
    }

    @Test
    void stoppedGuestThatBootStartsIsInPlanAndSummary() throws InterruptedException {
        SimulatedFleet.Guest copy = fleet.addGuest("vm:111", "a1", false);
        copy.running = false;
        copy.onboot = true;
        assertThat(plan(plain()).getFirst().remarks().get(Remark.STARTED_AT_BOOT))
                .containsExactly("vm:111");
        assertThat(plan(request(Reboot.NEVER, null, false, Unmovable.REFUSE))
                        .getFirst()
                        .remarks()
                        .get(Remark.STARTED_AT_BOOT))
                .isEmpty();
        assertThat(start(plain()).getFirst().remarks().get(Remark.GUEST_CHANGES))
                .containsExactly("vm:111 runs on this node, and did not before");
    }

    @Test
    void summaryListsGuestsThatAreElsewhereOrPaused() throws InterruptedException {
        fleet.addGuest("vm:100", "a1", true).failsBack = false;
        SimulatedFleet.Guest failed = fleet.addGuest("vm:101", "a1", false);
        fleet.addGuest("vm:102", "a1", false).paused = true;
        fleet.nodes.get("a1").afterBoot = () -> {
            failed.paused = true;
        };
        NodeOutcome outcome = start(with(plain(), "pause", "done")).getFirst();
        assertThat(outcome.status()).isEqualTo(NodeOutcome.Status.DONE);
        assertThat(outcome.remarks().get(Remark.GUEST_CHANGES))
                .containsExactly(
                        "vm:100 runs on a2 instead of this node; to return it, run on a2: ha-manager migrate vm:100 a1",
                        "vm:101 is now paused");
    }

    @Test
    void staleLockAndPausedVmAreRefused() throws InterruptedException {
        fleet.addGuest("vm:100", "a1", false).lock = "backup";
        unmovable("vm:101", "").paused = true;
        assertThat(plan(EVERYTHING).getFirst().refusals())
                .satisfiesExactly(
                        lock -> assertThat(lock).contains("vm:100 is locked (backup)", "qm unlock 100"),
                        paused -> assertThat(paused).contains("while it is paused", "qm resume 101"));
        fleet.nodes.get("a1").tasks.add("vzdump");
        assertThat(plan(EVERYTHING).getFirst().refusals())
                .singleElement()
                .asString()
                .contains("paused");
    }

    @Test
    void gateWaitsForReplicationThatTheRebootHasFailed() throws InterruptedException {
        SimulatedFleet.Guest guest = fleet.addGuest("vm:100", "a2", false);
        fleet.nodes.get("a1").afterBoot = () -> {
            guest.movable = false;
            guest.obstacle = new MoveObstacle.NoTarget(GuestNeed.REPLICA);
            fleet.after(600, () -> guest.movable = true);
        };
        assertThat(statuses(start(plain()))).containsOnly("DONE");
        assertRestored("");
    }

    @Test
    void firstFailedHaMigrationEndsMaintenanceMode() throws InterruptedException {
        busyCluster();
        fleet.nodes.get("a2").rejectsGuests = true;
        List<NodeOutcome> outcomes = start(EVERYTHING);
        assertThat(statuses(outcomes)).containsExactly("STOPPED DRAIN", "NOT_STARTED", "NOT_STARTED");
        assertThat(reasons(outcomes)).contains("HA could not move vm:100", "HA now returns the other guests");
        assertThat(fleet.now()).isBefore(Instant.EPOCH.plus(Duration.ofMinutes(2)));
        assertThat(fleet.nodes.get("a1").haMaintenance).isFalse();
        assertThat(outcomes.getFirst().stillSet()).doesNotContain("HA maintenance mode");
        assertThat(fleet.started).isEmpty();

        fleet.nodes.get("a2").rejectsGuests = false;
        assertThat(statuses(resume(EVERYTHING, false))).containsOnly("DONE");
        assertRestored("");
    }

    @Test
    void failedHaMigrationLeavesOperatorsMaintenanceMode() throws InterruptedException {
        busyCluster();
        fleet.nodes.get("a2").rejectsGuests = true;
        MaintenanceState state = confirmed(EVERYTHING);
        fleet.nodes.get("a1").afterFullScan = () -> fleet.nodes.get("a1").haMaintenance = true;
        assertThat(reasons(run(state))).contains("which this run did not set");
        assertThat(fleet.nodes.get("a1").haMaintenance).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void failedMigrationBackStopsRunUntilItSucceedsOrIsAccepted(boolean managed, boolean repaired)
            throws InterruptedException {
        fleet.addGuest("vm:100", "a1", managed);
        SimulatedFleet.Node first = fleet.nodes.get("a1");
        first.afterBoot = () -> first.rejectsGuests = true;
        for (List<NodeOutcome> outcomes : List.of(start(plain()), resume(plain(), false))) {
            assertThat(statuses(outcomes)).containsExactly("STOPPED MOVE_BACK", "NOT_STARTED", "NOT_STARTED");
            assertThat(reasons(outcomes)).contains("vm:100", "--accept-changes");
        }
        first.rejectsGuests = !repaired;
        MaintenanceRequest once = with(plain(), "pause", "done");
        NodeOutcome outcome = resume(repaired ? once : accepting(once), false).getFirst();
        assertThat(outcome.status()).isEqualTo(NodeOutcome.Status.DONE);
        assertThat(outcome.remarks().get(Remark.GUEST_CHANGES))
                .hasSize(repaired ? 0 : 1)
                .allMatch(line -> line.startsWith("vm:100 runs on a2 instead of this node"));
    }

    @Test
    void spaceIsCheckedBeforeEachMoveAndReturn() throws InterruptedException {
        MaintenanceRequest request = with(plain(), "localDisks", true);
        fleet.addGuest("vm:100", "a1", false).disks = Map.of("local", 60L << 30);
        fleet.addGuest("vm:101", "a1", false).disks = Map.of("local", 50L << 30);
        assertThat(reasons(start(request))).contains("need 110 GiB in local on a2, where 100 GiB can be used");
        assertThat(fleet.started).isEmpty();

        fleet.nodes.get("a2").storages.put("local", 110L << 30);
        List<NodeOutcome> outcomes = resume(request, false);
        assertThat(statuses(outcomes)).startsWith("STOPPED MOVE_BACK");
        assertThat(reasons(outcomes)).contains("vm:100 could not return from a2", "need 110 GiB in local on a1");

        fleet.nodes.get("a1").storages.put("local", 110L << 30);
        assertThat(statuses(resume(request, false))).containsOnly("DONE");
        assertRestored("");
    }

    @Test
    void haKeepsItsGuestAwayWhileItsDisksDoNotFit() throws InterruptedException {
        SimulatedFleet.Guest guest = fleet.addGuest("vm:100", "a1", true);
        guest.disks = Map.of("local", 60L << 30);
        fleet.nodes.get("a1").afterBoot = () -> fleet.nodes.get("a1").storages.put("local", 0L);
        assertThat(statuses(start(with(plain(), "localDisks", true)))).startsWith("STOPPED CLEAR");
        fleet.restart(Duration.ofMinutes(5));
        assertThat(guest.node).isEqualTo("a2");
        assertThat(reasons(resume(plain(), true))).contains("need 60 GiB", "--accept-changes");
        assertThat(statuses(resume(accepting(plain()), true))).startsWith("ABORTED");
        assertRestored("");
    }

    @Test
    void disksOfVmThatTaskHasLockedAreNotAReasonToShutItDown() throws InterruptedException {
        unmovable("vm:100", "").lock = "backup";
        fleet.nodes.get("a1").tasks.add("vzdump");
        assertThat(plan(with(EVERYTHING, "localDisks", true)).getFirst().refusals())
                .singleElement()
                .asString()
                .contains("try again when the task has ended");
    }

    @Test
    void guestThatCannotStartCanBeLeftStopped() throws InterruptedException {
        unmovable("vm:100", "");
        fleet.nodes.get("a1").afterBoot = () -> fleet.nodes.get("a1").rejectsGuests = true;
        assertThat(reasons(start(EVERYTHING))).contains("start-100 failed", "--accept-changes");
        assertThat(resume(accepting(EVERYTHING), true).getFirst().remarks().get(Remark.GUEST_CHANGES))
                .containsExactly("vm:100 is no longer running; to start it: qm start 100");
    }

    @ParameterizedTest
    @CsvSource({
        "vm:100, false, a2 a1, true",
        "vm:100, false, a1 a3, false",
        "vm:100, true, a1 a3, true",
        "vm:100, true, a2 a3, false",
        "ct:200, false, a1 a2, false"
    })
    void brokenTunnelRefusesOnlyPlanThatMigratesVmThroughIt(
            String guest, boolean isManaged, String pair, boolean isRefused) throws InterruptedException {
        fleet.addGuest(guest, "a1", isManaged);
        fleet.nodes
                .get("a1")
                .findings
                .add(SimulatedFleet.finding(
                        Gate.MEMBER_LOGIN,
                        true,
                        true,
                        "a live migration would fail",
                        List.of("migration-tunnel-failed=" + pair)));
        assertThat(plan(EVERYTHING).getFirst().refusals())
                .hasSize(isRefused ? 1 : 0)
                .allMatch(refusal -> refusal.contains(guest));
        assertThat(plan(with(plain(), "inPlace", true)).getFirst().refusals()).isEmpty();
    }
}
