package holdfast.report;

import holdfast.poll.FirewallPoll;
import holdfast.text.Clean;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The answers of {@code holdfast firewall} as {@code holdfast.firewall/1}. New fields may come, none is renamed; the JSON Schema is
 * {@value #SCHEMA_RESOURCE}.
 */
public final class FirewallReport {

    /** The schema's name, and the value of the field {@code schema}. */
    public static final String SCHEMA = "holdfast.firewall/1";

    /** Where the JSON Schema stands on the class path. */
    public static final String SCHEMA_RESOURCE = "/holdfast/report/firewall-1.schema.json";

    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    private FirewallReport() {}

    /** The answers to one question, with line breaks and a final line feed. */
    public static String can(FirewallPoll.Question question, List<FirewallPoll.Answered> answers) {
        ObjectNode root = MAPPER.createObjectNode();
        root.put("schema", SCHEMA);
        ObjectNode asked = root.putObject("question");
        asked.put("address", question.caller().getHostAddress());
        asked.put("transport", question.transport().word());
        asked.put("port", question.port());
        root.put("decision", word(FirewallPoll.together(answers)));
        ArrayNode nodes = root.putArray("nodes");
        answers.forEach(answer -> {
            ObjectNode node = nodes.addObject();
            node.put("node", answer.node());
            node.put("decision", word(answer.decision()));
            node.put("because", Clean.line(answer.because(), 1000));
            node.put("rule", answer.rule().map(rule -> Clean.line(rule, 1000)).orElse(null));
        });
        return MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(root) + "\n";
    }

    private static String word(FirewallPoll.Decision decision) {
        return decision.name().toLowerCase(Locale.ROOT);
    }
}
