package holdfast.output.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.operation.journal.Entry;
import holdfast.operation.journal.Journal;
import holdfast.operation.journal.JournalDirectory;
import holdfast.operation.journal.JournalException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ChangingRunTest {

    private static final String ID = "20261122T045259Z-a1b2c3";
    private static final String GRANT = "granted PVEAuditor on / to ann@pve until 2026-11-22T06:00:00Z";

    private static Entry planned(String target, String command) {
        return new Entry.Planned(
                Instant.EPOCH,
                target,
                "pve1",
                List.of(),
                List.of(),
                false,
                List.of(),
                List.of(new Entry.CommandChange(command, "a step", "", List.of())),
                List.of(),
                List.of());
    }

    @Test
    void grantNamesItsUserRoleAndReasonBeforeItsTimer(@TempDir Path state) throws JournalException {
        JournalDirectory runs = new JournalDirectory(state.resolve("runs"));
        try (Journal journal = runs.create(ID)) {
            journal.add(new Entry.Started(
                    Instant.EPOCH,
                    ID,
                    "access grant",
                    false,
                    "ops",
                    "desk",
                    "1",
                    List.of("access", "grant", "--why", "INC-1"),
                    List.of(),
                    "",
                    List.of(),
                    List.of("pve1"),
                    Optional.empty(),
                    List.of(),
                    Optional.empty()));
            journal.add(planned("pve1", "systemctl start timer"));
            journal.add(planned("cluster lab", "logger '" + GRANT + ": INC-1'"));
        }

        ChangingRun change = ChangingRun.of(runs.read(ID), /* isStored= */ true, List.of());

        assertThat(change.why()).isEqualTo("INC-1");
        assertThat(change.targets()).extracting(ChangingRun.Target::what).containsExactly(GRANT, "a step");
    }
}
