package holdfast.output.report;

import static holdfast.output.report.OscalReport.markup;
import static holdfast.output.report.OscalReport.property;

import holdfast.audit.framework.Control;
import holdfast.audit.framework.Framework;
import holdfast.audit.result.Assessment;
import holdfast.audit.result.Compliance;
import holdfast.audit.result.ControlStatus;
import holdfast.base.text.Plural;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The parts of an OSCAL report that describe frameworks: an objective and a finding for each control, and the scores. */
final class OscalControls {

    /** The maximum number of nodes named in one text. */
    private static final int NAMES = 50;

    private final String run;
    private final List<Assessment> assessments;
    private final List<Row> rows = new ArrayList<>();
    private final Map<String, ArrayNode> nodeScores = new HashMap<>();

    /**
     * A control with its results.
     *
     * @param incomplete whether a node that it may apply to was not assessed
     * @param accepted its deviations and waivers, as risks
     */
    private record Row(
            Compliance version, Compliance.ControlResult result, boolean incomplete, List<ObjectNode> accepted) {

        String id() {
            return OscalControls.id(version.framework(), result.control());
        }
    }

    OscalControls(String run, List<Assessment> assessments) {
        this.run = run;
        this.assessments = assessments;
        for (Assessment assessment : assessments) {
            for (Compliance version : assessment.versions()) {
                Map<Control, List<ObjectNode>> risks = new HashMap<>();
                for (ControlStatus status : List.of(ControlStatus.DEVIATION, ControlStatus.WAIVED)) {
                    version.accepted(status)
                            .forEach(one -> risks.computeIfAbsent(one.control(), key -> new ArrayList<>())
                                    .add(risk(version.framework(), status, one)));
                }
                version.controls()
                        .forEach(result -> rows.add(new Row(
                                version,
                                result,
                                !assessment.unassessed().isEmpty(),
                                risks.getOrDefault(result.control(), List.of()))));
                for (Compliance.NodeControls node : version.nodes()) {
                    classed(scoresOf(node.name()), "score", version.framework().name(), assessment.text(node.score()));
                }
            }
            assessment
                    .unassessed()
                    .forEach((node, reason) -> classed(scoresOf(node), "not-assessed", assessment.family(), reason));
        }
    }

    private static String id(Framework framework, Control control) {
        return framework.name() + "_" + control.number();
    }

    Stream<String> ids() {
        return rows.stream().map(Row::id);
    }

    /** Returns the properties of a node. */
    ArrayNode scoresOf(String node) {
        return nodeScores.computeIfAbsent(node, key -> JsonMapper.shared().createArrayNode());
    }

    /** Adds the properties of the result. */
    void scores(ArrayNode props) {
        for (Assessment assessment : assessments) {
            classed(props, "score", assessment.family(), assessment.score().text(assessment.isPartial()))
                    .put("remarks", markup(assessment.summary()));
            assessment.gaps(NAMES).forEach(gap -> classed(props, "score-gap", assessment.family(), gap));
            for (Compliance version : assessment.versions()) {
                classed(
                        props,
                        "score",
                        version.framework().name(),
                        version.score().text(assessment.isPartial()));
            }
        }
    }

    void objectives(ArrayNode objectives) {
        for (Row row : rows) {
            Control control = row.result().control();
            ObjectNode objective = objectives.addObject().put("control-id", row.id());
            objective.put("description", markup(control.title()));
            ArrayNode props = objective.putArray("props");
            property(props, "coverage", control.coverage().label());
            property(props, "control-status", row.result().score().worst().label());
            control.checks().forEach(check -> property(props, "check", check));
            objective
                    .putArray("parts")
                    .addObject()
                    .put("id", row.id())
                    .put("name", "assessment-objective")
                    .put("prose", markup(control.title()));
            if (!control.reason().isEmpty()) {
                objective.put("remarks", markup(control.reason()));
            }
        }
    }

    /** Adds each framework with its notice to the back matter. */
    void resources(ArrayNode resources) {
        rows.stream()
                .map(row -> row.version().framework())
                .distinct()
                .forEach(framework -> resources
                        .addObject()
                        .put("uuid", Uuids.of("framework", framework.name()))
                        .put("title", markup(framework.title()))
                        .put("description", markup(framework.notice())));
    }

    Stream<ObjectNode> risks() {
        return rows.stream().flatMap(row -> row.accepted().stream());
    }

    private ObjectNode risk(Framework framework, ControlStatus status, Compliance.Accepted accepted) {
        String id = id(framework, accepted.control());
        ObjectNode risk = JsonMapper.shared().createObjectNode();
        risk.put("uuid", Uuids.of("risk", run, id, status.label(), accepted.reason()));
        risk.put("title", markup("%s: %s".formatted(id, status.displayName())));
        risk.put(
                "description",
                markup("%s, on %s".formatted(accepted.control().title(), Plural.list(accepted.nodes(), NAMES))));
        risk.put("statement", markup(accepted.reason()));
        property(risk.putArray("props"), "control-status", status.label());
        return risk.put("status", "deviation-approved");
    }

    boolean hasFindings() {
        return rows.stream().anyMatch(OscalControls::applies);
    }

    private static boolean applies(Row row) {
        return !row.result().score().worst().isSkipped();
    }

    /**
     * Returns a finding for each control that applies to a node.
     *
     * @param observations returns the UUIDs of a check's observations
     */
    Stream<ObjectNode> findings(Function<String, List<String>> observations) {
        return rows.stream().filter(OscalControls::applies).map(row -> finding(row, observations));
    }

    private ObjectNode finding(Row row, Function<String, List<String>> observations) {
        Control control = row.result().control();
        ControlStatus worst = row.result().score().worst();
        ObjectNode finding = JsonMapper.shared().createObjectNode();
        finding.put("uuid", Uuids.of("control", run, row.id()));
        finding.put("title", markup(control.number() + " " + control.title()));
        List<String> results = row.result().score().statuses().stream()
                .map(status -> "%s: %s"
                        .formatted(
                                status.displayName(),
                                Plural.list(row.version().nodesWith(row.result(), status), NAMES)))
                .toList();
        finding.put("description", markup(String.join("; ", results)));
        classed(
                finding.putArray("props"),
                "control-status",
                row.version().framework().name(),
                worst.label());
        ObjectNode target = finding.putObject("target");
        target.put("type", "objective-id").put("target-id", row.id());
        boolean passed = worst == ControlStatus.PASS && !row.incomplete();
        ObjectNode state = target.putObject("status");
        state.put("state", passed ? "satisfied" : "not-satisfied");
        state.put("reason", passed ? "pass" : worst == ControlStatus.FAIL ? "fail" : "other");
        if (!passed && worst == ControlStatus.PASS) {
            state.put("remarks", "No failures were detected, but some nodes were not assessed.");
        }
        control.checks().stream()
                .flatMap(check -> observations.apply(check).stream())
                .forEach(uuid -> finding.withArrayProperty("related-observations")
                        .addObject()
                        .put("observation-uuid", uuid));
        row.accepted()
                .forEach(risk ->
                        finding.withArrayProperty("related-risks").addObject().set("risk-uuid", risk.path("uuid")));
        return finding;
    }

    private static ObjectNode classed(ArrayNode props, String name, String framework, String value) {
        return property(props, name, value).put("class", framework);
    }
}
