package holdfast.output.notify;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import jakarta.mail.MessagingException;
import jakarta.mail.Session;
import jakarta.mail.internet.MimeMessage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;

/** Turns a notice into an email. Only validated addresses and a sanitized subject reach its headers. */
final class MailMessage {

    /**
     * The commonly used subset of RFC 5321 addresses. None starts with a dash, so none can be mistaken for an option.
     */
    private static final Pattern ADDRESS =
            Pattern.compile("[A-Za-z0-9_][A-Za-z0-9._%+=-]{0,63}(@[A-Za-z0-9]([A-Za-z0-9.-]{0,250}[A-Za-z0-9])?)?");

    private MailMessage() {}

    /** Whether the text is an acceptable email address or local user name. */
    static boolean isAddress(String text) {
        return ADDRESS.matcher(text).matches();
    }

    /**
     * Validates an address.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    static String checked(String address) {
        if (!isAddress(address)) {
            throw new IllegalArgumentException("not a valid email address: " + Clean.line(address, TextSize.NAME));
        }
        return address;
    }

    /**
     * Creates the message.
     *
     * @param from the sender; empty to let the mail system set it
     */
    static MimeMessage of(Notice notice, Optional<String> from, String to) throws MessagingException {
        MimeMessage message = new MimeMessage(Session.getInstance(new Properties())) {
            // The library's own ID would need a DNS lookup, and would differ when a notice is sent again.
            @Override
            protected void updateMessageID() throws MessagingException {
                setHeader("Message-ID", "<%s@%s>".formatted(notice.id(), host(notice.controller())));
            }
        };
        if (from.isPresent()) {
            message.setHeader("From", "holdfast <%s>".formatted(checked(from.get())));
        }
        message.setHeader("To", checked(to));
        message.setSubject(Clean.line(notice.headline(), TextSize.VALUE), "utf-8");
        message.setHeader(
                "Date", DateTimeFormatter.RFC_1123_DATE_TIME.format(notice.at().atOffset(ZoneOffset.UTC)));
        message.setHeader("Auto-Submitted", "auto-generated");
        message.setText(notice.text(), "utf-8");
        message.setHeader("Content-Transfer-Encoding", "base64");
        return message;
    }

    /** Returns the message as {@code sendmail} reads it: with LF line endings, and without a sender. */
    static String forSendmail(Notice notice, String to) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try {
            of(notice, Optional.empty(), to).writeTo(text);
        } catch (IOException | MessagingException e) {
            throw new IllegalStateException("cannot format an email", e);
        }
        return text.toString(StandardCharsets.US_ASCII).replace("\r\n", "\n").stripTrailing() + "\n";
    }

    /** Makes a host name safe for a header or an SMTP greeting. */
    static String host(String name) {
        return Optional.of(name.replaceAll("[^A-Za-z0-9.-]", ""))
                .filter(host -> !host.isEmpty())
                .orElse("localhost");
    }
}
