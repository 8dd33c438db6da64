package holdfast.cli.arguments;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.base.text.Shell;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ArgumentsTest {
    private static Arguments typed(String line) {
        return Arguments.typed(CommandLines.parsed(line));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "scan --inventory=a.yml --limit pve1 -v | -i a.yml -l pve1",
                "scan -bvlpve1 --key-file key | -b -l pve1 --private-key key",
                "scan --become=false -u ops pve1 | -u ops",
                "scan -e ansible_password=x -e @vars.yml -e a=b | -e @vars.yml -e a=b",
                "scan --fail-on-drift -u ops --title=x | -u ops",
                "scan -u ops -- -b | -u ops"
            })
    void targetsAreFoundInEverySpelling(String line, String targets) {
        assertThat(String.join(" ", typed(line).targets().words())).isEqualTo(targets);
    }

    @Test
    void commandLineKeepsItsSpelling() {
        String line = "scan pve1 '--checks-dir=own checks' -t sshd,time --fail-on-drift any --fail-on-drift";

        assertThat(Arguments.parse(CommandLines.parsed("scan --fail-on-drift any"), Shell.words(line))
                        .quoted())
                .isEqualTo(" " + line);
    }

    @Test
    void everyKindOfPathBecomesAbsolute() {
        String here = Path.of("").toAbsolutePath().toString();

        Arguments options = typed(
                        "scan -i a.yml -i a,b -l @hosts -e @v.yml -e a=b --vault-id dev@pw --vault-id dev@prompt --report json=r.json --store h.db --since last --notify webhook=@url")
                .filter(Argument::isOption);

        assertThat(String.join(" ", options.absolute().words()).replace(here, "HERE"))
                .isEqualTo(
                        "-i HERE/a.yml -i a,b -l @HERE/hosts -e @HERE/v.yml -e a=b --vault-id dev@HERE/pw --vault-id dev@prompt --report json=HERE/r.json --store HERE/h.db --since last --notify webhook=@HERE/url");
    }

    private static List<String> restored(String recorded, String given, Repeated.Journal scope) {
        Object command = CommandLines.parsed("fix --no-ansible-config " + given).userObject();
        JournalOptions.restore(
                CommandLines.parsed("fix " + recorded).userObject(), scope, Path.of("/run-dir"), command);
        return JournalOptions.record(true, command)
                .without("--no-ansible-config")
                .words();
    }

    @Test
    void resumeRestoresThePaceAndUndoOnlyTheConnection() {
        String recorded = "-u ops -T 20 --serial 2 --templates own --host-keys accept-new --plan p.json --yes";

        assertThat(restored(recorded, "", Repeated.Journal.RESUME))
                .containsExactly("-u", "ops", "-T", "20", "--serial", "2", "--templates", "/run-dir/own");
        assertThat(restored(recorded, "-T 10", Repeated.Journal.UNDO)).containsExactly("-u", "ops", "-T", "10");
    }

    @Test
    void optionReplacesTheRecordedOnesOfItsKind() {
        String recorded = "--vault-password-file /pw --policy /old.yml --untrusted-policy";

        assertThat(restored(recorded, "--vault-id dev@/other --policy /new.yml", Repeated.Journal.UNDO))
                .containsExactly("--policy", "/new.yml", "--vault-id", "dev@/other");
        assertThat(restored(recorded, "", Repeated.Journal.UNDO)).contains("--untrusted-policy", "/old.yml", "/pw");
    }
}
