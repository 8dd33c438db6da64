package holdfast.operation.fix.planning;

import holdfast.audit.check.Check;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.audit.scan.FixObstacles;
import holdfast.audit.scan.Scan;
import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.inventory.Assignment;
import holdfast.model.accounts.PlannedLoss;
import holdfast.model.policy.Admin;
import holdfast.model.policy.Policy;
import holdfast.operation.fix.guard.AdminHandover;
import holdfast.operation.fix.guard.Lockouts.Objection;
import holdfast.operation.fix.login.Logins;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.fix.plan.PlanException.RefusalReason;
import holdfast.operation.fix.plan.Refusal;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.Remedy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Groups the remedies of failed checks by the node or cluster that they change. */
public final class Drafts {

    private Drafts() {}

    /**
     * One failed check with its steps, on one node.
     *
     * @param partial whether the check passes only after the cluster's change, which comes later and verifies both
     * @param ends each access that the steps end, with its users; known once the preconditions have run
     */
    public record Proposal(
            Scan.Seen seen, Finding finding, Remedy.Steps steps, boolean partial, List<PlannedLoss> ends) {
        Proposal(Scan.Seen seen, Finding finding, Remedy.Steps steps) {
            this(seen, finding, steps, false, List.of());
        }

        public Proposal planned(Remedy.Steps queried, List<PlannedLoss> access) {
            return new Proposal(seen, finding, queried, partial, List.copyOf(access));
        }

        public String node() {
            return seen.assignment().target().name();
        }
    }

    /** The input for a target's plan. */
    public record Draft(
            String target,
            Optional<String> account,
            Optional<String> cluster,
            Scan.Seen executor,
            boolean hasKnownPeers,
            List<Scan.Seen> verifiedOn,
            List<Proposal> proposals) {

        public Refusal refusal(Proposal proposal, RefusalReason reason) {
            return new Refusal(
                    cluster.isPresent() ? target : proposal.node(),
                    proposal.finding().check(),
                    printable(reason.reasons()),
                    reason.instead());
        }

        /** Returns the draft without the proposals that an objection names, and adds a refusal for each of their checks. */
        Draft without(List<Objection> objections, List<Refusal> refusals) {
            List<Proposal> kept = new ArrayList<>();
            for (Proposal proposal : proposals) {
                objections.stream()
                        .filter(objection ->
                                objection.concerns(target, proposal.finding().check()))
                        .map(Objection::reason)
                        .reduce(RefusalReason::and)
                        .ifPresentOrElse(reason -> refusals.add(refusal(proposal, reason)), () -> kept.add(proposal));
            }
            return new Draft(target, account, cluster, executor, hasKnownPeers, verifiedOn, kept);
        }
    }

    /**
     * Groups the remedies of a scan into drafts.
     *
     * @param withKnownPeers see {@link ScannedPeers}
     * @param lacksAdminKey see {@code OperatorGuard.lacksAdminKey}
     * @param refusals receives the proposals that are refused
     */
    static List<Draft> of(
            Scan.Result scanned,
            List<Check<?>> checks,
            Set<String> withKnownPeers,
            Predicate<Assignment> lacksAdminKey,
            List<Refusal> refusals) {
        Map<String, ClusterResult> clusterOf = new HashMap<>();
        scanned.clusters().forEach(cluster -> cluster.members().forEach(member -> clusterOf.put(member, cluster)));
        Map<String, List<Proposal>> ofNodes = new LinkedHashMap<>();
        Map<ClusterResult, List<Proposal>> ofClusters = new LinkedHashMap<>();
        Map<ClusterResult, List<Proposal>> ofMembers = new LinkedHashMap<>();
        Map<String, Scan.Seen> seenOf = new LinkedHashMap<>();
        Map<String, List<Finding>> extended = OtherMembers.of(scanned, checks);
        for (int i = 0; i < scanned.nodes().size(); i++) {
            NodeResult node = scanned.nodes().get(i);
            Scan.Seen seen = scanned.seen().get(i);
            seenOf.put(node.name(), seen);
            List<Finding> findings = new ArrayList<>(node.findings());
            findings.addAll(extended.getOrDefault(node.name(), List.of()));
            for (Finding finding : findings) {
                propose(node.name(), finding, refusals).stream()
                        .flatMap(steps ->
                                split(new Proposal(seen, finding, steps), clusterOf.containsKey(node.name())).stream())
                        .forEach(proposal -> {
                            ClusterResult cluster = clusterOf.get(node.name());
                            if (cluster != null && FixObstacles.isForCluster(proposal.steps())) {
                                ofClusters
                                        .computeIfAbsent(cluster, key -> new ArrayList<>())
                                        .add(proposal);
                            } else {
                                ofNodes.computeIfAbsent(node.name(), key -> new ArrayList<>())
                                        .add(proposal);
                            }
                        });
            }
        }
        for (ClusterResult cluster : scanned.clusters()) {
            for (Finding finding : cluster.findings()) {
                propose("cluster " + cluster.name(), finding, refusals)
                        .flatMap(steps -> Optional.ofNullable(seenOf.get(
                                        steps.member().orElse(cluster.members().get(0))))
                                .map(seen -> new Proposal(seen, finding, steps)))
                        .ifPresent(proposal -> (proposal.steps().member().isPresent()
                                        ? ofMembers.computeIfAbsent(cluster, key -> new ArrayList<>())
                                        : ofClusters.computeIfAbsent(cluster, key -> new ArrayList<>()))
                                .add(proposal));
            }
        }
        ofClusters.forEach((cluster, proposals) -> refuseClusterWide(scanned, cluster, proposals, refusals));
        ofClusters.values().removeIf(List::isEmpty);
        ofClusters.values().forEach(shared -> adoptEditsOfSameFiles(shared, ofNodes));
        List<Draft> drafts = new ArrayList<>();
        ofNodes.forEach((name, proposals) -> {
            Scan.Seen seen = proposals.get(0).seen();
            proposals.stream()
                    .collect(Collectors.groupingBy(
                            proposal -> account(proposal, lacksAdminKey), LinkedHashMap::new, Collectors.toList()))
                    .forEach((account, own) -> drafts.add(new Draft(
                            account.map(user -> "account %s on %s".formatted(user, name))
                                    .orElse(name),
                            account,
                            Optional.empty(),
                            seen,
                            withKnownPeers.contains(name),
                            List.of(seen),
                            own)));
        });
        // A node has one cluster state directory per run, so its cluster changes must be merged into one.
        ofMembers.forEach((cluster, proposals) -> proposals.removeIf(proposal -> {
            List<Proposal> shared = ofClusters.getOrDefault(cluster, List.of());
            return !shared.isEmpty() && shared.get(0).node().equals(proposal.node()) && shared.add(proposal);
        }));
        ofClusters.forEach((cluster, proposals) ->
                drafts.add(draft(Plan.targetName(cluster, scanned), cluster, proposals, seenOf)));
        ofMembers.forEach((cluster, proposals) -> proposals.stream()
                .collect(Collectors.groupingBy(Proposal::node, LinkedHashMap::new, Collectors.toList()))
                .forEach((node, own) ->
                        drafts.add(draft(Plan.targetName(cluster, node, scanned), cluster, own, seenOf))));
        return drafts;
    }

    /** A file is written only if it is as planned, so two targets cannot both edit a member's host.fw. */
    private static void adoptEditsOfSameFiles(List<Proposal> shared, Map<String, List<Proposal>> ofNodes) {
        for (Proposal proposal : List.copyOf(shared)) {
            List<Proposal> own = ofNodes.getOrDefault(proposal.node(), List.of());
            for (Proposal other : List.copyOf(own)) {
                if (!Collections.disjoint(pmxcfsPaths(proposal), pmxcfsPaths(other))) {
                    own.remove(other);
                    shared.add(other);
                }
            }
        }
        ofNodes.values().removeIf(List::isEmpty);
    }

    private static List<String> pmxcfsPaths(Proposal proposal) {
        return proposal.steps().changes().stream()
                .flatMap(Change::paths)
                .filter(path -> path.startsWith("/etc/pve/"))
                .toList();
    }

    /** Where a fix only edits files, shared files are edited once for the cluster and local files on each node. */
    private static List<Proposal> split(Proposal proposal, boolean clustered) {
        Remedy.Steps steps = proposal.steps();
        List<Change> local = steps.changes().stream()
                .filter(change ->
                        change instanceof Change.EditFile edit && !edit.path().startsWith("/etc/pve/"))
                .toList();
        if (!clustered
                || local.isEmpty()
                || !FixObstacles.isForCluster(steps)
                || !steps.changes().stream()
                        .allMatch(change -> change instanceof Change.EditFile
                                || change instanceof Change.Precondition
                                || change instanceof Change.Description)) {
            return List.of(proposal);
        }
        List<Change> shared = steps.changes().stream()
                .filter(change -> !local.contains(change))
                .toList();
        Set<Remedy.Need> localNeeds = new HashSet<>(steps.needs());
        localNeeds.removeAll(Set.of(Remedy.Need.EVERY_MEMBER, Remedy.Need.EVERY_ONLINE_MEMBER));
        return List.of(
                new Proposal(
                        proposal.seen(),
                        proposal.finding(),
                        steps.part(local, localNeeds)
                                .noting(
                                        "%s also depends on a change to the cluster's shared files and is verified after that change; if the change is refused, the check will still fail",
                                        proposal.finding().check()),
                        true,
                        List.of()),
                new Proposal(proposal.seen(), proposal.finding(), steps.part(shared, steps.needs())));
    }

    /** The administrator account is a target of its own, unless the run already logs in with it. */
    private static Optional<String> account(Proposal proposal, Predicate<Assignment> lacksAdminKey) {
        Assignment node = proposal.seen().assignment();
        Policy policy = node.policy();
        return policy.adminAccountOf(Logins.usedBy(proposal.seen()))
                .or(() -> policy.adminAccounts().stream().findFirst().filter(first -> lacksAdminKey.test(node)))
                .map(Admin::name)
                .filter(admin -> proposal.finding().check().equals(AdminHandover.CHECK))
                .filter(admin -> !Logins.usedBy(proposal.seen()).user().equals(admin));
    }

    private static Draft draft(
            String target, ClusterResult cluster, List<Proposal> proposals, Map<String, Scan.Seen> seenOf) {
        return new Draft(
                target,
                Optional.empty(),
                Optional.of(cluster.name()),
                proposals.get(0).seen(),
                /* hasKnownPeers= */ false,
                cluster.members().stream().map(seenOf::get).toList(),
                proposals);
    }

    /** Refuses a cluster-wide change that would harm a member or cannot be evaluated on one. */
    private static void refuseClusterWide(
            Scan.Result scanned, ClusterResult cluster, List<Proposal> proposals, List<Refusal> refusals) {
        for (String check : proposals.stream()
                .map(proposal -> proposal.finding().check())
                .distinct()
                .toList()) {
            scanned.nodes().stream()
                    .filter(node -> cluster.members().contains(node.name()))
                    .flatMap(node -> node.findings().stream()
                            .filter(finding -> finding.check().equals(check))
                            .filter(Drafts::blocksClusterChange)
                            .map(finding -> new Refusal(
                                    "cluster " + cluster.name(),
                                    check,
                                    "the change affects every cluster member and is not safe on %s: %s"
                                            .formatted(
                                                    node.name(),
                                                    finding.remedy().orElse(null) instanceof Remedy.Refused refused
                                                            ? Clean.line(refused.why(), TextSize.MESSAGE)
                                                            : finding.message()),
                                    List.of(
                                            finding.undetermined()
                                                    ? "try again, because the result on %s is unknown"
                                                            .formatted(node.name())
                                                    : "fix %s first, then try again".formatted(node.name())))))
                    .findFirst()
                    .or(() -> incompleteElsewhere(scanned, cluster, check))
                    .or(() -> waivedElsewhere(scanned, cluster, check))
                    .or(() -> needsCommandsElsewhere(cluster, check, proposals))
                    .ifPresent(refusal -> {
                        proposals.removeIf(
                                proposal -> proposal.finding().check().equals(check));
                        refusals.add(refusal);
                    });
        }
    }

    /** What one member leaves for a decision, the others must not change in the files that they share. */
    private static Optional<Refusal> incompleteElsewhere(Scan.Result scanned, ClusterResult cluster, String check) {
        Set<List<Change>> shared = new HashSet<>();
        Optional<Refusal> refusal = Optional.empty();
        for (NodeResult node : scanned.nodes()) {
            for (Finding finding : cluster.members().contains(node.name()) ? node.findings() : List.<Finding>of()) {
                if (finding.check().equals(check) && finding.remedy().orElse(null) instanceof Remedy.Steps steps) {
                    shared.add(steps.changes().stream()
                            .filter(FixObstacles::isShared)
                            .toList());
                    if (!steps.isComplete()) {
                        refusal = Optional.of(new Refusal(
                                "cluster " + cluster.name(),
                                check,
                                "the change affects every cluster member, and needs a decision on " + node.name(),
                                List.of("resolve that, then try again")));
                    }
                }
            }
        }
        return refusal.filter(any -> shared.size() > 1);
    }

    /** A waiver that names the earlier members must not lose its effect when a node joins. */
    private static Optional<Refusal> waivedElsewhere(Scan.Result scanned, ClusterResult cluster, String check) {
        List<String> members = scanned.nodes().stream()
                .filter(node -> cluster.members().contains(node.name()))
                .filter(node -> node.findings().stream()
                        .anyMatch(finding -> finding.check().equals(check)
                                && finding.status() == Finding.Status.WAIVED
                                && finding.remedy().orElse(null) instanceof Remedy.Steps steps
                                && FixObstacles.isForCluster(steps)))
                .map(NodeResult::name)
                .sorted()
                .toList();
        return members.isEmpty()
                ? Optional.empty()
                : Optional.of(new Refusal(
                        "cluster " + cluster.name(),
                        check,
                        "the change affects every cluster member, and the policy waives it on "
                                + String.join(", ", members),
                        List.of("add the other members to the waiver's nodes, or delete the waiver")));
    }

    /** The commands of a cluster change run on one member only, so other members must be prepared first. */
    private static Optional<Refusal> needsCommandsElsewhere(
            ClusterResult cluster, String check, List<Proposal> proposals) {
        return proposals.stream()
                .filter(proposal -> proposal.finding().check().equals(check))
                .filter(proposal -> !proposal.node().equals(proposals.get(0).node()))
                .flatMap(proposal -> proposal.steps().changes().stream()
                        .filter(Change.Run.class::isInstance)
                        .map(Change.Run.class::cast)
                        .map(run -> new Refusal(
                                "cluster " + cluster.name(),
                                check,
                                "the change affects every cluster member, and %s must be prepared separately first: %s"
                                        .formatted(proposal.node(), run.purpose()),
                                List.of("on %s: %s"
                                        .formatted(
                                                proposal.node(), run.command().strip())))))
                .findFirst();
    }

    private static List<String> printable(List<String> reasons) {
        return reasons.stream().map(why -> Clean.line(why, TextSize.MESSAGE)).toList();
    }

    /** An inquiry that is part of the cluster's draft refuses the change there. */
    private static boolean blocksClusterChange(Finding finding) {
        return finding.status() == Finding.Status.UNKNOWN
                || (finding.status() == Finding.Status.FAIL
                        && finding.remedy().isPresent()
                        && finding.remedy().get() instanceof Remedy.Refused refused
                        && refused.inquiry().filter(FixObstacles::isForCluster).isEmpty());
    }

    private static Optional<Remedy.Steps> propose(String target, Finding finding, List<Refusal> refusals) {
        if (finding.status() == Finding.Status.WAIVED || finding.remedy().isEmpty()) {
            return Optional.empty();
        }
        return switch (finding.remedy().get()) {
            case Remedy.Steps steps -> {
                for (Change change : steps.changes()) {
                    if (change instanceof Change.Incomplete(var rest) && rest.isPresent()) {
                        refusals.add(refusal(target, finding, rest.get()));
                    }
                }
                yield Optional.of(steps);
            }
            case Remedy.Refused refused when refused.inquiry().isPresent() -> refused.inquiry();
            case Remedy.Refused refused -> {
                refusals.add(refusal(target, finding, refused));
                yield Optional.empty();
            }
        };
    }

    private static Refusal refusal(String target, Finding finding, Remedy.Refused refused) {
        return new Refusal(
                target,
                finding.check(),
                printable(refused.reasons()),
                refused.instead().stream()
                        .map(step -> step.reworded(Clean::block))
                        .toList());
    }
}
