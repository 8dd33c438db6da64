package holdfast.output.notify;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.remote.node.Secret;
import jakarta.mail.Address;
import jakarta.mail.MessagingException;
import jakarta.mail.internet.InternetAddress;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/** Sends email through an SMTP server, for machines without a local mail system and for sandboxed services. */
public final class SmtpChannel implements Channel {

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
        session(Optional.of(notice));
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

    private void session(Optional<Notice> notice) throws NotifyException, InterruptedException {
        SmtpSession session = new SmtpSession(server, trust.orElseGet(TlsTrust::defaultContext), greeting, from);
        FutureTask<Void> conversation = new FutureTask<>(() -> {
            try {
                converse(session, notice);
            } finally {
                close(session);
            }
            return null;
        });
        Thread.ofVirtual().start(conversation);
        try {
            conversation.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw failure("the SMTP session timed out after %d s".formatted(limit.toSeconds()));
        } catch (ExecutionException e) {
            throw e.getCause() instanceof NotifyException explained ? explained : failure(describe(session, e));
        } finally {
            // Interrupting a virtual thread closes the socket that it is waiting for.
            conversation.cancel(true);
        }
    }

    private void converse(SmtpSession session, Optional<Notice> notice) throws MessagingException, NotifyException {
        String user = server.user().orElse(null);
        session.connect(
                server.host(),
                server.port(),
                user,
                user == null ? null : password.map(Secret::reveal).orElse(""));
        // The library would continue without a login.
        if (user != null && !session.offersLogin()) {
            throw failure("the server does not offer a login; remove the user %s from its address".formatted(user));
        }
        if (notice.isPresent()) {
            InternetAddress recipient = new InternetAddress();
            recipient.setAddress(to);
            session.sendMessage(MailMessage.of(notice.get(), Optional.of(from), to), new Address[] {recipient});
        } else {
            session.issueCommand("MAIL FROM:<%s>".formatted(from), 250);
            // 251 means that the server will forward the message.
            if (session.simpleCommand("RCPT TO:<%s>".formatted(to)) / 100 != 2) {
                throw new MessagingException(session.getLastServerResponse());
            }
        }
    }

    private NotifyException failure(String why) {
        return new NotifyException("%s: %s", name(), why);
    }

    private String describe(SmtpSession session, Throwable problem) {
        if (session.rejection().isPresent()) {
            SmtpSession.Rejection rejection = session.rejection().get();
            return "the server %s: %s".formatted(describe(rejection.step()), rejection.response());
        }
        Throwable last = problem;
        for (Throwable cause = problem; cause != null; cause = cause.getCause()) {
            switch (cause) {
                case SocketTimeoutException timeout -> {
                    return "the server did not respond in time; check the port";
                }
                case SSLException failed -> {
                    return TlsTrust.explain(
                            failed, "use smtp:// for STARTTLS, or the port for implicit TLS, which is usually 465");
                }
                case UnknownHostException unknown -> {
                    return "the server's host name cannot be resolved";
                }
                case ConnectException refused -> {
                    return "cannot connect to the server (%s)".formatted(reason(refused));
                }
                default -> last = cause;
            }
        }
        if (server.encryption() == SmtpServer.Encryption.STARTTLS && session.lacksStartTls()) {
            return "the server does not offer STARTTLS; use smtps:// for implicit TLS, or smtp+plain:// to send without encryption";
        }
        return "the session failed (%s)".formatted(reason(last));
    }

    private String describe(SmtpSession.Step rejected) {
        return switch (rejected) {
            case GREETING -> "is not ready";
            case EHLO -> "rejected the EHLO greeting";
            case STARTTLS -> "failed to start TLS";
            case LOGIN -> "rejected the login for " + server.user().orElse("");
            case SENDER -> "rejected the sender " + from;
            case RECIPIENT -> "rejected the recipient " + to;
            case DATA -> "rejected the DATA command";
            case MESSAGE -> "rejected the message";
        };
    }

    private static String reason(Throwable problem) {
        return Clean.line(String.valueOf(problem.getMessage()).strip(), TextSize.VALUE);
    }

    private static void close(SmtpSession session) {
        try {
            session.close();
        } catch (MessagingException e) {
            // The message may have been accepted. Treating a failed QUIT as an error would send it twice.
        }
    }
}
