package holdfast.output.report.json;

import holdfast.audit.check.Severity;
import holdfast.audit.drift.Drift;
import holdfast.audit.result.Finding;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import java.io.StringWriter;
import java.time.temporal.ChronoUnit;

/** Renders the differences between two runs as {@code holdfast.drift/1}, standalone or as part of a report. */
public final class DriftReport {

    /** The schema name, used as the value of the {@code schema} field. */
    public static final String SCHEMA = "holdfast.drift/1";

    /** The class path location of the JSON Schema. */
    public static final String SCHEMA_RESOURCE = "/holdfast/report/drift-1.schema.json";

    private DriftReport() {}

    /** Renders the comparison, pretty-printed with a trailing newline. {@code run} is the id of the later run. */
    public static String render(String run, Drift drift) {
        StringWriter text = new StringWriter();
        JsonContainer.write(text, true, json -> {
            json.put("schema", SCHEMA);
            json.put("run", run);
            write(json, drift);
        });
        return text + "\n";
    }

    static void write(JsonObject json, Drift drift) {
        JsonObject since = json.putObject("since");
        since.put("run", drift.since().run());
        since.put("at", drift.since().at().truncatedTo(ChronoUnit.MILLIS).toString());
        since.put("what", drift.since().what());
        json.put("any", drift.any());
        json.put("worse", drift.worse());
        JsonObject counts = json.putObject("counts");
        drift.counts().forEach((kind, count) -> counts.put(kind, count));
        JsonArray differences = json.putArray("differences");
        drift.differences().forEach(difference -> {
            JsonObject one = differences.addObject();
            one.put("kind", difference.kind().label());
            one.put("description", difference.label());
            one.put("worse", difference.worse());
            one.put("subject", difference.subject());
            one.put("scope", difference.cluster() ? "cluster" : "node");
            one.put("check", difference.check().orElse(null));
            one.put("severity", difference.severity().map(Severity::label).orElse(null));
            one.put(
                    "before",
                    difference
                            .before()
                            .map(Finding::status)
                            .map(Finding.Status::label)
                            .orElse(null));
            one.put(
                    "after",
                    difference
                            .after()
                            .map(Finding::status)
                            .map(Finding.Status::label)
                            .orElse(null));
            one.put("message", Clean.line(difference.message(), TextSize.PARAGRAPH));
        });
        JsonArray remarks = json.putArray("remarks");
        drift.remarks().forEach(remarks::add);
    }
}
