package holdfast.cli.maintain;

import holdfast.base.text.Shell;
import holdfast.cli.console.ProgramName;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.MaintenanceState;
import holdfast.operation.maintenance.NodePlan;
import holdfast.operation.maintenance.Remark;
import holdfast.operation.maintenance.Step;
import holdfast.operation.maintenance.run.NodeOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The commands that continue or end a maintenance, and those that reboot afterward. */
final class MaintainHints {

    private MaintainHints() {}

    static String command(String option, String run) {
        return "%s maintain %s %s".formatted(Shell.word(ProgramName.asTyped()), option, Shell.word(run));
    }

    /** Whether the operator must resume or abort the run. */
    static boolean isUnfinished(MaintenanceState state, List<NodeOutcome> outcomes) {
        boolean hasEnded = state.wasAborted() && state.request().acceptChanges();
        return outcomes.stream()
                .anyMatch(outcome -> outcome.status() == NodeOutcome.Status.STOPPED
                        || (!hasEnded
                                && !outcome.stillSet().isEmpty()
                                && outcome.status() != NodeOutcome.Status.PAUSED));
    }

    /** Whether an abort has ended the run without restoring everything. */
    static boolean leftSomething(MaintenanceState state, List<NodeOutcome> outcomes) {
        return state.wasAborted()
                && outcomes.stream()
                        .anyMatch(outcome -> !outcome.stillSet().isEmpty()
                                || !outcome.reasons().isEmpty());
    }

    static List<String> after(MaintenanceState state, List<NodeOutcome> outcomes, boolean yes) {
        String confirmed = yes ? " --yes" : "";
        String abort = command("--abort", state.origin()) + confirmed;
        String end = "to end the run in any case:  " + abort + " --accept-changes";
        boolean isUnfinished = isUnfinished(state, outcomes);
        if (state.wasAborted()) {
            return isUnfinished
                    ? List.of("to try again:  " + abort, end)
                    : List.of(
                            leftSomething(state, outcomes)
                                    ? "The maintenance is aborted, but not everything was restored."
                                    : outcomes.stream()
                                                    .anyMatch(outcome -> outcome.status() == NodeOutcome.Status.ABORTED)
                                            ? "The maintenance is aborted, and its flags and lock are cleared."
                                            : "The maintenance is aborted, and its lock is released.");
        }
        List<String> lines = new ArrayList<>();
        if (outcomes.stream().noneMatch(NodeOutcome::lostLock)
                && outcomes.stream()
                        .anyMatch(outcome -> outcome.failed()
                                || outcome.isPaused()
                                || outcome.status() == NodeOutcome.Status.NOT_STARTED)) {
            lines.add("to continue:  " + command("--resume", state.origin()) + confirmed);
        }
        if (isUnfinished
                || !lines.isEmpty()
                || outcomes.stream().anyMatch(outcome -> !outcome.stillSet().isEmpty())) {
            lines.add("to abort:     " + abort);
        }
        if (outcomes.stream()
                .anyMatch(outcome -> outcome.status() == NodeOutcome.Status.STOPPED
                        && !outcome.stillSet().isEmpty())) {
            lines.add(end);
        }
        return lines;
    }

    private static boolean needsReboot(Map<Remark, List<String>> remarks) {
        return !remarks.getOrDefault(Remark.REBOOT_NEEDED, List.of()).isEmpty();
    }

    /**
     * Returns the commands that reboot the nodes which need that after an upgrade in place.
     *
     * @param target the options that reach the inventory, each with a leading space
     */
    static List<String> reboots(List<NodePlan> plans, List<NodeOutcome> outcomes, String target) {
        List<MaintainedNode> nodes = Stream.concat(
                        plans.stream()
                                .filter(plan -> needsReboot(plan.remarks()))
                                .map(NodePlan::node),
                        outcomes.stream()
                                .filter(outcome -> needsReboot(outcome.remarks()))
                                .map(NodeOutcome::node))
                .distinct()
                .toList();
        if (nodes.isEmpty()) {
            boolean isComplete = plans.stream().allMatch(plan -> plan.refusals().isEmpty())
                    && outcomes.stream().allMatch(outcome -> outcome.step() == Step.DONE);
            return isComplete ? List.of("No node needs a reboot.") : List.of();
        }
        List<String> lines = new ArrayList<>();
        for (boolean isAlone : List.of(false, true)) {
            String names = nodes.stream()
                    .filter(node -> node.peers().isEmpty() == isAlone)
                    .map(MaintainedNode::name)
                    .collect(Collectors.joining(","));
            if (!names.isEmpty()) {
                lines.add("to reboot%s  %s maintain --reboot if-needed%s -l %s%s"
                        .formatted(
                                isAlone ? ", with a shutdown of the guests:" : ":  ",
                                Shell.word(ProgramName.asTyped()),
                                isAlone ? " --unmovable shutdown" : "",
                                Shell.word(names),
                                target));
            }
        }
        return lines;
    }
}
