package holdfast.cli.fix;

import holdfast.audit.scan.Alias;
import holdfast.base.text.AdviceLayout;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.cli.console.PipelineJob;
import holdfast.cli.console.Printer;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.Terminal;
import holdfast.model.proxmox.Reissue;
import holdfast.operation.fix.plan.Outcome;
import holdfast.operation.fix.plan.Stage;
import holdfast.operation.fix.plan.TargetPlan;
import holdfast.operation.journal.Entry.State;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints the outcome for each target, then a summary: what changed, what did not, and how to undo it. */
public final class FixView {

    /** How many targets with the same outcome are named. The summary names all of them. */
    private static final int NAMES = 6;

    private final Terminal terminal;
    private final Printer out;
    private final boolean undoing;
    private final Optional<String> scanAfterUndo;
    private final Map<String, List<String>> aliasesByTarget;

    /**
     * Creates the view.
     *
     * @param aliases other inventory names of the targets
     * @param scanAfterUndo for an undo, the arguments of the scan that checks its result; otherwise empty
     */
    public FixView(Terminal terminal, Printer out, List<Alias> aliases, Optional<String> scanAfterUndo) {
        this.undoing = scanAfterUndo.isPresent();
        this.scanAfterUndo = scanAfterUndo;
        this.terminal = terminal;
        this.out = out;
        this.aliasesByTarget = aliases.stream()
                .collect(Collectors.groupingBy(Alias::of, Collectors.mapping(Alias::name, Collectors.toList())));
    }

    /**
     * Prints the outcomes.
     *
     * @param run the run ID
     */
    public void show(String run, List<Outcome> outcomes) {
        show(run, outcomes, List.of());
    }

    /** Also names the selected nodes that could not be read, and so have no outcome. */
    void show(String run, List<Outcome> outcomes, List<String> unread) {
        outcomes.forEach(outcome -> outcome.lostAccess().ifPresent(this::showLoss));
        Map<String, List<Outcome>> same = outcomes.stream()
                .collect(Collectors.groupingBy(
                        outcome -> outcome.state() + describe(outcome), LinkedHashMap::new, Collectors.toList()));
        for (List<Outcome> group : same.values()) {
            String names = Plural.list(group.stream().map(this::shortName).toList(), NAMES);
            SafeText line = SafeText.uncut("%-12s %s".formatted(names, describe(group.getFirst())));
            SafeText mark = SafeText.concat(mark(group.getFirst().state()), " ");
            // The other results can have a command, which must stay on one line.
            if (terminal.outIsTerminal() && group.getFirst().state() == State.ROLLED_BACK) {
                out.wrapped(mark, line);
            } else {
                out.line(SafeText.concat(mark, line));
            }
        }
        out.blankLine();
        String lost = unconfirmed(outcomes, true);
        if (!lost.isEmpty()) {
            out.line("no access:   %s", SafeText.uncut(lost));
        }
        String unknown = unconfirmed(outcomes, false);
        if (!unknown.isEmpty()) {
            out.line("unknown:     %s", SafeText.uncut(unknown));
            String query = PipelineJob.preventsUndo() ? "history " + run : "undo %s --check".formatted(run);
            out.line("to find out: %s", SafeText.uncut(PipelineJob.command(query)));
        }
        boolean isAllKnown = lost.isEmpty() && unknown.isEmpty();
        if (isAllKnown || outcomes.stream().anyMatch(outcome -> outcome.state() == State.APPLIED)) {
            out.line("%s%s", undoing ? "undone:      " : "changed:     ", SafeText.uncut(changed(outcomes)));
        }
        showKeptCertificates(outcomes);
        String unchanged = unchanged(outcomes, unread);
        if (!unchanged.isEmpty()) {
            out.line("%s%s", undoing ? "not undone:  " : "not changed: ", SafeText.uncut(unchanged));
        }
        if (!PipelineJob.preventsUndo()) {
            out.line("%s%s", undoing ? "to redo:     " : "to undo:     ", undo(run, outcomes));
        }
        List<TargetPlan> applied = outcomes.stream()
                .filter(outcome -> outcome.state() == State.APPLIED)
                .map(Outcome::plan)
                .toList();
        if (undoing
                && applied.stream()
                        .flatMap(plan -> plan.access().nodes().stream())
                        .anyMatch(node -> !node.grants().isEmpty())) {
            out.line(
                    "to check:    %s   (the restored access may contradict the policy)",
                    SafeText.uncut(PipelineJob.command(scanAfterUndo.orElseThrow())));
        }
        editedFiles(outcomes).forEach(file -> out.line("to commit:   %s", file));
        PlanView.remains(applied).forEach(text -> out.line("remains:     %s", text));
    }

    private void showKeptCertificates(List<Outcome> outcomes) {
        List<String> nodes = outcomes.stream()
                .filter(outcome -> outcome.state() == State.ROLLED_BACK)
                .filter(outcome ->
                        outcome.plan().commands().stream().anyMatch(step -> Reissue.renewsAcme(step.command())))
                .map(this::shortName)
                .toList();
        if (!nodes.isEmpty()) {
            out.line("remains:     the new ACME certificate of %s, if its order succeeded", Plural.list(nodes, NAMES));
        }
    }

    private void showLoss(Outcome.LostAccess access) {
        for (String loss : access.losses()) {
            out.line("%s ACCESS LOST: after the rollback, %s", mark(State.UNCONFIRMED), loss);
        }
        out.line("  to repair it, as root on the node's console:");
        for (String step : access.repair()) {
            AdviceLayout advice = AdviceLayout.of(step);
            if (advice.command().isEmpty()) {
                out.line("    %s", advice.instruction());
                continue;
            }
            if (!advice.instruction().isEmpty()) {
                out.line("    %s:", advice.instruction());
            }
            out.line("      %s", SafeText.uncut(advice.command()));
        }
    }

    private String unconfirmed(List<Outcome> outcomes, boolean withLostAccess) {
        return outcomes.stream()
                .filter(outcome -> outcome.state() == State.UNCONFIRMED
                        && outcome.lostAccess().isPresent() == withLostAccess)
                .map(this::name)
                .collect(Collectors.joining(", "));
    }

    /** Returns the inventory files that were edited. Other clones cannot log in without these edits. */
    static List<String> editedFiles(List<Outcome> outcomes) {
        return outcomes.stream()
                .filter(outcome ->
                        outcome.state() == State.APPLIED && outcome.plan().stage() == Stage.INVENTORY)
                .flatMap(outcome -> outcome.plan().commands().getFirst().touches().stream())
                .distinct()
                .toList();
    }

    /** Returns the target's name with its aliases, so that a search for any of them finds the outcome. */
    private String name(Outcome outcome) {
        return withAliases(outcome.plan().target());
    }

    /** Like {@link #name}, but an account or an inventory entry has the name of its node. */
    private String shortName(Outcome outcome) {
        return switch (outcome.plan().stage()) {
            case ACCOUNT, INVENTORY ->
                withAliases(outcome.plan().executor().target().name());
            case NODE, CLUSTER -> name(outcome);
        };
    }

    private String withAliases(String target) {
        List<String> also = aliasesByTarget.getOrDefault(target, List.of());
        return target + (also.isEmpty() ? "" : " (also %s)".formatted(String.join(" ", also)));
    }

    /** Names each node once. If any node has only some of its stages applied, it names every stage instead. */
    private String changed(List<Outcome> outcomes) {
        Set<String> incomplete = outcomes.stream()
                .filter(outcome -> outcome.state() != State.APPLIED)
                .map(this::shortName)
                .collect(Collectors.toSet());
        List<Outcome> applied = outcomes.stream()
                .filter(outcome -> outcome.state() == State.APPLIED)
                .toList();
        boolean byStage = applied.stream().map(this::shortName).anyMatch(incomplete::contains);
        String names = applied.stream()
                .map(outcome -> byStage ? name(outcome) : shortName(outcome))
                .distinct()
                .collect(Collectors.joining(", "));
        return names.isEmpty() ? "nothing" : names;
    }

    /** After a rollback, prints the command that applies the other fixes, or that tries again if no fix is the cause. */
    void showResume(String run, List<Outcome> outcomes) {
        List<Outcome> rolledBack = outcomes.stream()
                .filter(outcome -> outcome.state() == State.ROLLED_BACK)
                .toList();
        if (rolledBack.isEmpty()) {
            return;
        }
        List<String> causes = rolledBack.stream()
                .flatMap(outcome -> outcome.suspects().stream())
                .distinct()
                .toList();
        boolean hasRest = outcomes.stream()
                .filter(outcome -> outcome.state() != State.APPLIED)
                .flatMap(outcome -> PlanSteps.checks(outcome.plan()).stream())
                .anyMatch(check -> !causes.contains(check));
        String resume = "%s fix --resume %s".formatted(ProgramName.asTyped(), run);
        boolean isCertain =
                rolledBack.stream().noneMatch(outcome -> outcome.causes().isEmpty());
        if (!isCertain || !hasRest) {
            out.line("  to try again after you have resolved the cause: %s", resume);
        }
        if (!causes.isEmpty() && hasRest) {
            out.line(
                    "  to apply the %s: %s --checks %s",
                    isCertain ? "other fixes" : "fixes that cannot affect logins",
                    resume,
                    SafeText.uncut(Shell.quote(causes.stream().map("!"::concat).collect(Collectors.joining(",")))));
        }
    }

    /** Names the stages only of a node that has others applied. */
    private String unchanged(List<Outcome> outcomes, List<String> unread) {
        Set<String> begun = outcomes.stream()
                .filter(outcome -> outcome.state() == State.APPLIED)
                .map(this::shortName)
                .collect(Collectors.toSet());
        Map<State, Set<String>> names = new EnumMap<>(State.class);
        outcomes.stream()
                .filter(outcome -> outcome.state() != State.APPLIED && outcome.state() != State.UNCONFIRMED)
                .forEach(outcome -> names.computeIfAbsent(outcome.state(), state -> new LinkedHashSet<>())
                        .add(begun.contains(shortName(outcome)) ? name(outcome) : shortName(outcome)));
        return Stream.concat(
                        names.entrySet().stream()
                                .map(entry -> "%s (%s)"
                                        .formatted(String.join(", ", entry.getValue()), label(entry.getKey()))),
                        unread.isEmpty()
                                ? Stream.empty()
                                : Stream.of(unread.stream()
                                        .map(this::withAliases)
                                        .collect(Collectors.joining(", ", "", " (not read)"))))
                .collect(Collectors.joining("; "));
    }

    private String undo(String run, List<Outcome> outcomes) {
        String command = PipelineJob.command("undo " + run);
        String details =
                PipelineJob.isRunning() ? "" : " (for details: %s history %s)".formatted(ProgramName.asTyped(), run);
        if (outcomes.stream()
                .anyMatch(outcome -> outcome.state() == State.UNCONFIRMED
                        && outcome.lostAccess().isEmpty())) {
            return command + "   (also queries the nodes whose state is unconfirmed)";
        }
        List<Outcome> applied = outcomes.stream()
                .filter(outcome -> outcome.state() == State.APPLIED)
                .toList();
        if (!applied.isEmpty()
                && applied.stream().allMatch(outcome -> outcome.plan().isIrreversible())) {
            return "not possible" + details;
        }
        return !applied.isEmpty() ? command : "nothing to " + (undoing ? "redo" : "undo") + details;
    }

    private static String describe(Outcome outcome) {
        return switch (outcome.plan().stage()) {
            case ACCOUNT ->
                "administrator account %s: %s"
                        .formatted(outcome.plan().account().orElse(""), result(outcome));
            case INVENTORY -> (outcome.state() == State.APPLIED ? "" : "inventory entry: ") + result(outcome);
            case NODE, CLUSTER -> result(outcome);
        };
    }

    private static String result(Outcome outcome) {

        String message = outcome.message();
        return switch (outcome.state()) {
            case APPLIED, UNCHANGED, NOT_TOUCHED -> message;
            case ROLLED_BACK -> "rolled back: " + message;
            case UNCONFIRMED ->
                (outcome.lostAccess().isPresent() ? "reason for the rollback: " : "state unknown: ") + message;
            case REFUSED -> "not changed: " + message;
        };
    }

    static String label(State state) {
        return switch (state) {
            case APPLIED -> "changed";
            case UNCHANGED -> "already up to date";
            case ROLLED_BACK -> "rolled back";
            case UNCONFIRMED -> "unconfirmed";
            case REFUSED -> "not started";
            case NOT_TOUCHED -> "skipped, run aborted";
        };
    }

    private SafeText mark(State state) {
        boolean unicode = terminal.unicode();
        return switch (state) {
            case APPLIED -> terminal.paint(unicode ? "✓" : "ok", "32");
            case UNCHANGED -> SafeText.of(unicode ? "–" : "-");
            case ROLLED_BACK, REFUSED -> terminal.paint(unicode ? "✗" : "x", "31");
            case UNCONFIRMED -> terminal.paint("!", "31");
            case NOT_TOUCHED -> SafeText.of(unicode ? "·" : ".");
        };
    }
}
