package holdfast.audit.baseline;

import holdfast.audit.check.SkipReason;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.result.Run;
import holdfast.model.proxmox.NodeFacts;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** Turns a baseline file into a run, so that drift and notifications treat it like an approved run of the history. */
public final class ApprovedRun {

    private static final ApprovedResult NOT_YET_APPROVED =
            new ApprovedResult(Finding.Status.SKIP, Optional.of(SkipReason.NO_APPROVAL), Optional.empty());

    private ApprovedRun() {}

    /**
     * Returns the run to compare with.
     *
     * @param name the name of the file, which becomes the run's id
     * @param present the later run. It supplies what the file does not record, such as the policy and the version
     */
    public static Run of(ApprovedFleet fleet, String name, Instant at, Run present) {
        return new Run(
                name,
                Run.BASELINE_FILE,
                at,
                at,
                present.context().ofAllHosts(),
                List.copyOf(new TreeSet<>(fleet.checks())),
                nodes(fleet, present),
                clusters(fleet, present));
    }

    private static List<NodeResult> nodes(ApprovedFleet fleet, Run present) {
        Map<String, NodeResult> byName = new HashMap<>();
        present.nodes().forEach(node -> byName.put(node.name(), node));
        List<NodeResult> nodes = new ArrayList<>();
        new TreeMap<>(fleet.nodes()).forEach((name, node) -> {
            Optional<NodeResult> now = Optional.ofNullable(byName.get(name));
            nodes.add(new NodeResult(
                    name,
                    "",
                    node.hostname().isPresent() ? node.cluster() : now.flatMap(NodeResult::cluster),
                    NodeResult.State.OK,
                    Optional.empty(),
                    node.hostname().map(hostname -> new NodeFacts(hostname, "", "", Map.of())),
                    0,
                    findings(node.results(), now.map(NodeResult::findings).orElse(List.of())),
                    List.of()));
        });
        return nodes;
    }

    private static List<ClusterResult> clusters(ApprovedFleet fleet, Run present) {
        IdentityHashMap<ApprovedFleet.Cluster, List<Finding>> now = new IdentityHashMap<>();
        for (ClusterResult cluster : present.clusters()) {
            fleet.cluster(cluster).ifPresent(approved -> now.put(approved, cluster.findings()));
        }
        List<ClusterResult> clusters = new ArrayList<>();
        for (ApprovedFleet.Cluster cluster : fleet.clusters()) {
            clusters.add(new ClusterResult(
                    cluster.name(),
                    cluster.id(),
                    List.copyOf(new TreeSet<>(cluster.members())),
                    Optional.empty(),
                    findings(cluster.results(), now.getOrDefault(cluster, List.of())),
                    List.of()));
        }
        return clusters;
    }

    private static List<Finding> findings(Map<String, ApprovedResult> results, List<Finding> present) {
        Map<String, ApprovedResult> unmatched = new TreeMap<>(results);
        List<Finding> findings = new ArrayList<>();
        for (Finding finding : present) {
            String check = finding.check();
            ApprovedResult approved = unmatched.remove(check);
            if (ApprovedFleet.CHECKS_OF_APPROVAL.contains(check)) {
                boolean needsAttention =
                        finding.status() == Finding.Status.FAIL || finding.status() == Finding.Status.UNKNOWN;
                findings.add(needsAttention ? NOT_YET_APPROVED.asFinding(check, Optional.of(finding)) : finding);
            } else if (finding.has(SkipReason.COLLECTING)
                    || ApprovedResult.of(finding).equals(approved)) {
                // A check that needs a history has none on a new machine, although the nodes are unchanged.
                findings.add(finding);
            } else if (approved != null) {
                findings.add(approved.asFinding(check, Optional.of(finding)));
            }
        }
        unmatched.forEach((check, approved) -> findings.add(approved.asFinding(check, Optional.empty())));
        return findings;
    }
}
