package holdfast.cli.maintain;

import holdfast.base.text.AdviceLayout;
import holdfast.base.text.Plural;
import holdfast.cli.console.Printer;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.Terminal;
import holdfast.model.quorum.Headroom;
import holdfast.operation.maintenance.GuestMove;
import holdfast.operation.maintenance.MaintainedNode;
import holdfast.operation.maintenance.MaintenanceRequest;
import holdfast.operation.maintenance.MaintenanceState;
import holdfast.operation.maintenance.NodePlan;
import holdfast.operation.maintenance.PackageChange;
import holdfast.operation.maintenance.Remark;
import holdfast.operation.maintenance.Step;
import holdfast.operation.maintenance.run.Maintenance;
import holdfast.operation.maintenance.run.NodeOutcome;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Shows the plan and the result of maintenance. With JSON output, the text goes to standard error. */
final class MaintainView {

    private static final String ALREADY_ABORTED = "already aborted";

    private static final int PACKAGES_SHOWN = 6;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm z", Locale.ROOT).withZone(ZoneId.systemDefault());

    private final Terminal screen;
    private final Printer out;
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
        for (NodePlan plan :
                Stream.concat(possible.stream(), plans.stream()).distinct().toList()) {
            boolean refused = !plan.refusals().isEmpty();
            heading(
                    plan.node(),
                    refused
                            ? screen.paint("refused", "31")
                            : !plan.hasWork()
                                    ? "nothing to do"
                                    : possible.contains(plan) ? "" : "not started, because another member is refused");
            plan.refusals().forEach(this::refusal);
            if (plan.hasWork() && (!refused || verbose)) {
                steps(plan);
            }
            remarks(plan.remarks());
        }
        out.blankLine();
        out.line(
                "Plan: %s to maintain, %d with nothing to do, %d blocked by a refusal.",
                Plural.count(possible.size(), "node"),
                plans.stream().filter(plan -> !plan.hasWork()).count(),
                plans.stream().filter(NodePlan::hasWork).count() - possible.size());
        if (possible.stream().anyMatch(plan -> !plan.packages().isEmpty())) {
            out.line("An upgrade cannot be undone.");
        }
        deadline();
    }

    private void deadline() {
        request.deadline().ifPresent(end -> out.line("No node is started after %s.", TIME.format(end)));
    }

    private void remarks(Map<Remark, List<String>> remarks) {
        new TreeMap<>(remarks).forEach((kind, all) -> {
            switch (kind) {
                case STARTED_AT_BOOT ->
                    all.forEach(
                            guest -> line(guest, "is stopped, but a reboot will START it, because it has onboot set"));
                case GUEST_CHANGES, GUEST_STATES -> all.forEach(text -> line("guest", text));
                case DIFFERENCES -> all.forEach(text -> line("differs", text));
                case KEPT_BACK -> {
                    // A line is limited in length, and every package must be shown.
                    for (int i = 0; i < all.size(); i += PACKAGES_SHOWN) {
                        line(
                                i == 0 ? "kept back" : "",
                                (i == 0 ? Plural.count(all.size(), "package") + ": " : "")
                                        + String.join(", ", all.subList(i, Math.min(all.size(), i + PACKAGES_SHOWN))));
                    }
                }
                case NEW_FILES ->
                    all.forEach(file -> line("new file", file + ", to compare with your modified version"));
                case REBOOT_NEEDED -> all.forEach(reason -> line("reboot", "needed: " + reason));
                case WARNINGS -> all.forEach(text -> line("warning", text));
                case LOGS -> all.forEach(file -> line("log", file + " on the node"));
            }
        });
    }

    private void steps(NodePlan plan) {
        GuestMove.drainOrder(plan.guests()).forEach(move -> line(move.guest(), describe(move)));
        if (!plan.osds().isEmpty()) {
            line("noout", String.join(", ", plan.osds()));
        }
        if (request.pause() == MaintenanceRequest.Pause.DRAINED) {
            line("pause", "until the run is resumed");
        }
        if (request.upgrade()) {
            packages("upgrade", plan.packages());
            if (request.inPlace()) {
                line("in place", "the guests keep running, and the node is not rebooted");
            }
            if (!plan.removals().isEmpty()) {
                line(
                        "warning",
                        "the upgrade will REMOVE %s; confirm that at the prompt, or with --allow-removal"
                                .formatted(String.join(", ", plan.removals())));
            }
        }
        request.command().ifPresent(command -> line("run", SafeText.uncut(command)));
        if (request.reboot() != MaintenanceRequest.Reboot.NEVER) {
            line("reboot", plan.rebootReason().map(reason -> "yes: " + reason).orElse("only if needed afterward"));
        }
        if (request.pause() == MaintenanceRequest.Pause.DONE) {
            line("pause", "before the next node, until the run is resumed");
        }
    }

    private String describe(GuestMove move) {
        String where =
                move.managed() ? "a member that HA chooses" : move.target().orElse("");
        String startup = move.startup().text().isEmpty() || move.isMovedByHa()
                ? ""
                : " (startup: %s)".formatted(move.startup().text());
        String stays = move.back() == GuestMove.Return.NO_FAILBACK
                ? "STAY there, because its failback is disabled"
                : "STAY there, because this node's version is too old";
        return switch (move.action()) {
            case MIGRATE ->
                "migrate to %s, and %s%s"
                        .formatted(
                                where,
                                move.returns() ? "back" : stays,
                                new TreeMap<>(move.disks())
                                        .entrySet().stream()
                                                .map(disks -> ", with %s in %s"
                                                        .formatted(
                                                                Headroom.gibibytes(disks.getValue()), disks.getKey()))
                                                .collect(Collectors.joining()));
            case RESTART ->
                "RESTART on %s, and %s%s"
                        .formatted(
                                where,
                                move.returns()
                                        ? "restart again to return"
                                        : stays + "; it restarts again if that member is maintained later",
                                startup);
            case SHUTDOWN ->
                "SHUT DOWN%s, and start afterward%s: %s"
                        .formatted(
                                move.mayPowerOff(request)
                                        ? " or power off after %d s"
                                                .formatted(move.shutdownLimit(request)
                                                        .toSeconds())
                                        : "",
                                startup,
                                move.obstacle().orElseThrow().text());
        };
    }

    private void packages(String label, List<PackageChange> changes) {
        if (verbose) {
            changes.forEach(change -> line(label, change.describe()));
            return;
        }
        List<String> added = changes.stream()
                .filter(change -> !change.needsAttention())
                .map(PackageChange::name)
                .toList();
        if (!added.isEmpty()) {
            line(label, "%s: %s".formatted(Plural.count(added.size(), "package"), Plural.list(added, PACKAGES_SHOWN)));
        }
        changes.stream().filter(PackageChange::needsAttention).forEach(change -> line(label, change.describe()));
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
                                    ? (state.hasAbortedUpgrade(node) ? ALREADY_ABORTED : "not started")
                                    : (state.wasAborted() ? "abort at step " : "continue at step ") + step.label());
            if (step != Step.DONE && !state.wasAborted()) {
                request.ignoredFaultsOf(node).forEach(ignored -> line("warning", ignored.description()));
            }
        }
        deadline();
    }

    void result(Optional<String> run, List<NodePlan> plans, List<NodeOutcome> outcomes, int code) {
        if (!outcomes.isEmpty()) {
            out.blankLine();
        }
        for (NodeOutcome outcome : outcomes) {
            String status = label(outcome);
            heading(
                    outcome.node(),
                    outcome.failed()
                            ? screen.paint(status + " at step " + outcome.step().label(), "31")
                            : status + (outcome.rebooted() ? ", rebooted" : ""));
            lines("reason", outcome.reasons());
            packages("changed", outcome.packages());
            remarks(outcome.remarks());
            outcome.stillSet().forEach(set -> lines("still set", set.lines().toList()));
        }
        if (!outcomes.isEmpty()) {
            out.blankLine();
            out.line(
                    "%s%s",
                    totals(outcomes), run.map(id -> " (run %s)".formatted(id)).orElse(""));
        }
        if (json) {
            screen.out().document(MaintainJson.render(run, plans, outcomes, code) + "\n");
        }
    }

    void next(List<String> lines) {
        out.lines(lines);
    }

    private static String label(NodeOutcome outcome) {
        return outcome.status() == NodeOutcome.Status.NOT_STARTED
                        && outcome.step() == Step.GATE
                        && !outcome.packages().isEmpty()
                ? ALREADY_ABORTED
                : MaintenanceRequest.label(outcome.status()).replace('-', ' ');
    }

    static String totals(List<NodeOutcome> outcomes) {
        Map<String, Long> counts = outcomes.stream()
                .sorted(Comparator.comparing(NodeOutcome::status))
                .collect(Collectors.groupingBy(MaintainView::label, LinkedHashMap::new, Collectors.counting()));
        return "%s: %s; %s"
                .formatted(
                        Plural.count(outcomes.size(), "node"),
                        counts.entrySet().stream()
                                .map(count -> count.getValue() + " " + count.getKey())
                                .collect(Collectors.joining(", ")),
                        Plural.count(
                                outcomes.stream()
                                        .mapToInt(outcome -> outcome.packages().size())
                                        .sum(),
                                "package change"));
    }

    void heading(MaintainedNode node, CharSequence status) {
        out.line(
                "%s%s%s",
                screen.bold(node.name()),
                node.cluster().isEmpty() ? "" : " (cluster %s)".formatted(node.cluster()),
                status.isEmpty() ? "" : SafeText.concat(": ", status));
    }

    void lines(String label, List<String> texts) {
        for (int i = 0; i < texts.size(); i++) {
            line(i == 0 ? label : "", texts.get(i));
        }
    }

    /** The lines after the first are advice. Each of their commands gets a line of its own, so that it can be pasted. */
    private void refusal(String reason) {
        List<String> parts = reason.lines().toList();
        line("refused", parts.getFirst());
        for (String step : parts.subList(1, parts.size())) {
            AdviceLayout layout = AdviceLayout.of(step);
            if (layout.instruction().isEmpty() || layout.command().isEmpty()) {
                line("", SafeText.uncut(step));
            } else {
                line("", layout.instruction() + ":");
                line("", SafeText.uncut("  " + layout.command()));
            }
        }
    }

    private void line(String label, CharSequence text) {
        out.line("  %-9s  %s", label, text);
    }
}
