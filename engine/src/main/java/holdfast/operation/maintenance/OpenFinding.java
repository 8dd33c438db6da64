package holdfast.operation.maintenance;

import holdfast.audit.check.BootFaultKind;
import holdfast.audit.check.FaultEntry;
import holdfast.audit.check.Severity;
import holdfast.audit.check.SkipReason;
import holdfast.audit.result.Finding;
import holdfast.model.quorum.Rejoin;
import java.util.List;
import java.util.Optional;

/**
 * A check that failed or is unknown, and is not waived.
 *
 * @param severe whether its severity is high or critical
 * @param faults the entries of its fingerprint, without the faults that a waiver has removed as an obstacle
 * @param advice the steps of its repair
 */
public record OpenFinding(
        String check, boolean failed, boolean severe, String message, List<FaultEntry> faults, List<String> advice) {
    public OpenFinding(String check, boolean failed, boolean severe, String message, List<FaultEntry> faults) {
        this(check, failed, severe, message, faults, List.of());
    }

    /** Returns empty for a result that does not concern a maintenance. */
    public static Optional<OpenFinding> of(Finding finding) {
        if (finding.status() == Finding.Status.FAIL || finding.status() == Finding.Status.UNKNOWN) {
            return Optional.of(ofUnwaived(finding));
        }
        // A waiver or checks_version accepts a pending reboot in scans, but --reboot if-needed must still see it.
        boolean isAcceptedInScans = finding.status() == Finding.Status.WAIVED
                || finding.has(SkipReason.NEW_FAILURE)
                || finding.has(SkipReason.NEW_UNKNOWN);
        if (isAcceptedInScans && finding.check().equals(Gate.RUNNING)) {
            return Optional.of(new OpenFinding(
                    finding.check(), /* failed= */ true, /* severe= */ false, finding.message(), List.of()));
        }
        return Optional.empty();
    }

    /** A check also fails if only some of its faults are waived. Its severity can then be that of a waived fault. */
    private static OpenFinding ofUnwaived(Finding finding) {
        List<FaultEntry> unwaived =
                finding.basis().open().stream().map(FaultEntry::ofSubject).toList();
        List<FaultEntry> all = finding.triage().map(Finding.Triage::faults).orElse(List.of());
        boolean isSevere = finding.severity().compareTo(Severity.HIGH) >= 0 && !areAllWarnings(unwaived);
        return new OpenFinding(
                finding.check(),
                finding.status() == Finding.Status.FAIL,
                isSevere,
                finding.message(),
                all.stream().filter(fault -> remains(fault, unwaived)).toList(),
                finding.advice());
    }

    /** A subject can be worded differently from its entry, so most faults are compared only by their impact. */
    private static boolean remains(FaultEntry fault, List<FaultEntry> unwaived) {
        if (fault.key().equals(Rejoin.MEMBER_KEY) || fault.key().equals(Rejoin.SHARED_KEY)) {
            return unwaived.contains(fault);
        }
        if (isWarning(fault)) {
            return unwaived.stream().anyMatch(OpenFinding::isWarning);
        }
        if (preventsRestart(fault)) {
            return unwaived.stream().anyMatch(OpenFinding::preventsRestart);
        }
        return !areAllWarnings(unwaived);
    }

    /** Whether there are faults, and the node boots in spite of each. */
    static boolean areAllWarnings(List<FaultEntry> faults) {
        return !faults.isEmpty() && faults.stream().allMatch(OpenFinding::isWarning);
    }

    public static boolean isWarning(FaultEntry fault) {
        return hasImpact(fault, BootFaultKind.Impact.WARNING);
    }

    static boolean preventsRestart(FaultEntry fault) {
        return hasImpact(fault, BootFaultKind.Impact.RESTART);
    }

    private static boolean hasImpact(FaultEntry fault, BootFaultKind.Impact impact) {
        return BootFaultKind.of(fault.key())
                .filter(kind -> kind.impact() == impact)
                .isPresent();
    }

    /** Whether a fault of {@code cluster.config} would keep this host from rejoining its cluster. */
    static boolean preventsRejoin(FaultEntry fault, String host) {
        boolean isOwn = fault.key().equals(Rejoin.MEMBER_KEY) && fault.words().indexOf(host) == 0;
        return isOwn || fault.key().equals(Rejoin.SHARED_KEY);
    }

    public String describe() {
        return "%s %s: %s".formatted(check, failed ? "fails" : "is unknown", message);
    }

    /** Describes the finding, with each step of its repair on a line of its own. */
    public String withRepair() {
        return advice.isEmpty() ? describe() : describe() + "\nto repair it: " + String.join("\n", advice);
    }
}
