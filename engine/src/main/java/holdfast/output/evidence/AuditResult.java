package holdfast.output.evidence;

import holdfast.audit.check.SkipReason;
import holdfast.audit.result.Finding;
import java.util.Locale;

/** A check's result as an auditor needs to distinguish it, worst first. */
enum AuditResult {
    FAILED,
    WAIVED,
    UNKNOWN,
    /** It passed or was skipped only because of an exemption in the policy. */
    EXEMPTED,
    PASSED,
    /** It gave no evidence. That includes a pass with nothing to examine. */
    SKIPPED;

    static AuditResult of(Finding finding) {
        if (finding.undetermined()) {
            return UNKNOWN;
        }
        if (finding.exemption().isPresent()) {
            return EXEMPTED;
        }
        return switch (finding.status()) {
            case FAIL -> FAILED;
            case WAIVED -> WAIVED;
            case UNKNOWN -> UNKNOWN;
            case PASS -> finding.reason().isPresent() ? SKIPPED : PASSED;
            case SKIP -> SKIPPED;
        };
    }

    AuditResult ignoringWaiver() {
        return this == WAIVED ? FAILED : this;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Names the reason of a skip. */
    static String label(Finding finding) {
        return finding.reason()
                .filter(reason -> of(finding) == SKIPPED)
                .map(SkipReason::label)
                .orElse(of(finding).label());
    }
}
