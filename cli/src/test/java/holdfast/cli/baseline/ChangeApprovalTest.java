package holdfast.cli.baseline;

import static holdfast.remote.cached.ConfigSnapshot.USERS;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.baseline.ApprovedFleet;
import holdfast.checks.config.OwnChanges;
import holdfast.model.access.UserEntry;
import holdfast.remote.cached.ConfigChange;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ChangeApprovalTest {

    private static final String APPROVED = "user:root@pam:1:0::::::\nuser:old@pve:1:0::::::\n";
    private static final String ENABLED = new UserEntry(UserEntry.Kind.USER, "old@pve", UserEntry.ENABLE).key();

    @Test
    void entryOfAFixIsApprovedWithoutTheOtherChangesOfItsFile() {
        ApprovedFleet fleet = ApprovedFleet.EMPTY.with(
                List.of(new ApprovedFleet.Config("ca prod", Set.of("pve1"), Map.of(USERS, APPROVED), Map.of())));
        String found = APPROVED + "user:intruder@pve:1:0::::::\n";
        List<ConfigChange> changes = List.of(
                change(ConfigChange.Kind.FOUND, USERS, "", found),
                change(ConfigChange.Kind.FIX, ENABLED, "1", "0"),
                change(ConfigChange.Kind.FIX, USERS, found, found.replace("old@pve:1", "old@pve:0")));

        ApprovedFleet.Config proposed = new ChangeApproval(changes, List.of(), Map.of())
                .addTo(fleet)
                .configs()
                .getFirst();

        assertThat(proposed.items()).containsEntry(USERS, APPROVED);
        assertThat(proposed.userEntries()).isEqualTo(Map.of(ENABLED, Optional.of("0")));
        OwnChanges expectedLater = OwnChanges.appliedTo(
                proposed.asApproved(Instant.EPOCH, List.of("ca prod"), List.of()), /* acceptsRoutine= */ false);
        assertThat(expectedLater.userEntries()).isEqualTo(proposed.userEntries());
    }

    private static ConfigChange change(ConfigChange.Kind kind, String item, String before, String after) {
        return new ConfigChange("ca prod", "run", kind, item, ConfigChange.digest(before), Optional.of(after));
    }
}
