package holdfast.output.report.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.audit.check.Severity;
import holdfast.audit.check.SkipReason;
import holdfast.audit.result.ConfigFindings;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Fingerprint;
import holdfast.audit.result.Resolution;
import holdfast.format.history.FindingUpgrade;
import holdfast.output.report.json.JsonReader.InvalidReportException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

final class FindingUpgradeTest {

    /** Returns a finding as the first release wrote it. */
    private static ObjectNode oldest(String check, String status, String message) {
        ObjectNode finding = JsonMapper.shared().createObjectNode();
        finding.put("check", check).put("title", "title").put("severity", "high");
        finding.put("status", status).put("message", message).put("fixable", false);
        finding.putArray("evidence");
        return finding;
    }

    private static Finding read(ObjectNode finding) throws InvalidReportException {
        return JsonReader.finding(finding.toString());
    }

    @Test
    void failureSaysWhatWasNotRecorded() throws InvalidReportException {
        Finding finding = read(oldest("config.drift", "fail", "/a changed"));

        assertThat(finding.basis().isRecorded()).isFalse();
        assertThat(finding.triage().orElseThrow().resolution()).isEqualTo(Resolution.NOT_RECORDED);
        assertThat(ConfigFindings.hasUnrecordedChanges(finding)).isTrue();
        assertThat(finding.fingerprint())
                .isEqualTo(Fingerprint.ofWording(Finding.Status.FAIL, Severity.HIGH, "/a changed\n\n\n"));
    }

    @Test
    void reportOmitsWhatWasNotRecordedAndReadsTheSameAgain() throws InvalidReportException {
        Finding finding = read(oldest("config.drift", "fail", "/a changed"));
        String written = JsonParts.finding(finding);

        assertThat(written).doesNotContain("reason", "resolution", "ecorded");
        assertThat(JsonReader.finding(written)).isEqualTo(finding);
    }

    @Test
    void reasonAndExemptionAreDerivedFromTheMessage() throws InvalidReportException {
        assertThat(read(oldest("a.b", "skip", "no approved run yet")).reason()).contains(SkipReason.NO_APPROVAL);
        assertThat(read(oldest("a.b", "skip", "standalone")).reason()).contains(SkipReason.NOT_APPLICABLE);
        assertThat(read(oldest("a.b", "pass", "exempted by policy (a: b)")).exemption())
                .contains("a: b");
        assertThat(read(oldest("a.b", "waived", "unknown: timeout")).undetermined())
                .isTrue();
    }

    @Test
    void inlinePolicyEntryBecomesABlock() throws InvalidReportException {
        ObjectNode stored = oldest("a.b", "fail", "message");
        stored.putArray("advice").add("add: access: { administrators: [ci@pve, ann@pve], unused_days: 0 }");

        assertThat(read(stored).advice())
                .containsExactly("add:\naccess:\n  administrators: [ci@pve, ann@pve]\n  unused_days: 0");
    }

    @Test
    void currentFindingIsNotChanged() {
        ObjectNode current = oldest("config.drift", "fail", "no approved run");
        current.putNull("reason").put("resolution", "manual").put("fingerprint", "0".repeat(32));
        current.putArray("details").add("open-change 0000 id [] /a changed");
        ObjectNode upgraded = current.deepCopy();

        FindingUpgrade.apply(upgraded);

        assertThat(upgraded).isEqualTo(current);
    }

    @ParameterizedTest
    @ValueSource(strings = {"check", "status", "message", "fixable", "evidence", "advice", "details", "waiver"})
    void invalidFieldIsStillRefused(String field) {
        ObjectNode stored = oldest("a.b", "waived", "message");
        stored.putObject(field).put("a", 1);

        assertThatThrownBy(() -> read(stored))
                .isInstanceOf(InvalidReportException.class)
                .hasMessageContaining(field);
    }
}
