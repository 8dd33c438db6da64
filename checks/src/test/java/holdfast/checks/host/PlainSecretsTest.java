package holdfast.checks.host;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.model.policy.Policies;
import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import holdfast.testkit.ScriptNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PlainSecretsTest {

    private static CheckBench node(String tokens, String found) {
        return bench(
                new PlainSecrets(),
                new FakeSource()
                        .outputs(
                                "host.plain-secrets",
                                section("tokens", tokens)
                                        + section("found", found)
                                        + section("partial", "")
                                        + finished()));
    }

    @Test
    void namesTheTokenAndTheFile() {
        node("2", "ci@pve!run\t/root/.bash_history")
                .fails("the secret of ci@pve!run is in /root/.bash_history")
                .advising("holdfast token rotate 'ci@pve!run' --secret-file FILE");
        node("2", "").passes("2 live tokens").neverPassesUnread().detectsMutations();
        node("0", "").skips("no live API tokens");
        node("2", "something else").isUnknown("unrecognized");
    }

    @Test
    void secretInTheJournalFails(@TempDir Path root) {
        String secret = "0a1b2c3d-1111-4222-8333-444455556666";
        ScriptNode node = new ScriptNode(root)
                .moving("var|home|opt|usr|proc")
                .file("/etc/pve/local", "")
                .file("/etc/pve/user.cfg", "token:root@pam!ci:0:0::\n")
                .file("/etc/pve/priv/token.cfg", "root@pam!ci " + secret + "\n");
        PlainSecrets check = new PlainSecrets();
        var probe = check.probe(Policies.builtIn().base());

        node.program(
                "journalctl",
                "case $* in *=sudo*) echo 'COMMAND=/usr/bin/curl -H root@pam!ci=%s' ;; esac".formatted(secret));
        bench(check, node.read(probe)).fails("the secret of root@pam!ci is in the journal");
        assertThat(root.resolve("out")).content().doesNotContain(secret);
        bench(check, node.program("journalctl", "echo Failed >&2; exit 1").read(probe))
                .isUnknown("the journal could not be searched");
        bench(check, node.program("journalctl", "exit 124").read(probe)).passes("only the newest part of the journal");
        bench(check, node.program("journalctl", "echo Started").read(probe)).passes();
    }
}
