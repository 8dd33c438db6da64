package holdfast.output.notify;

import holdfast.base.text.Clean;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;

/** Formats a notice as an RFC 5322 message with LF line endings. */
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
            throw new IllegalArgumentException("not a valid email address: " + Clean.line(address, 100));
        }
        return address;
    }

    /**
     * Formats the message.
     *
     * @param from the sender; empty to let the mail system set it
     */
    static String of(Notice notice, Optional<String> from, String to) {
        String body = Base64.getMimeEncoder(76, new byte[] {'\n'})
                .encodeToString(notice.text().getBytes(StandardCharsets.UTF_8));
        return from.map("From: holdfast <%s>\n"::formatted).orElse("")
                + """
                To: %s
                Subject: %s
                Date: %s
                Message-ID: <%s@%s>
                Auto-Submitted: auto-generated
                MIME-Version: 1.0
                Content-Type: text/plain; charset=utf-8
                Content-Transfer-Encoding: base64

                %s
                """.formatted(
                        to,
                        encoded(notice.headline()),
                        DateTimeFormatter.RFC_1123_DATE_TIME.format(notice.at().atOffset(ZoneOffset.UTC)),
                        notice.id(),
                        host(notice.controller()),
                        body);
    }

    /** Makes a host name safe for a header or an SMTP greeting. */
    static String host(String name) {
        return Optional.of(name.replaceAll("[^A-Za-z0-9.-]", ""))
                .filter(host -> !host.isEmpty())
                .orElse("localhost");
    }

    /** Encodes a header per RFC 2047: ASCII only, and at most 75 characters per encoded word. */
    private static String encoded(String text) {
        String cut = Clean.line(text, 200);
        if (cut.chars().allMatch(point -> point >= 0x20 && point < 0x7f)) {
            return cut;
        }
        StringBuilder words = new StringBuilder();
        StringBuilder part = new StringBuilder();
        for (int point : cut.codePoints().toArray()) {
            part.appendCodePoint(point);
            if (part.toString().getBytes(StandardCharsets.UTF_8).length > 36) {
                words.append(word(part)).append("\n ");
                part.setLength(0);
            }
        }
        return words.append(word(part)).toString();
    }

    private static String word(CharSequence part) {
        return "=?utf-8?B?" + Base64.getEncoder().encodeToString(part.toString().getBytes(StandardCharsets.UTF_8))
                + "?=";
    }
}
