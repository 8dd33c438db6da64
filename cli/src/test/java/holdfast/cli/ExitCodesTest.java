package holdfast.cli;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.console.Environment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** {@code docs/reference/exit-codes.md} matches the commands' help; {@code -Dgolden.write=true} regenerates it. */
final class ExitCodesTest {

    private static final Path PAGE = Path.of("../docs/reference/exit-codes.md");

    private static void collect(CommandLine command, SortedMap<String, Map<String, String>> all) {
        Map<String, String> codes = command.getCommandSpec().usageMessage().exitCodeList();
        if (!codes.isEmpty()) {
            all.put(command.getCommandSpec().qualifiedName().replaceFirst("^holdfast ", ""), codes);
        }
        command.getSubcommands().values().forEach(sub -> collect(sub, all));
    }

    @Test
    void pageMatchesCommandHelp() throws IOException {
        SortedMap<String, Map<String, String>> all = new TreeMap<>();
        collect(Main.line(Environment.ofProcess()), all);
        StringBuilder page = new StringBuilder("""
                <!-- Generated from the commands' help: edit that, then run the tests with -Dgolden.write=true. -->
                # Exit codes

                | Code | Meaning |
                | --- | --- |
                | 0 | Success: passed, allowed or done |
                | 1 | A finding or a negative result, or a change was refused |
                | 2 | Usage error in the command line, the inventory or the policy |
                | 3 | Unknown or incomplete, such as an unreachable node |
                | 4 | A change failed: it was rolled back, or a maintenance stopped |
                | 5 | The outcome is not confirmed: inspect the node |
                | 6 | A maintenance is paused, or a dry run of a fix has pending changes |
                | 70 | Internal error or out of memory: see the last line of the output |
                | 130 | Interrupted; after SIGTERM, the shell reports 143 |

                If standard output cannot be written, a command exits with 3 instead of reporting a result.
                `holdfast COMMAND --help` shows what each code means for that command. Note these cases:

                - `init`, `status` and `schedule status` exit with 0 even if there are findings.
                - `scan` and `vulnerabilities` exit with 3 if a result is unknown, even if there are findings too.
                - `token rotate` and `token revoke` exit with 1 while a client still uses the old token.
                - `maintain` leaves an unfinished run after 4, 6 and 130. Resume or abort it.

                ## Codes of each command

                Every command can exit with 0 or 2. These commands have further codes:

                | Codes | Commands |
                | --- | --- |
                """);
        String summary = page.toString();
        SortedMap<String, List<String>> commandsByCodes = new TreeMap<>();
        all.forEach((command, meanings) -> {
            List<String> codes = meanings.keySet().stream().map(String::strip).toList();
            assertThat(codes).allSatisfy(code -> assertThat(summary).contains("| %s |".formatted(code)));
            String further =
                    codes.stream().filter(code -> !code.matches("[02]")).collect(joining(", "));
            if (!further.isEmpty()) {
                commandsByCodes.computeIfAbsent(further, _ -> new ArrayList<>()).add("`" + command + "`");
            }
        });
        commandsByCodes.forEach(
                (codes, commands) -> page.append("| %s | %s |\n".formatted(codes, String.join(", ", commands))));
        for (String command : List.of("scan", "fix")) {
            page.append("\n## %s\n\n| Code | Meaning |\n| --- | --- |\n".formatted(command));
            Objects.requireNonNull(all.get(command))
                    .forEach((code, meaning) -> page.append("| %s | %s |\n".formatted(code.strip(), meaning)));
        }
        if (Boolean.getBoolean("golden.write")) {
            Files.writeString(PAGE, page);
        }
        assertThat(all).containsKeys("scan", "fix", "quorum", "access can", "token rotate");
        assertThat(PAGE).as("rewrite it with -Dgolden.write=true").content().isEqualTo(page.toString());
    }
}
