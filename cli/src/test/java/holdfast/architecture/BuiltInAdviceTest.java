package holdfast.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.AdviceLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A command whose program {@link AdviceLayout} does not know counts as prose, and can be wrapped. */
final class BuiltInAdviceTest {

    /** In a Java or YAML string: a colon, then a word with an option or a path among its first three arguments. */
    private static final Pattern COMMAND = Pattern.compile(
            "(?:[a-z]: |onNode\\([^;]*?,\\s+\")([a-z][\\w-]*)(?: [\\w+]+){0,2} (?:--?[a-zA-Z]|/[a-z])[^,;\"\n]*\"");

    private static final Pattern NEXT_PROGRAM = Pattern.compile("(?:&&|\\|) ([a-z][\\w-]*)");

    /** Words that start a sentence of that form. */
    private static final Set<String> SENTENCES = Set.of("use");

    @Test
    void everyProgramIsRecognized() throws IOException {
        Set<String> programs = new TreeSet<>();
        for (String sources : List.of("../checks/src/main", "../engine/src/main/java/holdfast/model")) {
            try (Stream<Path> files = Files.walk(Path.of(sources))) {
                for (Path file : files.filter(path -> path.toString().matches(".*\\.(java|yml)"))
                        .toList()) {
                    COMMAND.matcher(Files.readString(file)).results().forEach(match -> {
                        programs.add(match.group(1));
                        NEXT_PROGRAM.matcher(match.group()).results().forEach(next -> programs.add(next.group(1)));
                    });
                }
            }
        }
        programs.removeAll(SENTENCES);
        assertThat(programs).contains("chmod", "chage", "pve8to9", "pam-auth-update", "sort");
        assertThat(programs)
                .filteredOn(program ->
                        AdviceLayout.of("run: " + program + " -x").command().isEmpty())
                .as("missing in AdviceLayout.PROGRAMS")
                .isEmpty();
    }
}
