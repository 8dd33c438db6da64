package holdfast.output.notify;

import holdfast.audit.check.ConfigNotes;
import holdfast.audit.check.ConfigNotes.Change;
import holdfast.audit.result.ConfigFindings;
import holdfast.audit.result.Finding;
import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The changes of a {@code config.drift} finding, divided into those that one notification channel has received and new ones.
 *
 * @param fresh those that the channel has not received, the worst first
 * @param diff the API calls and the changed lines of the items with fresh changes
 */
public record DriftNews(List<Change> fresh, List<Change> received, List<String> diff) {

    static final DriftNews NONE = new DriftNews(List.of(), List.of(), List.of());

    private static final int SHOWN_FRESH = 40;
    private static final int SHOWN_RECEIVED = 10;
    private static final int SUBJECT_LENGTH = 120;

    /**
     * Divides the open changes of a finding.
     *
     * @param channelState what was stored after the channel's last notification of this check; empty if there was none
     */
    static DriftNews of(Finding finding, String channelState) {
        List<Change> all = ConfigFindings.notes(finding).open();
        Set<String> known = FailureState.changes(channelState);
        List<Change> fresh =
                all.stream().filter(change -> !known.contains(change.id())).toList();
        List<Change> received =
                all.stream().filter(change -> known.contains(change.id())).toList();
        // The evidence has one line for each change, and then the diff of each item below a heading.
        List<String> diff = new ArrayList<>();
        boolean isOfFreshChange = false;
        for (String line : finding.evidence().stream().skip(all.size()).toList()) {
            if (all.stream().anyMatch(change -> change.hasHeading(line))) {
                isOfFreshChange = fresh.stream().anyMatch(change -> change.hasHeading(line));
            }
            if (isOfFreshChange) {
                diff.add(line);
            }
        }
        return new DriftNews(fresh, received, diff);
    }

    boolean isEmpty() {
        return fresh.isEmpty() && received.isEmpty();
    }

    /** Summarizes the new changes and counts the earlier ones, for a notification that is not the first. */
    String followUpSummary() {
        String earlier = Plural.count(received.size(), "change") + " reported earlier";
        return fresh.isEmpty() ? "still open: " + earlier : ConfigNotes.sentence(fresh) + "; also " + earlier;
    }

    /** Names the worst new change. A mail's subject has it after the check and its cluster. */
    String subjectSuffix() {
        if (fresh.isEmpty()) {
            return "";
        }
        return ": " + Clean.line(fresh.getFirst().text(), SUBJECT_LENGTH)
                + (fresh.size() == 1 ? "" : ", and %d more".formatted(fresh.size() - 1));
    }

    /** The first line about the finding in the body: the worst new change, or the summary if none is new. */
    String firstLine() {
        return fresh.isEmpty() ? followUpSummary() : fresh.getFirst().withAuthor();
    }

    /** The lines below {@link #firstLine}: the other new changes, the earlier ones, and the diff. */
    List<String> lines(boolean withDiff) {
        List<String> lines = new ArrayList<>(first(fresh.stream().skip(1).toList(), "also new: ", SHOWN_FRESH));
        lines.addAll(first(received, "reported earlier: ", SHOWN_RECEIVED));
        if (withDiff) {
            lines.addAll(diff);
        }
        return lines;
    }

    private static List<String> first(List<Change> changes, String label, int most) {
        List<String> lines = new ArrayList<>();
        changes.stream().limit(most).forEach(change -> lines.add(label + change.withAuthor()));
        if (changes.size() > most) {
            lines.add(label + Plural.count(changes.size() - most, "more change"));
        }
        return lines;
    }
}
