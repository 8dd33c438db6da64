package holdfast.cli.history;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.Invocation;
import holdfast.cli.Program;
import holdfast.cli.replay.Replay;
import holdfast.cli.token.TokenNodes;
import holdfast.lab.embedded.SimulatedCluster;
import holdfast.operation.journal.Entry;
import holdfast.operation.journal.Journal;
import holdfast.operation.journal.JournalException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** A maintenance with resumes and aborts in {@code status} and {@code history}. */
final class MaintenanceHistoryTest {

    private static final int KILLED = -1;

    @TempDir
    private Path state;

    private final Map<String, Integer> attempts = new HashMap<>();
    private int runs;

    private String start(int exitCode, String... nodes) throws JournalException {
        return part(Optional.empty(), false, exitCode, nodes);
    }

    private String resume(String origin, int exitCode, String... nodes) throws JournalException {
        return part(Optional.of(origin), false, exitCode, nodes);
    }

    private String abort(String origin, int exitCode, String... nodes) throws JournalException {
        return part(Optional.of(origin), true, exitCode, nodes);
    }

    /** Each node is its name, the step that it has reached, and the keys that are set in its checkpoint. */
    private String part(Optional<String> earlier, boolean aborts, int exitCode, String... nodes)
            throws JournalException {
        String id = "20261122T%02d0000Z-000000".formatted(++runs);
        String origin = earlier.orElse(id);
        Instant at = Instant.parse("2026-11-22T%02d:00:00Z".formatted(runs));
        try (Journal journal = Program.in(state).runs().create(id)) {
            journal.add(new Entry.Started(
                    at,
                    id,
                    "maintain",
                    false,
                    "ops",
                    "desk",
                    "0.1.0",
                    List.of("maintain"),
                    List.of("fleet.yml"),
                    "",
                    List.of(),
                    List.of(nodes).stream().map(node -> node.split(" ")[0]).toList(),
                    Optional.empty(),
                    List.of(),
                    Optional.empty()));
            journal.add(new Entry.Checkpoint(
                    at,
                    "",
                    "gate",
                    JsonMapper.shared()
                            .createObjectNode()
                            .put("origin", origin)
                            .put("attempt", attempts.merge(origin, 1, Integer::sum) - 1)
                            .put("aborted", aborts)));
            for (String node : nodes) {
                List<String> words = List.of(node.split(" "));
                String name = words.getFirst();
                String step = words.get(1);
                ObjectNode values = JsonMapper.shared().createObjectNode();
                values.putObject("node")
                        .put("member", name)
                        .put("cluster", "lab")
                        .putArray("peers");
                words.stream().skip(2).forEach(key -> values.put(key, true));
                journal.add(new Entry.Checkpoint(at, name, step, values));
                if (exitCode != KILLED) {
                    journal.add(
                            switch (step) {
                                case "done" -> new Entry.Finished(at, name, Entry.State.APPLIED, "");
                                case "gate" -> new Entry.Finished(at, name, Entry.State.REFUSED, "in part " + runs);
                                default -> new Entry.Step(at, name, "stopped", "in part " + runs);
                            });
                }
            }
            if (exitCode != KILLED) {
                journal.add(new Entry.Ended(at, exitCode));
            }
        }
        return id;
    }

    private Invocation run(String... words) {
        Invocation run = Program.in(state).runWithColumns(400, words);
        assertThat(run.code()).as(run.err()).isZero();
        return run;
    }

    private JsonNode history(String run) {
        return run("history", run, "--format", "json").json();
    }

    private List<String> states() {
        return run("history", "--format", "json").json().findValuesAsString("state");
    }

    /** Returns the state and the next command of each entry in the status. */
    private List<String> unfinished() {
        return run("status", "--format", "json")
                .json()
                .get("unfinished")
                .valueStream()
                .map(run -> run.get("state").asString() + ":"
                        + run.get("next").asString().replaceFirst("\\S+", ""))
                .toList();
    }

    @Test
    void partsAreOneRunUnderTheFirstId() throws JournalException {
        String first = start(1, "pve1 done", "pve2 gate");
        String second = resume(first, 4, "pve1 done", "pve2 upgrade");
        String third = resume(first, 0, "pve1 done", "pve2 done");

        assertThat(run("history").out()).contains(first, " applied ").doesNotContain(second, third);
        assertThat(states()).containsExactly("done");
        assertThat(unfinished()).isEmpty();
        JsonNode joined = history(first);
        assertThat(List.of(history(second), history(third), history("last"))).containsOnly(joined);
        assertThat(joined.get("outcome").asString()).isEqualTo("applied");
        assertThat(joined.get("exitCode").asInt()).isZero();
        assertThat(joined.get("parts").findValuesAsString("id")).containsExactly(first, second, third);
        assertThat(run("history", second).out())
                .containsSubsequence(first, second, third, "pve2: applied", "refused: in part 1", "stopped: in part 2");
    }

    @Test
    void lastIsTheMaintenanceThatWasResumedLast() throws JournalException {
        String first = start(4, "pve1 upgrade");
        start(0, "pve9 done");
        resume(first, 0, "pve1 done");
        assertThat(history("last").get("id").asString()).isEqualTo(first);
    }

    @Test
    void killedResumeDoesNotShowTheOutcomeOfAnEarlierPart() throws JournalException {
        String first = start(1, "pve1 done", "pve2 gate");
        resume(first, KILLED, "pve1 done", "pve2 reboot");
        assertThat(run("history", first).out()).contains("pve1: applied", "pve2: interrupted");
        assertThat(history(first).get("exitCode").isNull()).isTrue();
        assertThat(unfinished()).containsExactly("unfinished: maintain --resume " + first);
    }

    @Test
    void runningMaintenanceIsNotToBeResumed() throws JournalException, IOException {
        String first = start(KILLED, "pve1 upgrade");
        start(1, "pve2 gate");
        RunLock lock = new RunLock(state.resolve("maintenance.lock"), first);
        assertThat(lock.acquire()).isTrue();
        try {
            assertThat(states()).containsExactly("running", "unfinished");
            assertThat(run("status").out())
                    .containsPattern("running +maintain " + first)
                    .doesNotContain("--resume");
            assertThat(run("history", first).out())
                    .contains("running", "pve1: at step upgrade")
                    .doesNotContain("interrupted", "--resume");
        } finally {
            lock.release();
        }
        assertThat(unfinished()).first().isEqualTo("unfinished: maintain --resume " + first);
    }

    @Test
    void failedAbortStaysUnfinishedAfterLaterRunsUntilItHasEnded() throws JournalException {
        String first = start(4, "pve1 rejoin", "pve2 gate");
        abort(first, 4, "pve1 move-back", "pve2 gate");
        start(0, "pve1 done", "pve2 done");
        assertThat(unfinished()).containsExactly("unfinished: maintain --abort " + first);

        // Exit code 3 is a notification that was not delivered.
        abort(first, 3, "pve1 gate", "pve2 gate");
        assertThat(unfinished()).isEmpty();
        assertThat(states()).containsExactly("aborted", "done");
    }

    @Test
    void abortEndsAMaintenanceThatStoppedInItsClosingScan() throws JournalException {
        String first = start(4, "pve1 scan");
        assertThat(unfinished()).containsExactly("unfinished: maintain --resume " + first);
        abort(first, 0, "pve1 scan");
        assertThat(unfinished()).isEmpty();
    }

    @Test
    void pauseIsPausedUntilItsLockIsLost() throws JournalException {
        String first = start(6, "pve1 noout paused");
        assertThat(unfinished()).containsExactly("paused: maintain --resume " + first);
        assertThat(run("history", first).out()).contains("pve1: paused");
        assertThat(run("status").out()).contains("(paused)", "another person", "history --from-nodes", "access grants");

        resume(first, 4, "pve1 noout paused lock-lost");
        assertThat(unfinished()).containsExactly("unfinished: maintain --abort " + first);
        assertThat(run("history", first).out()).contains("pve1: stopped", "--abort " + first);
    }

    @Test
    void laterRunDoesNotEndEarlierOne() throws JournalException {
        String first = start(6, "pve1 done", "pve2 gate");
        start(0, "pve2 done");

        assertThat(unfinished()).containsExactly("paused: maintain --resume " + first);
    }

    @Test
    void missingJournalIsReportedAndHidesNoOtherRun() throws JournalException, IOException {
        String first = start(4, "pve1 upgrade");
        String second = resume(first, 4, "pve1 upgrade");
        String other = start(4, "pve2 upgrade");
        Files.delete(state.resolve("runs/" + first + "/journal.jsonl"));
        Files.delete(state.resolve("runs/" + first));

        assertThat(unfinished()).containsExactly("unfinished: maintain --resume " + other);
        assertThat(run("status").err()).contains(first, "history verify");
        assertThat(run("history").out()).contains(second, other);
        assertThat(run("history", second).out()).contains("continues  " + first);
    }

    @Test
    @Tag("integration")
    @Tag("exhaustive")
    void storedPartsOfARealMaintenanceAreOneRun() throws IOException {
        TokenNodes.assumePerl();
        try (SimulatedCluster nodes = TokenNodes.start(1)) {
            Program program = Program.in(state);
            List<String> start = new ArrayList<>(List.of("maintain --wait 1m --run false --yes -u ops -b".split(" ")));
            start.addAll(List.of("-i", "pve1,", "-F", nodes.sshConfig().toString()));
            assertThat(program.run(start).code()).isEqualTo(4);
            String first = history("last").get("id").asString();

            List<String> during = new ArrayList<>();
            Invocation resumed = program.runAndReact(
                    "run false", () -> during.addAll(unfinished()), "maintain", "--resume", first, "--yes");
            assertThat(resumed.code()).as(resumed.err()).isEqualTo(4);
            assertThat(during).containsExactly("running: history " + first);
            assertThat(unfinished()).containsExactly("unfinished: maintain --resume " + first);

            run("maintain", "--abort", history(first).at("/parts/1/id").asString(), "--yes");
            assertThat(unfinished()).isEmpty();
            assertThat(run("history", "--format", "json", "-n", "1").json())
                    .singleElement()
                    .satisfies(run -> {
                        assertThat(run.get("id").asString()).isEqualTo(first);
                        assertThat(run.get("state").asString()).isEqualTo("aborted");
                        assertThat(run.get("parts")).hasSize(3);
                        assertThat(run.get("digest")).isEqualTo(history(first).at("/stored/digest"));
                    });
            assertThat(run(
                                    "history",
                                    "--from-nodes",
                                    "--format",
                                    "json",
                                    "-i",
                                    "pve1,",
                                    "-F",
                                    start.getLast(),
                                    "-u",
                                    "ops",
                                    "-b")
                            .json()
                            .findValuesAsString("id"))
                    .containsExactly(first);
            assertThat(run("history", "verify").out()).contains("3 journals", "intact");
        }
    }

    @Test
    void statusNamesTheNodesThatWereChangedAfterItsScan() throws JournalException {
        Replay replay = Replay.of(Replay.PVE9, state);
        new Program(
                        Program.in(state).state(),
                        ssh -> replay,
                        Clock.fixed(Instant.parse("2026-11-22T01:30:00Z"), ZoneOffset.UTC))
                .run(replay.words("scan"));
        start(0, "pve1 done");
        assertThat(run("status", "--format", "json").json().get("changedSince")).isEmpty();

        String later = start(0, "pve2 done", "pve3 gate");

        assertThat(run("status").out()).contains(later + " changed pve2 after this scan");
    }
}
