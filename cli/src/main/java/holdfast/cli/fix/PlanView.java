package holdfast.cli.fix;

import holdfast.cli.console.StepPrinter;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.Text;
import holdfast.cli.console.TypedCommand;
import holdfast.fix.Plan;
import holdfast.fix.PlannedCheck;
import holdfast.fix.PlannedCommand;
import holdfast.fix.PlannedFile;
import holdfast.fix.Refusal;
import holdfast.fix.TargetPlan;
import holdfast.run.Alias;
import holdfast.text.Clean;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Prints a plan: what is written, run and reloaded on each node, the risk, and how the change is verified. */
final class PlanView {

    private final Terminal terminal;
    private final PrintStream out;
    private final boolean diffs;
    private final Duration confirm;
    private final TypedCommand typed;

    /** Long diffs that were already shown, and for which target. A fleet gets the same script on every node. */
    private final Map<List<String>, String> shown = new HashMap<>();

    private static final int LONG = 20;
    private static final int LONG_SCRIPT = 12;

    private String current = "";

    /**
     * Creates the view.
     *
     * @param diffs whether to show a diff for each file
     * @param confirm how long a node waits for confirmation
     * @param typed the command line that produced the plan
     */
    PlanView(Terminal terminal, PrintStream out, boolean diffs, Duration confirm, TypedCommand typed) {
        this.typed = typed;
        this.terminal = terminal;
        this.out = out;
        this.diffs = diffs;
        this.confirm = confirm;
    }

    void show(Plan plan) {
        if (!plan.targets().isEmpty() && !plan.aliases().isEmpty()) {
            plan.aliases().forEach(this::alias);
            out.println();
        }
        for (TargetPlan target : plan.targets()) {
            target(target);
        }
        refusals(plan.refusals());
    }

    private void alias(Alias alias) {
        String sentence = "%s; it is changed only once, as %s".formatted(alias.describe(), alias.of());
        Text.wrap(Clean.line(sentence, 500), terminal.columns()).forEach(out::println);
    }

    private void target(TargetPlan target) {
        current = Clean.line(target.target(), 100);
        out.println(terminal.bold(Clean.line(target.target(), 100))
                + target.cluster()
                        .map(name -> " (once, on %s; verified on %s)"
                                .formatted(
                                        target.executor().target().name(),
                                        target.verifiedOn().stream()
                                                .map(node -> node.target().name())
                                                .collect(Collectors.joining(", "))))
                        .orElse(""));
        for (PlannedCheck check : target.checks()) {
            line(
                    "fixes",
                    "%s%s  %s"
                            .formatted(
                                    check.check().id(),
                                    target.cluster().isPresent() ? " on " + check.node() : "",
                                    check.finding().message()));
        }
        if (target.leftBy().isPresent()) {
            line(
                    "run",
                    "the rollback script left by interrupted run %s: sh /var/lib/holdfast/%s/rollback"
                            .formatted(target.leftBy().get(), target.leftBy().get()));
            out.println();
            return;
        }
        if (!target.changes()) {
            line("", "nothing to change: already up to date");
            out.println();
            return;
        }
        for (PlannedFile file : target.files()) {
            file(file);
        }
        for (PlannedCommand command : target.commands()) {
            if (command.isSideEffect()) {
                line("effect", command.purpose() + "; a rollback or undo restores them");
                continue;
            }
            line(
                    "run",
                    "%s   (%s; timeout %d s)"
                            .formatted(
                                    script(command.command().strip()),
                                    command.purpose(),
                                    command.limit().toSeconds()));
            if (!command.undo().isEmpty()) {
                line("  undo", command.undo().strip());
            }
        }
        target.reloads()
                .forEach(reload -> line("reload", "%s   (%s)".formatted(plain(reload.command()), reload.purpose())));
        target.validations().forEach(validate -> line("precheck", validate.purpose()));
        target.checks().stream()
                .filter(PlannedCheck::evaluatedFirst)
                .map(check -> check.check().id())
                .distinct()
                .forEach(check -> line(
                        "precheck", check + " is evaluated against the merged files before any service reads them"));
        target.rescues().forEach(rescue -> line("rescue", "%s   (%s)".formatted(rescue.command(), rescue.purpose())));
        line("verify", verification(target));
        line(
                "risk",
                target.guarded()
                        ? "guarded: could lock you out; a timer on the node rolls back after %d s unless the change is verified"
                                .formatted(confirm.toSeconds())
                        : "safe: does not affect node logins; a timer still rolls back if holdfast loses the connection");
        target.notes().forEach(note -> line("note", note));
        out.println();
    }

    private String script(String text) {
        long lines = text.lines().count();
        return diffs || lines <= LONG_SCRIPT ? text : "%d-line script; use --diff to show it".formatted(lines);
    }

    /** Replaces the shell guard that skips a stopped service with plain words. */
    private static String plain(String command) {
        String rest = command.replaceFirst("^! systemctl is-active -q \\S+ \\|\\| ", "");
        return rest.equals(command) ? command : rest + ", if running";
    }

    private void file(PlannedFile file) {
        String linked = file.named().equals(file.path()) ? "" : " (a link to %s)".formatted(file.path());
        if (file.keptOnNode()) {
            line("replace", file.named() + linked + "   (by the command below; a backup stays on the node)");
            return;
        }
        if (!file.changes()) {
            line("keep", file.named() + linked + "   (already up to date)");
            return;
        }
        line(
                file.before().isEmpty() ? "write" : file.after().isEmpty() ? "remove" : "edit",
                file.named() + linked + (file.before().isEmpty() ? "   (new)" : ""));
        if (diffs) {
            List<String> diff = file.diff();
            String before = shown.getOrDefault(diff, "");
            if (diff.size() > LONG && !before.isEmpty()) {
                out.println("    (same diff as on %s)".formatted(before));
                return;
            }
            shown.put(diff, current);
            diff.forEach(diffLine -> out.println("    " + coloured(Clean.line(diffLine))));
        }
    }

    private static String verification(TargetPlan target) {
        List<String> steps = new ArrayList<>();
        steps.add("new login as this run's user");
        if (target.guarded()) {
            List<String> breakGlassUsers = target.verifiedOn().stream()
                    .flatMap(node -> node.policy().sshd().breakGlass().stream())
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
        List<String> checks = target.checks().stream()
                .map(check -> check.check().id())
                .distinct()
                .toList();
        if (!checks.isEmpty()) {
            steps.add("re-check %s".formatted(String.join(", ", checks)));
        }
        return String.join("; ", steps);
    }

    private void refusals(List<Refusal> refusals) {
        if (refusals.isEmpty()) {
            return;
        }
        out.println(terminal.bold("not fixed automatically"));
        StepPrinter steps = new StepPrinter(terminal, out, " ".repeat(11) + StepPrinter.bullet(terminal), typed);
        for (Refusal refusal : refusals) {
            line(Clean.line(refusal.target(), 40), refusal.check() + "  " + refusal.why());
            refusal.instead().forEach(step -> steps.print(Clean.block(step)));
        }
        out.println();
    }

    private void line(String label, String text) {
        String arrow = terminal.unicode() ? text : text.replace("→", "->");
        List<String> lines = new ArrayList<>();
        Clean.block(arrow).lines().forEach(one -> lines.addAll(Text.wrap(one, Math.max(30, terminal.columns() - 11))));
        String lead = "  %-8s ".formatted(label);
        for (String one : lines) {
            out.println((lead + one).stripTrailing());
            lead = " ".repeat(11);
        }
    }

    private String coloured(String diffLine) {
        return diffLine.startsWith("+")
                ? terminal.paint(diffLine, "32")
                : diffLine.startsWith("-") ? terminal.paint(diffLine, "31") : diffLine;
    }
}
