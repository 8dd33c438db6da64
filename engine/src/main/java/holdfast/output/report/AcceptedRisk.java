package holdfast.output.report;

import holdfast.audit.check.Severity;
import holdfast.audit.result.Finding;
import holdfast.base.text.Plural;
import holdfast.model.policy.Waiver;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A result that waivers accept, for readers who do not know the subjects of waivers.
 *
 * @param finding that of the first place
 * @param places the nodes and clusters that have this result under the same waivers
 */
public record AcceptedRisk(Finding finding, List<String> places) {

    private static final int NAMES = 6;

    /** A waived result on one node or cluster. */
    public record Occurrence(String place, Finding finding) {}

    /** Returns the risks by severity, and then by their end. */
    public static List<AcceptedRisk> of(List<Occurrence> occurrences) {
        Map<List<?>, AcceptedRisk> risks = new LinkedHashMap<>();
        for (Occurrence occurrence : occurrences) {
            Finding finding = occurrence.finding();
            risks.computeIfAbsent(
                            List.of(finding.check(), finding.groupingKey(), waivers(finding)),
                            _ -> new AcceptedRisk(finding, new ArrayList<>()))
                    .places()
                    .add(occurrence.place());
        }
        return risks.values().stream()
                .sorted(Comparator.comparing(AcceptedRisk::severity, Comparator.reverseOrder())
                        .thenComparing(AcceptedRisk::until))
                .toList();
    }

    /** A run of an early version has only one waiver for each result. */
    private static List<Waiver> waivers(Finding finding) {
        List<Waiver> waivers = finding.basis().waivers();
        return waivers.isEmpty() ? finding.waiver().stream().toList() : waivers;
    }

    public Severity severity() {
        return finding.severity();
    }

    public String where() {
        return Plural.list(places, NAMES);
    }

    /** Returns the last day on which all of the result is accepted. */
    public LocalDate until() {
        return waivers(finding).stream()
                .map(Waiver::expires)
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** Returns who has accepted it, and why. */
    public String decision() {
        return waivers(finding).stream()
                .map(waiver -> waiver.owner() + ": " + waiver.reason())
                .distinct()
                .collect(Collectors.joining("; "));
    }
}
