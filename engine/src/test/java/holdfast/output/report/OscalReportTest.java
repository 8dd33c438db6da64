package holdfast.output.report;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.testkit.Property;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.StreamSupport;
import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.Document;
import org.commonmark.node.Node;
import org.commonmark.node.Paragraph;
import org.commonmark.node.Text;
import org.commonmark.parser.Parser;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Validates the OSCAL assessment results against the schema published by NIST. */
final class OscalReportTest {

    private static final SchemaOf SCHEMA = new SchemaOf("/schema/json/oscal-ar_schema.json");

    @Test
    void everySampleIsValid() {
        for (ReportModel reported : List.of(
                ReportSamples.reported(), ReportSamples.first(), ReportSamples.clean(), ReportSamples.fleet(60, 40))) {
            SCHEMA.accepts(ReportFormat.OSCAL.render(reported));
        }
        SCHEMA.refuses(ReportFormat.OSCAL.render(ReportSamples.reported()).replace("\"not-satisfied\"", "\"unsure\""));
    }

    @Test
    void objectiveIsSatisfiedOnlyIfAllFindingsPassOrSkip() {
        JsonNode result = result(ReportSamples.reported());
        assertThat(finding(result, "cluster.quorum").at("/target/status/state").asString())
                .isEqualTo("satisfied");
        JsonNode failing = finding(result, "cluster.links").at("/target/status");
        assertThat(failing.get("state").asString()).isEqualTo("not-satisfied");
        assertThat(failing.get("reason").asString()).isEqualTo("fail");
        JsonNode unknown = finding(result, "time.skew").at("/target/status");
        assertThat(unknown.get("state").asString()).isEqualTo("not-satisfied");
        assertThat(unknown.get("reason").asString()).isEqualTo("other");
        assertThat(finding(result, "time.synchronized")
                        .at("/target/status/state")
                        .asString())
                .as("a waiver satisfies nothing")
                .isEqualTo("not-satisfied");
    }

    @Test
    void waiverIsApprovedDeviationAndExpiredWaiverIsOpenRisk() {
        List<JsonNode> waived = StreamSupport.stream(
                        result(ReportSamples.reported()).get("risks").spliterator(), false)
                .filter(risk -> risk.has("deadline"))
                .toList();
        assertThat(waived)
                .extracting(
                        risk -> risk.get("status").asString(),
                        risk -> risk.get("deadline").asString())
                .containsExactlyInAnyOrder(
                        org.assertj.core.groups.Tuple.tuple("deviation-approved", "2027-02-01T00:00:00Z"),
                        org.assertj.core.groups.Tuple.tuple("open", "2026-11-01T00:00:00Z"));
    }

    @Test
    void remarksListUnreadNodesAndUnknownResults() {
        assertThat(result(ReportSamples.reported()).get("remarks").asString())
                .startsWith("1 of 4 nodes could not be read and were not assessed: pve3.")
                .contains("Unknown results: 11.");
        assertThat(result(ReportSamples.clean()).get("remarks").asString())
                .isEqualTo("All selected nodes were read. All checks were evaluated.");
    }

    @Test
    void everyReferencedUuidIsDefinedOnce() {
        JsonNode root = JsonMapper.shared().readTree(ReportFormat.OSCAL.render(ReportSamples.reported()));
        Set<String> defined = new HashSet<>();
        Set<String> used = new HashSet<>();
        collect(root, defined, used);
        assertThat(defined).containsAll(used);
        assertThat(defined).allMatch(uuid -> UUID.fromString(uuid).version() == 5);
    }

    /** The test vector from RFC 9562, appendix A.4. */
    @Test
    void uuidsAreVersionFive() {
        assertThat(Uuids.named(UUID.fromString("6ba7b810-9dad-11d1-80b4-00c04fd430c8"), "www.example.com"))
                .hasToString("2ed6657d-e927-568b-95e1-2665a8aea6a2");
    }

    @Test
    void arbitraryNodeOutputYieldsValidDocument() {
        Property.tries(40).forAll(Hostile.texts(), evil -> {
            String json = ReportFormat.OSCAL.render(ReportSamples.withText(evil.text()));
            SCHEMA.accepts(json);
            assertThat(ReportFormat.OSCAL.render(ReportSamples.withText(evil.text())))
                    .isEqualTo(json);
        });
    }

    @Test
    void arbitraryTextIsEscapedInMarkdown() {
        Property.tries(300).forAll(Hostile.texts(), evil -> {
            JsonNode metadata = JsonMapper.shared()
                    .readTree(ReportFormat.OSCAL.render(ReportSamples.withText(evil.text())))
                    .at("/assessment-results/metadata/title");
            Parser.builder().build().parse(metadata.asString()).accept(new AbstractVisitor() {
                @Override
                protected void visitChildren(Node parent) {
                    assertThat(parent).isInstanceOfAny(Document.class, Paragraph.class, Text.class);
                    for (Node child = parent.getFirstChild(); child != null; child = child.getNext()) {
                        assertThat(child).isInstanceOfAny(Paragraph.class, Text.class);
                    }
                    super.visitChildren(parent);
                }
            });
        });
    }

    private static void collect(JsonNode node, Set<String> defined, Set<String> used) {
        node.properties().forEach(field -> {
            if (field.getKey().equals("uuid")) {
                assertThat(defined.add(field.getValue().asString()))
                        .as(field.getValue().asString())
                        .isTrue();
            } else if (field.getKey().endsWith("-uuid")) {
                used.add(field.getValue().asString());
            }
        });
        node.forEach(child -> collect(child, defined, used));
    }

    private static JsonNode result(ReportModel reported) {
        return JsonMapper.shared().readTree(ReportFormat.OSCAL.render(reported)).at("/assessment-results/results/0");
    }

    private static JsonNode finding(JsonNode result, String check) {
        return StreamSupport.stream(result.get("findings").spliterator(), false)
                .filter(finding -> finding.at("/target/target-id").asString().equals(check))
                .findFirst()
                .orElseThrow();
    }
}
