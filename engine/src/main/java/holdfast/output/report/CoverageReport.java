package holdfast.output.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import holdfast.audit.framework.Control;
import holdfast.audit.framework.Framework;
import holdfast.output.report.json.JsonOutput;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Renders how the checks cover the controls of frameworks, as {@code holdfast.coverage/1}. */
public final class CoverageReport {

    /** The schema name, used as the value of the {@code schema} field. */
    public static final String SCHEMA = "holdfast.coverage/1";

    /** The class path location of the JSON Schema. */
    public static final String SCHEMA_RESOURCE = "/holdfast/report/coverage-1.schema.json";

    private CoverageReport() {}

    private record Document(String schema, List<FrameworkJson> frameworks) {}

    private record FrameworkJson(
            String name,
            String title,
            String debian,
            String notice,
            Map<String, Long> totals,
            @JsonUnwrapped Record summary,
            List<Section> sections,
            List<ControlJson> controls) {}

    private record Scored(long automatable, long coveredOrDeviation, long percent) {}

    private record Unscored(String kind) {}

    private record Section(String number, String title) {}

    private record ControlJson(
            String number,
            String section,
            String title,
            String status,
            String reason,
            List<String> checks,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> relevance) {}

    /** Renders the frameworks, pretty-printed with a trailing newline. */
    public static String render(List<Framework> frameworks) {
        return JsonOutput.render(new Document(
                SCHEMA, frameworks.stream().map(CoverageReport::framework).toList()));
    }

    private static FrameworkJson framework(Framework framework) {
        Map<String, Long> totals = new LinkedHashMap<>();
        for (Control.Coverage coverage : Control.Coverage.values()) {
            totals.put(coverage.label(), framework.count(coverage));
        }
        Record summary = framework.hasScore()
                ? new Scored(framework.automatable(), framework.coveredOrDeviation(), framework.coveragePercent())
                : new Unscored("evidence");
        List<Section> sections = new ArrayList<>();
        framework.sections().forEach((number, title) -> sections.add(new Section(number, title)));
        List<ControlJson> controls = framework.controls().stream()
                .map(control -> control(framework, control))
                .toList();
        return new FrameworkJson(
                framework.name(),
                framework.title(),
                framework.debian(),
                framework.notice(),
                totals,
                summary,
                sections,
                controls);
    }

    private static ControlJson control(Framework framework, Control control) {
        return new ControlJson(
                control.number(),
                framework.section(control).orElse(""),
                control.title(),
                control.coverage().label(),
                control.reason(),
                control.checks(),
                new TreeMap<>(control.relevance()));
    }
}
