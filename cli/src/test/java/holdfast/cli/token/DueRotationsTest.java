package holdfast.cli.token;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.access.AccessExport;
import holdfast.model.access.AccessList;
import holdfast.model.access.Privileges;
import holdfast.model.access.RotationSchedule;
import holdfast.model.access.UserConfig;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class DueRotationsTest {

    private static final UserConfig CONFIG = UserConfig.parse("""
            user:ci@pve:1:0::::::
            token:ci@pve!short-r2:0:1:created=2026-01-01 rotated=2026-12-01:
            token:ci@pve!young:0:1:created=2026-12-01:
            token:ci@pve!old:0:1:created=2020-01-01:
            token:ci@pve!old-r2:0:1:created=2020-01-01 rotated=2026-12-30 replaces=old:
            token:ci@pve!expired:1000:1:created=2020-01-01:
            token:ci@pve!future:0:1:created=2030-01-01:
            token:ci@pve!undated:0:1::
            user:off@pve:0:0::::::
            token:off@pve!old:0:1:created=2020-01-01:
            """, Privileges.PVE_9);

    private static final AccessList LIST = new AccessList(
            Optional.empty(),
            List.of(),
            List.of(),
            List.of(new AccessList.TokenEntry(
                    "ci@pve!short",
                    Optional.empty(),
                    Optional.empty(),
                    List.of(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    true,
                    false,
                    List.of(),
                    Optional.of(30))),
            List.of(),
            List.of());

    @Test
    void onlyUsableTokensOfKnownAgeAreDue() {
        DueRotations due = DueRotations.of(
                CONFIG, new RotationSchedule(Optional.of(LIST), 365), Instant.parse("2026-12-31T00:00:00Z"));

        assertThat(due.steps())
                .extracting(step -> step.token() + " " + step.successor() + " " + step.started())
                .containsExactly("ci@pve!old ci@pve!old-r2 true", "ci@pve!short-r2 ci@pve!short-r3 false");
        assertThat(due.undated()).containsExactly("ci@pve!future", "ci@pve!undated");
    }

    @Test
    void exportPassesTheLimitToTheSuccessor() {
        assertThat(AccessExport.of(Optional.empty(), CONFIG, List.of(), LIST).tokens())
                .filteredOn(token -> token.rotateDays().isPresent())
                .extracting(AccessList.TokenEntry::id)
                .containsExactly("ci@pve!short-r2");
    }
}
