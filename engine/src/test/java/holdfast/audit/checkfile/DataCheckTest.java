package holdfast.audit.checkfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.audit.check.Check;
import holdfast.audit.check.Evaluator;
import holdfast.audit.check.Verdict;
import holdfast.base.problem.Problems;
import holdfast.base.yaml.Yaml;
import holdfast.model.fact.linux.CommandFact;
import holdfast.model.fact.linux.FileFact;
import holdfast.model.policy.Policies;
import holdfast.model.policy.Policy;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Source;
import holdfast.remote.remedy.Change;
import holdfast.remote.remedy.EditException;
import holdfast.remote.remedy.FixRisk;
import holdfast.remote.remedy.Remedy;
import holdfast.remote.session.Readings;
import holdfast.testkit.FactBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.ScriptNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DataCheckTest {

    private final FactBench bench = new FactBench(new FileFact(), new CommandFact());

    @TempDir
    private Path root;

    private static Policy policy(String... layers) {
        Problems problems = new Problems();
        Policies policies =
                Policies.of(Yaml.read("policy.yml", layers[0], problems).orElseThrow(), problems);
        Policy policy = layers.length == 1
                ? policies.base()
                : policies.merge(Yaml.read("hosts.yml", layers[1], problems).orElseThrow(), problems);
        problems.throwIfAny();
        return policy;
    }

    private Verdict run(DataCheck check, Policy policy) {
        return FactBench.evaluate(check, FactBench.collect(check, policy, new ScriptNode(root)::run), policy);
    }

    @Test
    void inventoryOverridesOnlyTheVariablesThatItNames() {
        DataCheck check = bench.load("vars: {a: 1, b: 1, c: 1}\nrequire: [{command: echo $a$b$c, equals: 123}]");
        assertThat(run(check, policy("vars: {b: 2, c: 2}", "vars: {c: 3}"))).isInstanceOf(Verdict.Pass.class);
    }

    @Test
    void onlyNodesWithIdenticalOutputGetTheSameVerdict() throws IOException {
        Path file = Files.writeString(root.resolve("value"), "wrong");
        DataCheck check = bench.load("require: [{command: cat %s, equals: right}]".formatted(file));
        Source wrong = FactBench.collect(check, FactBench.POLICY, new ScriptNode(root)::run);
        Files.writeString(file, "right");
        Source right = FactBench.collect(check, FactBench.POLICY, new ScriptNode(root)::run);
        List<Verdict> verdicts = evaluateInOrder((Check.OfNode<?>) check.check(), wrong, wrong, right, wrong);
        assertThat(verdicts.get(0)).isInstanceOf(Verdict.Fail.class).isEqualTo(verdicts.get(1));
        assertThat(verdicts.get(2)).isInstanceOf(Verdict.Pass.class);
        assertThat(verdicts.get(3)).isInstanceOf(Verdict.Fail.class);
    }

    private static <F> List<Verdict> evaluateInOrder(Check.OfNode<F> check, Source... nodes) {
        Probe<F> probe = check.probe(FactBench.POLICY);
        ProbeCommand command = ProbeCommand.merge(probe.commands().toList()).getFirst();
        return Stream.of(nodes)
                .map(node -> new Readings(
                        Map.of(command.name(), node.output(command)), node.clock(), node.now(), node.login()))
                .map(node -> Evaluator.node(check, probe, node, FactBench.POLICY))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{command: echo off, equals: enabled%s}",
                "{any: [{command: echo off, equals: a}, {command: echo off, equals: b}]%s}",
                "{not: {command: echo off, contains: 'off'}%s}"
            })
    void ownMessageReplacesTheObservationButNotTheFingerprint(String item) {
        Verdict.Fail plain =
                (Verdict.Fail) run(bench.load("require: [%s]".formatted(item.formatted(""))), FactBench.POLICY);
        DataCheck worded = bench.load("require: [%s]".formatted(item.formatted(", failure: the feature is off")));

        assertThat(run(worded, FactBench.POLICY)).isInstanceOfSatisfying(Verdict.Fail.class, fail -> {
            assertThat(fail.because()).isEqualTo("the feature is off");
            assertThat(fail.expected()).isNotEmpty().doesNotContain("echo");
            assertThat(fail.evidence()).containsExactly(plain.because());
            assertThat(fail.identity()).isEqualTo(plain.identity());
        });
    }

    @Test
    void variableReachesTheShellOnlyAsData() {
        DataCheck check =
                bench.load("vars: {text: }\nrequire:\n  - command: printf %s \"${text}\"\n    equals: ${text}");
        Path marker = root.resolve("marker");
        String hostile = "'; touch %1$s; '\\\" $(touch %1$s) `touch %1$s`".formatted(marker);
        assertThat(run(check, policy("vars: {text: \"" + hostile + "\"}"))).isInstanceOf(Verdict.Pass.class);
        assertThat(marker).doesNotExist();
    }

    @Test
    void unsetVariableSkipsTheCheckAndRunsNothing() {
        DataCheck check = bench.load("vars: {server: }\nrequire: [{command: ping $server, exit_code: 0}]");
        assertThat(FactBench.commands(check, FactBench.POLICY)).isEmpty();
        assertThat(run(check, FactBench.POLICY))
                .isEqualTo(Verdict.notConfigured("not configured: set vars.server in the policy"));
    }

    @Test
    void invalidPolicyValueIsAnErrorAndNeverAPass() {
        DataCheck check = bench.load("vars: {limit: 5}\nrequire:\n  - command: echo 1\n    at_most: ${limit}");
        Problems problems = new Problems();
        check.validate(policy("vars: {limit: many}"), problems);
        assertThat(problems.list()).singleElement().asString().contains("test.yml:7:14: at_most needs a number");
        assertThat(run(check, policy("vars: {limit: many}"))).isInstanceOf(Verdict.Unknown.class);
    }

    @Test
    void variableWithALineBreakIsRejected() {
        Problems problems = new Problems();
        Policies.of(Yaml.read("policy.yml", "vars: {a: \"x\\ny\"}", problems).orElseThrow(), problems);
        assertThat(problems.list()).singleElement().asString().contains("must be one line");
    }

    @Test
    void variablesChangeThePolicyDigest() {
        assertThat(Policies.digest(Map.of("a", policy("vars: {}"))))
                .isEqualTo(Policies.digest(Map.of("a", FactBench.POLICY)));
        assertThat(Policies.digest(Map.of("a", policy("vars: {a: 1}"))))
                .isNotEqualTo(Policies.digest(Map.of("a", policy("vars: {a: 2}"))));
    }

    @Test
    void allChecksShareOneCommandForEachKind() {
        List<ProbeCommand> commands = ProbeCommand.merge(Stream.of("/a", "/b", "/a")
                .flatMap(path -> bench.requiring("{file: %s, uid: 0}".formatted(path))
                        .check()
                        .probe(FactBench.POLICY)
                        .commands())
                .toList());
        assertThat(commands)
                .singleElement()
                .extracting(ProbeCommand::command)
                .asString()
                .containsOnlyOnce("'-/a'")
                .endsWith("' '-/a' '-/b'\n");
    }

    @Test
    void explicitStepsAreGuardedAndRenderTheirTemplates() throws EditException {
        DataCheck check = bench.load("""
                vars: {servers: [a], site: FRA}
                require: [{command: "false", exit_code: 0}]
                fix:
                  - write: /etc/site.conf
                    template: |
                      <#list servers as server>
                      server ${server}
                      </#list>
                      site old
                  - line: site ${site}
                    in: /etc/site.conf
                    replaces: '^site '
                  - run: register "$site"
                    undo: unregister "$site"
                  - reload: "kill -HUP $(pidof site) # reload"
                """);
        Verdict verdict = run(check, policy("vars: {servers: [x, y]}"));
        assertThat(FactBench.edited(verdict, Optional.empty())).isEqualTo("server x\nserver y\nsite FRA\n");
        assertThat(FactBench.changes(verdict, Change.Run.class).getFirst().undo())
                .isEqualTo("# purpose: %1$s\n%1$s".formatted("site='FRA'; unregister \"$site\"")
                        + Change.Run.UNLESS_FAILED);
        assertThat(FactBench.changes(verdict, Change.Reload.class).getFirst().command())
                .startsWith("sh -c '");
        assertThat(((Remedy.Steps) ((Verdict.Fail) verdict).remedy().orElseThrow()).risk())
                .isEqualTo(FixRisk.GUARDED);
    }

    @ParameterizedTest
    @CsvSource({"/etc/ssh/sshd_config.d/a.conf, sshd -t", "/etc/sudoers.d/a, visudo -c"})
    void loginConfigurationIsValidatedWhateverTheFileSays(String path, String validation) {
        DataCheck check =
                bench.load("require: [{command: 'false', exit_code: 0}]\nfix: [{line: a, in: %s}]".formatted(path));
        assertThat(FactBench.changes(run(check, FactBench.POLICY), Change.Validate.class))
                .extracting(Change.Validate::command)
                .containsExactly(validation);
    }

    @ParameterizedTest
    @CsvSource({"absent, 0", "rw-r-----, 0", "rw-rw-rw-, 1", "rw-------, 1"})
    void stepWithAModeIsRefusedForAFileThatHasAnother(String permissions, int exit) throws IOException {
        Path file = root.resolve("id");
        if (!permissions.equals("absent")) {
            Files.setPosixFilePermissions(Files.createFile(file), PosixFilePermissions.fromString(permissions));
        }
        for (String step : List.of("write: %s, template: a", "line: a, in: %s")) {
            DataCheck check = bench.load("require: [{command: 'false', exit_code: 0}]\nfix: [{%s, mode: 0640}]"
                    .formatted(step.formatted(file)));
            assertThat(FactBench.changes(run(check, FactBench.POLICY), Change.Precondition.class))
                    .singleElement()
                    .satisfies(one -> {
                        ProbeCommand command = new ProbeCommand("mode", one.command(), Duration.ofSeconds(10));
                        assertThat(new ScriptNode(root).run(command).exit()).isEqualTo(exit);
                        assertThat(one.instead()).endsWith("chmod 0640 " + file);
                    });
        }
    }

    @Test
    void stepWithoutAModeAcceptsAnyFile() {
        DataCheck check = bench.load("require: [{command: 'false', exit_code: 0}]\nfix: [{line: a, in: /etc/a}]");
        assertThat(FactBench.changes(run(check, FactBench.POLICY), Change.Precondition.class))
                .isEmpty();
    }

    @Test
    void adviceNamesTheUnknownItemThatPreventsTheFix() throws IOException {
        Path file = Files.writeString(root.resolve("conf"), "a\n");
        DataCheck check = bench.load(
                "require: [{file: %s, mode: 0001}, {command: no-such-program, equals: a}]\nfix: auto".formatted(file));
        Remedy remedy = ((Verdict.Fail) run(check, FactBench.POLICY)).remedy().orElseThrow();

        assertThat(remedy).isInstanceOf(Remedy.Refused.class);
        assertThat(remedy.toString()).contains("first resolve the unknown part: command no-such-program");
    }

    @Test
    void authorSeesWhatTheAutomaticFixCannotCorrect() throws IOException {
        Path file = Files.writeString(root.resolve("conf"), "a\n");
        DataCheck check = bench.load("""
                applies_to: {when: [{command: 'false', exit_code: 0}]}
                require: [{file: %1$s, contains: b}, {file: %1$s, mode: 0001}, {command: echo a, equals: a}]
                fix: auto""".formatted(file));
        List<String> trace =
                check.trace(FactBench.collect(check, FactBench.POLICY, new ScriptNode(root)::run), FactBench.POLICY);
        assertThat(trace).filteredOn(line -> line.contains("cannot derive")).hasSize(1);
        assertThat(String.join("\n", trace))
                .containsSubsequence("conf: contains b", "cannot derive", "add 'template'", "mode 0001");
    }

    @Test
    void alternativesAreShownAsAGroup() {
        DataCheck check = bench.load("""
                require:
                  - any:
                      - {file: %1$s/a, contains: A, template: A}
                      - {file: [%1$s/b, %1$s/c], contains: B}
                fix: auto""".formatted(root));
        FakeSource node = FactBench.collect(check, FactBench.POLICY, new ScriptNode(root)::run);

        assertThat(check.trace(node, FactBench.POLICY))
                .filteredOn(line -> !line.contains("nothing found"))
                .map(line -> line.replace(root + "/", ""))
                .containsExactly(
                        "fail    any of:",
                        "          fail    file a: contains A",
                        "          fail    all of:",
                        "                    fail    file b: contains B",
                        "                    fail    file c: contains B");
        Verdict.Fail fail = (Verdict.Fail) FactBench.evaluate(check, node, FactBench.POLICY);
        assertThat(fail.because())
                .startsWith("no alternative is satisfied (" + root + "/a does not exist; ")
                .endsWith("/c does not exist)");
        assertThat(fail.expected()).contains("/a: contains A or (file ");
    }

    @Test
    void groupInsideAnItemIsOneError() {
        assertThat(bench.errors("require: [{file: /a, any: [{contains: A}, {contains: B}], template: A}]"))
                .singleElement()
                .asString()
                .endsWith("'any' cannot be combined with 'file': move 'file' into each item below 'any', or remove it");
    }

    @Test
    void templateCanContainAShellVariable() throws EditException {
        String check =
                "vars: {dir: bin}\nrequire: [{file: %s/a, contains: '$${HOME}', template: '%s/${dir}'}]\nfix: auto";
        assertThat(FactBench.edited(
                        run(bench.load(check.formatted(root, "$${HOME}")), FactBench.POLICY), Optional.empty()))
                .isEqualTo("${HOME}/bin\n");
        assertThat(bench.errors(check.formatted(root, "${HOME}")))
                .singleElement()
                .asString()
                .endsWith("for a literal ${, write $${");
        assertThat(bench.errors(check.formatted(root, "${dir} <#include \"x\">")))
                .singleElement()
                .asString()
                .doesNotContain("literal");
    }

    @Test
    void fileWithAPrivateKeyIsNotEdited() {
        assertThatThrownBy(() -> new SetLine("a", Optional.empty(), "0644", false)
                        .apply(Optional.of("-----BEGIN PRIVATE KEY-----")))
                .isInstanceOf(EditException.class);
    }

    @Test
    void lineReplacesAllMatchesAndIsIdempotent() throws EditException {
        SetLine edit = new SetLine("a=2", Optional.of("^a="), "0644", false);
        assertThat(edit.apply(Optional.of("# a=0\na=1\nb=1\na=3"))).isEqualTo("# a=0\na=2\nb=1\n");
        assertThat(edit.apply(Optional.of("b=1\na=2"))).isEqualTo("b=1\na=2");
        assertThat(edit.apply(Optional.empty())).isEqualTo("a=2\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {debian: [12, 13]} | Debian GNU/Linux 13 (trixie) | Pass
            {debian: 12}       | Debian GNU/Linux 13 (trixie) | NotApplicable
            {debian: 12}       | ''                           | Unknown
            {proxmox: true}    | Debian GNU/Linux 13 (trixie) | NotApplicable
            {proxmox: false}   | Debian GNU/Linux 13 (trixie) | Pass
            """)
    void platformDecidesWhetherTheCheckApplies(String appliesTo, String system, String result) {
        DataCheck check = bench.load("applies_to: %s\nrequire: [{command: c, equals: a}]".formatted(appliesTo));
        FakeSource node = new FakeSource()
                .outputs("fact.command", ">10 c\n\t0\ta\t\n=\n")
                .outputs(
                        "node.facts", "#: os-release\nPRETTY_NAME=\"%s\"\n#= 0\n#: packages\n#= 1\n".formatted(system));
        assertThat(FactBench.evaluate(check, node, FactBench.POLICY).getClass().getSimpleName())
                .isEqualTo(result);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ">10 c\n\t0\ta\t\n",
                ">10 c\n\t0\ta\n=\n",
                ">10 c\n\tx\ta\t\n=\n",
                "noise\n>10 c\n\t0\ta\t\n=\n",
                ">10 c\n=\n"
            })
    void incompleteOutputIsUnknown(String output) {
        assertThat(bench.evaluate("{command: c, equals: a}", new FakeSource().outputs("fact.command", output)))
                .isInstanceOf(Verdict.Unknown.class);
    }

    @Test
    void traceShowsValuesButNoFileContent() throws IOException {
        Path file = Files.writeString(root.resolve("conf"), "password=hunter2\n");
        DataCheck check = bench.load("require: [{file: %s, contains: user, min_size: 1}]".formatted(file));
        assertThat(String.join(
                        "\n",
                        check.trace(
                                FactBench.collect(check, FactBench.POLICY, new ScriptNode(root)::run),
                                FactBench.POLICY)))
                .contains("fail", "size = 17", "content = not shown", "(1 line)")
                .doesNotContain("hunter2");
    }
}
