package holdfast.output.report;

import holdfast.audit.check.Severity;
import holdfast.audit.result.Finding;
import holdfast.base.template.HtmlTemplates;
import holdfast.base.text.Clean;
import holdfast.base.text.Digests;
import holdfast.base.text.Plural;
import holdfast.remote.probe.ScriptFile;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.commons.io.output.ProxyWriter;

/**
 * A self-contained HTML page, which {@code layout.ftlh} frames. Its content security policy allows only the page's own
 * script and style sheet, by digest, so node output cannot run even if the escaping fails.
 *
 * @param template the path below {@code holdfast/output/}
 * @param styles resources in this package
 * @param scripts resources in this package
 */
public record Html(String template, List<String> styles, List<String> scripts) {

    /** Streams the page. The template knows its content as {@code page}. */
    public void write(Object page, Writer out) throws IOException {
        Progress progress = new Progress(out);
        Map<String, Object> values = Map.of(
                "page",
                page,
                "style",
                Embedded.of(styles),
                "script",
                Embedded.of(scripts),
                "progress",
                progress,
                "Clean",
                Clean.class,
                "Html",
                Html.class,
                "Plural",
                Plural.class,
                "ResultMark",
                ResultMark.class,
                "Severity",
                Severity.class,
                "Status",
                Finding.Status.class);
        HtmlTemplates.write("output/" + template, values, progress);
    }

    public String render(Object page) {
        StringWriter text = new StringWriter();
        try {
            write(page, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    /** Formats a time for a template. */
    public static String utc(Instant at, String pattern) {
        return DateTimeFormatter.ofPattern(pattern, Locale.ENGLISH).format(at.atOffset(ZoneOffset.UTC));
    }

    /** A style sheet or a script. */
    public record Embedded(String text) {

        static Embedded of(List<String> resources) {
            return new Embedded(resources.stream()
                    .map(name -> ScriptFile.beside(Html.class, name))
                    .collect(Collectors.joining()));
        }

        public String digest() {
            return Base64.getEncoder()
                    .encodeToString(Digests.newSha256().digest(text.getBytes(StandardCharsets.UTF_8)));
        }
    }

    /** Lets a template omit details once the page has become large. */
    public static final class Progress extends ProxyWriter {

        private long characters;

        Progress(Writer out) {
            super(out);
        }

        @Override
        protected void afterWrite(int count) {
            characters += count;
        }

        public long characters() {
            return characters;
        }
    }
}
