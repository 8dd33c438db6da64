package holdfast.output.report;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.model.access.Activity;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Renders the output of {@code holdfast access log} piece by piece, as CSV or as {@code holdfast.log/1}. Fields may be
 * added but are never renamed. The JSON Schema is {@value #SCHEMA_RESOURCE}.
 */
public final class ActivityReport {

    /** The class path location of the JSON Schema. */
    public static final String SCHEMA_RESOURCE = "/holdfast/report/log-1.schema.json";

    public static final String JSON_START = "{\"schema\":\"holdfast.log/1\",\"events\":[";

    private static final List<String> FIELDS =
            List.of("at", "cluster", "node", "source", "user", "address", "what", "status");

    public static final String CSV_START = Csv.text(FIELDS);

    private ActivityReport() {}

    public static String csv(String cluster, Activity entry) {
        return Csv.text(values(cluster, entry));
    }

    /** Returns one element of {@code events}, on its own line. */
    public static String json(String cluster, Activity entry, boolean first) {
        ObjectNode json = JsonMapper.shared().createObjectNode();
        List<String> values = values(cluster, entry);
        for (int i = 0; i < FIELDS.size(); i++) {
            json.put(FIELDS.get(i), values.get(i).isEmpty() ? null : Clean.line(values.get(i), TextSize.MESSAGE));
        }
        return (first ? "\n" : ",\n") + JsonMapper.shared().writeValueAsString(json);
    }

    public static String jsonEnd(Collection<String> gaps, Collection<String> notes) {
        return "\n],\"complete\":%b,\"gaps\":%s,\"notes\":%s}\n".formatted(gaps.isEmpty(), array(gaps), array(notes));
    }

    private static String array(Collection<String> texts) {
        return JsonMapper.shared()
                .writeValueAsString(texts.stream()
                        .map(text -> Clean.line(text, TextSize.MESSAGE))
                        .toList());
    }

    private static List<String> values(String cluster, Activity entry) {
        return Stream.of(
                        entry.at().toString(),
                        cluster,
                        entry.node(),
                        entry.kind().name().toLowerCase(Locale.ROOT),
                        entry.user(),
                        entry.address(),
                        entry.what(),
                        entry.status())
                .toList();
    }
}
