package holdfast.audit.check;

import java.util.List;
import java.util.stream.Stream;

/**
 * What {@code config.drift} records in the details of a finding, whether it passes or fails.
 *
 * @param accepted the changes since the approved run that are no fault
 * @param isPartial whether the approved run lacks some of the watched items
 */
public record ConfigNotes(List<String> accepted, boolean isPartial) {

    public static final String PARTIAL_TEXT =
            "logins, PAM, systemd, apt, realms, jobs and notification targets are compared only after you approve a new scan";

    private static final String ACCEPTED = "routine-change";
    private static final String PARTIAL = "not-compared";

    private static final int KEPT = 2000;

    public static ConfigNotes of(List<String> details) {
        return new ConfigNotes(
                details.stream()
                        .filter(detail -> detail.startsWith(ACCEPTED + " "))
                        .map(detail -> detail.substring(ACCEPTED.length() + 1))
                        .toList(),
                details.stream().anyMatch(detail -> detail.startsWith(PARTIAL + " ")));
    }

    /** Two clusters can have the same name. */
    public ConfigNotes and(ConfigNotes other) {
        return new ConfigNotes(
                Stream.concat(accepted.stream(), other.accepted.stream()).toList(), isPartial || other.isPartial);
    }

    /** Whether a detail is such a note, which says nothing about the faults. */
    public static boolean isNote(String detail) {
        return detail.startsWith(ACCEPTED + " ") || detail.startsWith(PARTIAL + " ");
    }

    public List<FaultId> details() {
        Stream<String> rest = accepted.size() > KEPT
                ? Stream.of("%d further changes".formatted(accepted.size() - KEPT))
                : Stream.empty();
        return Stream.concat(
                        Stream.concat(accepted.stream().limit(KEPT), rest).map(change -> new FaultId(ACCEPTED, change)),
                        isPartial ? Stream.of(new FaultId(PARTIAL, "new-items")) : Stream.empty())
                .toList();
    }
}
