package holdfast.audit.result;

import holdfast.audit.check.ConfigNotes;
import holdfast.base.text.Plural;
import holdfast.model.policy.Waiver;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** How a failure differs from an earlier one of the same check. */
public record FaultChange(Basis before, Basis after) {

    private static final int SHOWN = 5;

    /** Whether the faults of both failures are known. */
    public boolean isKnown() {
        return before.hasFaults() && after.hasFaults();
    }

    /** The faults that are not part of an earlier one. */
    public List<String> added() {
        return without(after.subjects(), before.subjects()).stream()
                .filter(fault -> before.subjects().stream().noneMatch(old -> Waiver.includes(old, fault)))
                .toList();
    }

    public boolean hasNewFault() {
        return isKnown() && !added().isEmpty();
    }

    /** Whether the fault has occurred again on a later day. */
    public boolean hasRecurred() {
        return lastDay(before)
                .flatMap(old -> lastDay(after).filter(day -> day.compareTo(old) > 0))
                .isPresent();
    }

    private static Optional<String> lastDay(Basis basis) {
        return basis.details().stream()
                .filter(detail -> detail.startsWith(Subjects.LAST_DAY + " "))
                .findFirst();
    }

    /** Whether faults have ended, and none has begun. */
    public boolean isImprovement() {
        return isKnown()
                && added().isEmpty()
                && !hasRecurred()
                && !before.subjects().equals(after.subjects());
    }

    /** Names the old and the new values; empty if they are not known or are the same. */
    public String describe() {
        if (!isKnown()) {
            return "";
        }
        List<String> old = only(before, after);
        List<String> now = only(after, before);
        List<String> parts = new ArrayList<>();
        if (!old.isEmpty()) {
            parts.add((now.isEmpty() ? "no longer: " : "was: ") + Plural.list(old, SHOWN));
        }
        if (!now.isEmpty()) {
            parts.add((old.isEmpty() ? "new: " : "now: ") + Plural.list(now, SHOWN));
        }
        return String.join("; ", parts);
    }

    private static List<String> only(Basis one, Basis other) {
        // The details of a fault that has begun or ended add nothing to it.
        boolean hasOtherValues = one.subjects().size() == other.subjects().size()
                || !without(other.details(), one.details()).isEmpty();
        return Stream.concat(
                        without(one.subjects(), other.subjects()).stream(),
                        without(one.details(), other.details()).stream().filter(detail -> hasOtherValues))
                .filter(value -> !ConfigNotes.isNote(value))
                .toList();
    }

    private static List<String> without(List<String> all, List<String> others) {
        Set<String> excluded = Set.copyOf(others);
        return all.stream().filter(value -> !excluded.contains(value)).toList();
    }
}
