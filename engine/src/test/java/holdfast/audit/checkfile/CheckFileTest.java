package holdfast.audit.checkfile;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.problem.Problems;
import holdfast.model.fact.Fact;
import holdfast.model.fact.linux.CommandFact;
import holdfast.model.fact.linux.FileFact;
import holdfast.testkit.FactBench;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CheckFileTest {

    private static final List<Fact<?>> FACTS = List.of(new FileFact(), new CommandFact());
    private static final String VALID = """
            id: site.base
            title: Site baseline is in place
            severity: medium
            tags: [site]
            require:
              - file: /etc/crontab
                max_mode: 0600
            """;

    private final FactBench bench = new FactBench(new FileFact(), new CommandFact());
    private final Problems problems = new Problems();

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {file: /a, onwer: root}                     | 5:16: unknown key 'onwer' in 'file'; did you mean "owner"?
            {flie: /a, owner: root}                     | 5:5: unknown kind of fact 'flie'
            {file: a, owner: root}                      | 5:12: 'a' must be an absolute path
            {file: /a/../b, owner: root}                | must be an absolute path without
            {file: /a}                                  | 5:5: nothing is required here
            {file: [], exists: true}                    | file must not be an empty list
            {file: /a, owner: {one_of: []}}             | one_of must not be an empty list
            {file: /a, where: {type: dir}, exists: false} | type must be one of file, directory
            {file: /a, owner: {}}                       | owner needs a value or a matcher
            {file: /a, owner: [a, b]}                   | use 'one_of' for a list
            {file: /a, mode: 0689}                      | 5:22: mode must be an octal mode
            {file: /a, max_age: soon}                   | must be a duration
            {file: /a, contains: ""}                    | needs text that is not empty
            {file: /a, matches: "(a"}                   | 5:25: invalid pattern: missing closing ) (patterns use RE2 syntax: put a backslash
            {file: /a, matches: "*a*"}                  | not a glob: write .* for any text
            {file: /a, matches: "\\d"}                  | use single quotes, or double the backslash
            {file: /a, matches: "(?=a)"}                | RE2 syntax, which has no lookaround
            {file: /a, matches: "((a{999}){999}){999}"} | the pattern is too large
            {file: /a, exists: false, owner: root}      | move them under 'where:'
            {file: /a, exists: true, if_missing: pass}  | not both
            {file: /a, owner: "${user}"}                | undefined variable 'user'
            {file: /a, same_on_all_members: true}       | needs 'scope: cluster'
            {command: ls, at_most: many}                | at_most needs a number
            {command: ls, timeout: 5m, equals: a}       | timeout must be from 1s to 60s
            {command: ls, json: "a[0]", equals: a}      | invalid JSON path
            {command: "a\\0b", equals: a}               | must not contain a NUL
            {any: []}                                   | any must be a list with at least one item
            {not: [{file: /a, uid: 0}, {file: /b, uid: 0}]} | 'not' takes one item
            """)
    void invalidRequirementIsReportedWithItsLocation(String item, String error) {
        assertThat(bench.errors("require:\n  - " + item + "\n"))
                .singleElement()
                .asString()
                .contains(error);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            auto                                             | none of these requirements has an automatic fix
            yes                                              | fix must be 'auto' or a list of steps
            [{run: touch /a}]                                | needs 'undo:'
            [{reload: a}, {run: a, undo: b}]                 | move this step up
            [{reload: a}, {only_if: a, problem: b, advice: c}] | move this step up
            [{write: /etc/shadow, template: a}]              | its secrets would be stored in the journal
            [{write: /etc/pve/corosync.conf, template: a}]   | a rollback could not restore it
            [{line: a, in: /etc/network/interfaces}]         | without a rollback timer
            [{write: "/etc/a b", template: a}]               | can write only to an absolute path
            [{write: /etc/a, template: "<#include 'x'>"}]    | line 1 of the template: <#include> is not allowed
            [{write: /etc/a, template: "${nothing}"}]        | undefined variable 'nothing'
            [{line: a, in: /etc/a, replaces: "x*"}]          | matches an empty line
            [{restart: a}]                                   | a step must have one of the keys
            """)
    void invalidFixIsReported(String fix, String error) {
        assertThat(bench.errors("require: [{command: ls, equals: a}]\nfix: " + fix + "\n"))
                .singleElement()
                .asString()
                .contains(error);
    }

    @Test
    void missingKeysAndAnInvalidIdAreReportedTogether() {
        assertThat(CheckFile.parse("a.yml", "id: Base\nseverity: grave\n", FACTS, problems))
                .isEmpty();
        assertThat(problems.list().toString())
                .contains("a.yml:1:5: invalid id 'Base'", "'title' is missing", "'require' is missing", "not 'grave'");
    }

    @Test
    void aliasBombIsRejected() {
        StringBuilder text = new StringBuilder("a0: &a0 [x, x, x, x, x, x, x, x, x]\n");
        for (int i = 1; i < 12; i++) {
            text.append("a%d: &a%d [%s]\n".formatted(i, i, ("*a" + (i - 1) + ", ").repeat(9)));
        }
        assertThat(CheckFile.parse("bomb.yml", text.toString(), FACTS, problems))
                .isEmpty();
        assertThat(problems.list().toString()).contains("bomb.yml", "aliases");
    }

    @Test
    void emptyFileIsAnError() {
        assertThat(CheckFile.parse("a.yml", "# nothing\n", FACTS, problems)).isEmpty();
        assertThat(problems.list().toString()).contains("defines no check");
    }

    @Test
    void invalidCheckInAListLeavesTheOthers() {
        String text = """
                - {id: site.a, title: A, severity: low, require: [{file: /a, exists: true}]}
                - {id: site.b, title: B, severity: low, require: [{file: /a}]}
                """;
        assertThat(CheckFile.parse("a.yml", text, FACTS, problems))
                .extracting(check -> check.check().id())
                .containsExactly("site.a");
        assertThat(problems.list()).singleElement().asString().startsWith("a.yml:2:");
    }

    @Test
    void lineEndsAndByteOrderMarkDoNotChangeTheCheckOrItsDigest() throws IOException {
        DataCheck plain = CheckFile.parse("a.yml", VALID, FACTS, problems).getFirst();
        for (var charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            Path file = Files.writeString(directory.resolve("a.yml"), "\uFEFF" + VALID.replace("\n", "\r\n"), charset);
            DataCheck saved = CheckFile.read(file, FACTS, problems).getFirst();
            assertThat(saved.digest()).isEqualTo(plain.digest());
            assertThat(saved.check().definition()).isEqualTo(plain.check().definition());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0600", "600", "\"0600\"", "'600'", "0o600"})
    void modeIsOctalWhetherQuotedOrNot(String mode) {
        assertThat(bench.load("require: [{file: /a, mode: " + mode + "}]").explanation())
                .contains("file /a: mode 0600");
    }

    @Test
    void casesReportExpectedAndActualResult() {
        DataCheck check = bench.load("""
                vars: {site: FRA}
                require:
                  - command: cat /etc/site-id
                    equals: ${site}
                tests:
                  - given: [{command: cat /etc/site-id, output: FRA}]
                    then: pass
                  - vars: {site: AMS}
                    given: [{command: cat /etc/site-id, output: FRA}]
                    then: fail
                  - given: [{command: cat /etc/site-id, exit_code: 1}]
                    then: unknown
                  - name: wrong on purpose
                    given: []
                    then: pass
                """);
        assertThat(check.runCases()).extracting(CaseResult::passed).containsExactly(true, true, true, false);
        assertThat(check.runCases().getLast().message()).contains("not listed under 'given'");
    }

    @Test
    void caseWithAFactThatTheCheckDoesNotReadIsAnError() {
        assertThat(bench.errors("require: [{file: /a, uid: 0}]\ntests: [{given: [{file: /b}], then: unknown}]"))
                .singleElement()
                .asString()
                .contains("the check does not read file /b");
    }
}
