package holdfast.operation.maintenance.run;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.operation.maintenance.CheckpointKey;
import holdfast.operation.maintenance.Gate;
import holdfast.operation.maintenance.MaintenanceRequest.Reboot;
import holdfast.operation.maintenance.MaintenanceRequest.Unmovable;
import holdfast.operation.maintenance.MaintenanceState;
import holdfast.operation.maintenance.NodePlan;
import holdfast.operation.maintenance.PackageChange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@NullUnmarked
class MaintenanceTest extends SimulatedRuns {

    /** Starts a run with faults, and resumes or aborts it until nothing is left to do. */
    private void survive(Map<Integer, SimulatedFleet.Fault> faults, boolean abort, Random random)
            throws InterruptedException {
        busyCluster();
        isWatched = false;
        MaintenanceState state = confirmed(EVERYTHING);
        fleet.operations = 0;
        fleet.faults.putAll(faults);
        String scenario = faults + (abort ? " abort" : " resume");
        List<NodeOutcome> outcomes = run(state);
        for (int attempt = 0;
                outcomes.isEmpty()
                        || outcomes.stream()
                                .anyMatch(outcome ->
                                        outcome.failed() || !outcome.stillSet().isEmpty());
                attempt++) {
            assertThat(attempt).as("%s: %s", scenario, outcomes).isLessThan(faults.size() + 30);
            fleet.restart(Duration.ofSeconds(random.nextBoolean() ? attempt * 10L : random.nextInt(300)));
            boolean recorded = MaintenanceState.replay(fleet.journal)
                    .checkpoint(MaintenanceState.RUN)
                    .has(CheckpointKey.ORIGIN);
            outcomes = recorded ? resume(EVERYTHING, abort) : run(state);
        }
        assertRestored(scenario);
        if (!abort) {
            assertThat(fleet.reboots).as(scenario).containsExactly("a1", "a2", "a3");
            assertThat(fleet.nodes.values()).as(scenario).allMatch(node -> node.upgraded && node.commands > 0);
        }
    }

    private int operationsOfOneRun() throws InterruptedException {
        survive(Map.of(), false, new Random(0));
        return fleet.operations;
    }

    @ParameterizedTest
    @EnumSource(SimulatedFleet.Fault.class)
    @Tag("exhaustive")
    void invariantsHoldWithThisFaultAtEveryOperation(SimulatedFleet.Fault fault) throws InterruptedException {
        Random random = new Random(fault.name().hashCode());
        for (int operation = operationsOfOneRun(); operation >= 0; operation--) {
            survive(Map.of(operation, fault), false, random);
            survive(Map.of(operation, fault), true, random);
        }
    }

    @Test
    void invariantsHoldWithManyRandomFaults() throws InterruptedException {
        int operations = operationsOfOneRun();
        Random random = new Random(42);
        List<SimulatedFleet.Fault> kinds = List.of(SimulatedFleet.Fault.values());
        for (int round = 0; round < 200; round++) {
            Map<Integer, SimulatedFleet.Fault> faults = new TreeMap<>();
            for (int i = 0; i < 8; i++) {
                faults.put(random.nextInt(operations), kinds.get(random.nextInt(kinds.size())));
            }
            survive(faults, round % 4 == 0, random);
        }
    }

    @Test
    void secondRunHasNothingToDo() throws InterruptedException {
        List<NodeOutcome> outcomes = start(plain());
        assertThat(outcomes)
                .allMatch(outcome -> outcome.rebooted() && outcome.packages().equals(fleet.updates));
        assertThat(plan(plain())).hasSize(3).noneMatch(NodePlan::hasWork);
    }

    @Test
    void containersAndUnmovableGuestsNeedPermission() throws InterruptedException {
        busyCluster();
        List<NodePlan> plans = plan(plain());
        assertThat(plans.get(1).refusals())
                .singleElement()
                .asString()
                .contains("vm:102", "the disks in local", "--unmovable shutdown");
        assertThat(plans.get(2).refusals()).singleElement().asString().contains("ct:200", "--restart-containers");
        assertThat(Maintenance.possible(plans)).isEmpty();
    }

    @Test
    void guestThatBecameUnmovableAfterConfirmationIsNotShutDown() throws InterruptedException {
        SimulatedFleet.Guest guest = fleet.addGuest("ct:100", "a2", false);
        MaintenanceState state = confirmed(EVERYTHING);
        guest.movable = false;
        assertThat(statuses(run(state))).containsExactly("DONE", "REFUSED GATE", "NOT_STARTED");
        assertThat(guest.stops).isZero();
        assertRestored("");
    }

    @Test
    void guestThatIgnoresShutdownIsPoweredOffOnlyOnRequest() throws InterruptedException {
        busyCluster();
        fleet.guests.get("vm:102").ignoresShutdown = true;
        List<NodeOutcome> outcomes = start(EVERYTHING);
        assertThat(statuses(outcomes)).containsExactly("DONE", "STOPPED DRAIN", "NOT_STARTED");
        assertThat(outcomes.get(1).reasons().getFirst()).contains("--unmovable stop");
        assertThat(fleet.guests.get("vm:102").stops).isZero();

        assertThat(statuses(resume(request(Reboot.IF_NEEDED, "true", true, Unmovable.STOP), false)))
                .containsOnly("DONE");
        assertRestored("");
    }

    @Test
    void unmovableVmUnderHaNeedsPermissionToPowerOff() throws InterruptedException {
        fleet.addGuest("vm:100", "a1", true).movable = false;
        assertThat(plan(EVERYTHING).getFirst().refusals())
                .singleElement()
                .asString()
                .contains("HA powers off", "--unmovable stop");
        assertThat(statuses(start(request(Reboot.ALWAYS, null, false, Unmovable.STOP))))
                .containsOnly("DONE");
        assertRestored("");
    }

    @Test
    void containerThatHaCannotStopIsReportedUntilItIsRepaired() throws InterruptedException {
        SimulatedFleet.Guest container = fleet.addGuest("ct:200", "a1", true);
        container.movable = false;
        container.ignoresShutdown = true;
        for (List<NodeOutcome> outcomes : List.of(start(EVERYTHING), resume(EVERYTHING, true))) {
            assertThat(outcomes.getFirst().reasons())
                    .singleElement()
                    .asString()
                    .startsWith("HA resource ct:200 is in state error");
        }
        container.haError = false;
        container.running = false;
        assertThat(statuses(resume(EVERYTHING, true))).startsWith("ABORTED");
        assertRestored("");
    }

    @Test
    void taskStartedOnDrainedNodeDelaysReboot() throws InterruptedException {
        start(request(Reboot.ALWAYS, "false", false, Unmovable.REFUSE));
        fleet.nodes.get("a1").tasks.add("qmrestore");
        assertThat(resume(EVERYTHING, false).getFirst().reasons()).containsExactly("timed out after 30 min: qmrestore");
        assertThat(fleet.reboots).isEmpty();
    }

    @Test
    void abortReleasesLockWhileAnotherMemberIsDown() throws InterruptedException {
        busyCluster();
        start(request(Reboot.NEVER, "false", true, Unmovable.SHUTDOWN));
        fleet.nodes.get("a3").system = "off";
        var begun = fleet.now();
        List<NodeOutcome> outcomes = resume(EVERYTHING, true);
        assertThat(statuses(outcomes)).startsWith("STOPPED MOVE_BACK");
        assertThat(outcomes.getFirst().reasons().getFirst()).contains("abort again");
        assertThat(fleet.now()).isBefore(begun.plus(Duration.ofMinutes(5)));
        assertThat(fleet.locks).isEmpty();
        fleet.restart(Duration.ofSeconds(10));
        assertThat(fleet.nodes.values()).noneMatch(node -> node.noout || node.haMaintenance);

        fleet.nodes.get("a3").system = "running";
        assertThat(statuses(resume(EVERYTHING, true))).startsWith("ABORTED");
        assertRestored("");
    }

    @Test
    void abortReturnsGuestsWhileCephRecovers() throws InterruptedException {
        busyCluster();
        start(request(Reboot.NEVER, "false", true, Unmovable.SHUTDOWN));
        fleet.cephCleanAt.put("a", fleet.now().plus(Duration.ofMinutes(10)));
        assertThat(statuses(resume(EVERYTHING, true))).startsWith("ABORTED");
        assertRestored("");
    }

    @Test
    void quorumServerIsMaintainedAfterTheOtherClusters() throws InterruptedException {
        fleet.withCluster("b").nodes.get("a2").serves = "b";
        assertThat(statuses(start(plain()))).containsOnly("DONE");
        assertThat(fleet.reboots).containsExactly("a1", "b1", "b2", "b3", "a2", "a3");
        assertRestored("");
    }

    @Test
    void quorumServerStaysUpWhileAMemberThatItServesIsDown() throws InterruptedException {
        fleet.withCluster("b").nodes.get("a2").serves = "b";
        fleet.nodes.get("b1").neverReturns = true;
        assertThat(start(plain()).get(1).reasons()).containsExactly("timed out after 30 min: b1 is absent");
        assertThat(fleet.reboots).containsExactly("a1", "b1");
    }

    @Test
    void guestStartedOnDrainedNodePreventsReboot() throws InterruptedException {
        start(request(Reboot.ALWAYS, "false", false, Unmovable.SHUTDOWN));
        fleet.addGuest("vm:999", "a1", false);
        List<NodeOutcome> outcomes = resume(EVERYTHING, false);
        assertThat(outcomes.getFirst().reasons())
                .singleElement()
                .asString()
                .contains("vm:999 was started on this node");
        assertThat(fleet.reboots).isEmpty();
    }

    @Test
    void abortDoesNotInterfereWithAnotherRun() throws InterruptedException {
        busyCluster();
        start(request(Reboot.NEVER, "false", true, Unmovable.SHUTDOWN));
        fleet.locks.put("a", "another run");
        assertThat(resume(EVERYTHING, true).getFirst().reasons()).containsExactly("another run");
        assertThat(fleet.guests.get("vm:101").node).isEqualTo("a2");
    }

    @Test
    void controllerIsNeverTakenDown() throws InterruptedException {
        busyCluster();
        fleet.nodes.get("a1").controllerGuests = Set.of("vm:101");
        fleet.nodes.get("a2").isController = true;
        fleet.nodes.get("a3").controllerGuests = Set.of("ct:200");
        List<NodePlan> plans = plan(EVERYTHING);
        assertThat(plans.get(0).refusals()).isEmpty();
        assertThat(plans.get(1).refusals()).singleElement().asString().contains("running on this node");
        assertThat(plans.get(2).refusals()).singleElement().asString().contains("running in ct:200");
    }

    @Test
    void flagsOfOperatorStaySet() throws InterruptedException {
        fleet.addGuest("vm:100", "a2", true);
        fleet.nodes.get("a1").noout = true;
        fleet.nodes.get("a1").haMaintenance = true;
        assertThat(statuses(start(plain()))).containsOnly("DONE");
        fleet.restart(Duration.ofMinutes(1));
        assertThat(fleet.nodes.values())
                .filteredOn(node -> node.noout || node.haMaintenance)
                .singleElement()
                .matches(node -> node.name.equals("a1") && node.noout && node.haMaintenance);
    }

    @Test
    void failedCanaryStopsAllClustersAndReportsWhatIsSet() throws InterruptedException {
        busyCluster();
        fleet.withCluster("b").nodes.get("a1").neverReturns = true;
        List<NodeOutcome> outcomes = start(EVERYTHING);
        assertThat(statuses(outcomes)).startsWith("STOPPED REBOOT").containsOnly("STOPPED REBOOT", "NOT_STARTED");
        assertThat(String.join("; ", outcomes.getFirst().stillSet()))
                .contains("HA maintenance mode", "noout on osd.1", "vm:101", "lock");

        assertThat(resume(EVERYTHING, true).getFirst().stillSet())
                .containsExactly("HA maintenance mode", "guests to return or start:  vm:100, vm:101");
        assertThat(fleet.locks).isEmpty();
        assertThat(fleet.nodes.get("a1").noout).isFalse();
        assertThat(resume(accepting(EVERYTHING), true).getFirst().stillSet())
                .hasSize(3)
                .anyMatch(left -> left.endsWith("node-maintenance disable a1"));
    }

    @Test
    void failureAfterCanaryStopsOnlyItsCluster() throws InterruptedException {
        SimulatedFleet.Node second = fleet.withCluster("b").nodes.get("a2");
        second.failedUnits.add("old.service");
        second.afterBoot = () -> second.failedUnits.add("new.service");
        List<NodeOutcome> outcomes = start(plain());
        assertThat(statuses(outcomes)).containsExactly("DONE", "STOPPED REJOIN", "NOT_STARTED", "DONE", "DONE", "DONE");
        assertThat(outcomes.get(1).reasons()).singleElement().asString().contains("new.service");
        assertThat(fleet.violations).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void newSevereFindingStopsRunAndReleasesLock(boolean failed) throws InterruptedException {
        SimulatedFleet.Node first = fleet.nodes.get("a1");
        first.findings.add(SimulatedFleet.finding("sshd.root-login", true, true, "as before", List.of()));
        first.afterBoot = () -> first.findings.addAll(List.of(
                SimulatedFleet.finding("firewall.enabled", failed, true, "off", List.of()),
                SimulatedFleet.finding("sshd.crypto", true, false, "minor", List.of())));
        List<NodeOutcome> outcomes = start(plain());
        assertThat(statuses(outcomes)).containsExactly("STOPPED SCAN", "NOT_STARTED", "NOT_STARTED");
        assertThat(reasons(outcomes))
                .contains("new finding: firewall.enabled", "holdfast waive")
                .doesNotContain("sshd.");
        assertRestored("");
    }

    @Test
    void backupOrForeignLockKeepsNodeUnchanged() throws InterruptedException {
        fleet.withCluster("b").withCluster("c").nodes.get("b1").tasks.add("vzdump");
        MaintenanceState state = confirmed(plain());
        fleet.locks.put("a", "another run");
        assertThat(plan(plain()).getFirst().refusals()).containsExactly("another run");
        List<NodeOutcome> outcomes = run(state);
        assertThat(outcomes.get(0).reasons()).containsExactly("another run");
        assertThat(outcomes.get(3).reasons()).containsExactly("timed out after 30 min: vzdump");
        assertThat(fleet.reboots).containsExactly("c1", "c2", "c3");
        assertThat(fleet.locks).containsOnlyKeys("a");
    }

    @Test
    void blockedMigrationNetworkRefusesOnlyANodeThatMustMigrate() throws InterruptedException {
        List<String> faults =
                List.of("network-login-failed=a1 a2 10.9.0.0/24", "network-login-failed=a3 a1 10.9.0.0/24");
        fleet.nodes
                .values()
                .forEach(node ->
                        node.findings.add(SimulatedFleet.finding(Gate.MEMBER_LOGIN, true, true, "dropped", faults)));
        assertThat(plan(EVERYTHING)).allMatch(node -> node.refusals().isEmpty());
        fleet.addGuest("vm:101", "a1", false);
        assertThat(plan(EVERYTHING).getFirst().refusals())
                .singleElement()
                .asString()
                .startsWith("the plan moves vm:101, but cluster.member-login fails: dropped")
                .contains("--ignore-fault 'a1=network-login-failed a1 a2 10.9.0.0/24'");
    }

    @Test
    void failedConsoleDoesNotStopAMaintenance() throws InterruptedException {
        List<String> faults = List.of("console-failed=a2 ticket");
        fleet.nodes
                .values()
                .forEach(node ->
                        node.findings.add(SimulatedFleet.finding(Gate.MEMBER_LOGIN, true, true, "no console", faults)));
        fleet.addGuest("vm:101", "a1", false);
        assertThat(plan(EVERYTHING)).allMatch(node -> node.refusals().isEmpty());
    }

    @Test
    void nodeThatMayNotBootIsRefused() throws InterruptedException {
        fleet.nodes.get("a3").findings.add(SimulatedFleet.finding("host.boots", true, true, "no initrd", List.of()));
        assertThat(plan(plain()).get(2).refusals())
                .singleElement()
                .asString()
                .startsWith("host.boots fails: no initrd");
        assertThat(plan(request(Reboot.NEVER, null, false, Unmovable.REFUSE))
                        .get(2)
                        .refusals())
                .isEmpty();
    }

    @Test
    void releaseUpgradePublishedAfterConfirmationIsRefused() throws InterruptedException {
        MaintenanceState state = confirmed(plain());
        fleet.updates = List.of(new PackageChange("pve-manager", "8.4.1", "9.0.3"));
        assertThat(run(state).getFirst().reasons()).singleElement().asString().contains("major release");
        assertThat(fleet.nodes.values()).noneMatch(node -> node.upgraded);
    }
}
