package holdfast.audit.result;

import holdfast.audit.check.FaultId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

    public static ConfigNotes of(Finding finding) {
        List<String> details =
                finding.check().equals("config.drift") ? finding.basis().details() : List.of();
        return new ConfigNotes(
                details.stream()
                        .filter(detail -> detail.startsWith(ACCEPTED + " "))
                        .map(detail -> detail.substring(ACCEPTED.length() + 1))
                        .toList(),
                details.stream().anyMatch(detail -> detail.startsWith(PARTIAL + " ")));
    }

    /** Returns the notes of the clusters and standalone nodes that have any, by name. */
    public static Map<String, ConfigNotes> in(Run run) {
        Map<String, ConfigNotes> all = new LinkedHashMap<>();
        Stream.concat(
                        run.clusters().stream()
                                .map(cluster -> Map.entry("cluster " + cluster.name(), cluster.findings())),
                        run.nodes().stream().map(node -> Map.entry(node.name(), node.findings())))
                .forEach(place -> place.getValue().stream()
                        .map(ConfigNotes::of)
                        .filter(notes -> notes.isPartial() || !notes.accepted().isEmpty())
                        .forEach(notes -> all.merge(place.getKey(), notes, ConfigNotes::and)));
        return all;
    }

    /** Two clusters can have the same name. */
    private ConfigNotes and(ConfigNotes other) {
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
