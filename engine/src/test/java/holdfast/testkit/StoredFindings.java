package holdfast.testkit;

import holdfast.audit.check.AdviceReader;
import holdfast.audit.check.Severity;
import holdfast.audit.result.Basis;
import holdfast.audit.result.Finding;
import holdfast.model.policy.Waiver;
import holdfast.output.report.json.JsonParts;
import holdfast.output.report.json.JsonReader;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import java.util.List;
import java.util.Optional;

/** Sample findings that need no basis. */
public final class StoredFindings {

    private StoredFindings() {}

    /** Returns a finding as it is read from a run that recorded only its message, and neither a basis nor a triage. */
    public static Finding withoutBasis(
            String check,
            String title,
            Severity severity,
            Finding.Status status,
            String message,
            String expected,
            String actual,
            List<String> evidence,
            List<String> advice,
            Optional<Finding.RenderedFile> snippet,
            Optional<Remedy> remedy,
            Optional<Waiver> waiver,
            boolean fixable,
            String fingerprint) {
        List<Advice> steps = advice.stream().map(AdviceReader::ofStoredRun).toList();
        Finding stored = new Finding(
                check,
                title,
                severity,
                status,
                message,
                new Finding.Observation(expected, actual, evidence),
                new Finding.Repair(steps, snippet, remedy, fixable, Optional.empty()),
                waiver,
                fingerprint,
                Basis.NOT_RECORDED);
        try {
            return JsonReader.finding(JsonParts.finding(stored));
        } catch (JsonReader.InvalidReportException e) {
            throw new IllegalArgumentException(e);
        }
    }
}
