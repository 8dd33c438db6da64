package holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.console.Environment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Help has complete sentences and examples that can be pasted, and typos get suggestions. */
@Tag("slow")
final class HelpTest {

    /** Building all commands is slow, so the tests that only read them share one tree. */
    private static final CommandLine COMMANDS = Main.line(Environment.ofProcess());

    static Stream<String> verbs() {
        List<String> names = new ArrayList<>();
        collect(COMMANDS.getCommandSpec(), names);
        // An alias lists its command a second time.
        return names.stream().distinct();
    }

    private static void collect(CommandSpec verb, List<String> names) {
        names.add(verb.qualifiedName());
        verb.subcommands().values().forEach(sub -> collect(sub.getCommandSpec(), names));
    }

    private static CommandSpec find(String verb) {
        CommandLine line = COMMANDS;
        for (String name : verb.split(" ")) {
            line = name.equals("holdfast")
                    ? line
                    : Objects.requireNonNull(line.getSubcommands().get(name));
        }
        return line.getCommandSpec();
    }

    /** Returns the arguments of the holdfast commands in a line, as a shell parses them. Nothing else is executed. */
    private static List<String> words(Path directory, String line) throws IOException, InterruptedException {
        Path out = directory.resolve("words");
        Files.deleteIfExists(out);
        ProcessBuilder builder = new ProcessBuilder(
                        "bash",
                        "-c",
                        "mkdir -p .config/fish/completions; exec 3>words; unset PATH; sudo() { \"$@\"; }; holdfast() { printf '%s\\n' \"$@\" >&3; printf '\\f\\n' >&3; }\n"
                                + line)
                .directory(directory.toFile())
                .redirectErrorStream(true);
        builder.environment().put("HOME", directory.toString());
        Process shell = builder.start();
        shell.getOutputStream().close();
        shell.getInputStream().readAllBytes();
        assertThat(shell.waitFor(20, TimeUnit.SECONDS)).isTrue();
        return Arrays.asList(Files.readString(out, UTF_8).split("\\f\\n"));
    }

    @ParameterizedTest
    @MethodSource("verbs")
    void everyCommandHasTwoValidExamples(String verb, @TempDir Path directory)
            throws IOException, InterruptedException {
        CommandSpec spec = find(verb);
        String examples = String.join("\n", spec.usageMessage().footer()).replace("%%", "%");
        examples = examples.substring(Math.max(0, examples.indexOf(":\n  ") + 1));
        int count = 0;
        for (String example : examples.replace("\\\n", "").lines().toList()) {
            if (example.startsWith("  ") && example.contains("holdfast ")) {
                for (String call : words(directory, example)) {
                    if (!call.isBlank()) {
                        count++;
                        String[] typed = call.strip().split("\n");
                        CommandLine line = Main.line(Environment.ofProcess(), typed);
                        line.setCaseInsensitiveEnumValuesAllowed(true);
                        assertThat(line.parseArgs(typed).errors()).as(example).isEmpty();
                    }
                }
            }
        }
        assertThat(count).as(examples).isGreaterThanOrEqualTo(2);
    }

    /** A command list shows only the first paragraph of each description. */
    @ParameterizedTest
    @MethodSource("verbs")
    void commandSummaryIsCompleteSentence(String verb) {
        assertThat(find(verb).usageMessage().description()[0])
                .matches("[A-Z].*[.?]")
                .hasSizeLessThan(120);
    }

    @Test
    void helpFitsTerminalAndKeepsExamplesOnOneLine() {
        String help = Invocation.of("token", "create", "--help").out();
        assertThat(help)
                .startsWith("Usage: holdfast token create [OPTIONS] USER@REALM!NAME")
                .contains("\nConnection:\n", "\nInventory and policy:\n");
        String example = "  holdfast inventory discover ops@192.0.2.11 -b -o lab.yml";
        assertThat(Invocation.of("inventory", "discover", "--help").out().lines())
                .anyMatch(line -> line.startsWith(example));
    }

    @Test
    void shortHelpLeavesOutWhatIsRare() {
        assertThat(Invocation.of("scan", "--help").out())
                .contains("--limit", "holdfast scan --help-all")
                .doesNotContain("--shard");
        assertThat(Invocation.of("--help").out())
                .contains("  status ", "holdfast --help-all")
                .doesNotContain("templates");
        assertThat(Invocation.of("token", "--help").out()).doesNotContain("  drill ");
    }

    @ParameterizedTest
    @CsvSource({"fix, --check --diff --yes", "maintain, --check --yes --upgrade", "quorum, --without"})
    void shortHelpOpensWithTheDailyOptions(String command, String first) {
        List<String> options = Pattern.compile("(?m)^ {2}(?:-\\w, | {4})(--[a-z-]+)")
                .matcher(Invocation.of(command, "--help").out())
                .results()
                .map(option -> option.group(1))
                .toList();

        assertThat(options).startsWith(first.split(" "));
    }

    @ParameterizedTest
    @MethodSource("verbs")
    void noLongListOfOptionsOpensWithRareOnes(String verb) {
        String help = find(verb).commandLine().getUsageMessage(CommandLine.Help.Ansi.OFF);
        if (help.contains("--help-all")) {
            assertThat(help.split("\n\n", -1)[0])
                    .doesNotContainPattern(
                            "(?m)^ +(-\\w, )?--(vault-|ask-vault|overwrite|restore-key|framework|extra-vars)");
        }
    }

    @Test
    void helpCommandMatchesHelpOption() {
        assertThat(Invocation.of("help", "scan").out())
                .isEqualTo(Invocation.of("scan", "--help").out());
        assertThat(Invocation.of("help").out())
                .isEqualTo(Invocation.of("--help").out());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "scan --polciy x | did you mean --policy? | --policy=FILE",
                "scan -f x | --forks expects 1 to 1000, not 'x' | -f, --forks=N",
                "scan -f | Missing required parameter for option '--forks' | -f, --forks=N",
                "scan --list-hosts | 'holdfast inventory list' | scan --help",
                "scan -o x.html | use --report FORMAT=FILE | scan --help",
                "scan -J jump | --proxy-jump | scan --help",
                "fix --auto-approve | --yes | fix --help",
                "fix --dry-run | 'holdfast fix --check' | fix --help",
                "plan | did you mean 'holdfast fix --check --diff'? | holdfast --help",
                "rollback | did you mean 'holdfast undo'? | holdfast --help",
                "sacn | did you mean 'holdfast scan'? | holdfast --help",
                "token lst | did you mean 'holdfast token list'? | token --help",
                "checks a b | unexpected argument 'b' | checks --help",
            })
    void usageErrorSuggestsCorrection(String typed, String message, String entry) {
        Invocation run = Invocation.of(typed.strip().split(" "));
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err()).contains(message.strip(), entry.strip());
        assertThat(run.err().lines().count()).as("only what helps").isLessThan(6);
    }

    @Test
    void topLevelHelpGroupsCommandsWithEverydayOnesFirst() {
        assertThat(Invocation.of("--help").out())
                .containsSubsequence(
                        "\nEveryday commands:\n  init ",
                        "  fix ",
                        "  schedule ",
                        "\nClusters and access:\n  quorum ",
                        "\nHistory and reports:\n  history ",
                        "\nReference and setup:\n  checks ");
    }
}
