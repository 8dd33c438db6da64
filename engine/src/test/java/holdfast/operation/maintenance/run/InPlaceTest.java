package holdfast.operation.maintenance.run;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.operation.maintenance.CheckpointKey;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.MaintenanceRequest.Reboot;
import holdfast.operation.maintenance.MaintenanceRequest.Unmovable;
import holdfast.operation.maintenance.MaintenanceState;
import holdfast.operation.maintenance.NodePlan;
import holdfast.operation.maintenance.PackageChange;
import holdfast.operation.maintenance.Remark;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** An upgrade in place leaves the guests alone. */
@NullUnmarked
class InPlaceTest extends SimulatedRuns {

    private static final MaintenanceRequest DRAINED = request(Reboot.NEVER, null, false, Unmovable.REFUSE);
    private static final MaintenanceRequest IN_PLACE = with(DRAINED, "inPlace", true);

    private SimulatedFleet.Node first;

    @BeforeEach
    void addGuests() {
        busyCluster();
        fleet.inPlace = true;
        first = fleet.nodes.get("a1");
    }

    private void assertOnlyUpgraded(String scenario) {
        assertRestored(scenario);
        assertThat(fleet.started).as(scenario).isSubsetOf("upgrade");
        assertThat(fleet.reboots).isEmpty();
        assertThat(fleet.guests.values()).allMatch(guest -> guest.stops == 0);
    }

    @Test
    void nodesAreUpgradedWithoutFlagsOrMoves() throws InterruptedException {
        List<NodeOutcome> outcomes = start(IN_PLACE);

        assertThat(statuses(outcomes)).containsExactly("DONE", "DONE", "DONE");
        assertThat(messages).noneMatch(message -> message.matches(".*(noout|HA maintenance|migrate).*"));
        assertThat(outcomes)
                .allMatch(outcome ->
                        outcome.remarks().get(Remark.REBOOT_NEEDED).equals(List.of("another kernel is selected")));
        assertOnlyUpgraded("");
        assertThat(plan(IN_PLACE))
                .noneMatch(NodePlan::hasWork)
                .allMatch(plan -> !plan.remarks().get(Remark.REBOOT_NEEDED).isEmpty());
    }

    @ParameterizedTest
    @EnumSource(SimulatedFleet.Fault.class)
    @Tag("exhaustive")
    void guestsAreUntouchedWithThisFaultAtEveryOperation(SimulatedFleet.Fault fault) throws InterruptedException {
        isWatched = false;
        start(IN_PLACE);
        for (int operation = fleet.operations * 2; operation >= 0; operation--) {
            addGuests();
            boolean abort = operation % 2 == 0;
            MaintenanceState state = confirmed(IN_PLACE);
            fleet.operations = 0;
            fleet.faults.put(operation / 2, fault);
            List<NodeOutcome> outcomes = run(state);
            for (int attempt = 0; attempt < 5 && !isFinished(outcomes); attempt++) {
                fleet.restart(Duration.ofSeconds(attempt * 200L));
                boolean isRecorded = MaintenanceState.replay(fleet.journal)
                        .checkpoint(MaintenanceState.RUN)
                        .has(CheckpointKey.ORIGIN);
                outcomes = isRecorded ? resume(IN_PLACE, abort) : run(state);
            }
            assertOnlyUpgraded(fault + " " + operation);
            assertThat(abort || fleet.nodes.values().stream().allMatch(node -> node.upgraded))
                    .isTrue();
        }
    }

    private static boolean isFinished(List<NodeOutcome> outcomes) {
        return !outcomes.isEmpty()
                && outcomes.stream()
                        .noneMatch(outcome ->
                                outcome.failed() || !outcome.stillSet().isEmpty());
    }

    private static Arguments harm(String message, Consumer<SimulatedFleet.Guest> damage) {
        return Arguments.of(message, damage);
    }

    static Stream<Arguments> harms() {
        return Stream.of(
                harm("vm:101 no longer runs on this node", guest -> guest.running = false),
                harm("vm:101 no longer runs on this node", guest -> guest.paused = true),
                harm(
                        "the interface tap101i0 of vm:101 is down or no longer a port of vmbr1",
                        guest -> guest.isOnBridge = false));
    }

    @ParameterizedTest
    @MethodSource("harms")
    void harmedGuestStopsRunAndIsNotStarted(String message, Consumer<SimulatedFleet.Guest> damage)
            throws InterruptedException {
        first.afterUpgrade = () -> damage.accept(fleet.guests.get("vm:101"));

        List<NodeOutcome> outcomes = start(IN_PLACE);

        assertThat(statuses(outcomes)).containsExactly("STOPPED REJOIN", "NOT_STARTED", "NOT_STARTED");
        assertThat(outcomes.getFirst().reasons()).hasSize(2).startsWith("timed out after 1 min: " + message);
        assertThat(reasons(resume(IN_PLACE, false))).contains(message, "--accept-changes");
        outcomes = resume(accepting(IN_PLACE), false);
        assertThat(statuses(outcomes)).containsOnly("DONE");
        assertThat(outcomes.getFirst().remarks().get(Remark.DIFFERENCES)).containsExactly(message);
        assertThat(fleet.started).containsOnly("upgrade");
    }

    @Test
    void abortReportsStoppedGuestAndDoesNotStartIt() throws InterruptedException {
        first.afterUpgrade = () -> fleet.guests.get("vm:101").running = false;
        start(IN_PLACE);

        NodeOutcome outcome = resume(IN_PLACE, true).getFirst();

        assertThat(outcome.status()).isEqualTo(NodeOutcome.Status.ABORTED);
        assertThat(outcome.remarks().get(Remark.DIFFERENCES)).containsExactly("vm:101 no longer runs on this node");
        assertThat(outcome.remarks().get(Remark.GUEST_CHANGES)).isEmpty();
        assertThat(fleet.started).containsOnly("upgrade");
        assertThat(fleet.locks).isEmpty();
    }

    @Test
    void guestThatIsStoppedBeforeTheUpgradeIsNoDifference() throws InterruptedException {
        MaintenanceState state = confirmed(IN_PLACE);
        first.afterFullScan = () -> fleet.guests.get("vm:101").running = false;

        assertThat(statuses(run(state))).containsOnly("DONE");
    }

    @Test
    void networkPackageIsRefusedOnlyIfItIsInUseAndUpgraded() throws InterruptedException {
        first.networkPackages = Set.of("frr");
        assertThat(plan(IN_PLACE)).allMatch(plan -> plan.refusals().isEmpty());

        fleet.updates = List.of(new PackageChange("frr", "10.2", "10.3"));

        assertThat(plan(IN_PLACE).getFirst().refusals())
                .singleElement()
                .asString()
                .contains("frr", "without --in-place");
        assertThat(plan(IN_PLACE).get(1).refusals()).isEmpty();
        assertThat(plan(DRAINED).getFirst().refusals()).isEmpty();
    }

    @Test
    void networkPackageIsCheckedAgainBeforeTheUpgrade() throws InterruptedException {
        fleet.updates = List.of(new PackageChange("frr", "10.2", "10.3"));
        MaintenanceState state = confirmed(IN_PLACE);
        fleet.jobsHang = true;
        run(state);
        first.jobs.clear();
        fleet.started.clear();
        first.networkPackages = Set.of("frr");

        assertThat(reasons(resume(IN_PLACE, false))).contains("restarts the network");
        assertThat(fleet.started).isEmpty();
    }

    @Test
    void resumedRunNamesRebootOfNodeWithoutWork() throws InterruptedException {
        first.upgraded = true;
        fleet.nodes.get("a2").afterUpgrade = () -> fleet.guests.get("vm:102").running = false;
        run(confirmed(IN_PLACE).reporting(plan(IN_PLACE)));

        List<NodeOutcome> outcomes = resume(accepting(IN_PLACE), false);

        assertThat(statuses(outcomes)).containsExactly("DONE", "DONE", "UNCHANGED");
        assertThat(outcomes)
                .noneMatch(
                        outcome -> outcome.remarks().get(Remark.REBOOT_NEEDED).isEmpty());
    }

    @Test
    void gateForQuorumCephAndTasksRemains() throws InterruptedException {
        MaintenanceState state = confirmed(IN_PLACE);
        for (Consumer<SimulatedFleet> obstacle : List.<Consumer<SimulatedFleet>>of(
                cluster -> cluster.nodes.get("a3").system = "off",
                cluster -> cluster.cephIsInactive = true,
                cluster -> cluster.nodes.get("a1").tasks.add("vzdump"))) {
            addGuests();
            obstacle.accept(fleet);

            assertThat(statuses(run(state))).startsWith("REFUSED GATE");
            assertThat(fleet.started).isEmpty();
        }
    }

    @Test
    void refusalOfGuestNamesOptionUnlessNodeMayReboot() throws InterruptedException {
        assertThat(plan(DRAINED).get(1).refusals().getLast()).contains("--in-place");
        assertThat(plan(DRAINED).get(2).refusals().getLast()).contains("--in-place");
        assertThat(plan(plain()).get(1).refusals()).singleElement().asString().doesNotContain("--in-place");
    }

    @Test
    void planWarnsIfNoProxmoxRepositoryIsEnabled() throws InterruptedException {
        first.findings.add(
                SimulatedFleet.finding("updates.possible", true, false, "none", List.of("no-proxmox-repository=")));

        assertThat(plan(IN_PLACE).getFirst().remarks().get(Remark.WARNINGS))
                .anyMatch(warning -> warning.contains("gets no updates"));
    }

    @Test
    void upgradeIsRefusedIfRestartingSshdWouldEndTheLogin() throws InterruptedException {
        first.findings.add(
                SimulatedFleet.finding("host.boots", true, true, "Port 2244", List.of("sshd-refuses-login")));

        assertThat(plan(IN_PLACE).getFirst().refusals())
                .singleElement()
                .asString()
                .startsWith("host.boots fails: Port 2244");
        assertThat(plan(DRAINED).getFirst().refusals())
                .anyMatch(reason -> reason.startsWith("host.boots fails: Port 2244"));
    }

    @Test
    void onlyMemberThatWouldNotRejoinIsRefused() throws InterruptedException {
        String name = plan(IN_PLACE).getFirst().node().name();
        first.findings.add(SimulatedFleet.finding(
                "cluster.config", true, true, "other key", List.of("no-rejoin=" + name + "0 KEY")));
        assertThat(plan(IN_PLACE).getFirst().refusals()).isEmpty();

        first.findings.add(
                SimulatedFleet.finding("cluster.config", true, true, "own key", List.of("no-rejoin=" + name + " KEY")));
        assertThat(plan(IN_PLACE).getFirst().refusals())
                .singleElement()
                .asString()
                .contains("own key");
        assertThat(plan(plain()).getFirst().refusals()).anyMatch(reason -> reason.contains("own key"));
    }
}
