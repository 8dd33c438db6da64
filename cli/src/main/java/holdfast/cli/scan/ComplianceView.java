package holdfast.cli.scan;

import holdfast.audit.framework.Framework;
import holdfast.audit.result.Assessment;
import holdfast.audit.result.Compliance;
import holdfast.audit.result.ControlEvidence;
import holdfast.audit.result.ControlStatus;
import holdfast.audit.result.Run;
import holdfast.audit.result.Score;
import holdfast.base.text.Plural;
import holdfast.cli.console.ProgramName;
import holdfast.cli.console.SafeText;
import holdfast.cli.console.Terminal;
import holdfast.cli.console.Text;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints the results by control: counts by section, deviations and waivers, and the scores. */
final class ComplianceView {

    private static final List<ControlStatus> COUNTED = List.of(
            ControlStatus.PASS,
            ControlStatus.FAIL,
            ControlStatus.UNKNOWN,
            ControlStatus.WAIVED,
            ControlStatus.DEVIATION);

    private static final String INDENT = "    ";
    private static final int NAMES = 6;
    private static final int CONTROLS = 20;
    private static final int SCORES = 5;

    private final Terminal terminal;
    private final List<Assessment> assessments;
    private final boolean all;

    /**
     * Creates the view.
     *
     * @param all whether to show every control, reason and node
     */
    ComplianceView(Terminal terminal, List<Assessment> assessments, boolean all) {
        this.terminal = terminal;
        this.assessments = assessments;
        this.all = all;
    }

    void showControls() {
        for (Assessment assessment : assessments) {
            for (Compliance version : assessment.versions()) {
                terminal.out().blankLine();
                Text.wrap("  ", version.framework().title(), terminal.columns())
                        .forEach(line -> terminal.out().line(terminal.bold(line)));
                boolean isSelection = assessment.omittedChecks() > 0;
                if (all) {
                    version.controls().stream()
                            .filter(result -> !isSelection || hasResult(result.score()))
                            .forEach(result -> control(version, result));
                }
                sections(version, isSelection);
                accepted("deviations", version.accepted(ControlStatus.DEVIATION));
                accepted("waived", version.accepted(ControlStatus.WAIVED));
                nodes(assessment, version);
            }
            assessment.versions().stream()
                    .map(version -> version.framework().notice())
                    .filter(notice -> !notice.isEmpty())
                    .distinct()
                    .forEach(notice -> print("  ", notice));
        }
        if (!assessments.isEmpty()) {
            terminal.out().blankLine();
        }
    }

    /** Prints the results of the checks that are evidence for a framework without a score. */
    void showEvidence(Run run, Framework framework) {
        terminal.out().blankLine();
        terminal.out().line(terminal.bold("  Evidence for " + framework.title()));
        for (ControlEvidence evidence : ControlEvidence.of(run, framework)) {
            String results = evidence.checks().entrySet().stream()
                    .map(same -> all || same.getKey().compareTo(ControlStatus.WAIVED) <= 0
                            ? same.getKey().displayName() + ": " + String.join(", ", same.getValue())
                            : Plural.count(same.getValue().size(), "check") + " "
                                    + same.getKey().displayName())
                    .collect(Collectors.joining("; "));
            print(
                    INDENT + Text.pad(evidence.control().number() + " ", 12),
                    "%s (%s)".formatted(evidence.control().title(), results));
        }
        print(
                "  ",
                "%s; to list them: %s checks --framework %s"
                        .formatted(ControlEvidence.uncovered(framework), ProgramName.asTyped(), framework.name()));
        print("  ", framework.notice());
        terminal.out().blankLine();
    }

    /** Prints the score of the fleet, and what it lacks. */
    void showScores() {
        for (Assessment assessment : assessments) {
            print("  %s score: ".formatted(assessment.family()), assessment.summary());
            assessment.gaps(names()).forEach(gap -> print(INDENT, gap));
        }
    }

    private void control(Compliance version, Compliance.ControlResult result) {
        List<ControlStatus> statuses = result.score().statuses();
        String text = statuses.stream()
                .map(status -> status.displayName()
                        + (statuses.size() == 1 ? "" : " on " + Plural.list(version.nodesWith(result, status), NAMES)))
                .collect(Collectors.joining("; "));
        print(
                INDENT + Text.pad(result.control().number(), 11),
                "%s: %s".formatted(text, result.control().title()));
    }

    /**
     * Counts each control once, with its worst result on any node.
     *
     * @param onlyChecked whether to omit sections without results, which most are after a selection
     */
    private void sections(Compliance version, boolean onlyChecked) {
        Map<String, Score> rows = new LinkedHashMap<>();
        version.sections().forEach((section, results) -> rows.put(section, Score.ofWorst(results)));
        if (onlyChecked) {
            rows.values().removeIf(score -> !hasResult(score));
        }
        rows.put("all sections", Score.ofWorst(version.controls()));
        int width = Math.max(
                "controls".length(),
                rows.keySet().stream().mapToInt(String::length).max().orElse(0));
        List<String> headings = Stream.concat(COUNTED.stream().map(ControlStatus::displayName), Stream.of("other"))
                .toList();
        terminal.out().line("%s%s %s", INDENT, Text.pad("controls", width), String.join(" ", headings));
        rows.forEach((section, score) -> {
            List<CharSequence> line = new ArrayList<>(List.of(INDENT, Text.pad(section, width)));
            for (int i = 0; i < headings.size(); i++) {
                long count = i < COUNTED.size() ? score.count(COUNTED.get(i)) : score.other();
                String cell = count == 0 ? "-" : Long.toString(count);
                line.add(" ".repeat(headings.get(i).length() + 1 - cell.length()));
                line.add(count > 0 && i == COUNTED.indexOf(ControlStatus.FAIL) ? terminal.paint(cell, "31") : cell);
            }
            terminal.out().line(SafeText.join("", line));
        });
    }

    private static boolean hasResult(Score score) {
        return score.scored() + score.count(ControlStatus.WAIVED) > 0;
    }

    private void accepted(String label, List<Compliance.Accepted> accepted) {
        if (accepted.isEmpty()) {
            return;
        }
        if (!all) {
            List<String> numbers = accepted.stream()
                    .map(one -> one.control().number())
                    .distinct()
                    .toList();
            print(INDENT + label + ": ", Plural.list(numbers, CONTROLS) + " (on at least one node; -v shows why)");
            return;
        }
        terminal.out().line("%s%s:", INDENT, label);
        accepted.forEach(one -> print(
                INDENT + "  " + Text.pad(one.control().number(), 11),
                "%s (on %s)".formatted(one.reason(), Plural.list(one.nodes(), NAMES))));
    }

    /** Prints the scores of the nodes, lowest first. */
    private void nodes(Assessment assessment, Compliance version) {
        Map<String, List<String>> byScore = new LinkedHashMap<>();
        version.nodes().stream()
                .map(node -> Map.entry(node.name(), node.score()))
                .sorted(Comparator.comparingInt(
                        node -> node.getValue().percent().orElse(-1)))
                .forEach(node -> byScore.computeIfAbsent(assessment.text(node.getValue()), key -> new ArrayList<>())
                        .add(node.getKey()));
        List<String> scores = byScore.entrySet().stream()
                .map(same -> same.getKey() + " on " + Plural.list(same.getValue(), names()))
                .toList();
        int shown = all ? scores.size() : Math.min(SCORES, scores.size());
        for (int i = 0; i < shown; i++) {
            print(INDENT + (i == 0 ? "score: " : "       "), scores.get(i));
        }
        if (shown < scores.size()) {
            int rest =
                    byScore.values().stream().skip(shown).mapToInt(List::size).sum();
            print(
                    INDENT + "       ",
                    "higher on %s; use --all to list them".formatted(Plural.count(rest, "more node")));
        }
    }

    private int names() {
        return all ? Integer.MAX_VALUE : NAMES;
    }

    private void print(String head, String text) {
        terminal.out().wrapped(head, SafeText.uncut(text));
    }
}
