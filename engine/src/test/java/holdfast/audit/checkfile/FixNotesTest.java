package holdfast.audit.checkfile;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.fact.linux.CommandFact;
import holdfast.model.fact.linux.FileFact;
import holdfast.testkit.FactBench;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FixNotesTest {

    private static List<String> notes(String require, String fix) {
        return new FactBench(new FileFact(), new CommandFact())
                .load("require: [%s]\n%s".formatted(require, fix == null ? "" : "fix: " + fix))
                .fixNotes();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {file: /a, mode: 0600}, {command: ls, equals: a} | auto | 'fix: auto' has no fix for command ls
            {file: /a, contains: A, template: B} | auto | the fix would not satisfy file /a: the new content does not contain A
            {any: [{file: /a, contains: A, template: B}, {file: /b, contains: B}]} | auto | the fix would not satisfy file /a
            {file: /a, contains: A} | auto | 'fix: auto' needs a 'template' to correct the content of file /a
            {file: /a, contains: A, template: A} | | the template of file /a is used only with 'fix: auto'
            {file: /a, contains: A} | [{write: /a, template: B}] | the fix would not satisfy file /a
            {file: /a, not_contains: C} | [{write: /a, template: B}, {line: C, in: /a}] | the fix would not satisfy file /a
            """)
    void fixThatCannotWorkGetsANote(String require, String fix, String note) {
        assertThat(notes(require, fix)).singleElement().asString().startsWith(note);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {file: /a, contains: A, template: A} | auto
            {file: /a, equals: A} | auto
            {file: /a/*, contains: A, mode: 0600} | auto
            {file: /a, contains: A} |
            {file: /a, contains: A} | [{line: B, in: /a}]
            {file: /a, contains: A} | [{write: /a, template: B}, {run: echo A >>/a, undo: ls}]
            {file: /a, where: {contains: A}, exists: false} | [{write: /a, template: B}]
            {file: /a, contains: A} | [{write: /b, template: B}]
            {file: /a, contains: [A, B]} | [{write: /a, template: A}, {line: B, in: /a}]
            {not: {file: /a, contains: A}} | [{write: /a, template: B}]
            {any: [{file: /a, contains: A}, {file: /a, contains: B}]} | [{write: /a, template: B}]
            """)
    void fixThatCanWorkGetsNoNote(String require, String fix) {
        assertThat(notes(require, fix)).isEmpty();
    }
}
