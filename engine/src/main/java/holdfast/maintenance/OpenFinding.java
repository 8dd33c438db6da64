package holdfast.maintenance;

import holdfast.check.ChecksVersion;
import holdfast.check.Severity;
import holdfast.result.Finding;
import java.util.List;
import java.util.Optional;

/**
 * A check that failed or is unknown, and is not waived.
 *
 * @param severe whether its severity is high or critical
 */
public record OpenFinding(String check, boolean failed, boolean severe, String message) {

    /** A waiver or {@code checks_version} accepts a pending reboot in scans, but must not hide it from maintenance. */
    static Optional<OpenFinding> of(Finding finding) {
        boolean failed = finding.status() == Finding.Status.FAIL;
        if (failed || finding.status() == Finding.Status.UNKNOWN) {
            return Optional.of(new OpenFinding(
                    finding.check(), failed, finding.severity().compareTo(Severity.HIGH) >= 0, finding.message()));
        }
        boolean isHidden = finding.status() == Finding.Status.WAIVED
                || finding.message().startsWith(ChecksVersion.NEW_FAILURE)
                || finding.message().startsWith(ChecksVersion.NEW_UNKNOWN);
        return isHidden && finding.check().equals(Gate.RUNNING)
                ? Optional.of(new OpenFinding(finding.check(), true, false, finding.message()))
                : Optional.empty();
    }

    String key() {
        return check + (failed ? " fail" : " unknown");
    }

    /** Whether it is severe, and worse than before. A check that can no longer be evaluated has not passed. */
    boolean isNew(List<String> before) {
        return severe && !before.contains(key()) && !before.contains(check + " fail");
    }

    String describe() {
        return "%s %s: %s".formatted(check, failed ? "fails" : "is unknown", message);
    }
}
