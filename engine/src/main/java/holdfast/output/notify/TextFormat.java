package holdfast.output.notify;

import java.util.regex.Pattern;

/** Where the text of a notice is shown. */
enum TextFormat {
    /** In a mail or a script. */
    PLAIN,

    /** In Slack or a compatible service, which interprets markup. It gets no diff, whose context has personal data. */
    CHAT;

    private static final String ZERO_WIDTH_SPACE = "\u200B";

    /** The places at which a zero-width space breaks a mention, a URL or a Markdown link. A user ID such as ann@pve stays intact. */
    private static final Pattern MARKUP = Pattern.compile(
            String.join(
                    "|",
                    "(?<!\\w)@",
                    "@(?!p(?:am|ve)\\b(?![.-]))",
                    ":(?=//)",
                    "\\](?=[(\\[:])",
                    "\\b(?:www(?=\\.)|mailto(?=:))",
                    // The last dot of a host name or address that a port, a path or a query follows.
                    "(?<![\\w/.-])[\\w.-]{1,253}(?=\\.(?:[a-z]{2,63}(?:[/?#]|:\\d)|\\d{1,3}(?::\\d+)?/[a-z]))"),
            Pattern.CASE_INSENSITIVE);

    /** Quotes text that can come from a node. */
    String quote(String text) {
        return this == PLAIN ? text : escape(MARKUP.matcher(text).replaceAll("$0" + ZERO_WIDTH_SPACE));
    }

    /** Quotes a command of holdfast, which must stay usable. */
    String escape(String text) {
        return this == PLAIN
                ? text
                : text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }
}
