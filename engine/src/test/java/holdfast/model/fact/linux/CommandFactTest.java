package holdfast.model.fact.linux;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Verdict;
import holdfast.model.fact.FactProbe;
import holdfast.model.fact.Rows;
import holdfast.remote.probe.Perl;
import holdfast.remote.probe.PerlScript;
import holdfast.remote.probe.ProbeCommand;
import holdfast.testkit.FactBench;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CommandFactTest {

    private final FactBench bench = new FactBench(new CommandFact());

    @TempDir
    private Path root;

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            {command: echo FRA-1, matches: '^[A-Z]{3}-[0-9]+$'}       ; Pass    ; as required
            {command: echo other, equals: FRA}                        ; Fail    ; the output of 'echo other' is other, expected FRA
            {command: exit 3, exit_code: 3}                           ; Pass    ; exit code 3
            {command: exit 3, exit_code: 0}                           ; Fail    ; the exit code of 'exit 3' is 3, expected 0
            {command: ls /nonexistent, not_contains: a}               ; Unknown ; failed with exit code 2: ls:
            {command: no-such-program, exit_code: {not_equals: 0}}    ; Unknown ; not found
            {command: no-such-program | wc -l, equals: 0}             ; Unknown ; not found
            {command: kill -9 $$, exit_code: {not_equals: 0}}         ; Unknown ; exit code 137
            {command: 'yes', contains: y}                             ; Unknown ; exceeds 64 KiB
            {command: sleep 30, timeout: 1s, exit_code: 0}            ; Unknown ; timed out after 1 s
            {command: echo a, json: a, equals: a}                     ; Unknown ; not valid JSON
            """)
    void commandGivesItsResult(String item, String result, String message) {
        Verdict verdict = bench.run(item, new ScriptNode(root)::run);
        assertThat(verdict.getClass().getSimpleName()).as(verdict.because()).isEqualTo(result);
        assertThat(verdict.because()).contains(message);
    }

    @ParameterizedTest
    @CsvSource({
        "nodes.0.up, Pass",
        "nodes.*.up, Fail",
        "nodes.*.id, Unknown",
        "flags, Pass",
        "none, Fail",
        "empty.*, Fail",
        "nodes.0, Unknown"
    })
    void jsonPathSelectsValues(String path, String result) {
        ScriptNode node = new ScriptNode(root)
                .program("status", "echo '{\"nodes\":[{\"up\":1,\"id\":1},{\"up\":0}],\"flags\":[1,1],\"empty\":[]}'");
        Verdict verdict = bench.run("{command: status, json: '%s', equals: 1}".formatted(path), node::run);
        assertThat(verdict.getClass().getSimpleName()).as(verdict.because()).isEqualTo(result);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            [{"a":1},{"a":2}]       ; *.b    ; exists: true  ; Fail
            [{"a":1},{"a":2}]       ; *.b    ; exists: false ; Pass
            [{"a":1},{"b":2}]       ; *.b    ; exists: true  ; Unknown
            [{"b":{}},{"b":2}]      ; *.b    ; exists: true  ; Pass
            [{"b":[1]},{"b":[]}]    ; *.b    ; equals: 1     ; Unknown
            [{"b":1}]               ; b      ; exists: false ; Unknown
            {"data":"access error"} ; data.* ; exists: false ; Unknown
            ''                      ; b      ; exists: false ; Unknown
            """)
    void jsonOfAnotherShapeIsNoPass(String json, String path, String condition, String result) {
        ScriptNode node = new ScriptNode(root).program("status", "echo '%s'".formatted(json));
        Verdict verdict = bench.run("{command: status, json: '%s', %s}".formatted(path, condition), node::run);
        assertThat(verdict.getClass().getSimpleName()).as(verdict.because()).isEqualTo(result);
    }

    @Test
    void failedCommandWithoutTheJsonValueIsNoPass() {
        Verdict verdict = bench.run(
                "{command: 'echo {}; exit 2', json: errors, exit_code: 0, if_missing: pass}",
                new ScriptNode(root)::run);
        assertThat(verdict).isInstanceOf(Verdict.Unknown.class);
    }

    @Test
    void resultsAreInTheOrderOfTheCommands() {
        FactProbe<Rows> reader = FactProbe.bySubject(
                "command", Perl.command(PerlScript.beside(CommandFact.class, "command.pl")), Duration.ofSeconds(20));
        ProbeCommand command = ProbeCommand.merge(
                        reader.reading("9 sleep 0.2", "9 true").commands().toList())
                .getFirst();
        assertThat(new ScriptNode(root).run(command).stdout()).containsSubsequence(">9 sleep 0.2", ">9 true");
    }

    @Test
    void slowCommandDoesNotAffectTheOthers() {
        String many = Stream.iterate(0, i -> i + 1)
                .limit(20)
                .map("{command: echo %1$d, equals: %1$d}"::formatted)
                .collect(Collectors.joining(", "));
        Verdict verdict = bench.run(
                "{any: [{command: sleep 30, timeout: 1, equals: a}, {all: [%s]}]}".formatted(many),
                new ScriptNode(root)::run);
        assertThat(verdict).isInstanceOf(Verdict.Pass.class);
    }
}
