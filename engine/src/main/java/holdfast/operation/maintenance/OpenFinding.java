package holdfast.operation.maintenance;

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
 * @param faults the entries of its fingerprint, such as {@code health=OSD_DOWN}
 * @param advice the steps of its repair
 */
public record OpenFinding(
        String check, boolean failed, boolean severe, String message, List<String> faults, List<String> advice) {
    OpenFinding(String check, boolean failed, boolean severe, String message, List<String> faults) {
        this(check, failed, severe, message, faults, List.of());
    }

    /** A waiver or {@code checks_version} accepts a pending reboot in scans, but must not hide it from maintenance. */
    static Optional<OpenFinding> of(Finding finding) {
        boolean failed = finding.status() == Finding.Status.FAIL;
        if (failed || finding.status() == Finding.Status.UNKNOWN) {
            List<String> open = finding.basis().open();
            // If the other faults are waived, the boot loader's updates must not bring them back.
            boolean isWarning = !open.isEmpty() && open.stream().allMatch(OpenFinding::isStaleLoader);
            boolean isRestartWaived =
                    finding.check().equals(Gate.BOOTS) && open.stream().noneMatch(OpenFinding::preventsRestart);
            boolean isLoaderOpen = open.stream().anyMatch(OpenFinding::isStaleLoader);
            return Optional.of(new OpenFinding(
                    finding.check(),
                    failed,
                    !isWarning && finding.severity().compareTo(Severity.HIGH) >= 0,
                    finding.message(),
                    finding.triage().map(Finding.Triage::faults).orElse(List.of()).stream()
                            .filter(fault -> isStaleLoader(fault) ? isLoaderOpen : !isWarning)
                            .filter(fault -> !(isRestartWaived && preventsRestart(fault)))
                            .filter(fault -> !isAboutRejoin(fault)
                                    || open.contains(
                                            fault.replaceFirst("=", " ").strip()))
                            .toList(),
                    finding.advice()));
        }
        boolean isHidden = finding.status() == Finding.Status.WAIVED
                || finding.has(SkipReason.NEW_FAILURE)
                || finding.has(SkipReason.NEW_UNKNOWN);
        return isHidden && finding.check().equals(Gate.RUNNING)
                ? Optional.of(new OpenFinding(finding.check(), true, false, finding.message(), List.of()))
                : Optional.empty();
    }

    /** Whether a fault or subject is that of {@code host.boots} for a boot loader that gets no updates. */
    static boolean isStaleLoader(String fault) {
        return fault.startsWith("boot-loader-not-updated");
    }

    /** Whether a fault or subject of {@code host.boots} also takes effect when a service is only restarted. */
    static boolean preventsRestart(String fault) {
        return fault.startsWith("sshd-") || fault.startsWith("unit-cannot-start");
    }

    private static boolean isAboutRejoin(String fault) {
        return fault.startsWith(Rejoin.MEMBER_KEY) || fault.startsWith(Rejoin.SHARED_KEY);
    }

    /** Whether a fault of {@code cluster.config} would keep this host from rejoining its cluster. */
    static boolean preventsRejoin(String fault, String host) {
        return fault.startsWith("%s=%s ".formatted(Rejoin.MEMBER_KEY, host)) || fault.startsWith(Rejoin.SHARED_KEY);
    }

    String key() {
        return check + (failed ? " fail" : " unknown");
    }

    String describe() {
        return "%s %s: %s".formatted(check, failed ? "fails" : "is unknown", message);
    }

    /** Describes the finding, with each step of its repair on a line of its own. */
    String withRepair() {
        return advice.isEmpty() ? describe() : describe() + "\nto repair it: " + String.join("\n", advice);
    }
}
