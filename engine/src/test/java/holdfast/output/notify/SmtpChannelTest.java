package holdfast.output.notify;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.remote.node.Secret;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Mail over SMTP: server URL parsing, and delivery to Debian's Exim. */
@Tag("slow")
final class SmtpChannelTest {

    private static final Instant NOW = Instant.parse("2026-11-22T04:00:05Z");

    @ParameterizedTest
    @CsvSource({
        "smtp://mail.example.com, STARTTLS, mail.example.com, 587, ''",
        "SMTP://mail.example.com:25/, STARTTLS, mail.example.com, 25, ''",
        "smtps://ops@example.com@mail.example.com, TLS, mail.example.com, 465, ops@example.com",
        "smtp://ops%40example.com@mail.example.com, STARTTLS, mail.example.com, 587, ops@example.com",
        "smtp://a+b@[2001:db8::1]:2525, STARTTLS, 2001:db8::1, 2525, a+b",
        "smtp+plain://localhost, NONE, localhost, 25, ''",
    })
    void serverUrlIsParsed(String text, SmtpServer.Encryption encryption, String host, int port, String user) {
        assertThat(SmtpServer.of(text))
                .isEqualTo(
                        new SmtpServer(encryption, host, port, user.isEmpty() ? Optional.empty() : Optional.of(user)));
    }

    @ParameterizedTest
    @CsvSource({
        "mail.example.com, smtp://[USER@]HOST",
        "http://mail.example.com, supports only smtp://",
        "smtp://mail.example.com:0, port",
        "smtp://mail.example.com:99999, port",
        "smtp://ops:hunter2@mail.example.com, --notify-password",
        "smtp+plain://ops@mail.example.com, sent unencrypted",
        "smtp://mail.example.com/hunter2, smtp://[USER@]HOST",
    })
    void invalidUrlIsReportedWithoutSecrets(String text, String message) {
        assertThatThrownBy(() -> SmtpServer.of(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message)
                .message()
                .doesNotContain("hunter2");
    }

    private static SmtpChannel channel(String server, String password, String to, Optional<SSLContext> trust) {
        return new SmtpChannel(
                SmtpServer.of(server),
                password.isEmpty() ? Optional.empty() : Optional.of(Secret.of(password.toCharArray())),
                "holdfast@example.com",
                to,
                trust,
                "desk",
                Duration.ofSeconds(20));
    }

    /** A server that accepts the connection and never responds must not block a scan. */
    @Test
    void unresponsiveServerTimesOut() throws Exception {
        try (ServerSocket unresponsive = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            SmtpChannel channel = new SmtpChannel(
                    SmtpServer.of("smtp+plain://127.0.0.1:" + unresponsive.getLocalPort()),
                    Optional.empty(),
                    "a@example.com",
                    "b@example.com",
                    Optional.empty(),
                    "desk",
                    Duration.ofMillis(300));
            assertThatThrownBy(channel::checkConnection)
                    .isInstanceOf(NotifyException.class)
                    .hasMessageContaining("timed out");
        }
    }

    /** The server has accepted the mail. Counting this as a failure would resend it on every run. */
    @Test
    @Tag("integration")
    void missingQuitReplyStillCountsAsDelivered() throws Exception {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> acceptOneMail(socket));
            new SmtpChannel(
                            SmtpServer.of("smtp+plain://127.0.0.1:" + socket.getLocalPort()),
                            Optional.empty(),
                            "a@example.com",
                            "b@example.com",
                            Optional.empty(),
                            "desk",
                            Duration.ofSeconds(3))
                    .send(Notice.test("desk", NOW));
        }
    }

    @Test
    void serverWithoutStarttlsGetsNoPlainText() throws Exception {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> acceptOneMail(socket));
            SmtpChannel channel = channel(
                    "smtp://ops@127.0.0.1:" + socket.getLocalPort(), "secret", "b@example.com", Optional.empty());

            assertThatThrownBy(channel::checkConnection).hasMessageContaining("does not offer STARTTLS");
        }
    }

    @Test
    void implicitTlsToAStarttlsPortNamesThePort() throws Exception {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> acceptOneMail(socket));
            SmtpChannel channel =
                    channel("smtps://127.0.0.1:" + socket.getLocalPort(), "", "b@example.com", Optional.empty());

            assertThatThrownBy(channel::checkConnection)
                    .hasMessageContainingAll("on this port", "smtp://", "465")
                    .hasMessageNotContaining("--notify-ca");
        }
    }

    /** The certificate is trusted, but names only 127.0.0.1. */
    @ParameterizedTest
    @CsvSource({"127.0.0.1, does not offer a login", "127.0.0.2, certificate is for another host name"})
    void passwordNeedsTheRightHostAndALogin(String address, String error, @TempDir Path directory) throws Exception {
        SSLContext tls = context(ChannelsTest.keys(directory.resolve("server.p12"), "EC"));
        try (ServerSocket socket =
                tls.getServerSocketFactory().createServerSocket(0, 1, InetAddress.getByName(address))) {
            Thread.ofVirtual().start(() -> acceptOneMail(socket));
            SmtpChannel channel = channel(
                    "smtps://ops@%s:%d".formatted(address, socket.getLocalPort()),
                    "secret",
                    "b@example.com",
                    Optional.of(tls));

            assertThatThrownBy(channel::checkConnection).hasMessageContaining(error);
        }
    }

    /** Returns a context that both presents and trusts the certificate. */
    private static SSLContext context(Path store) throws Exception {
        KeyStore keys = KeyStore.getInstance(store.toFile(), "changeit".toCharArray());
        KeyManagerFactory presented = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        presented.init(keys, "changeit".toCharArray());
        TrustManagerFactory trusted = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trusted.init(keys);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(presented.getKeyManagers(), trusted.getTrustManagers(), null);
        return context;
    }

    /** Responds up to the end of the message, then stops responding. */
    private static void acceptOneMail(ServerSocket socket) {
        try (Socket one = socket.accept()) {
            BufferedReader lines = new BufferedReader(new InputStreamReader(one.getInputStream(), US_ASCII));
            one.getOutputStream().write("220 here\r\n".getBytes(US_ASCII));
            boolean message = false;
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                boolean end = message && line.equals(".");
                if (end || (!message && !line.equals("QUIT"))) {
                    one.getOutputStream()
                            .write((line.equals("DATA") ? "354 go on\r\n" : "250 fine\r\n").getBytes(US_ASCII));
                }
                message = line.equals("DATA") || (message && !end);
            }
        } catch (IOException e) {
            // The client has disconnected.
        }
    }

    @Nested
    @Tag("exim")
    class WithExim {

        @TempDir
        static Path directory;

        private static Exim exim;
        private static Optional<SSLContext> trust;

        @BeforeAll
        static void start() throws Exception {
            // Exim accesses this directory as its own user.
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
            Path keys = ChannelsTest.keys(directory.resolve("server.p12"), "RSA");
            exim = new Exim(Files.createDirectories(directory.resolve("exim")), keys);
            trust = Optional.of(TlsTrust.with(directory.resolve("exim/cert.pem")));
        }

        @AfterAll
        static void end() throws Exception {
            exim.close();
        }

        private static String starttls(String user) {
            return "smtp://%slocalhost:%d".formatted(user.isEmpty() ? "" : user + "@", exim.port);
        }

        @Test
        void authenticatedMailIsDeliveredOverStarttlsAndTls() throws Exception {
            Notice notice = Notice.test("desk", NOW);
            channel(starttls(Exim.USER), Exim.PASSWORD, "ops@example.com", trust)
                    .send(notice);
            channel(
                            "smtps://%s@localhost:%d".formatted(Exim.USER, exim.tlsPort),
                            Exim.PASSWORD,
                            "ops@example.com",
                            trust)
                    .send(notice);
            String mail = exim.mail(2);
            assertThat(mail)
                    .contains(
                            "Return-path: <holdfast@example.com>",
                            "From: holdfast <holdfast@example.com>",
                            "To: ops@example.com",
                            "Subject: holdfast: test notification",
                            "Message-ID: <" + notice.id() + "@desk>");
            // Received over TLS from an authenticated client.
            assertThat(mail.split("with esmtpsa", -1)).hasSize(3);
            String body = mail.substring(mail.indexOf("\n\n") + 2);
            assertThat(new String(
                            Base64.getMimeDecoder().decode(body.substring(0, body.indexOf("\n\n"))),
                            java.nio.charset.StandardCharsets.UTF_8))
                    .isEqualTo(notice.text());
        }

        @Test
        void preflightDetectsRejections() throws Exception {
            channel(starttls(Exim.USER), Exim.PASSWORD, "ops@example.com", trust)
                    .checkConnection();
            assertThatThrownBy(() -> channel(starttls(Exim.USER), "wrong", "ops@example.com", trust)
                            .checkConnection())
                    .isInstanceOf(NotifyException.class)
                    .hasMessageContaining("rejected the login for ops@example.com")
                    .hasMessageContaining("535");
            assertThatThrownBy(() -> channel(starttls(""), "", "nobody@example.com", trust)
                            .checkConnection())
                    .hasMessageContaining("rejected the recipient nobody@example.com")
                    .hasMessageContaining("no such user here");
            assertThatThrownBy(() -> channel(starttls(""), "", "ops@example.com", Optional.empty())
                            .checkConnection())
                    .hasMessageContaining("--notify-ca");
            assertThatThrownBy(() -> channel("smtp://127.0.0.2:" + exim.port, "", "ops@example.com", trust)
                            .checkConnection())
                    .hasMessageContaining("cannot connect to the server");
        }

        /** The certificate was issued for a different host name. */
        @Test
        void certificateForAnotherHostIsRejected() {
            assertThatThrownBy(() -> channel("smtps://ip6-localhost:" + exim.tlsPort, "", "ops@example.com", trust)
                            .checkConnection())
                    .isInstanceOf(NotifyException.class);
        }
    }
}
