package holdfast.operation.maintenance.run;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.operation.journal.Entry;
import holdfast.operation.maintenance.Gate;
import holdfast.operation.maintenance.MaintenanceState;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;

/** A signal that arrives while a node is at its gate is no refusal of that node. */
@NullUnmarked
class InterruptedGateTest extends SimulatedRuns {

    @Test
    void interruptedWaitStopsTheRunAndStartsNoOtherCluster() throws InterruptedException {
        fleet.withCluster("b");
        MaintenanceState state = confirmed(plain());
        fleet.nodes.get("a1").tasks.add("vzdump");
        fleet.interruptAt = fleet.now().plusSeconds(60);

        List<NodeOutcome> outcomes = run(state);

        assertStoppedAtTheGate(outcomes);
        fleet.nodes.get("a1").tasks.clear();
        fleet.interruptAt = Instant.MAX;
        assertThat(statuses(resume(plain(), false))).containsOnly("DONE");
    }

    @Test
    void readThatFailsAfterTheSignalIsNoRefusal() throws InterruptedException {
        MaintenanceState state = confirmed(plain());
        SimulatedFleet.Node first = fleet.nodes.get("a1");
        first.findings.add(SimulatedFleet.finding(Gate.BOOTS, false, false, "connection closed", List.of()));
        fleet.beforeGuestPlan = () -> fleet.interruptAt = Instant.MIN;

        List<NodeOutcome> outcomes = run(state);

        assertStoppedAtTheGate(outcomes);
        assertThat(reasons(outcomes)).contains("connection closed");
    }

    private void assertStoppedAtTheGate(List<NodeOutcome> outcomes) {
        assertThat(statuses(outcomes)).startsWith("STOPPED GATE");
        assertThat(statuses(outcomes.subList(1, outcomes.size()))).containsOnly("NOT_STARTED");
        assertThat(outcomes.getFirst().reasons().getFirst()).startsWith("interrupted");
        assertThat(fleet.journal)
                .noneMatch(entry -> entry instanceof Entry.Finished end && end.state() == Entry.State.REFUSED);
        assertThat(fleet.locks).isEmpty();
    }
}
