package holdfast.output.notify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import holdfast.audit.check.Severity;
import holdfast.audit.result.Series;
import holdfast.remote.node.Secret;
import holdfast.testkit.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

@Tag("slow")
class ChannelsTest {

    private static final Instant NOW = Instant.parse("2026-11-22T04:00:05Z");
    private static final Duration SOON = Duration.ofSeconds(20);

    @TempDir
    static Path directory;

    /** A request as the server saw it. */
    private record Seen(Map<String, List<String>> headers, String body) {
        String header(String name) {
            return headers.entrySet().stream()
                    .filter(header -> header.getKey().equalsIgnoreCase(name))
                    .map(header -> header.getValue().get(0))
                    .findFirst()
                    .orElse("");
        }
    }

    private static HttpsServer server;
    private static Path authority;
    private static final List<Seen> SEEN = new ArrayList<>();
    private static final List<Integer> STATUSES = new ArrayList<>();

    @BeforeAll
    static void serve() throws Exception {
        Path store = keys(directory.resolve("server.p12"), "EC");
        authority = directory.resolve("ca.pem");
        keytool(
                "-exportcert",
                "-rfc",
                "-alias",
                "server",
                "-file",
                authority.toString(),
                "-keystore",
                store.toString());
        KeyStore keys = KeyStore.getInstance(store.toFile(), "changeit".toCharArray());
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(keys, "changeit".toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(factory.getKeyManagers(), null, null);
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        server.createContext("/", exchange -> {
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            int status;
            synchronized (SEEN) {
                SEEN.add(new Seen(Map.copyOf(exchange.getRequestHeaders()), body));
                status = STATUSES.isEmpty() ? 204 : STATUSES.removeFirst();
            }
            if (status == 307) {
                exchange.getResponseHeaders().add("Location", "/elsewhere");
            }
            if (status == 429) {
                exchange.getResponseHeaders().add("Retry-After", "1");
            }
            exchange.sendResponseHeaders(status, -1);
            exchange.close();
        });
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.start();
    }

    /** Generates a key for localhost with a self-signed certificate. */
    static Path keys(Path store, String algorithm) throws Exception {
        keytool(
                "-genkeypair",
                "-alias",
                "server",
                "-keyalg",
                algorithm,
                // A longer RSA key takes up to a minute without the optimizing compiler.
                "-keysize",
                algorithm.equals("RSA") ? "2048" : "256",
                "-dname",
                "CN=localhost",
                "-ext",
                "SAN=dns:localhost,ip:127.0.0.1",
                "-validity",
                "30",
                "-keystore",
                store.toString());
        return store;
    }

    private static void keytool(String... arguments) throws Exception {
        List<String> words = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC"));
        words.addAll(List.of(arguments));
        words.addAll(List.of("-storetype", "PKCS12", "-storepass", "changeit"));
        Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).as(output).isZero();
    }

    @AfterAll
    static void end() {
        server.stop(0);
    }

    private static List<Seen> respondingWith(Integer... statuses) {
        synchronized (SEEN) {
            SEEN.clear();
            STATUSES.clear();
            STATUSES.addAll(List.of(statuses));
        }
        return SEEN;
    }

    private static WebhookChannel webhook(Optional<Secret> secret, Duration total) throws NotifyException {
        return new WebhookChannel(
                URI.create("https://localhost:%d/hook/T0KEN?key=S3CRET"
                        .formatted(server.getAddress().getPort())),
                secret,
                Optional.of(TlsTrust.with(authority)),
                new WebhookChannel.RetryPolicy(SOON, Duration.ofMillis(5), total),
                Clock.fixed(NOW, ZoneOffset.UTC),
                Map.of());
    }

    private static Notice notice() {
        return notice("root can log in");
    }

    private static Notice notice(String message) {
        Notification notification = new Notification(
                List.of(new Notification.Event(
                        Notification.Change.BEGAN,
                        AlertCondition.Kind.FAILING,
                        new AlertCondition.Scope("node", "pve1"),
                        "sshd.root-login",
                        Optional.of(Severity.CRITICAL),
                        EnumSet.of(Topic.DRIFT, Topic.CRITICAL),
                        message)),
                Map.of("a", "b"));
        return Notice.of(
                "first", Series.parse("fleet.yml"), Optional.of("r1"), "desk", Optional.empty(), notification, NOW);
    }

    // ------------------------------------------------------------------ webhook

    /** Recomputes the signature independently, following the Standard Webhooks specification. */
    @Test
    void webhookSignatureCoversIdTimestampAndBody() throws Exception {
        List<Seen> seen = respondingWith();
        Notice notice = notice();
        byte[] key = "a key of some length, 32 bytes..".getBytes(StandardCharsets.UTF_8);
        String secret = "whsec_" + Base64.getEncoder().encodeToString(key);
        webhook(Optional.of(Secret.of(secret.toCharArray())), SOON).send(notice);
        assertThat(seen).hasSize(1);
        Seen one = seen.get(0);
        assertThat(one.body()).isEqualTo(notice.json());
        assertThat(one.header("Content-Type")).isEqualTo("application/json");
        assertThat(one.header("webhook-id")).isEqualTo(notice.id());
        assertThat(one.header("webhook-timestamp")).isEqualTo(Long.toString(NOW.getEpochSecond()));
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
        String signed = notice.id() + "." + NOW.getEpochSecond() + "." + notice.json();
        assertThat(one.header("webhook-signature"))
                .isEqualTo("v1,"
                        + Base64.getEncoder().encodeToString(mac.doFinal(signed.getBytes(StandardCharsets.UTF_8))));
    }

    /** The published example from Standard Webhooks. */
    @Test
    void secretIsDecodedLikeReferenceLibraries() {
        assertThat(signed("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"))
                .isEqualTo("v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=")
                .isEqualTo(signed("MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"));
        assertThat(signed("no Base64!"))
                .isEqualTo(signed(Base64.getEncoder().encodeToString("no Base64!".getBytes(StandardCharsets.UTF_8))));
    }

    private static String signed(String secret) {
        return WebhookChannel.signature(
                Secret.of(secret.toCharArray()),
                "msg_p5jXN8AQM9LWM0D4loKWxJek",
                "1614265330",
                "{\"test\": 2432232314}");
    }

    @Test
    void busyServerIsRetriedWithSameId() throws Exception {
        List<Seen> seen = respondingWith(503, 429, 204);
        webhook(Optional.empty(), SOON).send(notice());
        assertThat(seen).hasSize(3);
        assertThat(seen.stream().map(one -> one.header("webhook-id")).distinct())
                .hasSize(1);
        assertThat(seen.get(0).header("webhook-signature")).isEmpty();
    }

    @Test
    void permanentErrorIsNotRetried() throws Exception {
        List<Seen> seen = respondingWith(404);
        WebhookChannel channel = webhook(Optional.empty(), SOON);
        assertThatThrownBy(() -> channel.send(notice()))
                .isInstanceOf(NotifyException.class)
                .hasMessageContaining("404")
                .hasMessageContaining("localhost")
                .message()
                .doesNotContain("T0KEN", "S3CRET");
        assertThat(seen).hasSize(1);
    }

    @Test
    void retriesAreLimited() throws Exception {
        List<Seen> seen = respondingWith(500, 500, 500, 500, 500, 500, 500, 500);
        WebhookChannel channel = webhook(Optional.empty(), Duration.ofMinutes(5));
        assertThatThrownBy(() -> channel.send(notice())).hasMessageContaining("500");
        assertThat(seen).hasSize(6);
    }

    @Test
    void webhookIsNotRetriedAfterItsDeadline() throws Exception {
        List<Seen> seen = respondingWith(500, 500);
        WebhookChannel channel = webhook(Optional.empty(), Duration.ZERO);
        assertThatThrownBy(() -> channel.send(notice())).hasMessageContaining("500");
        assertThat(seen).hasSize(1);
    }

    private static WebhookChannel webhook(String address, Map<String, String> variables) throws NotifyException {
        return new WebhookChannel(
                URI.create(address.replace("PORT", "" + server.getAddress().getPort())),
                Optional.empty(),
                Optional.of(TlsTrust.with(authority)),
                new WebhookChannel.RetryPolicy(SOON, Duration.ZERO, Duration.ZERO),
                Clock.systemUTC(),
                variables);
    }

    @Test
    void loginInTheUrlIsSent() throws Exception {
        List<Seen> seen = respondingWith();
        webhook("https://ann:p%40ss@localhost:PORT/", Map.of()).send(notice());
        assertThat(seen.getFirst().header("Authorization")).isEqualTo("Basic YW5uOnBAc3M=");
    }

    @Test
    void rejectionShowsTheReasonWithoutSecrets() throws Exception {
        server.createContext("/reject", exchange -> {
            exchange.sendResponseHeaders(400, 0);
            exchange.getResponseBody()
                    .write(("too\nlong for " + exchange.getRequestURI()).getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        WebhookChannel channel = webhook("https://localhost:PORT/reject/T0KEN?key=S3CRET", Map.of());
        assertThatThrownBy(() -> channel.send(notice())).hasMessageEndingWith("400: too long for /***/***?key=***");
    }

    @Test
    void proxyIsUsedOnlyWithoutADirectConnection() throws Exception {
        try (ServerSocket proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket closed = new Socket()) {
            closed.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            Map<String, String> variables = Map.of("https_proxy", "http://127.0.0.1:" + proxy.getLocalPort());
            List<Seen> seen = respondingWith();
            webhook("https://localhost:PORT/", variables).send(notice());
            webhook("https://localhost:PORT/", Map.of("https_proxy", "not a proxy"))
                    .send(notice());
            Thread.ofVirtual().start(new FutureTask<>(() -> tunnel(proxy)));
            webhook("https://localhost:" + closed.getLocalPort(), variables).send(notice());
            assertThat(seen).hasSize(3);
        }
    }

    /** Connects one client to the server, whatever it asks for. */
    private static long tunnel(ServerSocket proxy) throws IOException {
        try (Socket client = proxy.accept();
                Socket target = new Socket(
                        InetAddress.getLoopbackAddress(), server.getAddress().getPort())) {
            assertThat(new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8))
                            .lines()
                            .takeWhile(line -> !line.isEmpty()))
                    .anyMatch(line -> line.startsWith("CONNECT "));
            client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            Thread.ofVirtual()
                    .start(new FutureTask<>(() -> target.getInputStream().transferTo(client.getOutputStream())));
            return client.getInputStream().transferTo(target.getOutputStream());
        }
    }

    /** An endless response must not block a scan. */
    @Test
    void endlessResponseTimesOut() throws Exception {
        server.createContext("/endless", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            try {
                while (true) {
                    exchange.getResponseBody().write(new byte[1024]);
                    Thread.sleep(20);
                }
            } catch (IOException | InterruptedException e) {
                exchange.close();
            }
        });
        WebhookChannel channel = new WebhookChannel(
                URI.create("https://localhost:%d/endless"
                        .formatted(server.getAddress().getPort())),
                Optional.empty(),
                Optional.of(TlsTrust.with(authority)),
                new WebhookChannel.RetryPolicy(Duration.ofMillis(500), Duration.ofMillis(50), Duration.ZERO),
                Clock.systemUTC(),
                Map.of());
        assertThatThrownBy(() -> channel.send(notice()))
                .isInstanceOf(NotifyException.class)
                .hasMessageContaining("timed out waiting for the complete response");
    }

    @Test
    void redirectIsNotFollowed() throws Exception {
        List<Seen> seen = respondingWith(307);
        WebhookChannel channel = webhook(Optional.empty(), SOON);
        assertThatThrownBy(() -> channel.send(notice())).hasMessageContaining("redirect (HTTP 307)");
        assertThat(seen).hasSize(1);
    }

    @Test
    void serverWithUntrustedCertificateReceivesNothing() {
        List<Seen> seen = respondingWith();
        WebhookChannel channel = new WebhookChannel(
                URI.create("https://localhost:%d/".formatted(server.getAddress().getPort())),
                Optional.empty(),
                Optional.empty(),
                WebhookChannel.RetryPolicy.DEFAULT,
                Clock.systemUTC(),
                Map.of());
        assertThatThrownBy(() -> channel.send(notice()))
                .isInstanceOf(NotifyException.class)
                .hasMessageContaining("--notify-ca");
        assertThat(seen).isEmpty();
    }

    @Test
    void webhookRequiresValidHttpsUrl() {
        for (String address : List.of(
                "http://example.com/",
                "ftp://example.com/",
                "https:///path",
                "file:/etc/passwd",
                "https://localhost:99999/")) {
            assertThatThrownBy(() -> new WebhookChannel(
                            URI.create(address),
                            Optional.empty(),
                            Optional.empty(),
                            WebhookChannel.RetryPolicy.DEFAULT,
                            Clock.systemUTC(),
                            Map.of()))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void caFileWithoutCertificatesIsRejected() throws IOException {
        Path nothing = Files.writeString(directory.resolve("nothing.pem"), "hello\n");
        assertThatThrownBy(() -> TlsTrust.with(nothing)).isInstanceOf(NotifyException.class);
        assertThatThrownBy(() -> TlsTrust.with(directory.resolve("missing.pem")))
                .isInstanceOf(NotifyException.class);
    }

    /** The channel is tested in advance, with a request that has no side effects. */
    @Test
    void webhookPreflightSendsNoNotification() throws Exception {
        List<Seen> seen = respondingWith(405);
        webhook(Optional.empty(), SOON).checkConnection();
        assertThat(seen).hasSize(1);
        assertThat(seen.get(0).body()).isEmpty();
        WebhookChannel distrusted = new WebhookChannel(
                URI.create("https://localhost:%d/".formatted(server.getAddress().getPort())),
                Optional.empty(),
                Optional.empty(),
                WebhookChannel.RetryPolicy.DEFAULT,
                Clock.systemUTC(),
                Map.of());
        assertThatThrownBy(distrusted::checkConnection).hasMessageContaining("--notify-ca");
    }

    @Test
    void commandPreflightDoesNotRunCommand() throws Exception {
        Path file = directory.resolve("ran");
        new CommandChannel("touch '%s'".formatted(file), SOON).checkConnection();
        assertThat(file).doesNotExist();
        assertThatThrownBy(() -> new CommandChannel("no-such-program --now", SOON).checkConnection())
                .hasMessageContaining("no-such-program not found");
        assertThatThrownBy(() -> new CommandChannel("if true", SOON).checkConnection())
                .isInstanceOf(NotifyException.class);
    }

    // ------------------------------------------------------------------ command

    @Test
    void pipelineThatFailsHalfwayIsNotDelivered() throws Exception {
        assertThatThrownBy(() -> new CommandChannel("no-such-jq .text | cat", SOON).send(notice()))
                .hasMessageContaining("status 127");
        new CommandChannel("yes | head -c 1", SOON).send(notice());
        assertThatThrownBy(() -> new CommandChannel("t=$(yes | head -c 1) && echo sent", SOON).send(notice()))
                .isInstanceOf(NotifyException.class);
        assertThatThrownBy(new CommandChannel("t=$(zzqx -r .text) && echo sent", SOON)::checkConnection)
                .hasMessageContaining("zzqx not found");
    }

    @Test
    void commandGetsTheTextOfAWebhookInAFieldOfItsOwn() {
        Notice notice = notice();
        JsonMapper mapper = JsonMapper.shared();

        assertThat(mapper.readTree(notice.json()).path("chatText"))
                .isEqualTo(mapper.readTree(notice.json(WebhookChannel.MAX_TEXT, TextFormat.CHAT))
                        .path("text"));
    }

    @Test
    void commandReceivesNoticeOnStandardInput() throws Exception {
        Path file = directory.resolve("told.json");
        new CommandChannel("cat >'%s'".formatted(file), SOON).send(notice());
        assertThat(JsonMapper.builder()
                        .build()
                        .readTree(Files.readString(file))
                        .path("headline")
                        .asString())
                .isEqualTo("holdfast: CRITICAL newly failing: sshd.root-login on pve1");
    }

    @Test
    void failedCommandIsReportedWithLastLine() {
        assertThatThrownBy(() -> new CommandChannel("echo one; echo two >&2; exit 3", SOON).send(notice()))
                .isInstanceOf(NotifyException.class)
                .hasMessageContaining("status 3: two");
    }

    /** Its child processes are killed as well. */
    @Test
    void hungCommandIsKilled() throws Exception {
        Path child = directory.resolve("child.pid");
        String command = "sleep 300 & echo $! >'%s'; sleep 300".formatted(child);
        assertThatThrownBy(() -> new CommandChannel(command, Duration.ofSeconds(1)).send(notice()))
                .isInstanceOf(NotifyException.class)
                .hasMessageContaining("timed out");
        Await.processEnded(Files.readString(child));
    }

    @Test
    void commandNeedNotReadItsInput() throws Exception {
        new CommandChannel("exec 0<&-; true", SOON).send(notice("x".repeat(1 << 20)));
    }

    // ------------------------------------------------------------------ mail

    private static Path sendmail() throws IOException {
        Path program = directory.resolve("sendmail");
        Files.writeString(program, """
                #!/bin/sh
                printf '%%s\\n' "$@" >'%s/arguments'
                cat >'%s/message'
                """.formatted(directory, directory));
        assertThat(program.toFile().setExecutable(true)).isTrue();
        return program;
    }

    @Test
    void mailRecipientFollowsOptions() throws Exception {
        new MailChannel(sendmail().toString(), "ops@example.com", SOON).send(notice());
        assertThat(Files.readString(directory.resolve("arguments"))).isEqualTo("-i\n--\nops@example.com\n");
        String message = Files.readString(directory.resolve("message"));
        String[] parts = message.split("\n\n", 2);
        assertThat(parts[0].lines())
                .contains(
                        "To: ops@example.com",
                        "Subject: holdfast: CRITICAL newly failing: sshd.root-login on pve1",
                        "Date: Sun, 22 Nov 2026 04:00:05 GMT",
                        "Auto-Submitted: auto-generated")
                .allMatch(line -> line.matches("[A-Z][A-Za-z-]+: \\p{ASCII}*"));
        assertThat(new String(Base64.getMimeDecoder().decode(parts[1]), StandardCharsets.UTF_8))
                .isEqualTo(notice().text())
                .contains("CRITICAL pve1: newly failing: sshd.root-login: root can log in");
    }

    /** Node output cannot inject a header, start a second message or end this one. */
    @Test
    void nodeOutputStaysInMailBody() {
        String message =
                MailMessage.forSendmail(notice("x\nBcc: everybody@example.com\n.\n\u001b[2J\u202e"), "ops@example.com");
        String[] parts = message.split("\n\n", 2);
        assertThat(parts[0]).doesNotContain("Bcc", "\u001b");
        assertThat(new String(Base64.getMimeDecoder().decode(parts[1]), StandardCharsets.UTF_8))
                .doesNotContain("\u001b", "\u202e", "\nBcc");
    }

    @Test
    void invalidMailAddressIsRejected() {
        for (String address : List.of("", "-oQ/tmp", "a b@example.com", "a@b\nBcc: c@d", "a@-b", "|sh", "a;b@c")) {
            assertThat(MailChannel.isAddress(address)).as(address).isFalse();
            assertThatThrownBy(() -> new MailChannel("/usr/sbin/sendmail", address, SOON))
                    .isInstanceOf(IllegalArgumentException.class);
        }
        assertThat(MailChannel.isAddress("root")).isTrue();
        assertThat(MailChannel.isAddress("ops+fleet@mail.example.com")).isTrue();
    }

    /** The URLs are only text here: no channel is created for them. */
    @Test
    void servicesThatDiscardTheFormatAreRecognized() {
        for (String url : List.of(
                "https://prod-15.uksouth.logic.azure.com:443/workflows/1/triggers/manual/paths/invoke?sig=x",
                "https://a.b.environment.api.PowerPlatform.com/powerautomate/automations/direct/workflows/1/triggers/manual/paths/invoke",
                "https://discord.com/api/webhooks/1/x",
                "https://open.larksuite.com/open-apis/bot/v2/hook/x",
                "https://oapi.dingtalk.com/robot/send?access_token=x")) {
            assertThat(UnsupportedWebhook.of(URI.create(url))).as(url).isPresent();
        }
        for (String url : List.of(
                "https://prod-15.uksouth.logic.azure.com/workflows/1/triggers/When_a_HTTP_request_is_received/paths/invoke",
                "https://discord.com/api/webhooks/1/x/slack",
                "https://hooks.example.com/a.logic.azure.com/x",
                "https://hooks.slack.com/services/x")) {
            assertThat(UnsupportedWebhook.of(URI.create(url))).as(url).isEmpty();
        }
    }
}
