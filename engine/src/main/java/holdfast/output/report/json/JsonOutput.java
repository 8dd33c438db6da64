package holdfast.output.report.json;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;

/**
 * Maps a command's records to JSON. Their components are the fields, in order, so renaming one changes the output. An
 * empty {@link java.util.Optional} is {@code null}. A scan does not use this class, because the mapper is slow to load.
 */
public final class JsonOutput {

    private static final ObjectWriter WRITER = JsonMapper.builder()
            .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
            .build()
            .writerWithDefaultPrettyPrinter();

    private JsonOutput() {}

    /** Returns the document with line breaks and a trailing newline. */
    public static String render(Object document) {
        return WRITER.writeValueAsString(document) + "\n";
    }

    /** Sanitizes untrusted text, because the output may go to a terminal. */
    public static String line(String text) {
        return Clean.line(text, TextSize.MESSAGE);
    }

    public static List<String> lines(Collection<String> texts) {
        return texts.stream().map(JsonOutput::line).toList();
    }

    /** {@code NOT_ASKED} becomes {@code not-asked}. */
    public static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
