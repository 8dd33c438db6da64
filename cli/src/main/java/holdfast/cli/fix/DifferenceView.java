package holdfast.cli.fix;

import holdfast.base.text.Clean;
import holdfast.base.text.Plural;
import holdfast.cli.console.Printer;
import holdfast.cli.console.StepPrinter;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.TypedCommand;
import holdfast.operation.fix.planning.PolicyDifferences;
import holdfast.operation.fix.planning.PolicyDifferences.Difference;
import holdfast.remote.remedy.Advice;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The entry of {@code fix} for the files that differ from the policy and that its plan leaves as they are.
 *
 * @param differences empty for a reconciliation, whose plan has them
 */
record DifferenceView(List<Difference> differences, List<PolicyDifferences.Unknown> unknown) {
    static final DifferenceView NONE = new DifferenceView(List.of(), List.of());

    private static final String HEADING = "holdfast's files differ from the policy or your templates";
    private static final Advice.Holdfast COMMAND = new Advice.Holdfast("fix --reconcile");
    private static final Advice ADVICE = Advice.of("to apply these changes", COMMAND);
    private static final int NAMES = 5;

    /** Prints each change once, with its nodes and files. */
    void print(Terminal terminal, Printer out, TypedCommand typed) {
        if (!differences.isEmpty()) {
            out.line(terminal.bold(HEADING));
            for (List<Difference> group : groups()) {
                out.wrapped(
                        "  ", "%s: %s".formatted(nodes(group), group.getFirst().change()));
                paths(group).forEach(path -> out.line("    %s", path));
            }
            new StepPrinter(terminal, out, "  " + StepPrinter.bullet(terminal), typed).print(ADVICE);
            out.blankLine();
        }
        for (String line : unknownLines()) {
            out.wrapped("", line);
            out.blankLine();
        }
    }

    /** Repeats the advice below the result of a run, which would otherwise read as complete. */
    void remind(Terminal terminal, Printer out, TypedCommand typed) {
        if (!differences.isEmpty()) {
            new StepPrinter(terminal, out, "  ", typed)
                    .print(Advice.of(
                            "the files that are listed above the plan still differ from the policy or your templates",
                            COMMAND));
        }
    }

    /** Returns the same content for reports and logs. */
    List<PlanLine> lines() {
        List<PlanLine> lines = new ArrayList<>();
        if (!differences.isEmpty()) {
            StringBuilder text = new StringBuilder(HEADING + ":\n");
            for (List<Difference> group : groups()) {
                text.append("%s on %s: %s;\n"
                        .formatted(
                                String.join(", ", paths(group)),
                                nodes(group),
                                group.getFirst().change()));
            }
            lines.add(new PlanLine("differs", text.append(ADVICE.toString()).toString()));
        }
        unknownLines().forEach(line -> lines.add(new PlanLine("unknown", line)));
        return lines;
    }

    private List<String> unknownLines() {
        Map<String, List<String>> nodes = new LinkedHashMap<>();
        unknown.forEach(one ->
                nodes.computeIfAbsent(one.why(), why -> new ArrayList<>()).add(Clean.line(one.node())));
        List<String> lines = new ArrayList<>();
        nodes.forEach((why, names) -> lines.add("holdfast's files on %s could not be compared with the policy: %s"
                .formatted(Plural.list(names, NAMES), why)));
        return lines;
    }

    private List<List<Difference>> groups() {
        Map<List<String>, List<Difference>> groups = new LinkedHashMap<>();
        for (Difference difference : differences) {
            groups.computeIfAbsent(List.of(difference.check(), difference.change()), first -> new ArrayList<>())
                    .add(difference);
        }
        return List.copyOf(groups.values());
    }

    private static String nodes(List<Difference> group) {
        return Plural.list(
                group.stream().map(one -> Clean.line(one.node())).distinct().toList(), NAMES);
    }

    private static List<String> paths(List<Difference> group) {
        return group.stream().map(Difference::path).distinct().toList();
    }
}
