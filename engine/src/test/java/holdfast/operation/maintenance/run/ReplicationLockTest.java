package holdfast.operation.maintenance.run;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.operation.maintenance.SshOperations;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@NullUnmarked
final class ReplicationLockTest extends SimulatedRuns {

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void bothMigrationsWaitForRunningReplication(boolean isManaged) throws InterruptedException {
        SimulatedFleet.Guest guest = fleet.addGuest("vm:100", "a1", isManaged);
        guest.replicatesUntil = Instant.EPOCH.plusSeconds(300);
        fleet.nodes.get("a1").afterBoot =
                () -> guest.replicatesUntil = fleet.now().plusSeconds(600);
        assertThat(statuses(start(plain()))).containsOnly("DONE");
        assertThat(waits).anyMatch(unmet -> unmet.getFirst().contains("pvesr status"));
        assertRestored("after the run");
    }

    @ParameterizedTest
    @CsvSource({"4, DONE", "5, STOPPED DRAIN"})
    void migrationThatLackedItsLockIsRepeated(int failures, String status) throws InterruptedException {
        fleet.addGuest("vm:100", "a1", false).lockFailures = failures;
        assertThat(statuses(start(plain()))).startsWith(status);
    }

    @Test
    void haFailureIsIgnoredOnlyIfEachFailedTaskLackedTheLock() {
        JsonNode locked =
                task("qmigrate", 100, "can't lock file '/var/lock/pve-manager/pve-migrate-100' - got timeout");
        JsonNode aborted = task("qmigrate", 100, "migration aborted");
        assertThat(SshOperations.onlyLackedLock("vm:100", List.of(locked, task("qmigrate", 1000, "migration aborted"))))
                .isTrue();
        assertThat(SshOperations.onlyLackedLock("vm:100", List.of(locked, aborted)))
                .isFalse();
        assertThat(SshOperations.onlyLackedLock("vm:100", List.of())).isFalse();
    }

    private static JsonNode task(String type, int id, String status) {
        return JsonMapper.shared()
                .createObjectNode()
                .put("type", type)
                .put("id", Integer.toString(id))
                .put("status", status);
    }

    @Test
    void returnByHaThatLackedItsLockIsRequestedAgain() throws InterruptedException {
        fleet.addGuest("vm:100", "a1", true).haLockFailures = 3;
        assertThat(statuses(start(with(plain(), "pause", "done")))).startsWith("DONE");
        assertThat(fleet.guests.get("vm:100").node).isEqualTo("a1");
    }
}
