package holdfast.output.download;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import holdfast.model.vulnerability.DebianFeed;
import holdfast.testkit.FeedSamples;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@NullUnmarked
final class FeedDownloadTest {

    private static final Instant NOW = Instant.parse("2026-12-29T00:00:00Z");

    @TempDir
    private Path directory;

    private HttpServer server;
    private final List<String> requests = new CopyOnWriteArrayList<>();

    @BeforeEach
    void start() throws IOException {
        Files.writeString(directory.resolve("trixie"), "previous");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void respond(HttpExchange exchange) throws IOException {
        requests.add(exchange.getRequestURI().toString());
        String kind = exchange.getRequestURI().getPath().split("/", -1)[1];
        if (kind.equals("oversized")) {
            exchange.sendResponseHeaders(200, 0);
            for (int sent = 0; sent <= DebianFeed.MAX_BYTES; sent += 1 << 16) {
                exchange.getResponseBody().write(new byte[1 << 16]);
            }
            exchange.close();
            return;
        }
        byte[] feed = FeedSamples.compressed(FeedSamples.FEED);
        byte[] body = switch (kind) {
            case "truncated", "dropped", "stalled" -> Arrays.copyOf(feed, feed.length - 5);
            case "tracker" -> gzip(FeedSamples.JSON);
            case "cut" -> gzip(FeedSamples.JSON.substring(0, 400));
            case "bomb" -> FeedSamples.compressed("VERSION 1\n" + "x".repeat(2 << 20));
            case "portal" -> "<html>Log in</html>".getBytes(StandardCharsets.UTF_8);
            case "generic" -> FeedSamples.compressed(FeedSamples.FEED.replace("openssl,libssl3t64 openssl\n", ""));
            default -> feed;
        };
        exchange.getResponseHeaders().add("Location", kind.equals("loop") ? "/loop/trixie" : "/good/trixie");
        exchange.getResponseHeaders()
                .add(
                        "Last-Modified",
                        kind.equals("stale") ? "Tue, 01 Dec 2026 00:00:00 GMT" : "Mon, 28 Dec 2026 00:00:00 GMT");
        int status = kind.matches("loop|redirected") ? 302 : kind.equals("missing") ? 404 : 200;
        exchange.sendResponseHeaders(status, kind.matches("dropped|stalled") ? feed.length : body.length);
        exchange.getResponseBody().write(body);
        exchange.getResponseBody().flush();
        if (!kind.equals("stalled")) {
            exchange.close();
        }
    }

    private String address() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private Optional<String> download(String base, Map<String, String> variables) throws InterruptedException {
        return new FeedDownload(URI.create(base), variables, Duration.ofSeconds(base.endsWith("stalled") ? 1 : 60))
                .to(directory, "trixie", NOW);
    }

    @ParameterizedTest
    @ValueSource(strings = {"good", "redirected"})
    void dataIsStoredWithTheTimeOfItsDownload(String kind) throws IOException, InterruptedException {
        assertThat(download(address() + "/" + kind, Map.of())).isEmpty();
        assertThat(directory.resolve("trixie")).hasBinaryContent(FeedSamples.compressed(FeedSamples.FEED));
        assertThat(FeedDirectory.read(directory).get("trixie").orThrow().time()).isEqualTo(NOW);
    }

    @ParameterizedTest
    @CsvSource({
        "truncated, truncated", "dropped, ''", "stalled, longer than 1 s", "oversized, 256 MiB", "bomb, 1 MiB",
        "portal, invalid", "generic, incomplete", "loop, status 302", "missing, status 404", "stale, since 2026-12-01"
    })
    void failedDownloadKeepsThePreviousData(String kind, String reason) throws InterruptedException {
        assertThat(download(address() + "/" + kind, Map.of())).get().asString().contains(reason);
        assertThat(directory.resolve("trixie")).hasContent("previous");
        assertThat(directory.toFile().list()).hasSize(1);
    }

    @Test
    void proxyVariablesAreUsed() throws InterruptedException {
        assertThat(download("http://127.0.0.1:9/good", Map.of("http_proxy", address())))
                .isEmpty();
        assertThat(download(address() + "/good", Map.of("HTTP_PROXY", "not a proxy", "no_proxy", "a, 127.0.0.1")))
                .isEmpty();
        assertThat(requests).containsExactly("http://127.0.0.1:9/good/trixie", "/good/trixie");
        assertThat(download(address(), Map.of("http_proxy", "http://jo:secret@127.0.0.1:9")))
                .get()
                .asString()
                .contains("login")
                .doesNotContain("secret");
    }

    private static byte[] gzip(String text) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
        return bytes.toByteArray();
    }

    @ParameterizedTest
    @CsvSource({"tracker, 0, true", "tracker, 48, false", "cut, 0, false", "good, 0, false"})
    void validJsonIsPreferredUnlessItIsOutdated(String kind, int hours, boolean isUsed)
            throws IOException, InterruptedException {
        Instant other = NOW.plus(Duration.ofHours(hours + 1L));
        Files.setLastModifiedTime(directory.resolve("trixie"), FileTime.from(other));
        FeedDownload source =
                new FeedDownload(URI.create(address() + "/" + kind + "/json"), Map.of(), Duration.ofMinutes(1));
        assertThat(source.files()).containsExactly("json");
        assertThat(source.to(directory, "json", NOW).isEmpty()).isEqualTo(kind.equals("tracker"));
        assertThat(FeedDirectory.read(directory).get("trixie").orThrow().time()).isEqualTo(isUsed ? NOW : other);
    }
}
