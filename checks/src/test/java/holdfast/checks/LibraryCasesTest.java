package holdfast.checks;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.checkfile.CaseResult;
import holdfast.checkfile.CheckFile;
import holdfast.probe.ScriptFile;
import holdfast.problem.Problems;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Adds the cases in library-cases.yml to the checks of the library, and runs them. */
final class LibraryCasesTest {

    private static final Pattern CASES = Pattern.compile("(?m)^(\\S+):\n((?:  - .*\n?)+)");

    @Test
    void everyCaseHasItsExpectedResult() {
        String cases = ScriptFile.beside(LibraryCasesTest.class, "library-cases.yml");
        String checks = Stream.of("accounts", "kernel", "logging", "logins", "services", "system")
                .map(name -> ScriptFile.beside(Library.class, "library/checks/" + name + ".yml"))
                .collect(Collectors.joining("\n"));
        for (MatchResult block : CASES.matcher(cases).results().toList()) {
            String id = "- id: " + block.group(1) + "\n";
            checks = checks.replace(id, id + "  tests:\n" + block.group(2).indent(2));
        }

        Problems problems = new Problems();
        List<CaseResult> results = CheckFile.parse("library.yml", checks, Facts.ALL, problems).stream()
                .flatMap(check -> check.runCases().stream())
                .toList();

        assertThat(problems.list()).isEmpty();
        assertThat(results)
                .hasSize((int)
                        cases.lines().filter(line -> line.startsWith("  - ")).count())
                .filteredOn(result -> !result.passed())
                .isEmpty();
    }
}
