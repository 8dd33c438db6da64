package holdfast.audit.checkfile;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Verdict;
import holdfast.model.fact.linux.CommandFact;
import holdfast.model.fact.linux.FileFact;
import holdfast.testkit.FactBench;
import holdfast.testkit.ScriptNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a pass shows of files that contain a password. */
class PassEvidenceTest {

    private final FactBench bench = new FactBench(new FileFact(), new CommandFact());

    @TempDir
    private Path root;

    @BeforeEach
    void plantPassword() throws IOException {
        for (String name : new String[] {"a", "b"}) {
            Files.setPosixFilePermissions(
                    Files.writeString(root.resolve(name), "password=hunter2\n"),
                    PosixFilePermissions.fromString("rw-------"));
        }
    }

    private Verdict run(String item) {
        return bench.run(item.replace("@", root.toString()), new ScriptNode(root)::run);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {file: @/a, max_mode: '0640'}                                    | @/a: mode 0600 (stat -L @/a)
            {file: '@/[ab]', max_mode: '0640'}                               | @/a, @/b: mode 0600 (stat -L @/[ab])
            {file: @/a, contains: password}                                  | @/a: content contains password (cat @/a)
            {file: @/a, matches: {pattern: '=.+', meaning: a value}}         | @/a: content has a value (cat @/a)
            {file: @/a, equals: password=hunter2}                            | @/a: its content is as specified (cat @/a)
            {file: @/a, max_age: 1d}                                         | @/a: age at most 24h (stat -L @/a)
            {not: {file: @/a, contains: root}}                               | @/a: not true that content contains root (cat @/a)
            {any: [{file: @/a, mode: '0644'}, {file: @/b, mode: '0600'}]}    | @/b: mode 0600 (stat -L @/b)
            {file: @/b, type: FILE}                                          | @/b: type file (stat -L @/b)
            {command: cat @/a, not_contains: root}                           | the command: output does not contain root (cat @/a)
            """)
    void passShowsTypedValuesAndOnlyConditionsOfText(String item, String evidence) {
        assertThat(run(item))
                .isInstanceOfSatisfying(
                        Verdict.Pass.class,
                        pass -> assertThat(pass.evidence()).containsExactly(evidence.replace("@", root.toString())));
    }

    @Test
    void absenceIsEvidenceToo() {
        assertThat(run("{file: @/c, exists: false}"))
                .isInstanceOfSatisfying(
                        Verdict.Pass.class,
                        pass -> assertThat(pass.evidence())
                                .singleElement()
                                .asString()
                                .contains("/c", "stat"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {file: @/a, matches: {pattern: '^user=', meaning: a user name}} | does not have a user name
            {file: @/a, matches: '^user='}                                  | does not have a match for the check's pattern
            {file: '@/[ab]', where: {matches: '^user='}, exists: true}      | nothing was found
            {file: @/a, not_matches: '^user='}                              | as required
            """)
    void findingHasNoPattern(String item, String message) {
        Verdict verdict = run(item);
        assertThat(verdict.because()).contains(message);
        assertThat(verdict.toString()).doesNotContain("^user");
    }

    @Test
    void longValueIsCut() {
        assertThat(Verdict.pass("")
                        .evidence("x".repeat(500), "source")
                        .evidence()
                        .getFirst())
                .hasSizeLessThan(215)
                .endsWith("(source)");
    }

    @Test
    void keysOfJsonOutputAreNotShown() throws IOException {
        Files.writeString(root.resolve("keys"), "{\"hunter2\": {\"enabled\": true}}");
        assertThat(run("{command: cat @/keys, json: '*.enabled', equals: true}"))
                .isInstanceOfSatisfying(
                        Verdict.Pass.class,
                        pass -> assertThat(pass.evidence().toString() + pass.because())
                                .contains("the command at *.enabled: ")
                                .doesNotContain("hunter2"));
    }

    @Test
    void numberOfMatchingFilesIsNotShown() throws IOException {
        for (int i = 0; i < 7; i++) {
            Files.copy(root.resolve("a"), root.resolve("log." + i));
        }
        Verdict before = run("{file: '@/log.*', max_mode: '0640'}");
        Files.copy(root.resolve("a"), root.resolve("log.7"));
        assertThat(before).isInstanceOf(Verdict.Pass.class).isEqualTo(run("{file: '@/log.*', max_mode: '0640'}"));
    }
}
