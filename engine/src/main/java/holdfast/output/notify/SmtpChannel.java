package holdfast.output.notify;

import holdfast.base.text.Clean;
import holdfast.remote.node.Secret;
import java.io.IOException;
import java.io.Writer;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.apache.commons.net.smtp.AuthenticatingSMTPClient;
import org.apache.commons.net.smtp.SMTPReply;

/** Sends email through an SMTP server, for machines without a local mail system and for sandboxed services. */
public final class SmtpChannel implements Channel {

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(15);

    private final SmtpServer server;
    private final Optional<Secret> password;
    private final String from;
    private final String to;
    private final Optional<SSLContext> trust;
    private final String greeting;
    private final Duration limit;

    /**
     * Creates the channel.
     *
     * @param password the password of the SMTP user
     * @param from the sender; a server may require it to match the login user
     * @param to the recipient
     * @param trust the trusted certificates; empty for Java's defaults
     * @param controller this machine's name
     * @param limit the timeout for the entire session
     * @throws IllegalArgumentException if an email address is invalid
     */
    public SmtpChannel(
            SmtpServer server,
            Optional<Secret> password,
            String from,
            String to,
            Optional<SSLContext> trust,
            String controller,
            Duration limit) {
        this.server = server;
        this.password = password;
        this.from = MailMessage.checked(from);
        this.to = MailMessage.checked(to);
        this.trust = trust;
        this.greeting = MailMessage.host(controller);
        this.limit = limit;
    }

    @Override
    public void send(Notice notice) throws NotifyException, InterruptedException {
        session(Optional.of(MailMessage.of(notice, Optional.of(from), to)));
    }

    /** Logs in and submits the sender and recipient, which the server accepts or rejects before any message is sent. */
    @Override
    public void checkConnection() throws NotifyException, InterruptedException {
        session(Optional.empty());
    }

    @Override
    public String name() {
        return "email to %s via %s".formatted(to, server);
    }

    @Override
    public String destination() {
        // The server is not included, so switching servers does not repeat notifications.
        return "mail\n" + to;
    }

    private void session(Optional<String> message) throws NotifyException, InterruptedException {
        AuthenticatingSMTPClient client = client();
        AtomicBoolean accepted = new AtomicBoolean();
        FutureTask<Void> converse = new FutureTask<>(() -> {
            converse(client, message);
            accepted.set(true);
            // The message is already accepted. Treating a failed QUIT as an error would send it twice.
            client.logout();
            return null;
        });
        Thread.ofVirtual().start(converse);
        try {
            converse.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            if (accepted.get()) {
                return;
            }
            throw failure("the SMTP session timed out after %d s".formatted(limit.toSeconds()));
        } catch (ExecutionException e) {
            if (accepted.get()) {
                return;
            }
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw cause instanceof NotifyException notifyException ? notifyException : failure(describe(cause));
        } finally {
            // Aborts anything that the session is still waiting for.
            close(client);
        }
    }

    private AuthenticatingSMTPClient client() {
        boolean implicit = server.encryption() == SmtpServer.Encryption.TLS;
        // Without an explicit context, the library trusts any certificate within its validity period.
        AuthenticatingSMTPClient client =
                new AuthenticatingSMTPClient(implicit, trust.orElseGet(TlsTrust::defaultContext));
        client.setEndpointCheckingEnabled(true);
        client.setConnectTimeout((int) RESPONSE_TIMEOUT.toMillis());
        client.setDefaultTimeout((int) RESPONSE_TIMEOUT.toMillis());
        return client;
    }

    private void converse(AuthenticatingSMTPClient client, Optional<String> message)
            throws IOException, GeneralSecurityException, NotifyException {
        client.connect(server.host(), server.port());
        expect(client, SMTPReply.isPositiveCompletion(client.getReplyCode()), "is not ready");
        expect(client, client.elogin(greeting), "rejected the EHLO greeting");
        if (server.encryption() == SmtpServer.Encryption.STARTTLS) {
            if (!offers(client, "STARTTLS")) {
                throw failure(
                        "the server does not offer STARTTLS; use smtps:// for implicit TLS, or smtp+plain:// to send without encryption");
            }
            expect(client, client.execTLS(), "failed to start TLS");
            // The responses before TLS was established may have been forged.
            expect(client, client.elogin(greeting), "rejected the EHLO greeting");
        }
        if (server.user().isPresent()) {
            logIn(client, server.user().get());
        }
        expect(client, client.setSender(from), "rejected the sender " + from);
        expect(client, client.addRecipient(to), "rejected the recipient " + to);
        if (message.isPresent()) {
            Writer data = client.sendMessageData();
            expect(client, data != null, "rejected the DATA command");
            if (data != null) {
                data.write(message.get().replace("\n", "\r\n"));
                data.close();
            }
            // A server may scan the message for minutes before it responds. Giving up earlier would send it twice.
            client.setSoTimeout((int) limit.toMillis());
            expect(client, client.completePendingCommand(), "rejected the message");
        }
    }

    private void logIn(AuthenticatingSMTPClient client, String user)
            throws IOException, GeneralSecurityException, NotifyException {
        AuthenticatingSMTPClient.AUTH_METHOD method = offers(client, "AUTH .*\\bPLAIN\\b.*")
                ? AuthenticatingSMTPClient.AUTH_METHOD.PLAIN
                : AuthenticatingSMTPClient.AUTH_METHOD.LOGIN;
        expect(
                client,
                client.auth(method, user, password.map(Secret::reveal).orElse("")),
                "rejected the login for " + user);
    }

    /** Whether the last EHLO response offered an extension. */
    private static boolean offers(AuthenticatingSMTPClient client, String extension) {
        return Arrays.stream(client.getReplyStrings())
                .map(line -> line.substring(Math.min(4, line.length())).strip().toUpperCase(Locale.ROOT))
                .anyMatch(line -> line.matches(extension));
    }

    private void expect(AuthenticatingSMTPClient client, boolean succeeded, String failureText) throws NotifyException {
        if (!succeeded) {
            throw failure("the server %s: %s"
                    .formatted(failureText, Clean.line(client.getReplyString().strip(), 300)));
        }
    }

    private NotifyException failure(String why) {
        return new NotifyException("%s: %s", name(), why);
    }

    private static String describe(Throwable problem) {
        return switch (problem) {
            case SSLException untrusted -> TlsTrust.explain(untrusted);
            case UnknownHostException unknown -> "the server's host name cannot be resolved";
            case ConnectException refused -> "cannot connect to the server (%s)".formatted(reason(refused));
            case SocketTimeoutException timeout -> "the server did not respond in time; check the port";
            default -> "the connection was lost (%s)".formatted(reason(problem));
        };
    }

    private static String reason(Throwable problem) {
        return Clean.line(String.valueOf(problem.getMessage()), 200);
    }

    private static void close(AuthenticatingSMTPClient client) {
        try {
            client.disconnect();
        } catch (IOException e) {
            // The connection is unusable in any case.
        }
    }
}
