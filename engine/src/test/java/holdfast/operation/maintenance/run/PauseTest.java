package holdfast.operation.maintenance.run;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.operation.journal.JournalDirectory;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.MaintenanceRequest.Reboot;
import holdfast.operation.maintenance.MaintenanceRequest.Unmovable;
import holdfast.operation.maintenance.MaintenanceState;
import holdfast.remote.probe.ScriptFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs that stop on request, and are continued. */
@NullUnmarked
class PauseTest extends SimulatedRuns {

    @Test
    void pauseLeavesOneNodeDrainedEvenWithoutUpgrade() throws InterruptedException {
        busyCluster();
        fleet.withCluster("b").updates = List.of();
        MaintenanceRequest request = with(request(Reboot.NEVER, null, true, Unmovable.SHUTDOWN), "pause", "drained");
        List<NodeOutcome> outcomes = start(request);
        assertThat(statuses(outcomes))
                .startsWith("PAUSED")
                .containsOnlyOnce("PAUSED")
                .containsOnly("PAUSED", "NOT_STARTED");
        assertThat(outcomes).allMatch(NodeOutcome::isPaused);
        assertThat(outcomes.getFirst().stillSet())
                .contains("HA maintenance mode", "noout on osd.1", "the maintenance lock");
        assertThat(fleet.locks).containsOnlyKeys("a");

        fleet.nodes.get("a1").interfaces.remove("carrier eth1");
        assertThat(statuses(resume(request, false))).startsWith("STOPPED REJOIN");
        assertThat(fleet.guests.values()).noneMatch(guest -> guest.node.equals("a1"));

        fleet.nodes.get("a1").interfaces.add("carrier eth1");
        assertThat(statuses(resume(request, false)))
                .containsExactly("DONE", "PAUSED", "NOT_STARTED", "NOT_STARTED", "NOT_STARTED", "NOT_STARTED");
        assertThat(statuses(resume(request, true))).startsWith("DONE", "ABORTED");
        assertRestored("");
    }

    @Test
    void pauseBeginsOnlyWithCleanCeph() throws InterruptedException {
        busyCluster();
        MaintenanceState state = confirmed(with(EVERYTHING, "pause", "drained"));
        fleet.after(30, () -> fleet.cephCleanAt.put("a", Instant.MAX));
        assertThat(statuses(run(state))).startsWith("STOPPED NOOUT");
    }

    @Test
    void pauseAfterEachNodeReleasesLock() throws InterruptedException {
        busyCluster();
        MaintenanceRequest request = with(EVERYTHING, "pause", "done");
        assertThat(statuses(start(request))).containsExactly("DONE", "NOT_STARTED", "NOT_STARTED");
        assertRestored("");
        assertThat(resume(request, false)).map(NodeOutcome::isPaused).containsExactly(false, false, true);
        assertThat(resume(request, false)).noneMatch(NodeOutcome::isPaused);
        assertThat(fleet.reboots).containsExactly("a1", "a2", "a3");
    }

    @Test
    void deadlineFinishesStartedNodeAndStartsNoOther() throws InterruptedException {
        busyCluster();
        List<NodeOutcome> outcomes =
                start(with(EVERYTHING, "deadline", Instant.EPOCH.plusSeconds(60).toString()));
        assertThat(statuses(outcomes)).containsExactly("DONE", "NOT_STARTED", "NOT_STARTED");
        assertThat(outcomes.get(1).reasons()).containsExactly("the deadline has passed");
        assertRestored("");
        assertThat(statuses(resume(EVERYTHING, false))).containsOnly("DONE");
    }

    @Test
    void deadlineThatPassesAtGateLeavesNodeUnchanged() throws InterruptedException {
        busyCluster();
        fleet.nodes.get("a1").tasks.add("vzdump");
        fleet.after(600, fleet.nodes.get("a1").tasks::clear);
        assertThat(start(with(
                        EVERYTHING, "deadline", Instant.EPOCH.plusSeconds(60).toString())))
                .allMatch(NodeOutcome::isPaused);
        assertThat(fleet.started).isEmpty();
        assertRestored("");
    }

    /** The journal is from a run of version 0.1.1058 on Proxmox VE, whose command had failed on cnode2. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void runOfEarlierVersionCanBeResumedAndAborted(boolean abort, @TempDir Path directory) throws Exception {
        String id = "20261229T053357Z-c71bf0";
        Files.writeString(
                Files.createDirectory(directory.resolve(id)).resolve("journal.jsonl"),
                ScriptFile.beside(PauseTest.class, "stopped-run.jsonl"));
        JournalDirectory runs = new JournalDirectory(directory);
        MaintenanceState state = MaintenanceState.read(runs, runs.read(id));
        assertThat(state.request().command()).contains("false");
        fleet = new SimulatedFleet().withCluster("cnode");
        fleet.locks.put(state.nodes().getFirst().cluster(), "own");
        fleet.nodes
                .get("cnode2")
                .findings
                .add(SimulatedFleet.finding("firewall.enabled", true, true, "off", List.of("off")));

        assertThat(statuses(run(state.continued(request(Reboot.NEVER, "true", false, Unmovable.REFUSE), abort))))
                .containsExactly(abort ? "ABORTED" : "DONE");
        assertThat(fleet.locks).isEmpty();
    }
}
