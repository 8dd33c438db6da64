package holdfast.operation.fix.planning;

import holdfast.audit.check.Check;
import holdfast.audit.check.Evaluator;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.scan.Alias;
import holdfast.audit.scan.Scan;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.inventory.Assignment;
import holdfast.inventory.ClusterHosts;
import holdfast.inventory.Host;
import holdfast.inventory.Inventory;
import holdfast.inventory.OverrideGap;
import holdfast.model.policy.Policy;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.fix.plan.Refusal;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps a missing approval from acting as a revocation: a plan leaves each {@link Dispute} as it is, and says so. */
public final class Disputes {

    private final Inventory inventory;
    private final Scan.Result scanned;
    private final List<OverrideGap> gaps;
    private final List<Check.OfNode<?>> nodeChecks = new ArrayList<>();
    private final List<Check.OfCluster<?>> clusterChecks = new ArrayList<>();
    private final Map<String, Scan.Seen> seen = new HashMap<>();
    private final Map<String, List<Finding>> findings = new HashMap<>();
    private final Map<String, Policy> policies = new HashMap<>();
    private final List<Dispute> disputes = new ArrayList<>();

    public Disputes(Inventory inventory, Scan.Result scanned, List<Check<?>> checks) {
        this.inventory = inventory;
        this.scanned = scanned;
        List<ClusterHosts> clusters = scanned.clusterHosts(inventory);
        gaps = OverrideGap.all(inventory, clusters);
        for (Check<?> check : checks) {
            if (check instanceof Check.OfNode<?> ofNode) {
                nodeChecks.add(ofNode);
            } else if (check instanceof Check.OfCluster<?> ofCluster) {
                clusterChecks.add(ofCluster);
            }
        }
        scanned.seen().forEach(node -> seen.put(node.assignment().target().name(), node));
        scanned.nodes().forEach(node -> findings.put(node.name(), node.findings()));
        for (int i = 0; i < clusters.size(); i++) {
            String target = Plan.targetName(scanned.clusters().get(i), scanned);
            findings.put(target, scanned.clusters().get(i).findings());
            compare(target, clusters.get(i).hosts());
        }
        for (NodeResult node : scanned.nodes()) {
            if (!policies.containsKey(node.name())) {
                compare(node.name(), inventory.host(node.name()).stream().toList());
            }
        }
    }

    private void compare(String target, List<Host> members) {
        List<Evaluator.Read> read = new ArrayList<>();
        for (Host host : members) {
            Scan.Seen node = seen.get(host.name());
            if (node != null && node.source() instanceof Reading.Known<Source>(var source)) {
                Policy assigned = node.assignment().policy();
                DisputedAccess access = new DisputedAccess(host, assigned, members, gaps, source, nodeChecks);
                disputes.addAll(access.disputes());
                read.add(new Evaluator.Read(host.name(), node.source(), access.policy()));
            }
        }
        if (!read.isEmpty()) {
            DisputedUsers users = new DisputedUsers(target, members, gaps, read, clusterChecks);
            disputes.addAll(users.disputes());
            read.forEach(node -> policies.put(node.name(), node.policy().with(users.access())));
        }
    }

    /**
     * Returns the result to plan from. A policy can change what is read, so the nodes are scanned again if one differs.
     *
     * @param latest the first scan, or a later one whose policies have passed through {@code adjust}
     */
    public Scan.Result withheld(Scan scan, Scan.Result latest, UnaryOperator<Assignment> adjust)
            throws InterruptedException {
        List<Assignment> before =
                latest.seen().stream().map(Scan.Seen::assignment).toList();
        List<Assignment> after = scanned.seen().stream()
                .map(Scan.Seen::assignment)
                .map(node -> new Assignment(
                        node.target(), policies.getOrDefault(node.target().name(), node.policy())))
                .map(adjust)
                .toList();
        Scan.Result result = after.equals(before) ? latest : scan.run(after);
        return new Scan.Result(
                result.nodes().stream()
                        .map(node -> node.withFindings(blocked(node.name(), node.findings())))
                        .toList(),
                result.clusters().stream()
                        .map(cluster ->
                                cluster.withFindings(blocked(Plan.targetName(cluster, result), cluster.findings())))
                        .toList(),
                result.seen(),
                result.aliases(),
                result.uses());
    }

    private List<Finding> blocked(String target, List<Finding> found) {
        return found.stream().map(finding -> blocked(target, finding)).toList();
    }

    private Finding blocked(String target, Finding finding) {
        if (finding.remedy().isEmpty()) {
            return finding;
        }
        List<Dispute> own = of(target, finding.check());
        if (own.stream().anyMatch(Dispute::blocks)) {
            Refusal refusal = refusal(own);
            return finding.withRemedy(
                    new Remedy.Refused(refusal.reasons(), refusal.instead(), Optional.empty(), Optional.empty()));
        }
        // A result that only the second scan has was not compared.
        return failed(target, finding.check()) || finding.status() != Finding.Status.FAIL
                ? finding
                : finding.withRemedy(Remedy.refused("the result changed while the plan was made", "try again"));
    }

    private boolean failed(String target, String check) {
        return findings.getOrDefault(target, List.of()).stream()
                .anyMatch(finding -> finding.check().equals(check) && finding.status() == Finding.Status.FAIL);
    }

    private List<Dispute> of(String target, String check) {
        return disputes.stream()
                .filter(dispute ->
                        dispute.target().equals(target) && dispute.check().equals(check))
                .toList();
    }

    /** Returns why a node's files must not be reconciled with its policy: that policy may lack what is meant for it. */
    public Optional<Remedy.Refused> againstReconciling(String node) {
        Optional<Host> host = inventory.host(node);
        for (OverrideGap gap : gaps) {
            if (host.filter(gap::concerns).isPresent()) {
                return Optional.of(Remedy.refused(
                        Clean.line(
                                "%s %s, so the node's policy may be incomplete"
                                        .formatted(gap.override(), gap.problem()),
                                TextSize.MESSAGE),
                        Advice.of("extend or correct the override", Advice.SYNC)));
            }
        }
        Policy assigned = policyOf(node);
        for (Alias alias : scanned.aliases()) {
            if (alias.of().equals(node) && !policyOf(alias.name()).equals(assigned)) {
                return Optional.of(Remedy.refused(
                        "%s and %s are the same machine, but their policies differ".formatted(node, alias.name()),
                        "assign both hosts the same policy, or exclude one with --limit"));
            }
        }
        return policies.getOrDefault(node, assigned).equals(assigned)
                ? Optional.empty()
                : Optional.of(Remedy.refused(
                        "the members' policies differ in an access that they share",
                        Advice.holdfast(
                                "extend the entry to all members, or delete it; this shows where it is set",
                                "inventory list --show-policy")));
    }

    private Policy policyOf(String node) {
        return Objects.requireNonNull(seen.get(node)).assignment().policy();
    }

    /** Returns the plan with a refusal for the disputed entries. */
    public Plan addTo(Plan plan) {
        Stream<Refusal> refusals = disputes.stream()
                .filter(dispute -> failed(dispute.target(), dispute.check()))
                .map(dispute -> refusal(of(dispute.target(), dispute.check())));
        return new Plan(
                plan.targets(),
                Stream.concat(refusals, plan.refusals().stream()).distinct().toList(),
                plan.aliases());
    }

    private static Refusal refusal(List<Dispute> disputes) {
        Map<Dispute.Origin, String> entries = disputes.stream()
                .distinct()
                .collect(Collectors.groupingBy(
                        Dispute::origin,
                        LinkedHashMap::new,
                        Collectors.mapping(Dispute::entry, Collectors.joining(", "))));
        return new Refusal(
                disputes.getFirst().target(),
                disputes.getFirst().check(),
                entries.entrySet().stream()
                        .map(one -> Clean.line(one.getKey().why(one.getValue()), TextSize.MESSAGE))
                        .toList(),
                entries.keySet().stream()
                        .flatMap(origin -> origin.instead().stream())
                        .distinct()
                        .toList());
    }
}
