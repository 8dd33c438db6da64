package holdfast.cli.scan;

import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.base.text.Plural;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A finding that has the same message and the same advice on several nodes, and is printed once.
 *
 * @param where the affected nodes and clusters
 */
record FindingGroup(Finding finding, List<String> where) {

    /**
     * Groups a run's findings, most severe first, omitting nodes that could not be read.
     *
     * @param everything whether to include passed and skipped checks, and to separate findings that differ only in
     *     evidence
     */
    static List<FindingGroup> of(Run run, boolean everything) {
        return of(run.nodes(), run.clusters(), everything);
    }

    static List<FindingGroup> of(List<NodeResult> nodes, List<ClusterResult> clusters, boolean everything) {
        Map<List<?>, FindingGroup> reasons = new LinkedHashMap<>();
        for (NodeResult node : nodes) {
            if (node.error().isEmpty()) {
                node.findings().forEach(finding -> collect(reasons, finding, node.name(), everything));
            }
        }
        clusters.forEach(cluster -> cluster.findings()
                .forEach(finding -> collect(reasons, finding, "cluster " + cluster.name(), everything)));
        return reasons.values().stream()
                .sorted(Comparator.comparingInt((FindingGroup reason) -> order(reason.finding()))
                        .thenComparing(reason -> reason.finding().severity(), Comparator.reverseOrder()))
                .toList();
    }

    private static void collect(Map<List<?>, FindingGroup> reasons, Finding finding, String where, boolean everything) {
        boolean quiet = finding.status() == Finding.Status.PASS || finding.status() == Finding.Status.SKIP;
        if (quiet && !everything) {
            return;
        }
        List<?> key = List.of(
                finding.check(),
                finding.status(),
                finding.message(),
                finding.fixable(),
                finding.refusal(),
                finding.advice(),
                everything ? List.of(finding.evidence(), finding.snippet()) : "");
        reasons.computeIfAbsent(key, _ -> new FindingGroup(finding, new ArrayList<>()))
                .where()
                .add(where);
    }

    private static int order(Finding finding) {
        return switch (finding.status()) {
            case FAIL -> 0;
            case UNKNOWN -> 1;
            case WAIVED -> 2;
            case SKIP -> 3;
            case PASS -> 4;
        };
    }

    /** Returns the first group's finding with the places of all groups. */
    static FindingGroup joined(List<FindingGroup> groups) {
        List<String> places = groups.stream()
                .flatMap(group -> group.where().stream())
                .distinct()
                .toList();
        return new FindingGroup(groups.getFirst().finding(), places);
    }

    /** Returns the names, truncated to the given number. */
    String names(int most) {
        return Plural.list(where, most);
    }
}
