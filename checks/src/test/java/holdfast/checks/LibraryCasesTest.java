package holdfast.checks;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.checkfile.CaseResult;
import holdfast.audit.checkfile.CheckFile;
import holdfast.base.problem.Problems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Adds the cases in the test resources to the built-in YAML checks, and runs them with the checks' own cases. */
final class LibraryCasesTest {

    private static final Path CHECKS = Path.of("src/main/resources/holdfast/checks/library/checks");
    private static final Path RESOURCES = Path.of("src/test/resources/holdfast/checks");
    private static final Pattern CHECK = Pattern.compile("(?m)^- id: (\\S+)\n(?:[ #].*+|\n)*+");
    private static final Pattern CASES = Pattern.compile("(?m)^([^#\\s]+):\n((?:[ #].*+|\n)*+)");

    private static final Map<String, List<CaseResult>> RESULTS = new TreeMap<>();

    @BeforeAll
    static void runCases() throws IOException {
        Map<String, String> cases = new HashMap<>();
        CASES.matcher(Files.readString(RESOURCES.resolve("library-cases.yml")) + text(RESOURCES.resolve("cases")))
                .results()
                .forEach(block -> cases.merge(block.group(1), block.group(2), String::concat));
        String library = text(CHECKS);
        StringBuilder merged = new StringBuilder();
        CHECK.matcher(library).results().forEach(check -> {
            String added = Objects.requireNonNullElse(cases.remove(check.group(1)), "");
            boolean needsKey = !added.isEmpty() && !check.group().contains("\n  tests:\n");
            merged.append(check.group()).append(needsKey ? "  tests:\n" : "").append(added.indent(2));
        });
        assertThat(cases.keySet()).as("cases without a check").isEmpty();

        Problems problems = new Problems();
        CheckFile.parse("library.yml", merged.toString(), Facts.ALL, problems)
                .forEach(check -> RESULTS.put(check.check().id(), check.runCases()));
        assertThat(problems.list()).isEmpty();
        assertThat(RESULTS).hasSize((int)
                library.lines().filter(line -> line.startsWith("- ")).count());
    }

    private static String text(Path directory) throws IOException {
        StringBuilder text = new StringBuilder();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.sorted().toList()) {
                text.append('\n').append(Files.readString(file));
            }
        }
        return text.toString();
    }

    /** A cluster of two nodes refuses a step without it, and a user cannot add it to a built-in check. */
    @Test
    void everyCommandStepDeclaresThatItKeepsTheVote() throws IOException {
        assertThat(text(CHECKS).split("\n *- ", -1))
                .filteredOn(Pattern.compile("(?m)(^ *|\\{)(run|reload): ").asPredicate())
                .isNotEmpty()
                .allMatch(step -> step.contains("keeps_vote: true"));
    }

    @Test
    void everyCaseHasItsExpectedResult() {
        List<String> wrong = new ArrayList<>();
        RESULTS.forEach((id, results) -> results.stream()
                .filter(result -> !result.passed())
                .forEach(result -> wrong.add("%s, %s: expected %s, got %s: %s%n"
                        .formatted(id, result.name(), result.expected(), result.actual(), result.message()))));
        assertThat(wrong).isEmpty();
    }

    @Test
    void noFailureShowsTheMechanicsOfItsCheck() {
        Pattern mechanics = Pattern.compile(
                "no alternative is satisfied|the (?:output|exit code) of '|\\(where: |the check's pattern|state that is not allowed");
        // Their usual failure names the account. This message needs a node without root.
        List<String> exempt = List.of("cis.uid-zero", "cis.primary-group-zero");
        List<String> shown = new ArrayList<>();
        RESULTS.forEach((id, results) -> results.stream()
                .filter(result -> result.actual().equals("fail")
                        && mechanics.matcher(result.message()).find())
                .filter(result -> !exempt.contains(id))
                .forEach(result -> shown.add(id + ": " + result.message())));
        assertThat(shown).isEmpty();
    }

    @Test
    void everyCheckHasAPassingAndAFailingCase() {
        List<String> incomplete = new ArrayList<>();
        RESULTS.forEach((id, results) -> {
            if (!results.stream().map(CaseResult::expected).toList().containsAll(List.of("pass", "fail"))) {
                incomplete.add(id);
            }
        });
        assertThat(incomplete).isEmpty();
    }
}
