package holdfast.model.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.remote.probe.Output;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the scripts of {@link CallPage} and {@link TaskLog} with the real Perl. */
final class CallPageTest {

    private static final DateTimeFormatter LOGGED =
            DateTimeFormatter.ofPattern("dd/MM/uuuu:HH:mm:ss xx").withZone(ZoneOffset.ofHoursMinutes(-3, -30));
    private static final Instant AT = Instant.parse("2024-02-29T01:00:00Z");
    private static final ActivityFilter CHANGES = filter("", "", "");

    @TempDir
    Path root;

    @BeforeEach
    void createDirectories() throws IOException {
        Files.createDirectories(log(""));
        Files.createDirectories(root.resolve("var/log/pve/tasks"));
    }

    private Path log(String name) {
        return root.resolve("var/log/pveproxy").resolve(name);
    }

    private static ActivityFilter filter(String by, String from, String path) {
        return new ActivityFilter(Duration.between(AT, Instant.now()).plusHours(1), false, by, from, path);
    }

    private static String line(String who, String request) {
        return line("::ffff:192.0.2.9", who, AT, request);
    }

    private static String line(String address, String who, Instant at, String request) {
        return "%s - %s [%s] \"%s HTTP/1.1\" 200 58\n"
                .formatted(address, who, LOGGED.format(at), request.replaceFirst(" ", " /api2/json"));
    }

    private static String numbered(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(number -> line("a@pve", "PUT /pools/" + number))
                .collect(Collectors.joining());
    }

    private void compress(String name, String text) throws IOException {
        try (OutputStream packed = new GZIPOutputStream(Files.newOutputStream(log(name)))) {
            packed.write(text.getBytes(UTF_8));
        }
    }

    private <T> T run(Probe<T> probe) throws IOException, InterruptedException {
        String script = probe.commands().findFirst().orElseThrow().command();
        Path file = Files.writeString(
                root.resolve("script"),
                script.replace("/var/log", root + "/var/log").replace("/etc/pve/", root + "/"));
        Process process = new ProcessBuilder("/bin/sh", file.toString()).start();
        byte[] out = process.getInputStream().readAllBytes();
        byte[] err = process.getErrorStream().readAllBytes();
        assertThat(new String(out, UTF_8)).doesNotContain("SECRET");
        Reading<T> reading = ((Probe.Command<T>) probe).parse().apply(Output.of(process.waitFor(), out, err, false));
        return reading.orThrow();
    }

    private List<String> calls(ActivityFilter filter) throws IOException, InterruptedException {
        return run(CallPage.probe(filter, "")).calls().stream()
                .map(Activity::what)
                .toList();
    }

    @Test
    void rotatedLogsAreReadOldestFirstWithinPeriod() throws Exception {
        compress(
                "access.log.10.gz",
                line("::1", "a@pve", AT.minusSeconds(7200), "PUT /old") + line("a@pve", "PUT /first"));
        compress("access.log.2.gz", line("a@pve", "PUT /second"));
        compress("access.log.1.gz", line("a@pve", "PUT /third"));
        Files.writeString(log("access.log.1"), line("a@pve", "PUT /third"));
        Files.writeString(
                log("access.log"),
                line("a@pve", "GET /version") + line("-", "POST /SECRET") + "\0\0" + line("a@pve", "DELETE /last"));
        CallPage page = run(CallPage.probe(CHANGES, ""));
        assertThat(page.calls())
                .extracting(Activity::what)
                .containsExactly("PUT /first", "PUT /second", "PUT /third", "DELETE /last");
        assertThat(page.calls().getFirst())
                .isEqualTo(new Activity(AT, "", Activity.Kind.API, "a@pve", "192.0.2.9", "PUT /first", "200"));
        assertThat(page.begins()).contains(AT.minusSeconds(7200));
        assertThat(page.gaps()).isEmpty();
        assertThat(page.next()).isEmpty();
    }

    @Test
    void queryStringsAndSecretsStayOnNode() throws Exception {
        Files.writeString(
                log("access.log"),
                line("a@pve", "PUT /a?password=SECRET")
                        + line("a@pve", "PUT /b%3Fpassword=SECRET")
                        + line("a@pve", "PUT /c&password=SECRET")
                        + line("a@pve", "PUT /d/0a1b2c3d-0000-4000-8000-0123456789ab")
                        + line("a@pve", "PUT /e/PVE%3Aa@pve%3A1::SECRET"));
        assertThat(calls(CHANGES)).containsExactly("PUT /a", "PUT /b", "PUT /c", "PUT /d/(hidden)", "PUT /e/(hidden)");
    }

    @Test
    void requestLinesAreReadLikePveproxyReadsThem() throws Exception {
        Files.writeString(
                log("access.log"),
                line("a@pve", "PUT /a").replace("\"PUT", "\" PUT")
                        + line("a@pve", "PUT /b").replace("1.1\"", "1.1 ] \"GET x\"")
                        + line("a@pve", "PUT /c").replace("\"PUT", "\"GET /api2/json/version PUT")
                        + line("a@pve", "GET /d").replace("\"GET", "\"PUT /api2/json/x GET"));
        assertThat(calls(CHANGES)).containsExactly("PUT /a", "PUT /b", "PUT /c");
        Files.writeString(log("access.log"), line("a@pve", "PUT /a").replace(" HTTP/1.1", ""));
        assertThat(run(CallPage.probe(CHANGES, "")).gaps())
                .singleElement()
                .asString()
                .contains("format");
    }

    @Test
    void filtersSelectAccountAddressAndObject() throws Exception {
        Files.writeString(
                log("access.log"),
                line("jørn@pve", "DELETE /nodes/pve1/qemu/100")
                        + line("jÃ¸rn@pve!ci", "PUT /cluster/ha/resources/vm%3A100")
                        + line("jørn@pve2", "POST /nodes/pve1/lxc/1000/status/stop")
                        + line("2001:db8::7", "b@pve", AT, "PUT /storage/a.b")
                        + line("b@pve", "PUT /storage/a-b")
                        + line("b@pve", "PUT /access/users/j%C3%B8rn%40pve"),
                ISO_8859_1);
        assertThat(calls(filter("jørn@pve", "", "")))
                .containsExactly("DELETE /nodes/pve1/qemu/100", "PUT /cluster/ha/resources/vm:100")
                .isEqualTo(calls(filter("", "", "/vms/100")));
        assertThat(calls(filter("", "2001:db8::7", "")))
                .containsExactly("PUT /storage/a.b")
                .isEqualTo(calls(filter("", "", "/storage/a.b")));
        assertThat(calls(filter("", "", "/vms"))).hasSize(3);
        assertThat(calls(filter("", "", "/access/users/jørn@pve"))).hasSize(1);
    }

    @Test
    void rotationBetweenPagesLosesAndRepeatsNothing() throws Exception {
        Files.writeString(log("access.log"), numbered(0, 2000));
        CallPage first = run(CallPage.probe(CHANGES, ""));
        compress("access.log.2.gz", numbered(0, 2100));
        Files.writeString(log("access.log"), numbered(2100, 2200));
        Probe<CallPage> rest = CallPage.probe(CHANGES, first.next().orElseThrow());
        CallPage second = run(rest);
        assertThat(second.rotated()).isTrue();
        assertThat(second.gaps()).isEmpty();
        assertThat(Stream.concat(first.calls().stream(), second.calls().stream())
                        .map(Activity::what)
                        .toList())
                .isEqualTo(IntStream.range(0, 2200)
                        .mapToObj(number -> "PUT /pools/" + number)
                        .toList());
        Files.delete(log("access.log.2.gz"));
        assertThat(run(rest).gaps()).singleElement().asString().contains("deleted a file during the read");
    }

    @Test
    void damagedFilesAndUnknownLinesAreGaps() throws Exception {
        compress("access.log.2.gz", numbered(0, 500));
        byte[] packed = Files.readAllBytes(log("access.log.2.gz"));
        Files.write(log("access.log.2.gz"), Arrays.copyOf(packed, packed.length - 20));
        Files.writeString(log("access.log.3.gz"), "no gzip");
        Files.writeString(log("access.log"), "another format\n" + line("a@pve", "PUT /a"));
        assertThat(run(CallPage.probe(CHANGES, "")).gaps())
                .containsExactly(
                        "/var/log/pveproxy/access.log.3.gz is damaged or unreadable",
                        "/var/log/pveproxy/access.log.2.gz is damaged or unreadable",
                        "some lines of the access log are not in pveproxy's format");
        assertThat(CallPage.parse("own\t::1\n")).isInstanceOf(Reading.Unknown.class);
    }

    @Test
    void tasksAndClusterLogHaveNoValuesAndNoGuessedAuthor() throws Exception {
        String upid = "UPID:pve1:00007B99:003CC01C:6B300BAD:qmdestroy:101:ci@pve!a:";
        Files.writeString(root.resolve("var/log/pve/tasks/index"), upid + " 6B300BAE no access to SECRET\n");
        Files.writeString(
                root.resolve("var/log/pve/tasks/active"),
                upid + " 1 6B300BAE no access to SECRET\nUPID:pve1:00007B9A:003CC01C:6B300BAF:vzdump::root@pam: 0\n");
        String entry =
                "{\"uid\": %d, \"time\": 1798311995, \"pri\": 6, \"tag\": \"pvedaemon\", \"pid\": 271, \"node\": \"pve2\", \"user\": \"root@pam\", \"msg\": \"%s\"},\n";
        Files.writeString(
                root.resolve(".clusterlog"),
                "{\n\"data\": [\n"
                        + entry.formatted(4, "successful auth for user 'bj\\u00f8rn@pve'")
                        + entry.formatted(3, "changed password for user 'a@pve'")
                        + entry.formatted(2, "update VM 101: -description \\\"x\\\" -SECRET")
                        + entry.formatted(1, "starting task " + upid)
                        + "]\n}\n");
        List<Activity> entries = List.copyOf(run(TaskLog.PROBE).entries().values());
        assertThat(entries)
                .map(one -> String.join("|", one.user(), one.what(), one.status()))
                .containsExactly(
                        "ci@pve!a|qmdestroy 101|failed",
                        "root@pam|vzdump|",
                        "root@pam|update VM 101: -description ...|",
                        "|changed password for user 'a@pve'|",
                        "bjørn@pve|login|");
        assertThat(entries.stream().filter(filter("", "", "/vms/101")::selects)).hasSize(2);
        assertThat(entries.stream().filter(filter("ci@pve", "", "")::selects)).hasSize(1);
    }
}
