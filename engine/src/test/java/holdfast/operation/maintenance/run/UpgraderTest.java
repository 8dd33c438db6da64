package holdfast.operation.maintenance.run;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.MaintenanceState;
import holdfast.operation.maintenance.PackageChange;
import holdfast.operation.maintenance.Remark;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullUnmarked
class UpgraderTest extends SimulatedRuns {

    private static final List<PackageChange> REMOVAL = List.of(new PackageChange("chrony", "4.6", ""));

    @Test
    void locksOfAptAreAwaited() throws InterruptedException {
        busyCluster();
        SimulatedFleet.Node first = fleet.nodes.get("a1");
        first.aptLockedUntil = Instant.EPOCH.plusSeconds(600);
        first.afterFullScan = () -> first.aptLockedUntil = fleet.now().plusSeconds(1200);
        assertThat(statuses(start(EVERYTHING))).containsOnly("DONE");
        assertThat(fleet.startedAt.get("upgrade")).isAfter(Instant.EPOCH.plusSeconds(1800));
    }

    @Test
    void summaryListsKeptBackPackagesAndNewFiles() throws InterruptedException {
        fleet.keptBack = List.of("held");
        assertThat(start(plain()).getFirst().remarks())
                .containsEntry(Remark.KEPT_BACK, List.of("held"))
                .containsEntry(Remark.NEW_FILES, List.of("/etc/example.conf.dpkg-dist"));
        assertThat(fleet.lastJobs.get("upgrade").command()).contains("--no-remove");
        assertThat(plan(plain()).getFirst())
                .matches(plan ->
                        !plan.hasWork() && plan.remarks().get(Remark.KEPT_BACK).contains("held"));
    }

    @Test
    void bootLoaderWarningsAreShownBeforeRebootAndInSummary() throws InterruptedException {
        SimulatedFleet.Node first = fleet.nodes.get("a1");
        first.bootMessages = List.of("Removable bootloader found");
        first.findings.add(SimulatedFleet.finding(
                "host.boots", true, false, "stale", List.of("boot-loader-not-updated=BOOTX64.efi")));
        assertThat(plan(plain()).getFirst().remarks().get(Remark.WARNINGS))
                .singleElement()
                .asString()
                .contains("host.boots");
        NodeOutcome outcome = start(plain()).getFirst();
        assertThat(outcome.rebooted()).isTrue();
        assertThat(outcome.remarks().get(Remark.WARNINGS))
                .hasSize(2)
                .contains("boot loader: Removable bootloader found");
        assertThat(outcome.remarks().get(Remark.LOGS)).containsExactly("/upgrade.log");
        assertThat(messages.stream().takeWhile(message -> !message.startsWith("reboot")))
                .contains("warning: boot loader: Removable bootloader found");
    }

    @Test
    void otherBootFaultBesideStaleLoaderIsRefused() throws InterruptedException {
        List<String> faults = List.of("boot-loader-not-updated=BOOTX64.efi", "not-mounted=/data");
        fleet.nodes.get("a1").findings.add(SimulatedFleet.finding("host.boots", true, false, "both", faults));
        assertThat(plan(plain()).getFirst().refusals())
                .singleElement()
                .asString()
                .startsWith("host.boots fails: both")
                .containsOnlyOnce("--ignore-fault");
    }

    @Test
    void halfUpgradedNodeStopsRunAndIsFirstInNextOne() throws InterruptedException {
        SimulatedFleet.Node second = fleet.nodes.get("a2");
        second.afterUpgrade = () -> second.unfinished.add("labtool");
        List<NodeOutcome> outcomes = start(plain());
        assertThat(statuses(outcomes)).containsExactly("DONE", "STOPPED UPGRADE", "NOT_STARTED");
        assertThat(reasons(outcomes)).contains("the package labtool is not fully installed");
        assertThat(resume(plain(), true).get(1).remarks().get(Remark.DIFFERENCES))
                .containsExactly("the package labtool is not fully installed");

        fleet.nodes.get("a1").upgraded = false;
        assertThat(confirmed(plain()).nodes()).map(MaintainedNode::name).containsExactly("a2", "a1", "a3");
    }

    @Test
    void removalNeedsPromptOrOption() throws InterruptedException {
        fleet.updates = REMOVAL;
        assertThat(plan(plain()).getFirst().unattended().refusals())
                .singleElement()
                .asString()
                .endsWith("--allow-removal chrony");
        assertThat(plan(with(plain(), "allowedRemovals", List.of("chrony")))
                        .getFirst()
                        .unattended()
                        .refusals())
                .isEmpty();
        assertThat(statuses(start(plain()))).containsOnly("DONE");
        assertThat(fleet.lastJobs.get("upgrade").command()).doesNotContain("--no-remove");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void removalPublishedAfterConfirmationNeedsOption(boolean beforeGate) throws InterruptedException {
        MaintenanceState state = confirmed(plain());
        fleet.updates = beforeGate ? REMOVAL : fleet.updates;
        fleet.nodes.get("a1").afterFullScan = () -> fleet.updates = REMOVAL;
        List<NodeOutcome> outcomes = run(state);
        assertThat(statuses(outcomes)).startsWith(beforeGate ? "REFUSED GATE" : "STOPPED UPGRADE");
        assertThat(reasons(outcomes)).contains("would remove chrony, and the confirmed plan did not show that");
        assertThat(fleet.started).isEmpty();
        assertThat(statuses(resume(with(plain(), "allowedRemovals", List.of("chrony")), false)))
                .containsOnly("DONE");
    }

    @Test
    void unwritableClusterFileSystemStopsAtOnceAndItsLockIsRemembered() throws InterruptedException {
        fleet.nodes.get("a1").afterUpgrade = () -> fleet.isDiskFull = true;
        NodeOutcome stopped = start(plain()).getFirst();
        assertThat(stopped.reasons()).containsExactly("the disk is full");
        assertThat(stopped.stillSet()).contains("the maintenance lock");

        fleet.isDiskFull = false;
        resume(plain(), true);
        fleet.isDiskFull = true;
        resume(plain(), true);
        assertThat(MaintenanceState.replay(fleet.journal).locksLeft()).hasSize(1);
        fleet.isDiskFull = false;
        fleet.nodes.values().forEach(node -> node.hasQuorum = false);
        resume(plain(), true);
        assertThat(MaintenanceState.replay(fleet.journal).locksLeft()).hasSize(1);
        fleet.nodes.values().forEach(node -> node.hasQuorum = true);
        resume(plain(), true);
        assertThat(MaintenanceState.replay(fleet.journal).locksLeft()).isEmpty();
    }
}
