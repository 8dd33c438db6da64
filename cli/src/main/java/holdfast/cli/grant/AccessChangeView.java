package holdfast.cli.grant;

import holdfast.base.problem.ExitCode;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.cli.access.ImpactView;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.Terminal;
import holdfast.cli.fix.ChangeOperation;
import holdfast.cli.fix.FixView;
import holdfast.operation.grant.AccessPlan;
import holdfast.operation.grant.FollowUp;
import holdfast.operation.grant.GrantVerification;
import holdfast.remote.probe.Reading;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Console output of the commands that change access. */
final class AccessChangeView {

    private static final int MAX_NAMES = 12;

    private final Terminal terminal;

    AccessChangeView(Terminal terminal) {
        this.terminal = terminal;
    }

    void preview(AccessPlan plan) {
        for (AccessPlan.Preview cluster : plan.previews()) {
            terminal.out().line("cluster %s", terminal.bold(cluster.cluster()));
            cluster.notes()
                    .forEach(note -> line(SafeText.concat("  ", terminal.paint("! ", Terminal.WARNING_COLOR)), note));
            cluster.impact().ifPresent(new ImpactView(terminal)::print);
            terminal.out().blankLine();
        }
        Map<String, List<String>> byReason = new LinkedHashMap<>();
        plan.skipped()
                .forEach((node, why) ->
                        byReason.computeIfAbsent(why, _ -> new ArrayList<>()).add(node));
        byReason.forEach((why, nodes) -> line("skipped:     ", Plural.list(nodes, MAX_NAMES) + ": " + why));
    }

    void refusals(AccessPlan plan) {
        plan.refusals().stream().distinct().forEach(why -> terminal.err().line("holdfast: refused: %s", why));
        terminal.out().line("nothing was changed");
    }

    void outcomes(String run, ChangeOperation.Result done) {
        if (!done.outcomes().isEmpty()) {
            new FixView(terminal, terminal.out(), List.of(), Optional.empty()).show(run, done.outcomes());
        } else {
            terminal.out().line("nothing was changed");
        }
    }

    /** Prints each result once, with its nodes, and returns the exit code. */
    int verifications(List<GrantVerification.Result> results) {
        Map<List<CharSequence>, List<String>> nodes = new LinkedHashMap<>();
        int code = ExitCode.OK;
        for (GrantVerification.Result result : results) {
            List<CharSequence> key = List.of("verified:    ", result.claim(), "");
            if (result.problem() instanceof Reading.Unknown<Optional<String>>(var why)) {
                key = List.of(terminal.paint("UNKNOWN:     ", "1;33"), result.claim(), ": " + why);
                code = ExitCode.combine(code, ExitCode.INCOMPLETE);
            } else if (result.problem() instanceof Reading.Known<Optional<String>>(var problem)
                    && problem.isPresent()) {
                key = List.of(terminal.paint("FAILED:      ", "1;31"), result.claim(), ": " + problem.get());
                code = ExitCode.UNCONFIRMED;
            }
            nodes.computeIfAbsent(key, _ -> new ArrayList<>()).add(result.node());
        }
        nodes.forEach((key, names) ->
                line(key.get(0), "%s (%s)%s".formatted(key.get(1), Plural.list(names, MAX_NAMES), key.get(2))));
        return code;
    }

    /** Shows before the prompt what the change will not end. The commands follow in the closing lines. */
    void announce(AccessPlan plan, boolean unreviewed) {
        List<String> open = plan.followUps().stream()
                .filter(one -> one.kind() == FollowUp.Kind.STEP || (unreviewed && one.kind() == FollowUp.Kind.REVIEW))
                .map(one -> one.text().split("\\. (?=\\p{Lu})", 2)[0])
                .distinct()
                .toList();
        open.forEach(text -> line("manual:      ", text));
        if (!open.isEmpty()) {
            terminal.out().blankLine();
        }
    }

    /**
     * Prints the closing lines.
     *
     * @param accept the command that accepts what is listed for review; empty if the operator has accepted it
     */
    void remaining(AccessPlan plan, Optional<String> accept) {
        for (FollowUp one : plan.followUps().stream()
                .distinct()
                .sorted(Comparator.comparing(FollowUp::kind))
                .toList()) {
            line(
                    switch (one.kind()) {
                        case NOT_EXAMINED -> "not examined: ";
                        case UNKNOWN -> terminal.paint("UNKNOWN:     ", "1;33");
                        case REVIEW -> accept.isPresent() ? "to review:   " : "reviewed:    ";
                        case STEP -> "to do:       ";
                    },
                    one.text());
            command(one.command());
        }
        if (accept.isPresent() && plan.leaves(FollowUp.Kind.REVIEW)) {
            line("to do:       ", "check each item to review; holdfast removes none of them. Then accept the list:");
            command(accept.get());
        }
        if (!plan.skipped().isEmpty()) {
            line(
                    "to do:       ",
                    "run this command again when these nodes are selected, reachable and quorate: "
                            + Plural.list(plan.skipped().keySet(), MAX_NAMES));
        }
    }

    /** A command is never wrapped, so that it can be pasted. */
    private void command(String command) {
        if (!command.isEmpty()) {
            terminal.out().line(SafeText.concat(" ".repeat(15), SafeText.uncut(Shell.visible(command))));
        }
    }

    private void line(CharSequence head, String text) {
        terminal.out().wrapped(head, text);
    }
}
