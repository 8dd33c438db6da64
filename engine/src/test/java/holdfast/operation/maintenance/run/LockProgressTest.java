package holdfast.operation.maintenance.run;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.operation.maintenance.LockProgress;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.MaintenanceState;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Another machine can abort a run from what its lock holds, and the run stops once its lock is gone. */
@NullUnmarked
@Tag("slow")
class LockProgressTest extends SimulatedRuns {

    @Test
    void progressIsEnoughToAbortARunThatWasKilledAtAnyOperation() throws InterruptedException {
        busyCluster();
        start(EVERYTHING);
        int aborted = 0;
        for (int operation = fleet.operations; operation >= 0; operation--) {
            busyCluster();
            fleet.faults.put(operation, SimulatedFleet.Fault.KILL_AFTER);
            try {
                start(EVERYTHING);
            } catch (SimulatedFleet.Killed | IllegalStateException whilePlanning) {
                continue;
            }
            fleet.restart(Duration.ofMinutes(10));
            if (fleet.locks.isEmpty() || fleet.progress.isEmpty()) {
                continue;
            }
            LockProgress found = LockProgress.parse(fleet.progress.get("a")).orElseThrow();
            MaintainedNode node = fleet.all().stream()
                    .filter(one -> one.member().equals(found.member()))
                    .findFirst()
                    .orElseThrow();
            run(MaintenanceState.aborting("other", plain(), Map.of(node, found.checkpoint())));
            assertRestored("killed after operation " + operation);
            aborted++;
        }
        assertThat(aborted).isGreaterThan(100);
    }

    @Test
    void runStopsBeforeItsNextActionOnceItsLockIsGone() throws InterruptedException {
        fleet.nodes.get("a1").afterUpgrade = fleet.locks::clear;

        assertThat(statuses(start(EVERYTHING))).containsExactly("STOPPED RUN", "NOT_STARTED", "NOT_STARTED");
        assertThat(statuses(resume(EVERYTHING, false))).startsWith("STOPPED RUN");

        assertThat(fleet.nodes.get("a1").commands).isZero();
        assertThat(fleet.locks).isEmpty();
        assertThat(statuses(resume(EVERYTHING, true))).startsWith("ABORTED");
        assertRestored("");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[]",
                "{",
                "{'step':'later'}",
                "{'step':'run','noout':['--yes-i-really-mean-it']}",
                "{'step':'run','guests':['vm:1']}",
                "{'step':'run','guests':['vm:1;id migrate - x']}",
                "{'step':'run','working':['port']}",
                "{'step':'run','cleared-at':['soon']}",
                "{'format':99,'step':'run'}",
                "{'format':2,'step':'run','values':{'kernel':'6.8 and more'}}",
                "{'format':2,'step':'run','values':{'guests':[{'guest':'vm:1','managed':false,'returns':true,'disks':{},'target':'a2',"
                        + "'startup':{'order':1,'up':'PT9999999999999H','down':'PT0S'}}]}}",
                "{'format':2,'step':'run','values':{'noout':['--yes-i-really-mean-it']}}",
                "{'format':2,'step':'run','values':{'noout':[null]}}",
                "{'format':2,'step':'run','values':{'failed':1,'unfinished':[null]}}",
                "{'format':2,'step':'run','values':{'guests':[{'guest':'vm:1'}]}}",
                "{'format':2,'step':'run','values':{'working':[{'kind':'port'}]}}",
                "{'format':2,'step':'run','values':{'running':['vm:1;id']}}"
            })
    void forgedProgressIsRejected(String text) {
        assertThat(LockProgress.parse(text.replace('\'', '"'))).isEmpty();
    }

    @Test
    void progressCannotSupplyACommandOrHosts() {
        assertThat(LockProgress.parse(
                                "{\"format\":2,\"step\":\"run\",\"values\":{\"request\":{\"command\":\"id\"},\"node\":{\"member\":\"other\"}}}")
                        .orElseThrow()
                        .checkpoint()
                        .values())
                .isEmpty();
    }
}
