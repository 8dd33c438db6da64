package holdfast.cli.history;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.Journal;
import holdfast.operation.journal.JournalException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** A fix whose journal has no end is running while its process holds the lock, and interrupted afterward. */
final class RunningFixHistoryTest {

    private static final String ID = "20261122T010000Z-000000";

    @TempDir
    private Path state;

    @Test
    void fixIsRunningUntilItsLockIsReleased() throws JournalException, IOException {
        begin();
        RunLock lock = new RunLock(state.resolve("maintenance.lock"), ID);
        assertThat(lock.acquire()).isTrue();
        try {
            assertThat(run("history").out()).contains(" running").doesNotContain("interrupted");
            assertThat(run("history", ID).out())
                    .containsPattern("outcome +running")
                    .contains("pve1: not finished yet")
                    .doesNotContain("interrupted", "undo");
            assertThat(states("history", "--format", "json")).containsExactly("running");
            assertThat(run("history", ID, "--format", "json")
                            .json()
                            .get("state")
                            .asString())
                    .isEqualTo("running");
        } finally {
            lock.release();
        }
        assertThat(run("history").out()).contains("interrupted").doesNotContain(" running");
        assertThat(run("history", ID).out()).containsPattern("outcome +interrupted");
        assertThat(states("history", "--format", "json")).isEmpty();
    }

    private void begin() throws JournalException {
        Instant at = Instant.parse("2026-11-22T01:00:00Z");
        try (Journal journal = Program.in(state).runs().create(ID)) {
            journal.add(new Entry.Started(
                    at,
                    ID,
                    "fix",
                    false,
                    "ops",
                    "desk",
                    "0.1.0",
                    List.of("fix"),
                    List.of("fleet.yml"),
                    "",
                    List.of(),
                    List.of("pve1"),
                    Optional.empty(),
                    List.of(),
                    Optional.empty()));
            journal.add(new Entry.Checkpoint(
                    at, "pve1", "armed", JsonMapper.shared().createObjectNode()));
        }
    }

    private List<String> states(String... words) {
        return run(words).json().findValuesAsString("state");
    }

    private Invocation run(String... words) {
        Invocation run = Program.in(state).runWithColumns(400, words);
        assertThat(run.code()).as(run.err()).isZero();
        return run;
    }
}
