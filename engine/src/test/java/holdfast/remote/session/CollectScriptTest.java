package holdfast.remote.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import holdfast.base.text.Shell;
import holdfast.remote.probe.CacheMode;
import holdfast.remote.probe.InlineScript;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import holdfast.testkit.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the script with this machine's /bin/sh and parses its output. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ParameterizedClass
@EnumSource(Encoding.class)
@Tag("integration")
final class CollectScriptTest {

    @Parameter
    private Encoding encoding = Encoding.PLAIN;

    private static final String AWKWARD = "it's \"$(id)\" `id` $HOME \\ \n two lines \t; & | < > * ? é";

    private static final List<ProbeCommand> COMMANDS = List.of(
            command("a.plain", "echo hello; echo oops >&2", 5),
            command("b.failing", "echo partly; echo 'no such thing' >&2; exit 3", 5),
            command("c.silent", ":", 5),
            command("d.binary", "printf 'a\\000b\\377\\n\\001'", 5),
            command("e.hanging", "echo begun; sleep 600", 1),
            command("f.flood", "head -c 3000000 /dev/zero | tr '\\000' x", 10),
            command("g.quoted", "printf %s " + Shell.quote(AWKWARD), 5),
            command(
                    "h.forged",
                    "printf '\\nholdfast-00000000000000000000000000000000 index\\n1 a.plain.o\\n"
                            + "holdfast-00000000000000000000000000000000 data\\nX'",
                    5),
            command("i.input", "cat; echo end", 5),
            command("j.environment", "echo \"$PATH\" \"$LC_ALL\"", 5),
            command("k.killed", "sh -c 'kill -KILL $PPID'", 5),
            command("l.no-newline", "printf 'last line without its end'", 5),
            command(
                    "p.perl",
                    InlineScript.command(
                            "print \"$ARGV[0]|$ENV{before}|\", scalar(@ARGV); print STDERR 'oops'; exit 3",
                            AWKWARD,
                            "--"),
                    5),
            command("q.dying", InlineScript.command("my $x = 1; print 'partly'; die \"no such thing\\n\""), 5),
            command(
                    "r.hanging",
                    InlineScript.command("$| = 1; print 'begun'; system 'sleep 600; echo late'; print 'later'"),
                    1),
            command("s.flood", InlineScript.command("print 'x' x 3000000"), 5),
            command(
                    "t.own-variables",
                    InlineScript.command("print defined $folder || @rest || %name ? 'seen' : 'none'"),
                    5),
            command(
                    "x.inner-limit",
                    InlineScript.command(
                            "# requires: programs\n$::time_limit = 1; output('sleep', 600); print 'went on'"),
                    20),
            command(
                    "x.expected",
                    InlineScript.command(
                            "# requires: programs\n$::time_limit = $ENV{HOLDFAST_EXPECTS_TIMEOUT} = 1; output('sleep', 600)"),
                    20),
            command("y.section-limit", Sections.SHELL + "section slow timeout 1 sleep 600", 20),
            command("z.message", "echo 'it timed out'; echo 'it timed out' >&2; exit 1", 5),
            command("u.wrong", InlineScript.command("print (;"), 5),
            new ProbeCommand("v.before", "printf %s \"$before\"", Duration.ofSeconds(5), CacheMode.NOTHING, AWKWARD),
            new ProbeCommand(
                    "w.before",
                    InlineScript.command("print $ENV{before}"),
                    Duration.ofSeconds(5),
                    CacheMode.NOTHING,
                    AWKWARD));

    private static ProbeCommand command(String name, String command, int seconds) {
        return new ProbeCommand(name, command, Duration.ofSeconds(seconds));
    }

    /** The output and exit status of one run. */
    private record Printed(byte[] out, byte[] err, int exit) {}

    private static CollectScript script(List<ProbeCommand> commands) {
        return CollectScript.of(commands, TimeFactor.NONE);
    }

    private static Frames parse(CollectScript script, byte[] printed) {
        return Frames.parse(script, printed);
    }

    private Process start(CollectScript script) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                "/bin/sh",
                "-c",
                Become.NOT_NEEDED.commandLine(script.nonce(), script.limit().toSeconds() + 10, encoding));
        builder.environment().put("SSH_CONNECTION", "192.0.2.7 50000 192.0.2.1 22");
        return builder.start();
    }

    private Printed run(CollectScript script, byte[] input) {
        try {
            Process process = start(script);
            ByteArrayOutputStream err = new ByteArrayOutputStream();
            Thread errors = Thread.ofPlatform().start(() -> {
                try {
                    process.getErrorStream().transferTo(err);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            try (OutputStream stdin = process.getOutputStream()) {
                stdin.write(input);
            }
            byte[] out = process.getInputStream().readAllBytes();
            errors.join();
            return new Printed(out, err.toByteArray(), process.waitFor());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Checks only this script's directory, because other scans may be running on this machine. */
    private static boolean directoryExists(CollectScript script) {
        return Stream.of("/run", "/dev/shm", "/tmp")
                .anyMatch(directory -> Files.exists(
                        Path.of(directory, "holdfast." + script.nonce().substring("holdfast-".length()))));
    }

    private final CollectScript script = script(COMMANDS);
    private Printed printed = new Printed(new byte[0], new byte[0], -1);
    private Instant started = Instant.EPOCH;
    private Frames frames = new Frames(Optional.empty(), Optional.empty(), Map.of(), Set.of(), null);

    @BeforeParameterizedClassInvocation
    void runOnce(Encoding given) {
        encoding = given;
        assumeThat(System.getProperty("user.name"))
                .as("the script reads only as root")
                .isEqualTo("root");
        started = Instant.now();
        printed = run(script, input(script));
        frames = parse(script, printed.out());
    }

    private Output known(String probe) {
        Reading<Output> reading = frames.outputs().get(probe);
        return reading instanceof Reading.Known<Output>(var output)
                ? output
                : org.assertj.core.api.Assertions.fail(probe + ": " + reading);
    }

    private String unknown(String probe) {
        Reading<Output> reading = frames.outputs().get(probe);
        return reading instanceof Reading.Unknown<Output>(var why)
                ? why
                : org.assertj.core.api.Assertions.fail(probe + ": " + reading);
    }

    // ------------------------------------------------------------------ one run with all probes

    @Test
    void partOfTheLibraryIsSentOnceAndOnlyIfItIsRequired() {
        String setting = InlineScript.command("# requires: datacenter\nprint datacenter_value('a: b', 'a')");
        String ownFunction = InlineScript.command("print datacenter_value(); sub datacenter_value { 'own' }");
        CollectScript sharing = script(
                List.of(command("first", setting, 5), command("second", setting, 5), command("third", ownFunction, 5)));

        Map<String, Reading<Output>> outputs =
                parse(sharing, run(sharing, input(sharing)).out()).outputs();

        assertThat(new String(sharing.parts(Encoding.PLAIN).getLast(), StandardCharsets.UTF_8))
                .containsOnlyOnce("sub colon_setting ")
                .containsOnlyOnce("sub slurp ")
                .doesNotContain("sub own_addresses ");
        assertThat(Stream.of("first", "second", "third")
                        .map(name -> Objects.requireNonNull(outputs.get(name))
                                .orThrow()
                                .stdout()))
                .containsExactly("b\n", "b\n", "own");
    }

    @Test
    void scriptsShareTheOutputOfIdenticalQueries(@TempDir Path bin) throws IOException {
        Files.writeString(bin.resolve("ss"), "#!/bin/sh\necho \"$1 $$\"; exit 3\n");
        assertThat(bin.resolve("ss").toFile().setExecutable(true)).isTrue();
        String query = "# requires: programs\n$ENV{PATH} = shift; print join '|', output('ss', @ARGV)";
        CollectScript sharing = script(List.of(
                command("first", InlineScript.command(query, bin.toString(), "a/b"), 5),
                command("same", InlineScript.command(query, bin.toString(), "a/b"), 5),
                command("other", InlineScript.command(query, bin.toString(), "c"), 5)));

        Map<String, Reading<Output>> outputs =
                parse(sharing, run(sharing, input(sharing)).out()).outputs();

        assertThat(Stream.of("first", "same", "other")
                        .map(name ->
                                outputs.get(name) instanceof Reading.Known<Output>(var output) ? output.stdout() : "")
                        .distinct())
                .satisfiesExactly(
                        shared -> assertThat(shared).matches("a/b \\d+\n\\|3"),
                        other -> assertThat(other).startsWith("c "));
    }

    @Test
    void repeatedCommandAlsoRunsAfterAllOthers(@TempDir Path directory) {
        String mark = Shell.quote(directory.resolve("mark").toString());
        String look = "if [ -e %s ]; then echo present; else echo absent; fi".formatted(mark);
        CollectScript repeating = script(List.of(
                new ProbeCommand("look", look, Duration.ofSeconds(30), CacheMode.TWICE, ""),
                command("slow", InlineScript.command("sleep 1; open my $mark, '>', shift", directory + "/mark"), 30)));

        Reading<Output> output = parse(
                        repeating, run(repeating, input(repeating)).out())
                .outputs()
                .get("look");

        assertThat(output).isEqualTo(Reading.known(new Output(0, "absent\npresent\n", "")));
    }

    @Test
    void scriptSucceedsAndReportsUserAndTime() {
        assertThat(printed.exit()).isZero();
        assertThat(new String(printed.err(), StandardCharsets.UTF_8)).isEmpty();
        assertThat(frames.failure()).isNull();
        assertThat(frames.uid()).contains(0);
        assertThat(frames.clock().orElseThrow())
                .isBetween((double) started.getEpochSecond(), Instant.now().getEpochSecond() + 1.0);
    }

    @Test
    void stdoutStderrAndStatusAreCaptured() {
        assertThat(known("a.plain")).isEqualTo(new Output(0, "hello\n", "oops\n"));
        assertThat(known("b.failing")).isEqualTo(new Output(3, "partly\n", "no such thing\n"));
        assertThat(known("c.silent")).isEqualTo(new Output(0, "", ""));
        assertThat(known("l.no-newline")).isEqualTo(new Output(0, "last line without its end", ""));
    }

    @Test
    void binaryOutputIsCaptured() {
        assertThat(known("d.binary")).isEqualTo(new Output(0, "a\0b\ufffd\n\1", ""));
    }

    @Test
    void hungProbeIsKilledWithoutBlockingOthers() {
        assertThat(unknown("e.hanging"))
                .isEqualTo("reading the node's state timed out after 1 s; " + TimeFactor.ADVICE);
        // Had the script waited for the sleep, its own time limit would have ended it.
        assertThat(script.limit()).isLessThan(Duration.ofMinutes(5));
        assertThat(printed.exit()).isZero();
    }

    @Test
    void timeLimitsAreRecognizedByStatusAndNotByText() {
        assertThat(frames.timedOut())
                .contains("e.hanging", "r.hanging", "x.inner-limit", "y.section-limit")
                .doesNotContain("a.plain", "q.dying", "x.expected", "z.message");
        assertThat(known("x.inner-limit").stdout()).isEqualTo("went on");
    }

    @Test
    void oversizedOutputIsMarkedTruncated() {
        Output flood = known("f.flood");
        assertThat(flood.truncated()).isTrue();
        assertThat(flood.stdout()).hasSizeLessThanOrEqualTo(CollectScript.PROBE_OUTPUT_LIMIT);
    }

    @Test
    void quotedValuesAreLiteral() {
        assertThat(known("g.quoted")).isEqualTo(new Output(0, AWKWARD, ""));
    }

    @Test
    void forgedFrameIsTreatedAsText() {
        assertThat(known("h.forged").stdout()).startsWith("\nholdfast-00000000").endsWith(" data\nX");
        assertThat(known("a.plain").stdout()).isEqualTo("hello\n");
    }

    /** Output from an earlier scan is never interpreted by a shell. */
    @Test
    void previousOutputIsPassedVerbatim() {
        assertThat(known("v.before").stdout()).isEqualTo(AWKWARD);
        assertThat(known("w.before").stdout()).isEqualTo(AWKWARD);
    }

    @Test
    void perlProbesShareInterpreterButNoState() {
        assertThat(known("p.perl")).isEqualTo(new Output(3, AWKWARD + "||2", "oops"));
        assertThat(known("q.dying")).isEqualTo(new Output(255, "partly", "no such thing\n"));
        assertThat(unknown("r.hanging"))
                .isEqualTo("reading the node's state timed out after 1 s; " + TimeFactor.ADVICE);
        assertThat(known("s.flood").truncated()).isTrue();
        assertThat(known("t.own-variables").stdout()).isEqualTo("none");
        assertThat(known("u.wrong")).satisfies(output -> {
            assertThat(output.exit()).isEqualTo(255);
            assertThat(output.stderr()).contains("syntax error");
        });
    }

    @Test
    void probeCannotReadScriptFromStdin() {
        assertThat(known("i.input")).isEqualTo(new Output(0, "end\n", ""));
    }

    @Test
    void environmentIsFixed() {
        assertThat(known("j.environment").stdout()).isEqualTo("/usr/sbin:/usr/bin:/sbin:/bin C\n");
    }

    @Test
    void killedProbeIsUnknown() {
        assertThat(unknown("k.killed")).contains("timed out");
    }

    @Test
    void timeFactorScalesLimitsOfProbesAndThoseInsideThem() {
        CollectScript slow = CollectScript.of(
                List.of(
                        command("sshd.shell", "timeout -k 1 1 sleep 2 && echo done", 1),
                        command(
                                "a.perl",
                                InlineScript.command(
                                        "# requires: programs\n$time_limit = 1; print join ' ', output(sub { print $time_limit, ' ', output('sleep', 3) })"),
                                1),
                        command("a.fraction", "timeout 0.1 sleep 60; echo $?", 1)),
                new TimeFactor(10));
        Map<String, Reading<Output>> outputs =
                parse(slow, run(slow, input(slow)).out()).outputs();
        assertThat(Objects.requireNonNull(outputs.get("sshd.shell")).orThrow().stdout())
                .isEqualTo("done\n");
        assertThat(Objects.requireNonNull(outputs.get("a.perl")).orThrow().stdout())
                .isEqualTo("10 0 0");
        assertThat(Objects.requireNonNull(outputs.get("a.fraction")).orThrow().stdout())
                .isEqualTo("124\n");
    }

    @Test
    void nothingIsLeftBehind() {
        assertThat(directoryExists(script)).isFalse();
    }

    // ------------------------------------------------------------------ transport errors

    /** Wherever the output is truncated, the node has either all of its results, or an error. */
    @Test
    void truncatedOutputNeverChangesResult() {
        CollectScript small = script(List.of(
                COMMANDS.get(0),
                COMMANDS.get(1),
                COMMANDS.get(2),
                COMMANDS.get(3),
                COMMANDS.get(6),
                COMMANDS.get(7),
                COMMANDS.get(11)));
        byte[] complete = run(small, input(small)).out();
        Map<String, Reading<Output>> all = parse(small, complete).outputs();
        assertThat(all)
                .hasSize(7)
                .allSatisfy((name, reading) -> assertThat(reading).as(name).isInstanceOf(Reading.Known.class));
        for (int end = 0; end < complete.length; end++) {
            Frames cut = parse(small, Arrays.copyOf(complete, end));
            assertThat(cut.outputs()).as("cut at %d", end).isEqualTo(cut.failure() == null ? all : Map.of());
        }
    }

    @Test
    void noiseAroundOutputIsIgnored() {
        Random random = new Random(7);
        for (int i = 0; i < 200; i++) {
            byte[] noise = new byte[random.nextInt(300)];
            random.nextBytes(noise);
            byte[] more = "\nLast login: Sat Nov 21 from 192.0.2.7\r\n\033[1mWelcome\033[0m\nholdfast- hello 1000 0.0\n"
                    .getBytes(StandardCharsets.UTF_8);
            byte[] noisy = concat(noise, more, printed.out(), more, noise);
            assertThat(parse(script, noisy)).isEqualTo(frames);
        }
    }

    @Test
    void randomBytesNeverThrowOrYieldResults() {
        Random random = new Random(11);
        for (int i = 0; i < 2000; i++) {
            byte[] bytes = new byte[random.nextInt(2000)];
            random.nextBytes(bytes);
            assertThat(parse(script, bytes).outputs()).isEmpty();
        }
    }

    @Test
    void randomTextBetweenMarkersNeverThrows() {
        Random random = new Random(13);
        String words = " .oer0123456789\nabc-";
        for (int i = 0; i < 2000; i++) {
            String text = random.ints(random.nextInt(400), 0, words.length())
                    .mapToObj(c -> Character.toString(words.charAt(c)))
                    .collect(Collectors.joining());
            String framed = "%1$s hello %2$s\n%1$s index\n%2$s\n%1$s data\n%2$s".formatted(script.nonce(), text);
            assertThat(parse(script, framed.getBytes(StandardCharsets.UTF_8))).isNotNull();
        }
    }

    @Test
    void falseSizeIsTreatedAsTruncation() {
        String framed =
                "%1$s hello 0 1.5\n%1$s index\n999999999 a.plain.o\n0 a.plain.e\n2 a.plain.r\n%1$s data\nhello\n0\n"
                        .formatted(script.nonce());
        assertThat(parse(script, framed.getBytes(StandardCharsets.UTF_8)).failure())
                .isEqualTo("the output was truncated after 8 of 1000000001 bytes");
    }

    @Test
    void unrequestedPasswordIsSkipped() {
        CollectScript one = script(List.of(COMMANDS.get(0)));
        Printed withPassword =
                run(one, concat("echo this must not run; exit 9\n".getBytes(StandardCharsets.UTF_8), input(one)));
        assertThat(withPassword.exit()).isZero();
        assertThat(parse(one, withPassword.out()).outputs().get("a.plain"))
                .isEqualTo(Reading.known(new Output(0, "hello\n", "oops\n")));
        assertThat(new String(withPassword.out(), StandardCharsets.UTF_8)).doesNotContain("this must not run");
    }

    /** If the connection breaks during the upload, the partial script is not run. */
    @Test
    void truncatedScriptRunsNothing() throws IOException {
        Path witness = Files.createTempDirectory("holdfast-witness");
        CollectScript touching = script(List.of(command("x.touch", "touch " + Shell.quote(witness + "/touched"), 5)));
        byte[] input = input(touching);
        // Up to the function call on the last line.
        int end = input.length - "main\n".length();
        for (int cut : List.of(0, 40, input.length / 4, input.length / 2, input.length - 60, end - 1, end)) {
            run(touching, Arrays.copyOf(input, cut));
            assertThat(witness.resolve("touched")).as("cut at %d", cut).doesNotExist();
        }
        run(touching, input);
        assertThat(witness.resolve("touched")).exists();
        Files.delete(witness.resolve("touched"));
        Files.delete(witness);
    }

    /** Repeated because the result depends on timing. */
    @RepeatedTest(20)
    void terminatedScriptLeavesNothingBehind() throws Exception {
        CollectScript hanging = script(List.of(command("x.hanging", "echo $$; sleep 20", 30)));
        Process process = start(hanging);
        process.getOutputStream().write(input(hanging));
        process.getOutputStream().close();
        // The script prints its first line on startup and creates its directory right after that.
        StringBuilder output = new StringBuilder();
        while (output.indexOf(hanging.nonce() + " hello ") < 0) {
            int next = process.getInputStream().read();
            assertThat(next).as("the script ended early: %s", output).isNotNegative();
            output.append((char) next);
        }
        Await.until("the script's directory exists", () -> directoryExists(hanging));
        // The login shell's child is timeout(1), which forwards the signal.
        process.children().forEach(ProcessHandle::destroy);
        assertThat(process.waitFor(10, TimeUnit.SECONDS)).isTrue();
        // timeout(1) ends after the script, and the script removes its directory before it ends.
        assertThat(directoryExists(hanging)).isFalse();
    }

    /** Simulates a broken connection: sshd closes the pipe, and the script's next write has no reader. */
    @Test
    void scriptWithClosedPipeLeavesNothingBehind() throws IOException, InterruptedException {
        CollectScript one = script(List.of(COMMANDS.get(0), command("x.flood", "head -c 900000 /dev/zero", 5)));
        Process process = start(one);
        process.getInputStream().close();
        try (OutputStream stdin = process.getOutputStream()) {
            stdin.write(input(one));
        }
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(directoryExists(one)).isFalse();

        CollectScript late = script(one.commands());
        process = start(late);
        try (OutputStream stdin = process.getOutputStream()) {
            stdin.write(input(late));
        }
        // Read into the data, then close. The remaining data exceeds the pipe buffer.
        assertThat(process.getInputStream().readNBytes(2000)).hasSize(2000);
        process.getInputStream().close();
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(directoryExists(late)).isFalse();
    }

    @Test
    void nonRootUserStopsAfterFirstLine() {
        CollectScript one = script(List.of(COMMANDS.get(0)));
        String other = new String(concat(one.parts(Encoding.PLAIN).toArray(byte[][]::new)), StandardCharsets.UTF_8)
                .replace("$(id -u)", "1000");
        Printed output =
                run(one, concat((one.nonce() + "\n").getBytes(StandardCharsets.UTF_8), encoding.encode(other)));
        Frames read = parse(one, output.out());
        assertThat(read.uid()).contains(1000);
        assertThat(read.outputs()).isEmpty();
    }

    @Test
    void duplicateProbeNamesAreRejected() {
        List<ProbeCommand> twice = new ArrayList<>(List.of(COMMANDS.get(0), command("a.plain", "echo other", 5)));
        assertThatThrownBy(() -> script(twice)).hasMessageContaining("share the probe name a.plain");
    }

    private static byte[] concat(byte[]... parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            all.writeBytes(part);
        }
        return all.toByteArray();
    }

    /** Returns the standard input for a run without a password. */
    private byte[] input(CollectScript script) {
        return concat(
                (script.nonce() + "\n").getBytes(StandardCharsets.UTF_8),
                concat(script.parts(encoding).toArray(byte[][]::new)));
    }
}
