package holdfast.output.report;

import holdfast.audit.query.FailedLoginsPoll;
import holdfast.base.text.Clean;
import holdfast.model.access.FailedLogins;
import holdfast.remote.probe.Reading;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Renders the output of {@code holdfast access failures} as {@code holdfast.failures/1}. Fields may be added but are
 * never renamed. The JSON Schema is {@value #SCHEMA_RESOURCE}.
 */
public final class FailedLoginsReport {

    /** The schema name, used as the value of the {@code schema} field. */
    public static final String SCHEMA = "holdfast.failures/1";

    /** The class path location of the JSON Schema. */
    public static final String SCHEMA_RESOURCE = "/holdfast/report/failures-1.schema.json";

    private FailedLoginsReport() {}

    /** Renders the report, pretty-printed with a trailing newline. */
    public static String of(List<FailedLoginsPoll.OfNode> nodes) {
        ObjectNode root = JsonMapper.shared().createObjectNode();
        root.put("schema", SCHEMA);
        ArrayNode all = root.putArray("nodes");
        for (FailedLoginsPoll.OfNode one : nodes) {
            ObjectNode node = all.addObject();
            node.put("node", one.node());
            switch (one.logins()) {
                case Reading.Unknown<FailedLogins>(var why) -> node.put("error", Clean.line(why, 500));
                case Reading.Known<FailedLogins>(var logins) -> add(node, logins);
            }
        }
        return JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValueAsString(root) + "\n";
    }

    private static void add(ObjectNode node, FailedLogins logins) {
        node.put("since", logins.since().toString());
        ArrayNode failures = node.putArray("failures");
        logins.failures().forEach(failure -> {
            ObjectNode row = failures.addObject();
            row.put("by", failure.method().name().toLowerCase(Locale.ROOT));
            row.put("address", known(failure.address()));
            row.put("user", known(failure.user()));
            row.put("count", failure.count());
            row.put("first", failure.first().toString());
            row.put("last", failure.last().toString());
        });
        node.put("omitted", logins.omitted());
        ArrayNode breaches = node.putArray("breaches");
        logins.breaches().forEach(breach -> {
            ObjectNode row = breaches.addObject();
            row.put("address", known(breach.address()));
            row.put("user", known(breach.user()));
            row.put("time", breach.time().toString());
            row.put("failuresBefore", breach.failures());
        });
    }

    private static @Nullable String known(String text) {
        return text.equals(FailedLogins.UNKNOWN) ? null : Clean.line(text, 200);
    }
}
