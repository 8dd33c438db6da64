package holdfast.audit.baseline;

import holdfast.audit.check.SkipReason;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.scan.Scan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Records the results that a fix has improved, so that a later relapse is drift, and those that are waived. It never accepts a new failure, or
 * a further fault of the same severity, because another administrator can have caused that during the fix.
 * A result from cached output is not recorded either, because the node may have changed since.
 */
public final class FixApproval {

    private FixApproval() {}

    /** Takes the scans before and after the fix. */
    public static ApprovedFleet of(ApprovedFleet earlier, Scan.Result before, Scan.Result after) {
        Map<String, List<Finding>> ofNodes = new HashMap<>();
        before.nodes().forEach(node -> ofNodes.put(node.name(), node.findings()));
        Map<String, Set<String>> cachedChecks = new HashMap<>();
        Stream.concat(before.seen().stream(), after.seen().stream())
                .forEach(node -> cachedChecks
                        .computeIfAbsent(node.assignment().target().name(), _ -> new HashSet<>())
                        .addAll(node.cachedChecks()));
        Map<String, ApprovedFleet.Node> nodes = new HashMap<>(earlier.nodes());
        for (NodeResult node : after.nodes()) {
            List<Finding> first = ofNodes.getOrDefault(node.name(), List.of());
            List<Finding> last = current(node.findings(), Set.of(node.name()), cachedChecks);
            nodes.computeIfPresent(
                    node.name(),
                    (name, old) -> new ApprovedFleet.Node(
                            old.hostname(), old.cluster(), improved(earlier, old.results(), first, last)));
        }
        List<ApprovedFleet.Cluster> clusters = new ArrayList<>();
        for (ApprovedFleet.Cluster old : earlier.clusters()) {
            List<Finding> last = current(findingsOf(old, after), old.members(), cachedChecks);
            clusters.add(new ApprovedFleet.Cluster(
                    old.name(),
                    old.id(),
                    old.members(),
                    improved(earlier, old.results(), findingsOf(old, before), last)));
        }
        return new ApprovedFleet(earlier.checks(), nodes, clusters, earlier.configs(), earlier.returnedAccess());
    }

    /** Returns the findings for which both scans have read everything on these hosts. */
    private static List<Finding> current(
            List<Finding> findings, Set<String> hosts, Map<String, Set<String>> cachedChecks) {
        Set<String> cached = new HashSet<>();
        hosts.forEach(host -> cached.addAll(cachedChecks.getOrDefault(host, Set.of())));
        return findings.stream()
                .filter(finding -> !cached.contains(finding.check()))
                .toList();
    }

    /** The results of a cluster are comparable only if they are based on the same members. */
    private static List<Finding> findingsOf(ApprovedFleet.Cluster approved, Scan.Result scan) {
        return scan.clusters().stream()
                .filter(cluster -> Set.copyOf(cluster.members()).equals(approved.members()))
                .findFirst()
                .map(ClusterResult::findings)
                .orElse(List.of());
    }

    private static Map<String, ApprovedResult> improved(
            ApprovedFleet fleet, Map<String, ApprovedResult> approved, List<Finding> before, List<Finding> after) {
        Map<String, ApprovedResult> first = new HashMap<>();
        before.forEach(finding -> first.put(finding.check(), ApprovedResult.of(finding)));
        Map<String, ApprovedResult> results = new HashMap<>(approved);
        for (Finding finding : after) {
            String check = finding.check();
            ApprovedResult result = ApprovedResult.of(finding);
            boolean hasChanged = first.containsKey(check) && !result.equals(first.get(check));
            Optional<ApprovedResult> known = Optional.ofNullable(approved.get(check));
            boolean isReduced = known.filter(old -> old.equals(first.get(check)) && result.isMilderThan(old))
                    .isPresent();
            // The policy that the fix has applied can also have ended a check, as after a revert.
            boolean isNotRequired = finding.has(SkipReason.NOT_CONFIGURED);
            boolean hasWaiver = !finding.basis().waivers().isEmpty();
            boolean isImproved = (hasChanged || isNotRequired || hasWaiver) && (isReduced || result.isWithin(known));
            // The policy has approved a waived result. Otherwise it would clutter the diff of the next approval.
            boolean isWaived = finding.status() == Finding.Status.WAIVED;
            if ((isImproved || isWaived) && fleet.checks().contains(check) && ScanApproval.isRecordable(finding)) {
                results.put(check, result);
            }
        }
        return results;
    }
}
