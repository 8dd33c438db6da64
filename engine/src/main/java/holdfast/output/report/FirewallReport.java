package holdfast.output.report;

import holdfast.audit.query.FirewallPoll;
import holdfast.base.text.Clean;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Renders the output of {@code holdfast firewall} as {@code holdfast.firewall/1}. Fields may be added but are never
 * renamed. The JSON Schema is {@value #SCHEMA_RESOURCE}.
 */
public final class FirewallReport {

    /** The schema name, used as the value of the {@code schema} field. */
    public static final String SCHEMA = "holdfast.firewall/1";

    /** The class path location of the JSON Schema. */
    public static final String SCHEMA_RESOURCE = "/holdfast/report/firewall-1.schema.json";

    private FirewallReport() {}

    /** Renders the results of one query, pretty-printed with a trailing newline. */
    public static String can(FirewallPoll.FirewallQuery query, List<FirewallPoll.FirewallResult> results) {
        ObjectNode root = JsonMapper.shared().createObjectNode();
        root.put("schema", SCHEMA);
        ObjectNode queryJson = root.putObject("question");
        queryJson.put("address", query.caller().getHostAddress());
        queryJson.put("transport", query.transport().word());
        queryJson.put("port", query.port());
        root.put("decision", word(FirewallPoll.overall(results)));
        ArrayNode nodes = root.putArray("nodes");
        results.forEach(result -> {
            ObjectNode node = nodes.addObject();
            node.put("node", result.node());
            node.put("decision", word(result.decision()));
            node.put("because", Clean.line(result.because(), 1000));
            node.put("rule", result.rule().map(rule -> Clean.line(rule, 1000)).orElse(null));
        });
        return JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValueAsString(root) + "\n";
    }

    private static String word(FirewallPoll.Decision decision) {
        return decision.name().toLowerCase(Locale.ROOT);
    }
}
