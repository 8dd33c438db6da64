package holdfast.operation.maintenance.run;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.operation.journal.Entry;
import holdfast.operation.journal.JournalException;
import holdfast.operation.maintenance.Checkpoint;
import holdfast.operation.maintenance.CheckpointKey;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.MaintenanceRequest.Pause;
import holdfast.operation.maintenance.MaintenanceRequest.Reboot;
import holdfast.operation.maintenance.MaintenanceRequest.Unmovable;
import holdfast.operation.maintenance.MaintenanceState;
import holdfast.operation.maintenance.NodePlan;
import holdfast.operation.maintenance.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullUnmarked;
import tools.jackson.databind.json.JsonMapper;

/** Plans, starts, resumes and aborts runs on a {@link SimulatedFleet}. */
@NullUnmarked
abstract class SimulatedRuns {

    static final MaintenanceRequest EVERYTHING = request(Reboot.IF_NEEDED, "true", true, Unmovable.SHUTDOWN);

    /** Every list of unmet conditions that was shown. */
    final List<List<String>> waits = new CopyOnWriteArrayList<>();

    final List<String> messages = new CopyOnWriteArrayList<>();
    boolean isWatched = true;

    private final Maintenance.Listener listener = new Maintenance.Listener() {
        @Override
        public void progress(String node, Step step, String message) {
            if (isWatched) {
                messages.add(message);
            }
        }

        @Override
        public void waiting(String node, Step step, List<String> unmet, Instant deadline) {
            if (isWatched && !unmet.isEmpty()) {
                waits.add(unmet);
            }
        }

        @Override
        public void finished(NodeOutcome outcome) {}
    };

    SimulatedFleet fleet = new SimulatedFleet().withCluster("a");

    static MaintenanceRequest request(Reboot reboot, String command, boolean containers, Unmovable unmovable) {
        return new MaintenanceRequest(
                true,
                reboot,
                Optional.ofNullable(command),
                containers,
                unmovable,
                Duration.ofMinutes(30),
                Duration.ofMinutes(3),
                false,
                Pause.NEVER,
                Optional.empty(),
                false,
                List.of(),
                false,
                List.of(),
                List.of(),
                List.of());
    }

    static MaintenanceRequest plain() {
        return request(Reboot.IF_NEEDED, null, false, Unmovable.REFUSE);
    }

    List<NodePlan> plan(MaintenanceRequest request) throws InterruptedException {
        return Maintenance.plan(fleet.all(), request, fleet, (node, activity) -> {});
    }

    MaintenanceState confirmed(MaintenanceRequest request) throws InterruptedException {
        return MaintenanceState.of("run", request, Maintenance.possible(plan(request)));
    }

    /** Returns no outcomes if the controller was killed, or could not write its plan. */
    List<NodeOutcome> run(MaintenanceState state) {
        try {
            return new Maintenance(state, fleet, fleet, listener, fleet, 4).run();
        } catch (SimulatedFleet.Killed | JournalException e) {
            return List.of();
        } catch (IllegalStateException e) {
            assertThat(e).hasRootCauseInstanceOf(SimulatedFleet.Killed.class);
            return List.of();
        }
    }

    List<NodeOutcome> start(MaintenanceRequest request) throws InterruptedException {
        return run(confirmed(request));
    }

    List<NodeOutcome> resume(MaintenanceRequest request, boolean abort) {
        return run(MaintenanceState.replay(fleet.journal).continued(request, abort));
    }

    static List<String> statuses(List<NodeOutcome> outcomes) {
        return outcomes.stream()
                .map(outcome -> outcome.status() + (outcome.failed() ? " " + outcome.step() : ""))
                .toList();
    }

    void busyCluster() {
        fleet = new SimulatedFleet().withCluster("a");
        fleet.addGuest("vm:100", "a1", true);
        fleet.addGuest("vm:101", "a1", false);
        fleet.addGuest("vm:102", "a2", false).movable = false;
        fleet.addGuest("ct:200", "a3", false);
    }

    void assertRestored(String scenario) {
        fleet.restart(Duration.ofMinutes(15));
        assertThat(fleet.violations).as(scenario).isEmpty();
        assertThat(fleet.locks).as(scenario).isEmpty();
        assertThat(fleet.nodes.values()).as(scenario).noneMatch(node -> node.noout || node.haMaintenance);
        assertThat(fleet.guests.values())
                .as(scenario)
                .allMatch(guest -> guest.running && guest.node.equals(guest.home));
        assertThat(fleet.guests.values())
                .as(scenario)
                .noneMatch(guest -> guest.movable && guest.id.startsWith("vm:") && guest.stops > 0);
    }

    /** Returns the request with another value for one of its components, as a journal stores that value. */
    static MaintenanceRequest with(MaintenanceRequest request, String component, Object value) {
        Entry.Checkpoint saved = Checkpoint.EMPTY
                .with(CheckpointKey.REQUEST, Optional.of(request))
                .entry(Instant.EPOCH, "");
        saved.values()
                .withObjectProperty("request")
                .set(component, JsonMapper.shared().valueToTree(value));
        return Checkpoint.of(saved).get(CheckpointKey.REQUEST).orElseThrow();
    }

    static MaintenanceRequest accepting(MaintenanceRequest request) {
        return with(request, "acceptChanges", true);
    }

    static String reasons(List<NodeOutcome> outcomes) {
        return String.join(
                "\n",
                outcomes.stream().flatMap(outcome -> outcome.reasons().stream()).toList());
    }
}
