package holdfast.cli;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The manual's page of commands is their help; {@code -Dgolden.write=true} regenerates it. */
final class CommandsPageTest {

    private static final Path FILE = Path.of("../docs/reference/commands.md");
    private static final Map<String, String> HELPS = helps();
    private static final String PAGE = CommandsPage.render(HELPS);

    private static Map<String, String> helps() {
        Map<String, String> helps = new LinkedHashMap<>();
        HelpTest.verbs().forEach(command -> {
            String[] arguments = (command + " " + HelpPages.ALL)
                    .replaceFirst("^holdfast ", "")
                    .split(" ");
            helps.put(command, Invocation.of(arguments).out());
        });
        return helps;
    }

    /** Returns the code block below a heading, and the text between it and the next one. */
    private static List<String> below(String heading) {
        String line = "\n" + heading + "\n";
        assertThat(PAGE).containsOnlyOnce(line);
        return List.of(PAGE.substring(PAGE.indexOf(line)).split("```", 4)).subList(1, 3);
    }

    /** Returns each line with its continuations and without white space, except for the headings of options. */
    private static List<String> entries(String help) {
        return help.replaceAll("(?m)^[A-Z][a-z ]+:\n(?= +-)", "")
                .replaceAll("\n {8}", "")
                .replace(" ", "")
                .lines()
                .filter(line -> !line.isEmpty())
                .toList();
    }

    /** Options are promises, so each change to them must show in a diff. */
    @Test
    void pageMatchesCommandHelp() throws IOException {
        if (Boolean.getBoolean("golden.write")) {
            Files.writeString(FILE, PAGE);
        }
        assertThat(FILE).as("rewrite it with -Dgolden.write=true").content().isEqualTo(PAGE);
    }

    @Test
    void sectionWithItsLinkedGroupsHasExactlyTheHelp() {
        HELPS.forEach((command, help) -> {
            List<String> section = below("## " + command);
            String shared = Pattern.compile("\\[(.+?)]\\(#")
                    .matcher(section.getLast())
                    .results()
                    .map(link -> below("### " + link.group(1)).getFirst())
                    .collect(joining());
            assertThat(entries(section.getFirst() + shared))
                    .as(command)
                    .containsExactlyInAnyOrderElementsOf(entries(CommandsPage.published(help)));
        });
    }

    @Test
    void omittedPartsOfHelpHaveNoOption() {
        Pattern option = Pattern.compile("(?m)^  (?:-\\w, | {4})--\\S.*");
        HELPS.forEach((command, help) -> assertThat(CommandsPage.published(help).lines())
                .as(command)
                .containsAll(
                        option.matcher(help).results().map(MatchResult::group).toList()));
    }

    @Test
    void sharedOptionIsDescribedOnce() {
        assertThat(PAGE)
                .containsOnlyOnce("--ansible-config=FILE")
                .containsOnlyOnce("--proxy-jump=ROUTE")
                .containsOnlyOnce("-V, --version");
    }
}
