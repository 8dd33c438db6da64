package holdfast.remote.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.base.text.Shell;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PerlScriptTest {

    private static final PerlScript MAIN = PerlScript.beside(PerlScriptTest.class, "loader/main.pl");

    private static String part(String name) {
        return ScriptFile.beside(PerlScript.class, "library/" + name + ".pl")
                .lines()
                .filter(line -> !line.startsWith("# "))
                .collect(Collectors.joining("\n", "", "\n"));
    }

    @Test
    void eachNeighborRunsOnceAfterThoseThatItRequires(@TempDir Path directory) {
        ProbeCommand command = new ProbeCommand("main", Perl.command(MAIN), Duration.ofSeconds(60));

        assertThat(new ScriptNode(directory).run(command).stdout()).isEqualTo("first second main");
    }

    @Test
    void libraryHasEachRequiredPartOnceWithoutComments() {
        assertThat(MAIN.library()).containsExactly(part("sections"), part("files"));
        assertThat(MAIN.body()).doesNotContain("sub ");
    }

    @Test
    void unknownRequirementIsRefused() {
        assertThatThrownBy(() -> InlineScript.of("# requires: sections typo\n"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("typo.pl");
    }

    @Test
    void commandSplitsIntoItsLibraryAndTheRest() {
        String body = "# requires: sections\nprint ' -e ';\n";

        assertThat(Perl.parse(InlineScript.command(body, "-e", "' -e '")))
                .contains(new Perl.Call(
                        List.of(Shell.quote(part("sections"))),
                        "%s -- '-e' %s".formatted(Shell.quote(body), Shell.quote("' -e '"))));
        assertThat(Perl.parse("perl -e 1")).isEmpty();
    }
}
