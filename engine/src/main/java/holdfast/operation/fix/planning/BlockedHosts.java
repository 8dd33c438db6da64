package holdfast.operation.fix.planning;

import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.scan.Scan;
import holdfast.model.record.NodeWork;
import holdfast.model.record.PendingChange;
import holdfast.operation.fix.guard.KeyRemovals;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.remote.remedy.Remedy;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The hosts that a fix must leave alone, because another run has an unconfirmed change on them or in their cluster.
 * Only the removal of a key, which may be stolen, still runs on the other members.
 *
 * @param byHost the change that blocks each of them
 * @param changing those on which the change itself is pending
 */
public record BlockedHosts(Map<String, PendingChange> byHost, Set<String> changing) {

    public static BlockedHosts of(Scan.Result scan) {
        Map<String, NodeWork> read = new LinkedHashMap<>();
        for (Scan.Seen seen : scan.seen()) {
            seen.source()
                    .then(NodeWork.PROBE::read)
                    .ifKnown(work -> read.put(seen.assignment().target().name(), work));
        }
        Map<String, PendingChange> ofCluster = new HashMap<>();
        for (ClusterResult cluster : scan.clusters()) {
            List<NodeWork> members = cluster.members().stream()
                    .flatMap(host -> Stream.ofNullable(read.get(host)))
                    .toList();
            NodeWork.pendingAmong(members).stream()
                    .filter(PendingChange::blocksCluster)
                    .findFirst()
                    .ifPresent(change -> cluster.members().forEach(host -> ofCluster.put(host, change)));
        }
        Map<String, PendingChange> byHost = new LinkedHashMap<>();
        Set<String> changing = new HashSet<>();
        read.forEach((host, work) -> {
            work.own().or(() -> Optional.ofNullable(ofCluster.get(host))).ifPresent(change -> byHost.put(host, change));
            work.own().ifPresent(_ -> changing.add(host));
        });
        return new BlockedHosts(byHost, changing);
    }

    /**
     * Returns the findings that may be planned. A node with a pending change has none, but still verifies a key's
     * removal from the files that its cluster shares.
     */
    public Scan.Result withheld(Scan.Result scan) {
        if (byHost.isEmpty()) {
            return scan;
        }
        List<NodeResult> nodes = scan.nodes().stream()
                .map(node -> node.withFindings(
                        changing.contains(node.name())
                                ? List.of()
                                : withheld(node.findings(), blocking(List.of(node.name())))))
                .toList();
        List<ClusterResult> clusters = scan.clusters().stream()
                .map(cluster -> cluster.withFindings(withheld(cluster.findings(), blocking(cluster.members()))))
                .toList();
        return new Scan.Result(nodes, clusters, scan.seen(), scan.aliases(), scan.uses());
    }

    private static List<Finding> withheld(List<Finding> findings, Optional<PendingChange> change) {
        return change.isEmpty()
                ? findings
                : findings.stream()
                        .map(finding -> mustWait(finding)
                                ? finding.unsettled(change.get().explanation())
                                : finding)
                        .toList();
    }

    private static boolean mustWait(Finding finding) {
        boolean editsKeys = finding.remedy().orElse(null) instanceof Remedy.Steps steps
                && KeyRemovals.editsKeyFile(steps.changes());
        return finding.remedy().isPresent() && !editsKeys;
    }

    private Optional<PendingChange> blocking(List<String> hosts) {
        return hosts.stream()
                .flatMap(host -> Stream.ofNullable(byHost.get(host)))
                .findFirst();
    }

    /** Returns the plan without its remaining changes to these hosts, such as the switch of their login. */
    public Plan appliedTo(Plan plan) {
        List<TargetPlan> targets = plan.targets().stream().filter(this::permits).toList();
        return new Plan(targets, plan.refusals(), plan.aliases());
    }

    private boolean permits(TargetPlan target) {
        String host = target.executor().target().name();
        return !byHost.containsKey(host) || (!changing.contains(host) && KeyRemovals.isOnlyPurposeOf(target));
    }
}
