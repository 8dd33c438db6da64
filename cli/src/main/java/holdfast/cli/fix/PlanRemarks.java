package holdfast.cli.fix;

import holdfast.audit.check.CheckRegistry;
import holdfast.audit.result.PlanDocument.Remark;
import holdfast.audit.result.PlanDocument.Topic;
import holdfast.cli.console.PipelineJob;
import holdfast.operation.fix.plan.Plan;
import holdfast.operation.fix.plan.PlannedCheck;
import holdfast.operation.fix.plan.Refusal;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.remote.remedy.Advice;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.UndoScript;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Collects what a plan's reports show beyond the saved plan. */
final class PlanRemarks {

    private PlanRemarks() {}

    /**
     * Returns the remarks.
     *
     * @param advice the further lines of the console's summary
     * @param differing the files that differ from the policy, and that the plan leaves as they are
     * @param unknown the results that may hide further failures
     */
    static List<Remark> of(
            Plan plan, CheckRegistry registry, List<PlanLine> advice, List<PlanLine> differing, List<String> unknown) {
        List<Remark> remarks = new ArrayList<>();
        advice.forEach(line -> remarks.add(new Remark(
                line.label().equals("note") ? Topic.NOTE : Topic.ACCESS,
                line.label(),
                line.text(),
                "",
                line.text().contains("\n"))));
        differing.forEach(line -> remarks.add(new Remark(
                Topic.UNCHANGED, line.label(), line.text(), "", line.text().contains("\n"))));
        unknown.forEach(text -> remarks.add(new Remark(Topic.UNCHANGED, "unknown", text, "", /* isBlock= */ false)));
        plan.aliases()
                .forEach(alias -> remarks.add(
                        new Remark(Topic.NOTE, "note", alias.describe(), alias.of(), /* isBlock= */ false)));
        for (TargetPlan target : plan.changing()) {
            for (PlannedCheck planned : target.checks()) {
                String commands =
                        planned.changes().stream().map(PlanRemarks::command).collect(Collectors.joining());
                if (!registry.isBuiltIn(planned.check().id()) && !commands.isEmpty()) {
                    remarks.add(new Remark(
                            Topic.CHANGE,
                            "commands of " + planned.check().id(),
                            commands,
                            target.target(),
                            /* isBlock= */ true));
                }
            }
        }
        for (Refusal refusal : PlanView.refusalsOf(plan)) {
            if (!refusal.instead().isEmpty()) {
                remarks.add(new Remark(
                        Topic.UNCHANGED,
                        "to resolve " + refusal.check(),
                        String.join(
                                "\n",
                                Advice.recommended(refusal.instead().stream()
                                        .map(PipelineJob::adapted)
                                        .toList())),
                        refusal.target(),
                        /* isBlock= */ true));
            }
        }
        return remarks;
    }

    private static String command(Change change) {
        return switch (change) {
            case Change.Validate validate -> step("validate", validate.command());
            case Change.Run run ->
                step("run", run.command())
                        + step(
                                "undo",
                                UndoScript.parse(run.undo())
                                        .map(UndoScript::command)
                                        .orElse(run.undo())
                                        .replace(Change.Run.UNLESS_FAILED, ""));
            case Change.Reload reload -> step("reload", reload.manual());
            default -> "";
        };
    }

    private static String step(String kind, String command) {
        return kind + ":\n" + command.strip().indent(2);
    }
}
