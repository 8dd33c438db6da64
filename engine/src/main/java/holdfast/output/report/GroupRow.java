package holdfast.output.report;

import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The results of an inventory group. A cluster's findings count once in each group that has one of its members. */
public record GroupRow(String name, Set<String> nodes, Run results) {

    static List<GroupRow> of(Run run) {
        Map<String, Set<String>> groups = new TreeMap<>();
        for (NodeResult node : run.nodes()) {
            for (String group : node.groups()) {
                groups.computeIfAbsent(group, name -> new LinkedHashSet<>()).add(node.name());
            }
        }
        List<GroupRow> rows = new ArrayList<>();
        groups.forEach((name, nodes) -> rows.add(new GroupRow(name, nodes, run.only(nodes))));
        return rows;
    }

    /** Returns the most severe first. */
    public List<String> failedChecks() {
        return results.findings()
                .filter(finding -> finding.status() == Finding.Status.FAIL)
                .sorted(Comparator.comparing(Finding::severity).reversed())
                .map(Finding::check)
                .distinct()
                .toList();
    }
}
