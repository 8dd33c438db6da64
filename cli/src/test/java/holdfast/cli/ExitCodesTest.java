package holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.cli.console.Environment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** {@code docs/exit-codes.md} matches the commands' help; {@code -Dgolden.write=true} regenerates it. */
final class ExitCodesTest {

    private static final Path PAGE = Path.of("../docs/exit-codes.md");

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

                Commands that are not listed exit with 0, or with 2 for a usage error. Exit code 70 is an internal error: the last line of
                the output names a file with details for a bug report.

                | Command | Code | Meaning |
                | --- | --- | --- |
                """);
        all.forEach((command, codes) -> codes.forEach((code, meaning) ->
                page.append("| `%s` | %s | %s |%n".formatted(command, code.strip(), meaning.replace("|", "\\|")))));
        if (Boolean.getBoolean("golden.write")) {
            Files.writeString(PAGE, page);
        }
        assertThat(all).containsKeys("scan", "fix", "quorum", "access can", "token rotate");
        assertThat(PAGE).as("rewrite it with -Dgolden.write=true").content().isEqualTo(page.toString());
    }
}
