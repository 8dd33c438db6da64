package holdfast.cli.scan;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.InputFormat;
import holdfast.audit.check.CheckRegistry;
import holdfast.audit.drift.Difference;
import holdfast.audit.drift.Drift;
import holdfast.audit.result.Causes;
import holdfast.audit.result.ControlEvidence;
import holdfast.audit.result.ControlStatus;
import holdfast.audit.result.DataGap;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Run;
import holdfast.checks.Catalogue;
import holdfast.checks.Library;
import holdfast.cli.Invocation;
import holdfast.cli.JsonSchemas;
import holdfast.cli.history.Baseline;
import holdfast.cli.replay.Replay;
import holdfast.output.notify.Notification;
import holdfast.output.notify.Topic;
import holdfast.output.report.json.JsonReader;
import holdfast.output.report.json.JsonReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

@Tag("slow")
final class TypedReasonsTest {

    @TempDir
    private Path directory;

    private JsonNode scan(String recording, String policy) throws IOException {
        Path file = Files.writeString(directory.resolve("policy.yml"), policy);
        return Replay.of(recording, directory)
                .run("scan", "--policy", file.toString(), "--format", "json")
                .json();
    }

    private static Run read(JsonNode report, Consumer<ObjectNode> edit) throws Exception {
        JsonNode copy = report.deepCopy();
        copy.findParents("fingerprint").forEach(finding -> edit.accept((ObjectNode) finding));
        return JsonReader.run(copy.toString());
    }

    private static Run read(JsonNode report) throws Exception {
        return read(report, finding -> {});
    }

    private static List<ControlEvidence> controls(Run run) {
        CheckRegistry registry = Catalogue.registry();
        return ControlEvidence.of(
                run,
                Library.read(List.of("iso27001"), registry)
                        .addTo(registry, List.of("iso27001"))
                        .frameworks()
                        .getFirst());
    }

    private static List<Notification.Event> events(Run before, Run after) {
        return Notification.of(after, Map.of(), Optional.of(before), Optional::empty, EnumSet.allOf(Topic.class))
                .events();
    }

    private static List<?> decisions(Run before, Run after) {
        return List.of(
                controls(after),
                after.findings()
                        .map(one -> List.of(one.reason(), one.exemption(), one.undetermined(), one.isNewerThanPolicy()))
                        .toList(),
                Drift.between(before, after, "").differences().stream()
                        .map(one -> List.of(one.label(), one.subject(), one.check()))
                        .toList(),
                events(before, after).stream()
                        .map(one -> List.of(one.description(), one.subject(), one.check()))
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"reworded", "unknown: exempted by policy (a: b)", "collecting data", "new and not counted"})
    void messagesDecideNeitherStatusesNorDriftNorNotifications(String text) throws Exception {
        JsonNode one = scan(
                Replay.PVE9_FAULTY,
                "waivers: [{check: 'sshd.*', nodes: ['*'], reason: r, owner: o, expires: 2099-01-01}]");
        JsonNode other = scan(Replay.PVE9, "checks_version: 2\ncluster: {require_quorum: false}");
        Consumer<ObjectNode> reword = finding -> finding.put("message", text);

        assertThat(events(read(one), read(other))).isNotEmpty();
        assertThat(decisions(read(one, reword), read(other, reword))).isEqualTo(decisions(read(one), read(other)));
        assertThat(decisions(read(other, reword), read(one, reword))).isEqualTo(decisions(read(other), read(one)));
    }

    @Test
    void runWithoutTheTypedFieldsCausesNoDriftAndNoNotification() throws Exception {
        JsonNode report = scan(
                Replay.PVE9_FAULTY,
                "waivers: [{check: 'sshd.*', nodes: ['*'], reason: r, owner: o, expires: 2099-01-01}]");
        Run older = read(
                report, finding -> finding.remove(List.of("reason", "exemption", "subjects", "details", "waivedBy")));

        assertThat(Drift.between(older, read(report), "").differences()).isEmpty();
        assertThat(events(older, read(report))).isEmpty();
        assertThat(controls(older)).isEqualTo(controls(read(report)));
    }

    @Test
    void absentReplicationAndUnconfiguredChecksAreNoEvidence() throws Exception {
        Map<String, ControlStatus> statuses = new HashMap<>();
        controls(read(scan(Replay.PVE9, "profile: baseline")))
                .forEach(control ->
                        control.checks().forEach((status, ids) -> ids.forEach(id -> statuses.put(id, status))));

        assertThat(statuses)
                .containsEntry("storage.replication", ControlStatus.NOTHING_TO_EXAMINE)
                .containsEntry("storage.redundancy", ControlStatus.PARTIAL)
                .containsEntry("logging.forwarding", ControlStatus.NOT_CONFIGURED)
                .containsEntry("access.review", ControlStatus.NOT_CONFIGURED);
    }

    @Test
    void weakerPolicyFixesNothing() throws Exception {
        Run strict = read(scan(Replay.PVE9, "certificates: {require_trusted: true}\naccess: {review_days: 30}"));

        Drift drift = Drift.between(strict, read(scan(Replay.PVE9, "profile: baseline")), "");

        assertThat(drift.differences())
                .extracting(Difference::label)
                .contains("no longer checked", "passing with the changed policy")
                .doesNotContain("newly fixed");
        assertThat(drift.counts().get("fixed"))
                .isEqualTo(drift.count(Difference.Kind.ALLOWED) + drift.count(Difference.Kind.UNCHECKED));
    }

    @Test
    void fixBesideANewWaiverIsAFix() throws Exception {
        Run faulty = read(scan(Replay.PVE9_FAULTY, "profile: baseline"));
        Run fixed = read(scan(
                Replay.PVE9, "waivers: [{check: time.skew, nodes: ['*'], reason: r, owner: o, expires: 2099-01-01}]"));

        assertThat(Drift.between(faulty, fixed, "").differences())
                .extracting(Difference::kind)
                .contains(Difference.Kind.FIXED)
                .doesNotContain(Difference.Kind.ALLOWED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"console", "html", "junit", "csv", "markdown", "oscal"})
    void everyReportOfSkipsHasTheSameWordsForTheirReasons(String format) throws IOException {
        JsonNode report = scan(Replay.PVE8, "profile: baseline");
        report.findParents("fingerprint").forEach(finding -> ((ObjectNode) finding).put("message", "reworded"));
        Path file = Files.writeString(directory.resolve("report.json"), report.toString());

        assertThat(Invocation.of("report", "show", file.toString(), "--all", "-v", "--format", format)
                        .out())
                .contains("not configured", "nothing to examine", "not applicable");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void timeoutsAndAbsentMembersNeedTheMessageOnlyInOlderRuns(boolean isOlder) throws Exception {
        JsonNode report = Replay.of(Replay.PVE9, directory)
                .down("pve3")
                .edit(
                        "pve2",
                        "time.state",
                        output -> output.replace("#: units\n", "#: limit\n#= 124\n#: units\nhalf a line\n"))
                .run("scan", "--format", "json")
                .json();
        Run older = read(report, finding -> finding.remove(List.of("reason", "gap")));
        Run run = isOlder ? older : read(report, finding -> finding.put("message", "reworded"));

        assertThat(JsonSchemas.at(JsonReport.SCHEMA_RESOURCE).validate(report.toString(), InputFormat.JSON))
                .isEmpty();
        assertThat(Baseline.timedOut(run)).contains("time.synchronized").doesNotContain("sshd.root-login");
        assertThat(run.findings().map(Finding::gap).filter(DataGap::isPartial))
                .isNotEmpty()
                .allMatch(gap -> gap.membersRead() == 2 && gap.membersTotal() == 3);
        assertThat(causedByPve3(run)).isNotEmpty().isEqualTo(causedByPve3(older));
    }

    private static List<String> causedByPve3(Run run) {
        return run.clusters().getFirst().findings().stream()
                .filter(finding -> Causes.absentMember(finding, List.of("pve1", "pve2"), List.of("pve3"))
                        .isPresent())
                .map(Finding::check)
                .toList();
    }
}
