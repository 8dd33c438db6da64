package holdfast.cli.fix;

import holdfast.model.accounts.PlannedLoss;
import holdfast.model.policy.PolicyKeys;
import holdfast.operation.fix.node.PasswordLogins;
import holdfast.operation.fix.plan.PlannedCheck;
import holdfast.operation.fix.plan.PlannedCommand;
import holdfast.operation.fix.plan.PlannedFile;
import holdfast.operation.fix.plan.Stage;
import holdfast.operation.fix.plan.TargetPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Describes the plan of one target, briefly or with the exact commands. */
final class PlanSteps {

    private PlanSteps() {}

    /** Returns the checks, the files, the purpose of each command, and all notes. */
    static List<PlanLine> brief(TargetPlan target) {
        List<PlanLine> lines = new ArrayList<>();
        checks(target).forEach(check -> lines.add(new PlanLine("fixes", check)));
        if (addIfStepless(target, lines)) {
            return lines;
        }
        target.files().stream()
                .filter(file -> file.keptOnNode() || file.changes())
                .forEach(file -> lines.add(new PlanLine(action(file), name(file))));
        target.commands()
                .forEach(command ->
                        lines.add(new PlanLine(command.isSideEffect() ? "effect" : "run", command.purpose())));
        if (!target.isUndo()) {
            target.reloads().forEach(reload -> lines.add(new PlanLine("run", reload.purpose())));
        } else if (!target.reloads().isEmpty()) {
            // The recorded purposes describe the fix, not its reversal.
            lines.add(new PlanLine("run", "reload the affected services"));
        }
        target.notes().forEach(note -> lines.add(new PlanLine("note", note)));
        return lines;
    }

    /**
     * Returns every step with its exact command.
     *
     * @param diffs whether to include a diff for each file
     * @param confirm how long a node waits for confirmation
     */
    static List<PlanLine> exact(TargetPlan target, boolean diffs, Duration confirm) {
        List<PlanLine> lines = new ArrayList<>();
        PlanGroups findings = new PlanGroups();
        for (PlannedCheck check : target.checks()) {
            findings.add(check.node(), List.of(new PlanLine(check.check().id(), check.problem())));
        }
        findings.merged()
                .forEach(group -> lines.add(new PlanLine(
                        "fixes",
                        "%s%s  %s"
                                .formatted(
                                        group.lines().getFirst().label(),
                                        target.cluster().isPresent() ? " on " + String.join(", ", group.targets()) : "",
                                        group.lines().getFirst().text()))));
        if (addIfStepless(target, lines)) {
            return lines;
        }
        for (PlannedFile file : target.files()) {
            lines.add(file(file));
            if (diffs && file.changes()) {
                file.diff().forEach(line -> lines.add(new PlanLine(PlanLine.DIFF, line)));
            }
        }
        for (PlannedCommand command : target.commands()) {
            if (command.isSideEffect()) {
                lines.add(new PlanLine("effect", command.purpose() + "; a rollback or undo restores them"));
                continue;
            }
            lines.add(new PlanLine(
                    "run",
                    "%s   (%stimeout %d s)"
                            .formatted(
                                    command.command().strip(),
                                    command.purpose().equals(command.command().strip()) ? "" : command.purpose() + "; ",
                                    command.limit().toSeconds())));
            if (!command.undo().isEmpty()) {
                lines.add(new PlanLine("  undo", command.undo().strip()));
            }
        }
        target.reloads()
                .forEach(reload -> lines.add(
                        new PlanLine("reload", "%s   (%s)".formatted(plain(reload.command()), reload.purpose()))));
        target.validations().forEach(validate -> lines.add(new PlanLine("precheck", validate.purpose())));
        target.checks().stream()
                .filter(PlannedCheck::evaluatedFirst)
                .map(check -> check.check().id())
                .distinct()
                .forEach(check -> lines.add(new PlanLine(
                        "precheck", check + " is evaluated against the merged files before any service reads them")));
        target.rescues()
                .forEach(rescue ->
                        lines.add(new PlanLine("rescue", "%s   (%s)".formatted(rescue.command(), rescue.purpose()))));
        lines.add(new PlanLine("verify", verification(target)));
        lines.add(new PlanLine("risk", risk(List.of(target), confirm)));
        target.caveats().forEach(note -> lines.add(new PlanLine("note", note)));
        target.notes().forEach(note -> lines.add(new PlanLine("note", note)));
        return lines;
    }

    static String risk(List<TargetPlan> targets, Duration confirm) {
        boolean revokes =
                targets.stream().flatMap(target -> target.commands().stream()).anyMatch(PlannedCommand::revokesToken);
        String irreversible = "irreversible: revoked tokens cannot be restored; ";
        long seconds = targets.stream()
                .mapToLong(target -> target.longestUnconfirmed(confirm).toSeconds())
                .max()
                .orElse(confirm.toSeconds());
        String timer =
                "a timer on the node rolls back after at most %d s unless the change is verified".formatted(seconds);
        if (targets.stream().anyMatch(TargetPlan::guarded)) {
            boolean canLockOut = targets.stream().anyMatch(TargetPlan::canLockOut);
            String danger = canLockOut ? "could lock you out" : "does not affect node logins";
            return "%sguarded: %s; %s".formatted(revokes ? irreversible : "", danger, timer);
        }
        if (revokes) {
            return irreversible + "for the rest, " + timer;
        }
        boolean affectsOthers =
                targets.stream().anyMatch(target -> !ends(target).isEmpty());
        return (affectsOthers ? "affects others: see 'ends'; " : "safe: does not affect node logins; ") + timer;
    }

    /** Returns the ids of the checks that the plan fixes. */
    static List<String> checks(TargetPlan target) {
        return target.checks().stream()
                .map(check -> check.check().id())
                .distinct()
                .toList();
    }

    /** Returns each access that the plan ends, with its users. */
    static List<String> ends(TargetPlan target) {
        return target.losses().stream().map(PlannedLoss::text).distinct().toList();
    }

    /** Describes a plan that runs no steps of its own on a node, and returns whether this is one. */
    private static boolean addIfStepless(TargetPlan target, List<PlanLine> lines) {
        if (target.stage() == Stage.INVENTORY) {
            PlannedCommand edit = target.commands().getFirst();
            lines.add(
                    new PlanLine("local", "edit %s: %s".formatted(edit.touches().getFirst(), edit.purpose())));
            return true;
        }
        target.leftBy()
                .ifPresent(run -> lines.add(new PlanLine(
                        "run",
                        "the rollback script left by interrupted run %s: sh /var/lib/holdfast/%s/rollback"
                                .formatted(run, run))));
        if (!target.changes()) {
            lines.add(new PlanLine("", "nothing to change: already up to date"));
        }
        return target.leftBy().isPresent() || !target.changes();
    }

    /** Replaces the shell guard that skips a stopped service with plain words. */
    private static String plain(String command) {
        String rest = command.replaceFirst("^! systemctl is-active -q [\\w@.-]+ \\|\\| ", "");
        return rest.equals(command) ? command : rest + ", if running";
    }

    private static PlanLine file(PlannedFile file) {
        if (file.keptOnNode()) {
            return new PlanLine(action(file), name(file) + "   (by the command below; a backup stays on the node)");
        }
        return file.changes()
                ? new PlanLine(action(file), name(file) + (file.before().isEmpty() ? created(file) : ""))
                : new PlanLine("keep", name(file) + "   (already up to date)");
    }

    private static String created(PlannedFile file) {
        return file.mode().equals("0644") ? "   (new)" : "   (new, mode %s)".formatted(file.mode());
    }

    static String action(PlannedFile file) {
        if (file.keptOnNode()) {
            return "replace";
        }
        return file.before().isEmpty() ? "write" : file.after().isEmpty() ? "remove" : "edit";
    }

    private static String name(PlannedFile file) {
        return file.named() + (file.named().equals(file.path()) ? "" : " (a link to %s)".formatted(file.path()));
    }

    private static String verification(TargetPlan target) {
        List<String> steps = new ArrayList<>();
        steps.add("new login as the current SSH user");
        if (target.guarded()) {
            List<String> breakGlassUsers = target.verifiedOn().stream()
                    .flatMap(node -> node.policy().get(PolicyKeys.SSHD_BREAK_GLASS).stream())
                    .distinct()
                    .toList();
            if (!breakGlassUsers.isEmpty()) {
                steps.add("SSH key login and root access for %s".formatted(String.join(", ", breakGlassUsers)));
            }
            steps.add(
                    target.peers().others().isEmpty()
                            ? "health check before and after"
                            : "cluster health check before and after");
        }
        if (PasswordLogins.areTested(target)) {
            steps.add("a correct and a wrong password of a temporary account, with sudo, an API login,"
                    + " and PAM for SSH and the console");
        }
        if (!checks(target).isEmpty()) {
            steps.add("re-check %s".formatted(String.join(", ", checks(target))));
        }
        return String.join("; ", steps);
    }
}
