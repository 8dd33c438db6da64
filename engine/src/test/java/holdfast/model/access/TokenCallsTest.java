package holdfast.model.access;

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
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the probe script with the real sh and awk. */
final class TokenCallsTest {

    @TempDir
    Path root;

    private static String line(String who, String time, String request, int status) {
        return "::ffff:192.0.2.9 - %s [%s] \"%s HTTP/1.1\" %d 58\n".formatted(who, time, request, status);
    }

    private TokenCalls read(String family) throws IOException, InterruptedException {
        Probe.Command<TokenCalls> probe = (Probe.Command<TokenCalls>) TokenCalls.probe(family);
        String script = probe.commands().findFirst().orElseThrow().command();
        Path out = root.resolve("out");
        Path err = root.resolve("err");
        Process process = new ProcessBuilder("/bin/sh", "-c", script.replace("/var/log", root + "/var/log"))
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        assertThat(process.waitFor(20, TimeUnit.SECONDS)).isTrue();
        assertThat(err).hasContent("");
        Reading<TokenCalls> reading = probe.parse()
                .apply(Output.of(process.exitValue(), Files.readAllBytes(out), Files.readAllBytes(err), false));
        assertThat(reading).isInstanceOf(Reading.Known.class);
        return ((Reading.Known<TokenCalls>) reading).value();
    }

    @Test
    void callsAreGroupedWithLongestInterval() throws IOException, InterruptedException {
        Path logs = Files.createDirectories(root.resolve("var/log/pveproxy"));
        try (OutputStream packed = new GZIPOutputStream(Files.newOutputStream(logs.resolve("access.log.2.gz")))) {
            packed.write(
                    line("ci@pve!a", "28/02/2028:23:00:00 +0100", "GET /api2/json/nodes/pve1/qemu/100?x=SECRET", 200)
                            .getBytes(java.nio.charset.StandardCharsets.UTF_8));
        }
        Files.writeString(
                logs.resolve("access.log.1"),
                line("ci@pve!a", "29/02/2028:01:00:00 +0200", "GET /api2/json/nodes/pve2/qemu/7", 200));
        Files.writeString(
                logs.resolve("access.log"),
                line("ci@pve!a", "01/03/2028:00:00:00 +0000", "GET /api2/json/nodes/pve2/qemu/7", 200)
                        + line("ci@pve!a", "01/03/2028:00:00:10 +0000", "GET /api2/json/nodes/pve2/qemu/7", 401)
                        + line("ci@pve!a-r2", "01/03/2028:00:00:20 +0000", "GET /api2/json/version", 200)
                        + line("ci@pve!ab", "01/03/2028:00:00:20 +0000", "GET /api2/json/version", 200)
                        + line("ci@pve", "01/03/2028:00:00:20 +0000", "GET /api2/json/version", 200));

        assertThat(read("a").calls())
                .containsExactlyInAnyOrder(
                        new TokenCalls.RequestSeries(
                                "ci@pve!a",
                                "192.0.2.9",
                                "GET /api*/json/nodes/pve*/qemu/*",
                                3,
                                Instant.parse("2028-02-28T22:00:00Z"),
                                Instant.parse("2028-03-01T00:00:00Z"),
                                Duration.ofHours(25)),
                        new TokenCalls.RequestSeries(
                                "ci@pve!a-r2",
                                "192.0.2.9",
                                "GET /api*/json/version",
                                1,
                                Instant.parse("2028-03-01T00:00:20Z"),
                                Instant.parse("2028-03-01T00:00:20Z"),
                                Duration.ZERO));
    }

    @Test
    void callsSeenBySeveralMembersAreMerged() {
        Instant noon = Instant.parse("2026-11-16T12:00:00Z");
        TokenCalls.RequestSeries early = new TokenCalls.RequestSeries(
                "ci@pve!a", "192.0.2.9", "GET /", 5, noon, noon.plusSeconds(60), Duration.ofSeconds(20));
        TokenCalls.RequestSeries late = new TokenCalls.RequestSeries(
                "ci@pve!a",
                "192.0.2.9",
                "GET /",
                2,
                noon.plusSeconds(600),
                noon.plusSeconds(610),
                Duration.ofSeconds(10));
        TokenCalls together = TokenCalls.merge(List.of(
                new TokenCalls(List.of(late), false, noon),
                new TokenCalls(List.of(early), true, noon.minusSeconds(5))));

        assertThat(together.truncated()).isTrue();
        assertThat(together.now()).isEqualTo(noon.minusSeconds(5));
        assertThat(together.calls())
                .containsExactly(new TokenCalls.RequestSeries(
                        "ci@pve!a", "192.0.2.9", "GET /", 7, noon, noon.plusSeconds(610), Duration.ofMinutes(9)));
    }
}
