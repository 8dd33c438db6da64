package holdfast.operation.maintenance;

import holdfast.audit.check.BootFaultKind;
import holdfast.audit.check.FaultEntry;
import holdfast.audit.check.Severity;
import holdfast.audit.check.SkipReason;
import holdfast.audit.check.UnreadParts;
import holdfast.audit.result.Finding;
import holdfast.model.proxmox.MemberLogins;
import holdfast.model.quorum.IgnoredFault;
import holdfast.model.quorum.Rejoin;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A check that failed or is unknown. A waiver removes it, unless the check is one of {@link #GATES}; see {@link #during}.
 *
 * @param severe whether its severity is high or critical
 * @param faults the entries of its fingerprint; empty for an unknown result
 * @param advice the steps of its repair
 * @param waived those of its {@link #subjects} that a waiver covers
 */
public record OpenFinding(
        String check,
        boolean failed,
        boolean severe,
        String message,
        List<FaultEntry> faults,
        List<String> advice,
        List<String> waived) {

    /** The checks that find what prevents a boot, a login or a rejoin. */
    private static final Set<String> GATES = Set.of(Gate.BOOTS, Gate.COROSYNC, Gate.MEMBER_LOGIN);

    public OpenFinding(String check, boolean failed, boolean severe, String message, List<FaultEntry> faults) {
        this(check, failed, severe, message, faults, List.of(), List.of());
    }

    /** Like {@link #of}, with an unknown result for what a failed check could not read, so that no fault hides it. */
    public static List<OpenFinding> allOf(Finding finding) {
        Optional<OpenFinding> unread = UnreadParts.in(finding.basis().details())
                .map(why -> new OpenFinding(finding.check(), /* failed= */ false, /* severe= */ true, why, List.of()));
        return Stream.concat(of(finding).stream(), unread.stream()).toList();
    }

    /** Returns empty for a result that does not concern a maintenance. */
    public static Optional<OpenFinding> of(Finding finding) {
        boolean isOpen = finding.status() == Finding.Status.FAIL || finding.status() == Finding.Status.UNKNOWN;
        boolean isWaived = finding.status() == Finding.Status.WAIVED;
        if (GATES.contains(finding.check()) && (isOpen || isWaived)) {
            return Optional.of(ofGate(finding));
        }
        if (isOpen) {
            return Optional.of(
                    of(finding, finding.triage().map(Finding.Triage::faults).orElse(List.of()), List.of()));
        }
        // A waiver or checks_version accepts a pending reboot in scans, but --reboot if-needed must still see it.
        boolean isAcceptedInScans =
                isWaived || finding.has(SkipReason.NEW_FAILURE) || finding.has(SkipReason.NEW_UNKNOWN);
        if (isAcceptedInScans && finding.check().equals(Gate.RUNNING)) {
            return Optional.of(new OpenFinding(
                    finding.check(), /* failed= */ true, /* severe= */ false, finding.message(), List.of()));
        }
        return Optional.empty();
    }

    /** A waived finding has its faults only as subjects. */
    private static OpenFinding ofGate(Finding finding) {
        if (finding.undetermined()) {
            boolean isWaived = finding.status() == Finding.Status.WAIVED;
            return of(
                    finding, List.of(), isWaived ? List.of(IgnoredFault.unknownResultOf(finding.check())) : List.of());
        }
        List<String> subjects = finding.basis().subjects();
        List<String> waived = new ArrayList<>(subjects);
        waived.removeAll(finding.basis().open());
        return of(finding, subjects.stream().map(FaultEntry::ofSubject).toList(), waived);
    }

    private static OpenFinding of(Finding finding, List<FaultEntry> faults, List<String> waived) {
        return new OpenFinding(
                finding.check(),
                !finding.undetermined(),
                finding.severity().compareTo(Severity.HIGH) >= 0 && !areAllWarnings(faults),
                finding.message(),
                faults,
                finding.advice(),
                waived);
    }

    /**
     * Returns what remains of this finding for one maintenance. A waiver says that a fault is real, so it is no consent
     * to take the node down.
     */
    Optional<OpenFinding> during(MaintenanceRequest request, MaintainedNode node) {
        if (!GATES.contains(check)) {
            return Optional.of(this);
        }
        List<String> accepted = new ArrayList<>(waived);
        if (!request.inPlace()) {
            accepted.removeAll(subjects(this::preventsReturn));
        }
        request.ignoredFaultsOf(node).forEach(ignored -> accepted.add(ignored.fault()));
        if (accepted.containsAll(subjects(_ -> true))) {
            return Optional.empty();
        }
        List<FaultEntry> remaining = faults.stream()
                .filter(fault -> !accepted.contains(fault.subject()))
                .toList();
        boolean isSevere = severe && !areAllWarnings(remaining);
        return Optional.of(new OpenFinding(check, failed, isSevere, message, remaining, advice, waived));
    }

    /** Names the selected faults, or an unknown result, as {@link IgnoredFault} does. */
    private List<String> subjects(Predicate<FaultEntry> selected) {
        return faults.isEmpty()
                ? List.of(IgnoredFault.unknownResultOf(check))
                : faults.stream().filter(selected).map(FaultEntry::subject).toList();
    }

    /** Whether one of this finding's faults prevents a boot, a login or a rejoin. */
    private boolean preventsReturn(FaultEntry fault) {
        return switch (check) {
            case Gate.BOOTS -> !BootFaultKind.isWarning(fault);
            case Gate.COROSYNC ->
                fault.key().equals(Rejoin.MEMBER_KEY) || fault.key().equals(Rejoin.SHARED_KEY);
            case Gate.MEMBER_LOGIN -> !fault.key().equals(MemberLogins.CONSOLE_FAULT);
            default -> false;
        };
    }

    /** Whether there are faults, and the node boots in spite of each. */
    static boolean areAllWarnings(List<FaultEntry> faults) {
        return !faults.isEmpty() && faults.stream().allMatch(BootFaultKind::isWarning);
    }

    static boolean preventsRestart(FaultEntry fault) {
        return BootFaultKind.of(fault.key())
                .filter(kind -> kind.impact() == BootFaultKind.Impact.RESTART)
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

    /** Describes the finding with its repair, and with the option for each fault that refuses the node. */
    public String refusal(MaintainedNode node, Predicate<FaultEntry> refuses) {
        List<String> lines = new ArrayList<>(List.of(withRepair()));
        if (subjects(refuses).stream().anyMatch(waived::contains)) {
            lines.add("a waiver covers this fault, but a waiver does not allow taking the node down");
        }
        lines.addAll(overrides(node, refuses));
        return String.join("\n", lines);
    }

    /** Returns the advice for each of the selected faults that only the option can pass over, and no waiver. */
    public List<String> overrides(MaintainedNode node, Predicate<FaultEntry> selected) {
        if (!GATES.contains(check)) {
            return List.of();
        }
        return subjects(selected.and(this::preventsReturn)).stream()
                .map(subject -> new IgnoredFault(node.name(), subject).advice())
                .toList();
    }
}
