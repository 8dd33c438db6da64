package holdfast.operation.maintenance.run;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.proxmox.GuestPlacement;
import holdfast.model.proxmox.StartupOrder;
import holdfast.operation.maintenance.Checkpoint;
import holdfast.operation.maintenance.CheckpointKey;
import holdfast.operation.maintenance.GuestMove;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.MaintenanceRequest.Reboot;
import holdfast.operation.maintenance.MaintenanceRequest.Unmovable;
import holdfast.operation.maintenance.Remark;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;

@NullUnmarked
final class HaReturnTest extends SimulatedRuns {

    private static List<String> guestChanges(List<NodeOutcome> outcomes) {
        return outcomes.stream()
                .flatMap(outcome -> outcome.remarks().get(Remark.GUEST_CHANGES).stream()
                        .map(line -> outcome.node().name() + ": " + line))
                .toList();
    }

    @Test
    void returnIsRequestedForGuestThatHaLeavesAway() throws InterruptedException {
        fleet.addGuest("vm:100", "a1", true).isKeptTogether = true;
        fleet.addGuest("vm:101", "a1", true);
        List<NodeOutcome> outcomes = start(plain());
        assertThat(statuses(outcomes)).containsOnly("DONE");
        assertThat(guestChanges(outcomes)).isEmpty();
        assertThat(fleet.started).containsOnlyOnce("migrate-100").doesNotContain("migrate-101");
        assertRestored("after the run");
    }

    @Test
    void guestWithoutFailbackStaysAwayAndIsReportedOnceWhereItIsAtTheEnd() throws InterruptedException {
        fleet.addGuest("vm:100", "a2", true).failsBack = false;
        assertThat(plan(plain()).get(1).guests()).noneMatch(GuestMove::returns);
        assertThat(guestChanges(start(plain())))
                .containsExactly(
                        "a2: vm:100 runs on a1 instead of this node; to return it, run on a1: ha-manager migrate vm:100 a2");
        assertThat(fleet.started).doesNotContain("migrate-100");
    }

    @Test
    void guestThatLaterDrainBringsHomeIsNotReported() throws InterruptedException {
        fleet.addGuest("vm:100", "a1", true).failsBack = false;
        List<NodeOutcome> outcomes = start(plain());
        assertThat(fleet.guests.get("vm:100").node).isEqualTo("a1");
        assertThat(guestChanges(outcomes)).isEmpty();
    }

    @Test
    void returnIsNotRequestedAgainstNodeAffinity() throws InterruptedException {
        fleet.addGuest("vm:100", "a1", true).isKeptTogether = true;
        fleet.nodeAffinities.add(
                new GuestPlacement.NodeAffinity("prefer-a2", Set.of("vm:100"), Map.of("a2", 2), false, false));
        start(with(plain(), "pause", "done"));
        assertThat(fleet.started).doesNotContain("migrate-100");
    }

    @Test
    void guestThatHaStartsElsewhereIsAcceptedAndReported() throws InterruptedException {
        fleet.rebalancesOnStart = true;
        fleet.addGuest("vm:100", "a1", true).movable = false;
        MaintenanceRequest request = with(request(Reboot.ALWAYS, null, false, Unmovable.STOP), "pause", "done");
        assertThat(plan(request).getFirst().remarks().get(Remark.WARNINGS))
                .singleElement()
                .asString()
                .contains("vm:100", "ha-rebalance-on-start");
        List<NodeOutcome> outcomes = start(request);
        assertThat(statuses(outcomes)).startsWith("DONE");
        assertThat(guestChanges(outcomes))
                .singleElement()
                .asString()
                .contains("vm:100 runs on a3", "ha-manager relocate vm:100 a1");
    }

    @Test
    void journalKeepsThatGuestStaysAway() {
        GuestMove move = new GuestMove(
                "vm:100",
                true,
                StartupOrder.parse("order=1"),
                new GuestMove.Moves("a2", Map.of(), GuestMove.Return.RETURNS));
        Checkpoint saved = Checkpoint.EMPTY.with(CheckpointKey.GUESTS, List.of(move, move.stayingAway()));
        assertThat(Checkpoint.of(saved.entry(Instant.EPOCH, "a1")).guests()).containsExactly(move, move.stayingAway());
    }

    @Test
    void containerWithoutFailbackMayRestartAgainOnLaterMember() throws InterruptedException {
        fleet.addGuest("ct:200", "a1", true).failsBack = false;
        assertThat(statuses(start(request(Reboot.ALWAYS, null, true, Unmovable.REFUSE))))
                .containsOnly("DONE");
        assertThat(fleet.guests.get("ct:200").stops).isEqualTo(2);
    }
}
