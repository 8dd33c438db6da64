package holdfast.audit.result;

import holdfast.audit.check.SkipReason;
import holdfast.audit.check.Verdict;
import holdfast.audit.framework.Control;
import holdfast.model.policy.Waiver;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** The result of a control on one node, worst first. */
public enum ControlStatus {
    FAIL("failed"),
    UNKNOWN("unknown"),
    WAIVED("waived"),
    /** The node, or Proxmox VE in general, needs it otherwise. */
    DEVIATION("deviation"),
    /** The run left out one of its checks, or it has none. */
    NOT_CHECKED("not checked"),
    /** Its checks passed, but cover only a part of it. */
    PARTIAL("partly checked"),
    MANUAL("manual"),
    PASS("passed"),
    NOT_CONFIGURED(SkipReason.NOT_CONFIGURED.label()),
    NOTHING_TO_EXAMINE(SkipReason.NOTHING_TO_EXAMINE.label()),
    NOT_APPLICABLE(SkipReason.NOT_APPLICABLE.label());

    private final String displayName;

    ControlStatus(String displayName) {
        this.displayName = displayName;
    }

    /** Whether every check was skipped or had nothing to examine. */
    public boolean isSkipped() {
        return compareTo(PASS) > 0;
    }

    /** The name in machine-readable reports, which is the same for all kinds of skipped controls. */
    public String label() {
        return (isSkipped() ? NOT_APPLICABLE : this)
                .name()
                .toLowerCase(Locale.ROOT)
                .replace('_', '-');
    }

    public String displayName() {
        return displayName;
    }

    /**
     * Returns the status of a control, which is the worst of its checks.
     *
     * @param findings the findings of a node and its cluster, by check
     * @param selected the checks of the run
     */
    static ControlStatus of(Control control, Map<String, Finding> findings, Set<String> selected) {
        ControlStatus worst = NOT_APPLICABLE;
        for (String check : control.checks()) {
            Finding finding = findings.get(check);
            ControlStatus status = finding != null ? of(finding) : selected.contains(check) ? UNKNOWN : NOT_CHECKED;
            worst = status.compareTo(worst) < 0 ? status : worst;
        }
        if (worst != PASS && !worst.isSkipped()) {
            return worst;
        }
        return switch (control.coverage()) {
            case DEVIATION -> DEVIATION;
            case PARTLY_COVERED -> worst == PASS ? PARTIAL : worst;
            case MANUAL -> MANUAL;
            case NOT_COVERED -> NOT_CHECKED;
            case COVERED, NOT_APPLICABLE -> worst;
        };
    }

    static ControlStatus of(Finding finding) {
        // A result that depends on an exemption in the policy has not met the control.
        if (finding.exemption().isPresent()) {
            return WAIVED;
        }
        return switch (finding.status()) {
            case FAIL -> FAIL;
            case UNKNOWN -> UNKNOWN;
            case WAIVED -> WAIVED;
            case PASS, SKIP -> finding.reason().map(ControlStatus::of).orElse(PASS);
        };
    }

    private static ControlStatus of(SkipReason reason) {
        return switch (reason) {
            case DEVIATION -> DEVIATION;
            case COLLECTING, NO_FIX, NEW, NEW_FAILURE, NEW_UNKNOWN -> NOT_CHECKED;
            case PARTLY_CHECKED -> PARTIAL;
            case NOT_CONFIGURED, NO_APPROVAL, NO_FRAMEWORK -> NOT_CONFIGURED;
            case NOTHING_TO_EXAMINE -> NOTHING_TO_EXAMINE;
            case NOT_APPLICABLE, OTHER_RELEASE -> NOT_APPLICABLE;
        };
    }

    /** Explains why a control has this status: by the findings that caused it, or else by the framework file. */
    public String reason(Control control, Map<String, Finding> findings) {
        String found = control.checks().stream()
                .map(findings::get)
                .filter(Objects::nonNull)
                .filter(finding -> this != PASS && of(finding) == this)
                .map(ControlStatus::reason)
                .distinct()
                .collect(Collectors.joining("; "));
        return found.isEmpty() ? control.reason() : found;
    }

    private static String reason(Finding finding) {
        if (finding.status() == Finding.Status.WAIVED) {
            return finding.check() + " is waived "
                    + Waiver.describe(finding.basis().waivers());
        }
        return finding.exemption()
                .map(exemption -> "%s is %s (%s)".formatted(finding.check(), Verdict.EXEMPTED, exemption))
                .orElse(
                        finding.has(SkipReason.DEVIATION)
                                ? finding.explained().split(": ", 2)[1]
                                : finding.explained());
    }
}
