package holdfast.cli.fix;

import holdfast.audit.result.AppliedChange;
import holdfast.audit.result.ClusterResult;
import holdfast.audit.result.Finding;
import holdfast.audit.result.NodeResult;
import holdfast.operation.fix.plan.Outcome;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.fix.plan.PlannedCommand;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.operation.fix.plan.Stage;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.operation.journal.Entry.State;
import holdfast.remote.remedy.Advice;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Adds planned and applied changes to the results that reports are built from. */
final class Changes {

    private Changes() {}

    static List<NodeResult> onNodes(List<NodeResult> nodes, Plan plan, List<Outcome> outcomes) {
        return nodes.stream()
                .map(node -> node.withFindings(node.findings().stream()
                        .map(finding -> asPlanned(
                                finding,
                                List.of(node.name(), "cluster " + node.cluster().orElse("")),
                                plan))
                        .toList()))
                .map(node -> node.withChanges(plan.targets().stream()
                        .filter(target -> target.cluster().isEmpty()
                                && target.executor().target().name().equals(node.name()))
                        .flatMap(target -> of(target, outcomes).stream())
                        .toList()))
                .toList();
    }

    /** A scan cannot know that a query of the plan will refuse a fix. */
    private static Finding asPlanned(Finding finding, List<String> targets, Plan plan) {
        return finding.status() != Finding.Status.FAIL
                ? finding
                : plan.refusals().stream()
                        .filter(refusal -> targets.contains(refusal.target())
                                && refusal.check().equals(finding.check()))
                        // The finding's own advice would approve a disputed entry for all hosts.
                        .filter(refusal -> finding.fixable()
                                || refusal.instead().stream().anyMatch(step -> step.runs(Advice.SYNC)))
                        .findFirst()
                        .map(refusal -> finding.refused(refusal.why(), refusal.instead()))
                        .orElse(finding);
    }

    static List<ClusterResult> onClusters(List<ClusterResult> clusters, Plan plan, List<Outcome> outcomes) {
        return clusters.stream()
                .map(cluster -> cluster.withFindings(cluster.findings().stream()
                        .map(finding -> asPlanned(finding, List.of("cluster " + cluster.name()), plan))
                        .toList()))
                .map(cluster -> cluster.withChanges(plan.targets().stream()
                        .filter(target -> target.cluster().isPresent()
                                && cluster.members()
                                        .contains(target.executor().target().name()))
                        .flatMap(target -> of(target, outcomes).stream())
                        .toList()))
                .toList();
    }

    static List<AppliedChange> of(TargetPlan target, List<Outcome> outcomes) {
        Optional<Outcome> outcome =
                outcomes.stream().filter(one -> one.plan().equals(target)).findFirst();
        List<String> checks = target.checks().stream()
                .map(check -> check.check().id())
                .distinct()
                .toList();
        AppliedChange.State state = outcome.map(one -> state(one.state())).orElse(AppliedChange.State.PLANNED);
        String message = outcome.map(Outcome::fullMessage).orElse("");
        if (target.stage() == Stage.INVENTORY) {
            PlannedCommand edit = target.commands().getFirst();
            return List.of(new AppliedChange(
                    List.of("host.admin-account"),
                    edit.touches().getFirst(),
                    "edit",
                    "-%s\n+%s".formatted(edit.undo(), edit.command()),
                    state,
                    message));
        }
        List<AppliedChange> changes = new ArrayList<>();
        for (PlannedFile file : target.files()) {
            if (!file.keptOnNode()) {
                changes.add(new AppliedChange(
                        checks,
                        file.named(),
                        file.before().isEmpty() ? "write" : file.after().isEmpty() ? "remove" : "edit",
                        String.join("\n", file.diff()),
                        file.changes() ? state : AppliedChange.State.UNCHANGED,
                        message));
            }
        }
        target.commands().stream()
                .filter(command -> !command.isSideEffect())
                .forEach(command ->
                        changes.add(new AppliedChange(checks, command.command().strip(), "run", "", state, message)));
        target.reloads()
                .forEach(reload ->
                        changes.add(new AppliedChange(checks, reload.command(), "reload", "", state, message)));
        return changes;
    }

    private static AppliedChange.State state(State state) {
        return switch (state) {
            case APPLIED -> AppliedChange.State.APPLIED;
            case UNCHANGED -> AppliedChange.State.UNCHANGED;
            case ROLLED_BACK -> AppliedChange.State.ROLLED_BACK;
            case UNCONFIRMED, REFUSED -> AppliedChange.State.FAILED;
            case NOT_TOUCHED -> AppliedChange.State.PLANNED;
        };
    }
}
