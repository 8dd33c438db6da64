package holdfast.run;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.memory.KeptAnswer;
import holdfast.probe.LoginUsed;
import holdfast.probe.Output;
import holdfast.probe.Perl;
import holdfast.probe.ProbeCommand;
import holdfast.probe.Reading;
import holdfast.probe.Recall;
import holdfast.session.Readings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RevisitTest {

    private static final Duration LIMIT = Duration.ofSeconds(1);
    private static final ProbeCommand PLAIN = new ProbeCommand("plain", "uptime", LIMIT);
    private static final ProbeCommand DEAR = new ProbeCommand("dear", "smartctl", LIMIT, Recall.DAILY, "");
    private static final ProbeCommand LOG = new ProbeCommand(
            "log", "count", LIMIT, new Recall.Continued(last -> last.substring(0, 1), (last, now) -> last + now), "");
    private static final List<ProbeCommand> ALL = List.of(PLAIN, DEAR, LOG);
    private static final Instant MORNING = Instant.parse("2026-12-21T06:00:00Z");
    private static final Instant EVENING = Instant.parse("2026-12-21T23:59:59Z");

    /** Returns the readings if the node responds to every due probe with this output. */
    private static Readings answered(Revisit revisit, Output output) {
        Map<String, Reading<Output>> answers = new HashMap<>();
        revisit.due().forEach(command -> answers.put(command.name(), Reading.known(output)));
        return revisit.complete(
                new Readings(answers, Reading.unknown("no clock"), MORNING, new LoginUsed("root", /* byKey= */ true)));
    }

    private static Output said(String text) {
        return new Output(0, text, "");
    }

    private static Map<String, KeptAnswer> after(String text) {
        Revisit first = new Revisit(ALL, Map.of(), MORNING);
        assertThat(first.due()).isEqualTo(ALL);
        assertThat(first.asOf()).isEmpty();
        return first.kept(answered(first, said(text)));
    }

    @Test
    void expensiveProbeRunsOncePerDay() {
        Map<String, KeptAnswer> kept = after("one");
        assertThat(kept).containsOnlyKeys("dear", "log");

        Revisit same = new Revisit(ALL, kept, EVENING);
        assertThat(same.due()).extracting(ProbeCommand::name).containsExactly("plain", "log");
        assertThat(same.asOf()).containsExactly(Map.entry("dear", MORNING));
        Readings readings = answered(same, said("two"));
        assertThat(readings.output(DEAR)).isEqualTo(Reading.known(said("one")));
        assertThat(same.kept(readings))
                .as("a cached result keeps its original age")
                .containsOnlyKeys("log");

        assertThat(new Revisit(ALL, kept, EVENING.plusSeconds(1)).due())
                .extracting(ProbeCommand::name)
                .contains("dear");
    }

    @Test
    void logIsReadFromLastPosition() {
        Revisit next = new Revisit(List.of(LOG), after("one"), EVENING);
        assertThat(next.due().getFirst()).isEqualTo(new ProbeCommand("log", "count", LIMIT, Recall.NOTHING, "o"));
        Readings readings = answered(next, said("two"));
        assertThat(readings.output(LOG)).isEqualTo(Reading.known(said("onetwo")));
        assertThat(next.kept(readings).get("log")).extracting(KeptAnswer::text).isEqualTo("onetwo");
        assertThat(answered(next, new Output(1, "", "no log")).output(LOG))
                .isEqualTo(Reading.known(new Output(1, "", "no log")));
    }

    @Test
    void outageIsNotCached() {
        ProbeCommand dear =
                new ProbeCommand("dear", "list", LIMIT, new Recall.Daily(answer -> !answer.contains("down")), "");
        Revisit first = new Revisit(List.of(dear), Map.of(), MORNING);
        Map<String, KeptAnswer> kept = new HashMap<>(first.kept(answered(first, said("it is up"))));
        assertThat(new Revisit(List.of(dear), kept, EVENING).due()).isEmpty();

        // As with --deep, which ignores the cache.
        kept.putAll(first.kept(answered(first, said("it is down"))));
        assertThat(new Revisit(List.of(dear), kept, EVENING).due()).containsExactly(dear);
    }

    @Test
    void cacheIsIgnoredIfCommandChanged() {
        ProbeCommand other = new ProbeCommand("dear", "smartctl --all", LIMIT, Recall.DAILY, "");
        assertThat(new Revisit(List.of(other), after("one"), EVENING).due()).containsExactly(other);
    }

    @Test
    void failedOrOversizedOutputIsNotCached() {
        Revisit first = new Revisit(ALL, Map.of(), MORNING);
        // PostgreSQL cannot store a NUL.
        for (Output output : List.of(new Output(1, "one", ""), said("x".repeat(70_000)), said("a\0b"))) {
            Map<String, KeptAnswer> kept = first.kept(answered(first, output));
            assertThat(kept.values()).extracting(KeptAnswer::text).containsOnly("");
            assertThat(new Revisit(ALL, kept, EVENING).due()).isEqualTo(ALL);
        }
    }

    @Test
    void cachedOutputIsUsedUntilItsInputsChange(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("input"), "one");
        String script = Perl.command("inputs(@ARGV); contents('file', @ARGV);", file.toString());
        List<ProbeCommand> probe = List.of(new ProbeCommand("daily", script, LIMIT, Recall.DAILY, ""));
        Revisit first = new Revisit(probe, Map.of(), MORNING);
        Map<String, KeptAnswer> kept = first.kept(run(first));

        Revisit unchanged = new Revisit(probe, kept, EVENING);
        Readings cached = run(unchanged);
        assertThat(cached.output(probe.getFirst()))
                .isEqualTo(Reading.known(said(requireNonNull(kept.get("daily")).text())));
        assertThat(unchanged.asOf()).containsExactly(Map.entry("daily", MORNING));
        assertThat(unchanged.kept(cached)).isEmpty();

        Files.writeString(file, "three");
        Revisit changed = new Revisit(probe, kept, EVENING);
        assertThat(requireNonNull(changed.kept(run(changed)).get("daily")).text())
                .contains("three");
        assertThat(changed.asOf()).isEmpty();
    }

    private static Readings run(Revisit revisit) throws Exception {
        ProbeCommand command = revisit.due().getFirst();
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", command.command());
        builder.environment().put("before", command.before());
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return answered(revisit, new Output(process.waitFor(), output, ""));
    }
}
