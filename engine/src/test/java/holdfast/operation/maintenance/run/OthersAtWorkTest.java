package holdfast.operation.maintenance.run;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.proxmox.GuestPlacement;
import holdfast.model.proxmox.HighAvailability;
import holdfast.model.quorum.MoveObstacle;
import holdfast.operation.maintenance.ClusterStatus;
import holdfast.operation.maintenance.HaScheduling;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.MaintenanceRequest.Reboot;
import holdfast.operation.maintenance.MaintenanceRequest.Unmovable;
import holdfast.operation.maintenance.MaintenanceState;
import holdfast.operation.maintenance.NodePlan;
import holdfast.operation.maintenance.Remark;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The operator's Ceph flags, other runs, HA's load balancer and a Backup Server. */
@NullUnmarked
class OthersAtWorkTest extends SimulatedRuns {

    private static final MaintenanceRequest UPGRADE = request(Reboot.NEVER, null, false, Unmovable.REFUSE);

    @ParameterizedTest
    @CsvSource({
        "norecover, ceph osd unset norecover",
        "nobackfill, ceph osd unset nobackfill",
        "noup, ceph osd unset noup",
        "noup osd.1, ceph osd unset-group noup osd.1",
        "noup osd.2,",
        "noout,",
        "norebalance,",
        "nodown,",
        "noin,",
        "noscrub,"
    })
    void onlyFlagsThatPreventRecoveryAreRefused(String flag, String command) throws InterruptedException {
        MaintenanceState state = confirmed(plain());
        fleet.cephFlags.add(flag);

        assertThat(String.join("", plan(plain()).getFirst().refusals()))
                .matches(text -> command == null ? text.isEmpty() : text.endsWith(command));
        assertThat(plan(with(UPGRADE, "inPlace", true)))
                .allMatch(plan -> plan.refusals().isEmpty());
        assertThat(statuses(run(state))).startsWith(command == null ? "DONE" : "REFUSED GATE");
    }

    @Test
    void pendingChangeRefusesPlan() throws InterruptedException {
        fleet.fixEndsAt = Instant.MAX;

        assertThat(plan(plain()))
                .allSatisfy(plan ->
                        assertThat(plan.refusals()).singleElement().asString().contains("fix-1"));
    }

    @Test
    void changeThatBeginsAfterThePlanIsAwaitedBeforeTheFirstScan() throws InterruptedException {
        MaintenanceState state = confirmed(plain());
        fleet.fixEndsAt = fleet.now().plusSeconds(300);
        fleet.nodes.get("a1").afterFullScan = () -> assertThat(fleet.now()).isAfterOrEqualTo(fleet.fixEndsAt);

        assertThat(statuses(run(state))).containsOnly("DONE");
        assertThat(waits.getFirst()).singleElement().asString().contains("fix-1");
    }

    @Test
    void changeThatStaysPendingLeavesNodeUnchangedAndReleasesLock() throws InterruptedException {
        MaintenanceState state = confirmed(plain());
        fleet.fixEndsAt = Instant.MAX;

        assertThat(statuses(run(state))).startsWith("REFUSED GATE");
        assertThat(fleet.nodes.values()).noneMatch(node -> node.upgraded);
        assertRestored("");
    }

    @Test
    void pendingChangeDoesNotDelayAbort() throws InterruptedException {
        MaintenanceRequest pausing = with(plain(), "pause", "drained");
        start(pausing);
        fleet.fixEndsAt = Instant.MAX;

        assertThat(statuses(resume(pausing, true))).startsWith("ABORTED");
        assertRestored("");
    }

    @Test
    void flagsDoNotRefuseNodeWithoutOsds() throws InterruptedException {
        fleet.cephFlags.add("norecover");
        fleet.nodes.get("a1").hasOsd = false;

        assertThat(plan(plain()).getFirst().refusals()).isEmpty();
    }

    @Test
    void flagThatIsSetDuringRunPreventsRebootButNotAbort() throws InterruptedException {
        busyCluster();
        fleet.nodes.get("a1").afterUpgrade = () -> fleet.cephFlags.add("norecover");

        assertThat(reasons(start(EVERYTHING))).contains("ceph osd unset norecover");
        assertThat(fleet.reboots).isEmpty();

        fleet.cephCleanAt.put("a", Instant.MAX);
        assertThat(statuses(resume(EVERYTHING, true))).startsWith("ABORTED");
        assertRestored("");
    }

    @Test
    void planOmitsNooutThatOperatorHasSet() throws InterruptedException {
        fleet.nodes.get("a1").noout = true;

        assertThat(plan(plain())).extracting(NodePlan::osds).startsWith(List.of(), List.of("osd.2"));
    }

    @Test
    void planWarnsOfLoadBalancer() throws InterruptedException {
        fleet.addGuest("vm:100", "a2", true);
        assertThat(plan(plain()).getFirst().remarks().get(Remark.WARNINGS)).isEmpty();

        fleet.balancesLoad = true;

        assertThat(plan(plain()).getFirst().remarks().get(Remark.WARNINGS))
                .singleElement()
                .asString()
                .contains("ha-auto-rebalance", "restarts containers");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ha=dynamic,ha-auto-rebalance=1       | true
            ha-auto-rebalance=yes,ha=static      | true
            ha=static,ha-auto-rebalance=0        | false
            ha-auto-rebalance=1                  | false
            ha=static,ha-rebalance-on-start=1    | false
            """)
    void loadBalancerNeedsItsScheduler(String crs, boolean isOn) {
        assertThat(HaScheduling.parse(crs + "\n").balancesLoad()).isEqualTo(isOn);
    }

    @Test
    void backupServerTaskDelaysOnlyReboot() throws InterruptedException {
        SimulatedFleet.Node first = fleet.nodes.get("a1");
        first.afterUpgrade = () -> {
            first.backupServerTasks.add("backup");
            fleet.after(900, first.backupServerTasks::clear);
        };
        assertThat(statuses(start(plain()))).containsOnly("DONE");
        assertThat(waits).contains(List.of("backup"));
        assertRestored("");

        fleet = new SimulatedFleet().withCluster("a");
        fleet.nodes.get("a1").backupServerTasks.add("verify");
        assertThat(statuses(start(plain()))).startsWith("REFUSED GATE");
        assertThat(statuses(start(UPGRADE))).containsOnly("DONE");
    }

    @Test
    void changedDestinationIsReported() throws InterruptedException {
        fleet.addGuest("vm:101", "a1", false);
        MaintenanceState state = confirmed(plain());
        fleet.prefersLastPeer = true;

        run(state);

        assertThat(messages).anyMatch(message -> message.startsWith("migrate vm:101 to a3 instead of a2"));
    }

    @Test
    void stoppedHaAgentRefusesOnlyTheMemberWhoseGuestsHaWouldMove() throws InterruptedException {
        fleet.addGuest("vm:100", "a1", true);
        fleet.nodes.get("a3").agentMode = "restart";

        List<NodePlan> plans = plan(EVERYTHING);

        assertThat(plans.getFirst().refusals())
                .singleElement()
                .asString()
                .contains("HA agent on a3", "systemctl enable --now");
        assertThat(plans.get(1).refusals()).isEmpty();
        assertThat(plan(with(UPGRADE, "inPlace", true)).getFirst().refusals()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "active, 995, false",
        "restart, 995, true",
        "shutdown, 995, true",
        "active, 700, true",
        "active, 1300, false"
    })
    void frozenResourceNamesItsStoppedAgent(String mode, long written, boolean isStopped) {
        HighAvailability ha = new HighAvailability(
                Optional.of("a1"),
                Map.of("a3", "online"),
                List.of(new HighAvailability.Service("vm:100", "a3", "freeze")),
                Map.of("a3", new HighAvailability.Agent(mode, "active", written)),
                false,
                1000);

        String activity = new ClusterStatus(null, Map.of(), ha).haActivity().getFirst();

        assertThat(activity.contains("pve-ha-lrm")).as(activity).isEqualTo(isStopped);
    }

    @Test
    void negativeAffinityIsRefusedWithTheCommandsThatSuspendAndRestoreIt() throws InterruptedException {
        SimulatedFleet.Guest guest = fleet.addGuest("vm:100", "a1", true);
        guest.movable = false;
        guest.obstacle = new MoveObstacle.KeptApart(List.of("k8s"));

        assertThat(plan(plain()).getFirst().refusals())
                .singleElement()
                .asString()
                .contains("resource-affinity k8s --disable 1", "resource-affinity k8s --delete disable");
    }

    @Test
    void stoppedHaAgentIsHarmlessOnMemberThatHaWouldNotChoose() throws InterruptedException {
        fleet.addGuest("vm:100", "a1", true);
        fleet.nodes.get("a3").agentMode = "restart";
        fleet.nodeAffinities.add(
                new GuestPlacement.NodeAffinity("compute", Set.of("vm:100"), Map.of("a1", 0, "a2", 0), false, false));

        assertThat(plan(EVERYTHING).getFirst().refusals()).isEmpty();
    }
}
