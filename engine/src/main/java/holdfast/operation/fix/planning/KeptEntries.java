package holdfast.operation.fix.planning;

import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.scan.Scan;
import holdfast.inventory.Assignment;
import holdfast.model.policy.Policy;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.fix.plan.Refusal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Takes each {@link OutdatedChange} out of a plan, which is then made again. The node is planned with a policy that
 * leaves the entry as it is, so that the rest of the check's fix runs. If that does not help, the fix does not run.
 * The results of the run are still those of the user's policy.
 */
public final class KeptEntries {

    private record HostCheck(String host, String check) {}

    private record Attempt(HostCheck where, String entry, boolean isRemoval) {}

    private final OutdatedChanges outdated;
    private final Scan.Result scanned;
    private final List<OutdatedChange> found = new ArrayList<>();
    private final Set<Attempt> attempts = new HashSet<>();
    private final Set<HostCheck> blocked = new HashSet<>();
    private final Map<String, List<OutdatedChange>> adjustments = new HashMap<>();

    public KeptEntries(OutdatedChanges outdated, Scan.Result scanned) {
        this.outdated = outdated;
        this.scanned = scanned;
    }

    /** Examines a plan, and returns whether it must be made again. */
    public boolean rejects(Plan plan) {
        List<OutdatedChange> changes = outdated.in(plan);
        Set<Attempt> earlier = Set.copyOf(attempts);
        int progress = attempts.size() + blocked.size();
        for (OutdatedChange change : changes) {
            found.add(change);
            change.planned().hosts().forEach(host -> keep(change, host, earlier));
        }
        if (!changes.isEmpty() && progress == attempts.size() + blocked.size()) {
            throw new IllegalStateException("a refused fix is still in the plan");
        }
        return !changes.isEmpty();
    }

    private void keep(OutdatedChange change, String host, Set<Attempt> earlier) {
        HostCheck where = new HostCheck(host, change.planned().check().check().id());
        Attempt attempt = new Attempt(where, change.entry().name(), change.isRemoval());
        attempts.add(attempt);
        Optional<Policy> keeping = scanned.seen().stream()
                .map(Scan.Seen::assignment)
                .filter(node -> node.target().name().equals(host))
                .findFirst()
                .flatMap(node -> adjusted(adjusted(node).policy(), change));
        if (keeping.isEmpty() || earlier.contains(attempt)) {
            blocked.add(where);
        } else {
            adjustments.computeIfAbsent(host, _ -> new ArrayList<>()).add(change);
        }
    }

    private static Optional<Policy> adjusted(Policy policy, OutdatedChange change) {
        return change.isRemoval()
                ? change.entry().keptIn(policy)
                : change.entry().omittedFrom(policy);
    }

    /** Returns the node with the policy to plan from. */
    public Assignment adjusted(Assignment node) {
        Policy policy = node.policy();
        for (OutdatedChange change : adjustments.getOrDefault(node.target().name(), List.of())) {
            policy = adjusted(policy, change).orElse(policy);
        }
        return new Assignment(node.target(), policy);
    }

    /** Scans again, because a policy can change what is read. A record must not cause a fix, so no new failure counts. */
    public Scan.Result rescan(Scan scan) throws InterruptedException {
        Scan.Result again = scan.run(
                scanned.seen().stream().map(seen -> adjusted(seen.assignment())).toList());
        List<NodeResult> nodes = new ArrayList<>();
        for (int i = 0; i < again.nodes().size(); i++) {
            NodeResult node = again.nodes().get(i);
            NodeResult first = scanned.nodes().get(i);
            nodes.add(node.withFindings(node.findings().stream()
                    .map(finding -> finding.failing() ? unlessNew(finding, first) : finding)
                    .toList()));
        }
        return new Scan.Result(nodes, again.clusters(), again.seen(), again.aliases(), again.uses());
    }

    private static Finding unlessNew(Finding failure, NodeResult first) {
        return first.findings().stream()
                .filter(finding -> finding.check().equals(failure.check()) && !finding.failing())
                .findFirst()
                .orElse(failure);
    }

    /** Returns the scan without the findings whose fixes cannot leave an entry as it is. */
    public Scan.Result withheld(Scan.Result scan) {
        List<NodeResult> nodes = scan.nodes().stream()
                .map(node -> node.withFindings(node.findings().stream()
                        .filter(finding -> !blocked.contains(new HostCheck(node.name(), finding.check())))
                        .toList()))
                .toList();
        return new Scan.Result(nodes, scan.clusters(), scan.seen(), scan.aliases(), scan.uses());
    }

    /** Returns the plan with a refusal for each change that was taken out. */
    public Plan addTo(Plan plan, ProjectHistory project, boolean reconciles) {
        Stream<Refusal> refusals = found.stream()
                .map(change -> change.refusal(
                        project.commits(), (reconciles ? "--reconcile " : "") + "--checks " + checksOf(change)));
        return new Plan(
                plan.targets(),
                Stream.concat(refusals, plan.refusals().stream()).distinct().toList(),
                plan.aliases());
    }

    /** An entry can be in the files of several checks. */
    private String checksOf(OutdatedChange change) {
        Set<String> checks = new TreeSet<>();
        found.stream()
                .filter(other -> other.entry().name().equals(change.entry().name()))
                .forEach(other -> checks.add(other.planned().check().check().id()));
        return String.join(",", checks);
    }
}
