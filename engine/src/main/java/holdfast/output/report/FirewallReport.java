package holdfast.output.report;

import static holdfast.output.report.json.JsonOutput.line;

import holdfast.audit.query.FirewallPoll;
import holdfast.output.report.json.JsonOutput;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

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

    private record Document(String schema, Question question, String decision, List<NodeAnswer> nodes) {}

    private record Question(String address, String transport, int port) {}

    private record NodeAnswer(String node, String decision, String because, Optional<String> rule) {}

    /** Renders the results of one query, pretty-printed with a trailing newline. */
    public static String can(FirewallPoll.FirewallQuery query, List<FirewallPoll.FirewallResult> results) {
        Question question =
                new Question(query.caller().getHostAddress(), query.transport().word(), query.port());
        List<NodeAnswer> nodes = results.stream().map(FirewallReport::answer).toList();
        return JsonOutput.render(new Document(SCHEMA, question, word(FirewallPoll.overall(results)), nodes));
    }

    private static NodeAnswer answer(FirewallPoll.FirewallResult result) {
        return new NodeAnswer(
                result.node(),
                word(result.decision()),
                line(result.because()),
                result.rule().map(JsonOutput::line));
    }

    /** Unlike the other reports, this one spells its words with underscores. */
    private static String word(FirewallPoll.Decision decision) {
        return decision.name().toLowerCase(Locale.ROOT);
    }
}
