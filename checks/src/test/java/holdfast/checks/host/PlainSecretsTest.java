package holdfast.checks.host;

import static holdfast.testkit.CheckBench.bench;
import static holdfast.testkit.SectionOutput.finished;
import static holdfast.testkit.SectionOutput.section;

import holdfast.testkit.CheckBench;
import holdfast.testkit.FakeSource;
import org.junit.jupiter.api.Test;

final class PlainSecretsTest {

    private static CheckBench node(String tokens, String found) {
        return bench(
                new PlainSecrets(),
                new FakeSource()
                        .outputs(
                                "host.plain-secrets",
                                section("tokens", tokens) + section("found", found) + finished()));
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
}
