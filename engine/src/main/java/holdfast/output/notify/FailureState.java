package holdfast.output.notify;

import holdfast.audit.check.ConfigNotes;
import holdfast.audit.check.Severity;
import holdfast.audit.result.Basis;
import holdfast.audit.result.ConfigFindings;
import holdfast.audit.result.FaultChange;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Fingerprint;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A failure as a channel remembers it: the fingerprint, then a line for each subject, detail, waived subject and change of the configuration. Older versions stored
 * only the fingerprint.
 */
final class FailureState {

    private static final String SUBJECT = "s ";
    private static final String DETAIL = "d ";
    private static final String WAIVED = "w ";
    private static final String CHANGE = "c ";

    /** Distinguishes a state without received changes from that of an older version. */
    private static final String NO_CHANGE = "-";

    private FailureState() {}

    static String of(Finding finding) {
        StringBuilder state = new StringBuilder(finding.fingerprint());
        finding.basis()
                .subjects()
                .forEach(subject -> state.append('\n').append(SUBJECT).append(subject));
        finding.basis().details().stream()
                .filter(detail -> !ConfigNotes.isNote(detail))
                .forEach(detail -> state.append('\n').append(DETAIL).append(detail));
        finding.basis().subjects().stream()
                .filter(subject -> finding.status() == Finding.Status.FAIL
                        && finding.basis().waivers().stream().anyMatch(waiver -> waiver.covers(subject)))
                .forEach(subject -> state.append('\n').append(WAIVED).append(subject));
        ConfigFindings.notes(finding)
                .open()
                .forEach(change -> state.append('\n').append(CHANGE).append(change.id()));
        // Most nodes of a large fleet have the same failures.
        return state.toString().intern();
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
                .filter(id -> !id.equals(NO_CHANGE))
                .collect(Collectors.toSet());
    }

    /**
     * Returns a state for which no event was sent, without the changes that the channel has not received.
     *
     * @param former the channel's earlier state; empty without one. That of an older version lists no change, and counts as received
     */
    static String withoutUnsent(String state, String former) {
        boolean isOfOlderVersion = !former.isEmpty() && values(former, CHANGE).isEmpty();
        if (isOfOlderVersion || values(state, CHANGE).isEmpty()) {
            return state;
        }
        Set<String> received = changes(former);
        return state.lines()
                .filter(line -> !line.startsWith(CHANGE) || received.contains(line.substring(CHANGE.length())))
                .collect(Collectors.joining("\n", "", "\n" + CHANGE + NO_CHANGE));
    }

    /** Whether a failure is known to have no fault that the other lacks, and no higher severity. */
    static boolean isPartOf(String part, String all) {
        FaultChange change = new FaultChange(basis(all), basis(part));
        return change.isKnown()
                && !change.hasNewFault()
                && !change.hasRecurred()
                && severity(part).compareTo(severity(all)) <= 0
                && changes(all).containsAll(changes(part))
                && waivedOnlyIn(all, part).isEmpty();
    }

    private static Severity severity(String state) {
        return Fingerprint.severity(fingerprint(state)).orElse(Severity.LOW);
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
