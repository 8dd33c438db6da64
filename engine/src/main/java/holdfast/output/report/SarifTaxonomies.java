package holdfast.output.report;

import holdfast.audit.framework.Control;
import holdfast.audit.framework.Framework;
import holdfast.audit.result.Assessment;
import holdfast.audit.result.Compliance;
import holdfast.audit.result.ControlStatus;
import holdfast.audit.result.Score;
import java.util.List;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Writes each framework as a SARIF taxonomy (section 3.19.3), with a taxon for each control and results as properties. */
final class SarifTaxonomies {

    private final List<Assessment> assessments;
    private final List<Compliance> versions;

    SarifTaxonomies(List<Assessment> assessments) {
        this.assessments = assessments;
        this.versions = assessments.stream()
                .flatMap(assessment -> assessment.versions().stream())
                .toList();
    }

    /** Adds the taxonomies and the scores to a run. */
    void write(ObjectNode run, ObjectNode driver) {
        for (Assessment assessment : assessments) {
            ObjectNode fleet = run.withObjectProperty("properties")
                    .withArrayProperty("compliance")
                    .addObject()
                    .put("framework", assessment.family());
            score(fleet, assessment.score()).put("partial", assessment.isPartial());
            fleet.put("omittedChecks", assessment.omittedChecks());
            ArrayNode unassessed = fleet.putArray("unassessed");
            assessment
                    .unassessed()
                    .forEach((node, reason) -> unassessed
                            .addObject()
                            .put("node", SarifReport.plain(node))
                            .put("reason", SarifReport.plain(reason)));
            for (Compliance version : assessment.versions()) {
                identify(driver.withArrayProperty("supportedTaxonomies").addObject(), version.framework());
                taxonomy(run.withArrayProperty("taxonomies").addObject(), version, assessment.isPartial());
            }
        }
    }

    /** Relates a rule to the controls that its check decides. */
    void relate(ObjectNode rule, String check) {
        for (Compliance version : versions) {
            List<Control> controls = version.framework().controls();
            for (int i = 0; i < controls.size(); i++) {
                if (controls.get(i).checks().contains(check)) {
                    ObjectNode relationship =
                            rule.withArrayProperty("relationships").addObject();
                    ObjectNode target = relationship.putObject("target");
                    target.put("id", controls.get(i).number()).put("index", i);
                    identify(target.putObject("toolComponent"), version.framework());
                    relationship.putArray("kinds").add("relevant");
                }
            }
        }
    }

    private static void identify(ObjectNode component, Framework framework) {
        component.put("name", framework.name()).put("guid", Uuids.of("framework", framework.name()));
    }

    private static void taxonomy(ObjectNode taxonomy, Compliance version, boolean partial) {
        identify(taxonomy, version.framework());
        taxonomy.put("fullName", version.framework().title());
        taxonomy.putObject("shortDescription")
                .put("text", SarifReport.text(version.framework().notice()));
        ArrayNode taxa = taxonomy.putArray("taxa");
        for (Compliance.ControlResult result : version.controls()) {
            ObjectNode taxon = taxa.addObject().put("id", result.control().number());
            taxon.putObject("shortDescription")
                    .put("text", SarifReport.text(result.control().title()));
            if (!result.control().reason().isEmpty()) {
                taxon.putObject("fullDescription")
                        .put("text", SarifReport.text(result.control().reason()));
            }
            ObjectNode properties = taxon.putObject("properties");
            properties.put("coverage", result.control().coverage().label());
            properties.put("status", result.score().worst().label());
            counts(properties, result.score());
        }
        ObjectNode properties = score(taxonomy.putObject("properties"), version.score());
        properties.put("partial", partial);
        ArrayNode nodes = properties.putArray("nodes");
        version.nodes()
                .forEach(node -> score(nodes.addObject().put("node", SarifReport.plain(node.name())), node.score()));
        accepted(properties.putArray("deviations"), version.accepted(ControlStatus.DEVIATION));
        accepted(properties.putArray("waivers"), version.accepted(ControlStatus.WAIVED));
    }

    private static void accepted(ArrayNode array, List<Compliance.Accepted> all) {
        for (Compliance.Accepted one : all) {
            ArrayNode nodes = array.addObject()
                    .put("control", one.control().number())
                    .put("reason", SarifReport.plain(one.reason()))
                    .putArray("nodes");
            one.nodes().forEach(node -> nodes.add(SarifReport.plain(node)));
        }
    }

    private static ObjectNode score(ObjectNode json, Score score) {
        score.percent().ifPresentOrElse(percent -> json.put("score", percent), () -> json.putNull("score"));
        counts(json, score);
        return json;
    }

    private static void counts(ObjectNode json, Score score) {
        ObjectNode counts = json.putObject("counts");
        score.statuses()
                .forEach(status ->
                        counts.put(status.label(), counts.path(status.label()).asLong(0) + score.count(status)));
    }
}
