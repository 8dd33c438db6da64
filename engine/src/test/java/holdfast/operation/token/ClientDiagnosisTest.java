package holdfast.operation.token;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import holdfast.model.access.Principal;
import holdfast.operation.token.Diagnosis.State;
import holdfast.operation.token.Diagnosis.Step;
import holdfast.output.notify.TlsTrust;
import holdfast.remote.node.Secret;
import holdfast.testkit.Pem;
import java.io.ByteArrayInputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs against a local server whose certificate names only {@code localhost}. */
@SuppressWarnings("NullAway.Init")
final class ClientDiagnosisTest {

    private static final String SECRET = "0a1b2c3d-0000-4000-8000-123456789abc";
    private static final List<String> RECEIVED = new CopyOnWriteArrayList<>();

    private static HttpsServer server;
    private static SSLContext trusting;

    @BeforeAll
    static void serve(@TempDir Path directory) throws Exception {
        Path store = directory.resolve("server.p12");
        Process keytool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-genkeypair",
                        "-alias",
                        "server",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=localhost",
                        "-ext",
                        "SAN=dns:localhost",
                        "-validity",
                        "30",
                        "-storepass",
                        "changeit",
                        "-keystore",
                        store.toString())
                .start();
        assertThat(keytool.waitFor()).isZero();
        KeyStore keys = KeyStore.getInstance(store.toFile(), "changeit".toCharArray());
        trusting = ApiClient.pinned((X509Certificate) keys.getCertificate("server"));
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(keys, "changeit".toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(factory.getKeyManagers(), null, null);
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        server.createContext("/", exchange -> {
            RECEIVED.addAll(exchange.getRequestHeaders().getOrDefault("Authorization", List.of()));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.start();
    }

    @AfterAll
    static void stop() {
        server.stop(0);
    }

    @BeforeEach
    void forget() {
        RECEIVED.clear();
    }

    private static List<String> problems(String host, int port, SSLContext trust, Duration ahead) {
        List<Step> steps = ClientDiagnosis.of(
                host,
                port,
                trust,
                List.of(),
                Clock.offset(Clock.systemUTC(), ahead),
                Principal.token("ci@pve!run"),
                Optional.of(Secret.of(SECRET.toCharArray())));
        assertThat(steps.toString()).doesNotContain(SECRET);
        return steps.stream()
                .filter(step -> step.state() != State.RIGHT)
                .map(step -> step.name() + " " + step.state().label())
                .toList();
    }

    private static List<String> problems(String host, SSLContext trust, Duration ahead) {
        return problems(host, server.getAddress().getPort(), trust, ahead);
    }

    @Test
    void secretIsSentToVerifiedServer() {
        assertThat(problems("localhost", trusting, Duration.ZERO)).isEmpty();
        assertThat(RECEIVED).containsExactly("PVEAPIToken=ci@pve!run=" + SECRET);
    }

    @Test
    void secretIsWithheldIfNameCaOrValidityIsWrong() {
        String address = InetAddress.getLoopbackAddress().getHostAddress();
        assertThat(problems(address, trusting, Duration.ZERO))
                .containsExactly("TLS name wrong", "client request skipped");
        assertThat(problems("localhost", TlsTrust.defaultContext(), Duration.ZERO))
                .containsExactly("TLS CA wrong", "client request skipped");
        assertThat(problems("localhost", trusting, Duration.ofDays(31)))
                .containsExactly("TLS CA wrong", "client clock wrong", "client request skipped");
        assertThat(RECEIVED).isEmpty();
    }

    @Test
    void serverWithoutTlsIsReported() throws Exception {
        try (ServerSocket plain = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Thread.startVirtualThread(() -> {
                try {
                    while (true) {
                        plain.accept().close();
                    }
                } catch (java.io.IOException e) {
                    // The test has ended.
                }
            });
            assertThat(problems("localhost", plain.getLocalPort(), trusting, Duration.ZERO))
                    .containsExactly("TLS wrong", "client request skipped");
        }
    }

    @Test
    void headerEscapesNamesOutsideAscii() {
        assertThat(ClientDiagnosis.header(Principal.token("jørn@pve!run")).because())
                .isEqualTo("Authorization: PVEAPIToken=j%F8rn@pve!run=SECRET");
    }

    @Test
    void issuerWithoutKeyUsageIsNamedButIsNoProblem() throws Exception {
        byte[] pem =
                Pem.certificate("CN=localhost", "CN=localhost", Instant.now()).getBytes(StandardCharsets.UTF_8);
        var issuer = (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(pem));
        assertThat(ClientDiagnosis.of(
                        "localhost",
                        server.getAddress().getPort(),
                        trusting,
                        List.of(issuer),
                        Clock.systemUTC(),
                        Principal.token("ci@pve!run"),
                        Optional.empty()))
                .anyMatch(step -> step.state() == State.RIGHT
                        && step.evidence().toString().contains("keyUsage"));
    }
}
