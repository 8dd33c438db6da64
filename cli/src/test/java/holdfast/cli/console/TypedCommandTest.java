package holdfast.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.Shell;
import holdfast.cli.arguments.CommandLines;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TypedCommandTest {

    @ParameterizedTest
    @ValueSource(strings = {" --framework cis,hse", " --framework=cis-debian13"})
    void suggestionsRepeatTheFrameworksWhereTheyAreAccepted(String option) {
        TypedCommand typed = CommandLines.typed("scan" + option + " -v");
        assertThat(typed.completed("fix")).isEqualTo("holdfast fix" + option);
        assertThat(typed.completed("waive cis.aide")).isEqualTo("holdfast waive cis.aide");
    }

    @ParameterizedTest
    @ValueSource(strings = {"checks.d", "own checks", "sam's own checks"})
    void suggestionsRepeatTheCheckDirectories(String directory) {
        String options = " --checks-dir " + Shell.word(directory) + " " + Shell.word("--checks-dir=" + directory);
        TypedCommand typed = CommandLines.typed("scan" + options + " --title 'a b'");
        assertThat(typed.completed("fix")).isEqualTo("holdfast fix" + options);
        assertThat(typed.completed("token list")).isEqualTo("holdfast token list");
    }

    @Test
    void suggestedFixKeepsTheSelectionUnlessItHasItsOwn() {
        TypedCommand scan = CommandLines.typed("scan --checks 'certificate.*' -v -t tls");
        assertThat(scan.completed("fix")).isEqualTo("holdfast fix --checks 'certificate.*' -t tls");
        assertThat(scan.completed("fix --checks a.b")).isEqualTo("holdfast fix --checks a.b");
    }

    @Test
    void initTakesHostsAsArguments() {
        assertThat(CommandLines.typed("scan -k -i root@a,root@b, -l 'a*' --policy p.yml")
                        .completed("init"))
                .isEqualTo("holdfast init -k root@a root@b");
    }

    @Test
    void initKeepsTheVariables() {
        for (String options : List.of(" -i hosts.yml -e ansible_host=192.0.2.1", " -i a, -e @vars.yml")) {
            assertThat(CommandLines.typed("scan" + options).completed("init")).isEqualTo("holdfast init" + options);
        }
    }
}
