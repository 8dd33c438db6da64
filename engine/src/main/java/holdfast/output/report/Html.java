package holdfast.output.report;

import com.google.errorprone.annotations.FormatMethod;
import holdfast.base.text.Clean;
import holdfast.base.text.Digests;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Builds a self-contained HTML page. All text goes through {@link #text}, which sanitizes and escapes it. The content
 * security policy allows only the page's own script and style sheet, by digest, so node output cannot run even if the
 * escaping fails.
 *
 * <p>FreeMarker is reserved for files written to nodes; a table does not need it.
 */
public final class Html {

    /** The default maximum length of a text. */
    static final int MAX_TEXT_LENGTH = 4000;

    private final StringBuilder page = new StringBuilder();

    /** Starts a page. The style sheets and the script, which may be empty, are resources in this package. */
    public Html(String title, List<String> styles, String script) {
        String css = styles.stream().map(Html::resource).collect(Collectors.joining());
        String javascript = script.isEmpty() ? "" : resource(script);
        raw("<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n");
        raw("<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'sha256-"
                + digest(css) + "'; script-src 'sha256-" + digest(javascript)
                + "'; base-uri 'none'; form-action 'none'\">\n");
        raw("<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n");
        raw("<meta name=\"color-scheme\" content=\"light dark\">\n<meta name=\"referrer\" content=\"no-referrer\">\n");
        raw("<title>").text(title).raw("</title>\n<style>").raw(css).raw("</style>\n</head>\n<body>\n");
        this.script = javascript;
    }

    private final String script;

    /** Appends trusted markup. Never pass text from a node, an inventory or a user. */
    public Html raw(String markup) {
        page.append(markup);
        return this;
    }

    /** Appends untrusted text to an element or a double-quoted attribute. */
    public Html text(String text) {
        return text(text, MAX_TEXT_LENGTH);
    }

    /** Like {@link #text(String)}, truncated to {@code limit} characters. */
    public Html text(String text, int limit) {
        return escaped(Clean.line(text, limit));
    }

    /**
     * Appends up to {@code limit} characters of multi-line text, preserving newlines and tabs. Write a newline after
     * {@code
     *
     * <pre>} first, because parsers drop the first one.
     */
    Html block(String text, int limit) {
        // Truncate before sanitizing, because the text may be large.
        boolean cut = text.length() > limit;
        boolean between = cut && limit > 0 && Character.isHighSurrogate(text.charAt(limit - 1));
        String some = cut ? text.substring(0, between ? limit - 1 : limit) : text;
        return escaped(Clean.block(some) + (cut ? "…" : ""));
    }

    /** Opens a section. The caller closes it. */
    public void section(String id, String title) {
        raw("<section id=\"" + id + "\" aria-labelledby=\"" + id + "-h\">\n<h2 id=\"" + id + "-h\" tabindex=\"-1\">")
                .text(title)
                .raw("</h2>\n");
    }

    /** Opens a table in its own keyboard-scrollable box. */
    public void table(String name) {
        raw("<div class=\"scroll\" role=\"region\" tabindex=\"0\" aria-label=\"")
                .text(name, 200)
                .raw("\"><table>\n");
    }

    /** Like {@link String#format}, but independent of the locale. */
    @FormatMethod
    public static String format(String format, Object... args) {
        return String.format(Locale.ROOT, format, args);
    }

    /** Returns the current length of the page. */
    int length() {
        return page.length();
    }

    private Html escaped(String clean) {
        for (int i = 0; i < clean.length(); i++) {
            char c = clean.charAt(i);
            switch (c) {
                case '&' -> page.append("&amp;");
                case '<' -> page.append("&lt;");
                case '>' -> page.append("&gt;");
                case '"' -> page.append("&quot;");
                case '\'' -> page.append("&#39;");
                default -> page.append(c);
            }
        }
        return this;
    }

    /** Returns the complete page. */
    public String finished() {
        return page + (script.isEmpty() ? "" : "<script>" + script + "</script>\n") + "</body>\n</html>\n";
    }

    private static String resource(String name) {
        try (InputStream in = Html.class.getResourceAsStream(name)) {
            if (in == null) {
                throw new IllegalStateException(name + " is missing from the class path");
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String digest(String text) {
        return Base64.getEncoder().encodeToString(Digests.newSha256().digest(text.getBytes(StandardCharsets.UTF_8)));
    }
}
