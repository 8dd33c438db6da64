package holdfast.audit.scan;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.cached.CachedProbeResult;
import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.InlineScript;
import holdfast.remote.probe.LoginUsed;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import holdfast.remote.session.Readings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeProbeCacheTest {

    private static final Duration LIMIT = Duration.ofSeconds(1);
    private static final ProbeCommand PLAIN = new ProbeCommand("plain", "uptime", LIMIT);
    private static final ProbeCommand EXPENSIVE = new ProbeCommand("dear", "smartctl", LIMIT, CacheMode.DAILY, "");
    private static final ProbeCommand LOG = new ProbeCommand(
            "log",
            "count",
            LIMIT,
            new CacheMode.Continued(last -> last.substring(0, 1), (last, now) -> last + now),
            "");
    private static final List<ProbeCommand> ALL = List.of(PLAIN, EXPENSIVE, LOG);
    private static final Instant MORNING = Instant.parse("2026-12-21T06:00:00Z");
    private static final Instant EVENING = Instant.parse("2026-12-21T23:59:59Z");

    /** Returns the readings if the node responds to every due probe with this output. */
    private static Readings respond(NodeProbeCache cache, Output output) {
        Map<String, Reading<Output>> outputs = new HashMap<>();
        cache.due().forEach(command -> outputs.put(command.name(), Reading.known(output)));
        return cache.complete(
                new Readings(outputs, Reading.unknown("no clock"), MORNING, new LoginUsed("root", /* byKey= */ true)));
    }

    private static Output stdout(String text) {
        return new Output(0, text, "");
    }

    private static Map<String, CachedProbeResult> after(String text) {
        NodeProbeCache first = new NodeProbeCache(ALL, Map.of(), MORNING);
        assertThat(first.due()).isEqualTo(ALL);
        assertThat(first.asOf()).isEmpty();
        return first.kept(respond(first, stdout(text)));
    }

    @Test
    void datedLinesKeepTheirFirstScanAlsoAfterAShortAbsence() {
        ProbeCommand dated = new ProbeCommand(
                "apt",
                "list",
                LIMIT,
                new CacheMode.Daily(output -> true, CacheMode.Daily.Dating.FIRST_SCAN_WITH_IT),
                "");
        Map<String, CachedProbeResult> kept = new HashMap<>();
        List<String> times = new ArrayList<>();
        List<String> scans = List.of("a\t1", "a\t2\nb\t1", "failed", "b\t1", "a\t2\nb\t1");
        for (int scan = 0; scan < scans.size(); scan++) {
            // As with --deep.
            kept.values().removeIf(result -> !result.isHistory());
            NodeProbeCache cache = new NodeProbeCache(List.of(dated), kept, Instant.ofEpochMilli(scan));
            String lines = scans.get(scan);
            Readings readings =
                    respond(cache, new Output(lines.equals("failed") ? 1 : 0, "#: dated\n" + lines + "\n#= 0\n", ""));
            kept.putAll(cache.kept(readings));
            Sections.parse(Objects.requireNonNull(kept.get("apt")).text())
                    .section(CacheMode.Daily.FIRST_SEEN)
                    .ifPresent(section -> times.add(section.text().replace('\n', ' ')));
        }
        assertThat(times).containsExactly("0 0", "0 0 1", "0 1", "0 0 1");
    }

    @Test
    void expensiveProbeRunsOncePerDay() {
        Map<String, CachedProbeResult> kept = after("one");
        assertThat(kept).containsOnlyKeys("dear", "log");

        NodeProbeCache same = new NodeProbeCache(ALL, kept, EVENING);
        assertThat(same.due()).extracting(ProbeCommand::name).containsExactly("plain", "log");
        assertThat(same.asOf()).containsExactly(Map.entry("dear", MORNING));
        Readings readings = respond(same, stdout("two"));
        assertThat(readings.output(EXPENSIVE)).isEqualTo(Reading.known(stdout("one")));
        assertThat(same.kept(readings))
                .as("a cached result keeps its original age")
                .containsOnlyKeys("log");

        assertThat(new NodeProbeCache(ALL, kept, EVENING.plusSeconds(1)).due())
                .extracting(ProbeCommand::name)
                .contains("dear");
    }

    @Test
    void logIsReadFromLastPosition() {
        NodeProbeCache next = new NodeProbeCache(List.of(LOG), after("one"), EVENING);
        assertThat(next.due().getFirst()).isEqualTo(new ProbeCommand("log", "count", LIMIT, CacheMode.NOTHING, "o"));
        Readings readings = respond(next, stdout("two"));
        assertThat(readings.output(LOG)).isEqualTo(Reading.known(stdout("onetwo")));
        assertThat(next.kept(readings).get("log"))
                .extracting(CachedProbeResult::text)
                .isEqualTo("onetwo");
        assertThat(respond(next, new Output(1, "", "no log")).output(LOG))
                .isEqualTo(Reading.known(new Output(1, "", "no log")));
    }

    @Test
    void outageIsNotCached() {
        ProbeCommand expensive =
                new ProbeCommand("dear", "list", LIMIT, new CacheMode.Daily(text -> !text.contains("down")), "");
        NodeProbeCache first = new NodeProbeCache(List.of(expensive), Map.of(), MORNING);
        Map<String, CachedProbeResult> kept = new HashMap<>(first.kept(respond(first, stdout("it is up"))));
        assertThat(new NodeProbeCache(List.of(expensive), kept, EVENING).due()).isEmpty();

        // As with --deep, which ignores the cache.
        kept.putAll(first.kept(respond(first, stdout("it is down"))));
        assertThat(new NodeProbeCache(List.of(expensive), kept, EVENING).due()).containsExactly(expensive);
    }

    @Test
    void cacheIsIgnoredIfCommandChanged() {
        ProbeCommand other = new ProbeCommand("dear", "smartctl --all", LIMIT, CacheMode.DAILY, "");
        assertThat(new NodeProbeCache(List.of(other), after("one"), EVENING).due())
                .containsExactly(other);
    }

    @Test
    void failedOrOversizedOutputIsNotCached() {
        NodeProbeCache first = new NodeProbeCache(ALL, Map.of(), MORNING);
        // PostgreSQL cannot store a NUL.
        for (Output output : List.of(new Output(1, "one", ""), stdout("x".repeat(70_000)), stdout("a\0b"))) {
            Map<String, CachedProbeResult> kept = first.kept(respond(first, output));
            assertThat(kept.values()).extracting(CachedProbeResult::text).containsOnly("");
            assertThat(new NodeProbeCache(ALL, kept, EVENING).due()).isEqualTo(ALL);
        }
    }

    @Test
    void cachedOutputIsUsedUntilItsInputsChange(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("input"), "one");
        String script = InlineScript.command(
                "# requires: files inputs\ninputs(@ARGV); contents('file', @ARGV);", file.toString());
        List<ProbeCommand> probe = List.of(new ProbeCommand("daily", script, LIMIT, CacheMode.DAILY, ""));
        NodeProbeCache first = new NodeProbeCache(probe, Map.of(), MORNING);
        Map<String, CachedProbeResult> kept = first.kept(run(first));

        NodeProbeCache unchanged = new NodeProbeCache(probe, kept, EVENING);
        Readings cached = run(unchanged);
        assertThat(cached.output(probe.getFirst()))
                .isEqualTo(
                        Reading.known(stdout(requireNonNull(kept.get("daily")).text())));
        assertThat(unchanged.asOf()).containsExactly(Map.entry("daily", MORNING));
        assertThat(unchanged.kept(cached)).isEmpty();

        Files.writeString(file, "three");
        NodeProbeCache changed = new NodeProbeCache(probe, kept, EVENING);
        assertThat(requireNonNull(changed.kept(run(changed)).get("daily")).text())
                .contains("three");
        assertThat(changed.asOf()).isEmpty();
    }

    private static Readings run(NodeProbeCache cache) throws Exception {
        ProbeCommand command = cache.due().getFirst();
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", command.command());
        builder.environment().put("before", command.before());
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return respond(cache, new Output(process.waitFor(), output, ""));
    }

    @Test
    void lowerBoundIsThePreviousScanAndNeverTheFirstOne() {
        var dating = new CacheMode.Daily(output -> true, CacheMode.Daily.Dating.LAST_SCAN_WITHOUT_IT);
        ProbeCommand dated = new ProbeCommand("guests", "list", LIMIT, dating, "");
        Map<String, CachedProbeResult> kept = new HashMap<>();
        List<String> times = new ArrayList<>();
        List<String> scans = List.of("a", "a\nb", "b", "a\nb");
        for (int scan = 0; scan < scans.size(); scan++) {
            kept.values().removeIf(result -> !result.isHistory());
            NodeProbeCache cache = new NodeProbeCache(List.of(dated), kept, Instant.ofEpochMilli(10L + scan));
            kept.putAll(cache.kept(respond(cache, stdout("#: dated\n" + scans.get(scan) + "\n#= 0\n"))));
            times.add(Sections.parse(Objects.requireNonNull(kept.get("guests")).text())
                    .required(CacheMode.Daily.FIRST_SEEN)
                    .replace('\n', ' '));
        }
        assertThat(times).containsExactly("0 0", "0 0 10", "0 10", "0 12 10");
    }
}
