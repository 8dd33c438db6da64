package holdfast.cli;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The manual's page of commands is their help; {@code -Dgolden.write=true} regenerates it. */
final class CommandsPageTest {

    private static final Path PAGE = Path.of("../docs/reference/commands.md");

    private static String section(String command) {
        String[] arguments =
                (command + " " + HelpPages.ALL).replaceFirst("^holdfast ", "").split(" ");
        return "\n## %s\n\n```\n%s\n```\n"
                .formatted(command, Invocation.of(arguments).out().strip());
    }

    @Test
    void pageMatchesCommandHelp() throws IOException {
        String page = """
                <!-- Generated from the commands' help: edit that, then run the tests with -Dgolden.write=true. -->
                # Commands

                `holdfast COMMAND --help-all` prints the same text. The packages also have a man page for each command.
                """ + HelpTest.verbs().map(CommandsPageTest::section).collect(joining());
        if (Boolean.getBoolean("golden.write")) {
            Files.writeString(PAGE, page);
        }
        assertThat(PAGE).as("rewrite it with -Dgolden.write=true").content().isEqualTo(page);
    }
}
