package holdfast.output.notify;

import holdfast.audit.check.ConfigNotes;
import holdfast.audit.check.Severity;
import holdfast.audit.result.Basis;
import holdfast.audit.result.ConfigFindings;
import holdfast.audit.result.FaultChange;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Fingerprint;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A failure as a channel remembers it: the fingerprint, and then one line for each subject, detail, waived subject and
 * change of the configuration. A failure whose faults were not recorded has its severity and its message instead.
 */
final class FailureState {

    private static final String SUBJECT = "s ";
    private static final String DETAIL = "d ";
    private static final String WAIVED = "w ";
    private static final String CHANGE = "c ";
    private static final String SEVERITY = "r ";
    private static final String MESSAGE = "m ";

    /** Stands for the changes of a failure that did not record them. They count as received. */
    private static final String NOT_RECORDED = "not-recorded";

    private FailureState() {}

    static String of(Finding finding) {
        Basis basis = finding.basis();
        List<String> lines = new ArrayList<>(List.of(finding.fingerprint()));
        basis.subjects().forEach(subject -> lines.add(SUBJECT + subject));
        for (String detail : basis.details()) {
            if (!ConfigNotes.isNote(detail)) {
                lines.add(DETAIL + detail);
            }
        }
        for (String subject : basis.subjects()) {
            boolean isWaived = basis.waivers().stream().anyMatch(waiver -> waiver.covers(subject));
            if (isWaived && finding.status() == Finding.Status.FAIL) {
                lines.add(WAIVED + subject);
            }
        }
        if (!basis.isRecorded()) {
            lines.add(SEVERITY + finding.severity().label());
            lines.add(MESSAGE + finding.message().replace('\n', ' '));
        }
        ConfigFindings.notes(finding).open().forEach(change -> lines.add(CHANGE + change.id()));
        if (ConfigFindings.hasUnrecordedChanges(finding)) {
            lines.add(CHANGE + NOT_RECORDED);
        }
        // Most nodes of a large fleet have the same failures.
        return String.join("\n", lines).intern();
    }

    /** Returns the fingerprint of a failure, and any other state unchanged. */
    static String fingerprint(String state) {
        return state.split("\n", 2)[0];
    }

    static Basis basis(String state) {
        return Basis.of(values(state, SUBJECT), values(state, DETAIL), List.of());
    }

    /** Returns the IDs of the changes of {@code config.drift}. */
    static Set<String> changes(String state) {
        return values(state, CHANGE).stream()
                .filter(id -> !id.equals(NOT_RECORDED))
                .collect(Collectors.toSet());
    }

    /**
     * Returns a state for which no event was sent, without the changes that the channel has not received.
     *
     * @param former the channel's earlier state; empty without one
     */
    static String withoutUnsent(String state, String former) {
        if (values(former, CHANGE).contains(NOT_RECORDED)
                || values(state, CHANGE).isEmpty()) {
            return state;
        }
        Set<String> received = changes(former);
        return state.lines()
                .filter(line -> !line.startsWith(CHANGE) || received.contains(line.substring(CHANGE.length())))
                .collect(Collectors.joining("\n"));
    }

    /** Whether a failure is known to have no fault that the other lacks, and no higher severity. */
    static boolean isPartOf(String part, String all) {
        FaultChange change = new FaultChange(basis(all), basis(part));
        return change.isKnown()
                && !change.hasNewFault()
                && !change.hasRecurred()
                && severity(part).orElse(Severity.LOW).compareTo(severity(all).orElse(Severity.LOW)) <= 0
                && changes(all).containsAll(changes(part))
                && waivedOnlyIn(all, part).isEmpty();
    }

    static Optional<Severity> severity(String state) {
        List<String> labels = values(state, SEVERITY);
        for (Severity severity : Severity.values()) {
            if (labels.contains(severity.label())) {
                return Optional.of(severity);
            }
        }
        return Fingerprint.severity(fingerprint(state));
    }

    /** Returns the message of a failure whose faults were not recorded. */
    static Optional<String> message(String state) {
        return values(state, MESSAGE).stream().findFirst();
    }

    /** Returns the subjects that are waived in one state and open in the other. */
    static List<String> waivedOnlyIn(String state, String other) {
        Set<String> open = new HashSet<>(values(other, SUBJECT));
        values(other, WAIVED).forEach(open::remove);
        return values(state, WAIVED).stream().filter(open::contains).toList();
    }

    private static List<String> values(String state, String mark) {
        return state.lines()
                .filter(line -> line.startsWith(mark))
                .map(line -> line.substring(mark.length()))
                .toList();
    }
}
