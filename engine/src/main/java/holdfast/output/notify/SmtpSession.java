package holdfast.output.notify;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import jakarta.mail.MessagingException;
import jakarta.mail.Session;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.Properties;
import javax.net.ssl.SSLContext;
import org.eclipse.angus.mail.smtp.SMTPTransport;

/** One connection to an SMTP server. It records which step the server rejected, which the library's errors do not say. */
final class SmtpSession extends SMTPTransport {

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(15);

    /** The steps of a session, in their order. */
    enum Step {
        GREETING,
        EHLO,
        STARTTLS,
        LOGIN,
        SENDER,
        RECIPIENT,
        DATA,
        MESSAGE
    }

    /** A step that failed, with the server's response. */
    record Rejection(Step step, String response) {}

    private Step step = Step.GREETING;
    private Optional<Rejection> rejection = Optional.empty();
    private boolean hasStartedTls;

    SmtpSession(SmtpServer server, SSLContext trust, String greeting, String from) {
        super(Session.getInstance(settings(server, trust, greeting, from)), null);
    }

    private static Properties settings(SmtpServer server, SSLContext trust, String greeting, String from) {
        Properties settings = new Properties();
        settings.put("mail.smtp.localhost", greeting);
        settings.put("mail.smtp.from", from);
        settings.put("mail.smtp.connectiontimeout", String.valueOf(RESPONSE_TIMEOUT.toMillis()));
        settings.put("mail.smtp.timeout", String.valueOf(RESPONSE_TIMEOUT.toMillis()));
        settings.put("mail.smtp.auth.mechanisms", "PLAIN LOGIN");
        settings.put("mail.smtp.ssl.enable", String.valueOf(server.encryption() == SmtpServer.Encryption.TLS));
        settings.put(
                "mail.smtp.starttls.required", String.valueOf(server.encryption() == SmtpServer.Encryption.STARTTLS));
        settings.put("mail.smtp.ssl.socketFactory", trust.getSocketFactory());
        settings.put("mail.smtp.ssl.checkserveridentity", "true");
        // Otherwise a failed connection is repeated with Java's default certificates.
        settings.put("mail.smtp.socketFactory.fallback", "false");
        // The response to QUIT changes nothing.
        settings.put("mail.smtp.quitwait", "false");
        return settings;
    }

    Optional<Rejection> rejection() {
        return rejection;
    }

    /** Whether the server answered the greeting without offering STARTTLS. */
    boolean lacksStartTls() {
        return step == Step.EHLO && !hasStartedTls && !supportsExtension("STARTTLS");
    }

    boolean offersLogin() {
        return supportsExtension("AUTH") || supportsExtension("AUTH=LOGIN");
    }

    @Override
    protected void sendCommand(String command) throws MessagingException {
        step = switch (command.split(" ", 2)[0]) {
            case "EHLO", "HELO" -> Step.EHLO;
            case "STARTTLS" -> Step.STARTTLS;
            case "AUTH" -> Step.LOGIN;
            case "MAIL" -> Step.SENDER;
            case "RCPT" -> Step.RECIPIENT;
            case "DATA" -> Step.DATA;
            case "." -> Step.MESSAGE;
            default -> step;
        };
        hasStartedTls |= step == Step.STARTTLS;
        super.sendCommand(command);
    }

    @Override
    protected int readServerResponse() throws MessagingException {
        while (true) {
            try {
                int code = super.readServerResponse();
                // After a rejected EHLO, the library tries HELO. After any other rejection, it only ends the session.
                if (rejection.isEmpty() || rejection.get().step() == Step.EHLO) {
                    rejection = code < 400
                            ? Optional.empty()
                            : Optional.of(new Rejection(
                                    step, Clean.line(getLastServerResponse().strip(), TextSize.VALUE)));
                }
                return code;
            } catch (MessagingException e) {
                // A server may scan the message for minutes before it responds. Giving up earlier would send it twice.
                if (step != Step.MESSAGE || !(e.getCause() instanceof SocketTimeoutException)) {
                    throw e;
                }
            }
        }
    }
}
