package holdfast.cli.maintain;

import holdfast.cli.console.Terminal;
import holdfast.cli.console.Text;
import holdfast.cli.options.RunOptions;
import holdfast.maintenance.GuestMove;
import holdfast.maintenance.MaintainedNode;
import holdfast.maintenance.Maintenance;
import holdfast.maintenance.MaintenanceRequest;
import holdfast.maintenance.MaintenanceState;
import holdfast.maintenance.NodeOutcome;
import holdfast.maintenance.NodePlan;
import holdfast.maintenance.PackageChange;
import holdfast.maintenance.Step;
import holdfast.text.Clean;
import holdfast.text.Plural;
import holdfast.text.Shell;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Shows the plan and the result of maintenance. With JSON output, the text goes to standard error. */
final class MaintainView {

    private static final int PACKAGES_SHOWN = 6;

    private final Terminal screen;
    private final PrintStream out;
    private final boolean json;
    private final boolean verbose;
    private final MaintenanceRequest request;

    MaintainView(Terminal screen, boolean json, boolean verbose, MaintenanceRequest request) {
        this.screen = screen;
        this.out = json ? screen.err() : screen.out();
        this.json = json;
        this.verbose = verbose;
        this.request = request;
    }

    void plan(List<NodePlan> plans) {
        List<NodePlan> possible = Maintenance.possible(plans);
        for (NodePlan plan : plans) {
            boolean refused = !plan.refusals().isEmpty();
            heading(
                    plan.node(),
                    refused
                            ? screen.paint("refused", "31")
                            : !plan.hasWork()
                                    ? "nothing to do"
                                    : possible.contains(plan) ? "" : "not started, because another member is refused");
            plan.refusals().stream().flatMap(String::lines).forEach(reason -> line("refused", reason));
            if (plan.hasWork() && (!refused || verbose)) {
                steps(plan);
            }
        }
        out.println();
        out.println("Plan: %s to maintain, %d with nothing to do, %d blocked by a refusal."
                .formatted(
                        Plural.count(possible.size(), "node"),
                        plans.stream().filter(plan -> !plan.hasWork()).count(),
                        plans.stream().filter(NodePlan::hasWork).count() - possible.size()));
        if (possible.stream().anyMatch(plan -> !plan.packages().isEmpty())) {
            out.println("An upgrade cannot be undone.");
        }
    }

    private void steps(NodePlan plan) {
        plan.guests().forEach(move -> line(move.guest(), describe(move)));
        if (!plan.osds().isEmpty()) {
            line("noout", String.join(", ", plan.osds()));
        }
        if (request.upgrade()) {
            packages("upgrade", plan.packages());
        }
        request.command().ifPresent(command -> line("run", command));
        if (request.reboot() != MaintenanceRequest.Reboot.NEVER) {
            line("reboot", plan.rebootReason().map(reason -> "yes: " + reason).orElse("only if needed afterward"));
        }
    }

    private String describe(GuestMove move) {
        String where = move.managed() ? "a member that HA chooses" : move.detail();
        return switch (move.action()) {
            case MIGRATE -> "migrate to %s, and back".formatted(where);
            case RESTART -> "RESTART on %s, and restart again to return".formatted(where);
            case SHUTDOWN ->
                "SHUT DOWN%s, and start afterward: %s"
                        .formatted(
                                move.mayPowerOff(request)
                                        ? " or power off after %d s"
                                                .formatted(
                                                        request.shutdownLimit().toSeconds())
                                        : "",
                                move.detail());
        };
    }

    private void packages(String label, List<PackageChange> changes) {
        if (verbose) {
            changes.forEach(change -> line(label, change.describe()));
            return;
        }
        List<String> added = changes.stream()
                .filter(change -> !change.after().isEmpty())
                .map(PackageChange::name)
                .toList();
        if (!added.isEmpty()) {
            line(label, "%s: %s".formatted(Plural.count(added.size(), "package"), Plural.list(added, PACKAGES_SHOWN)));
        }
        changes.stream().filter(change -> change.after().isEmpty()).forEach(change -> line(label, change.describe()));
    }

    /** Shows where a resumed or aborted run stands. */
    void remaining(MaintenanceState state) {
        for (MaintainedNode node : state.nodes()) {
            Step step = state.step(node);
            heading(
                    node,
                    step == Step.DONE
                            ? "done"
                            : step == Step.GATE
                                    ? "not started"
                                    : (state.wasAborted() ? "abort at step " : "continue at step ") + step.label());
        }
    }

    void result(Optional<String> run, List<NodePlan> plans, List<NodeOutcome> outcomes, int code) {
        if (!outcomes.isEmpty()) {
            out.println();
        }
        for (NodeOutcome outcome : outcomes) {
            String status = MaintenanceRequest.label(outcome.status()).replace('-', ' ');
            heading(
                    outcome.node(),
                    outcome.failed()
                            ? screen.paint(status + " at step " + outcome.step().label(), "31")
                            : status + (outcome.rebooted() ? ", rebooted" : ""));
            packages("changed", outcome.packages());
            for (int i = 0; i < outcome.reasons().size(); i++) {
                line(i == 0 ? "reason" : "", outcome.reasons().get(i));
            }
            outcome.stillSet().forEach(set -> line("still set", set));
        }
        if (!outcomes.isEmpty()) {
            out.println();
            out.println(
                    totals(outcomes) + run.map(id -> " (run %s)".formatted(id)).orElse(""));
        }
        if (json) {
            screen.out().println(MaintainJson.render(run, plans, outcomes, code));
        }
    }

    void next(MaintenanceState state, List<NodeOutcome> outcomes, boolean yes) {
        String confirmed = yes ? " --yes" : "";
        if (!state.wasAborted()
                && outcomes.stream()
                        .anyMatch(outcome -> outcome.failed() || outcome.status() == NodeOutcome.Status.NOT_STARTED)) {
            out.println("to continue:  " + command("--resume", state.origin()) + confirmed);
        }
        if (outcomes.stream().anyMatch(outcome -> !outcome.stillSet().isEmpty())) {
            out.println("to abort:     " + command("--abort", state.origin()) + confirmed);
        }
    }

    static boolean isUnfinished(NodeOutcome outcome) {
        return outcome.status() == NodeOutcome.Status.STOPPED
                || !outcome.stillSet().isEmpty();
    }

    static String totals(List<NodeOutcome> outcomes) {
        Map<NodeOutcome.Status, Long> counts = outcomes.stream()
                .collect(Collectors.groupingBy(NodeOutcome::status, TreeMap::new, Collectors.counting()));
        return "%s: %s; %s"
                .formatted(
                        Plural.count(outcomes.size(), "node"),
                        counts.entrySet().stream()
                                .map(count -> count.getValue() + " "
                                        + MaintenanceRequest.label(count.getKey())
                                                .replace('-', ' '))
                                .collect(Collectors.joining(", ")),
                        Plural.count(
                                outcomes.stream()
                                        .mapToInt(outcome -> outcome.packages().size())
                                        .sum(),
                                "package change"));
    }

    static String command(String option, String run) {
        return "%s maintain %s %s".formatted(Shell.word(RunOptions.program()), option, Shell.word(run));
    }

    private void heading(MaintainedNode node, String status) {
        out.println(screen.bold(Clean.line(node.name(), 80))
                + (node.cluster().isEmpty() ? "" : " (cluster %s)".formatted(Clean.line(node.cluster(), 80)))
                + (status.isEmpty() ? "" : ": " + status));
    }

    private void line(String label, String text) {
        out.println("  %s  %s".formatted(Text.pad(Clean.line(label, 20), 9), Clean.line(text, 1000)));
    }
}
