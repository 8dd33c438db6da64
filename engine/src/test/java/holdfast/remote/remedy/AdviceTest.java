package holdfast.remote.remedy;

import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.AdviceReader;
import holdfast.model.policy.PolicyEntries;
import holdfast.model.policy.PolicyEntry;
import holdfast.model.policy.PolicyKeys;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class AdviceTest {

    @Test
    void onlyDeclaredAlternativesAreOmitted() {
        List<Advice> steps = Advice.orManually(
                List.of("decide", Advice.or("waive it"), "or ask the owner first"),
                Advice.listOf(List.of("edit the file", "reload")));
        assertThat(steps)
                .map(Advice::toString)
                .containsExactly(
                        "decide", "or waive it", "or ask the owner first", "or manually: edit the file", "reload");
        assertThat(Advice.recommended(steps)).map(Advice::toString).containsExactly("decide", "or ask the owner first");
    }

    @Test
    void removingDuplicatesKeepsEveryDeclaration() {
        Advice plain = Advice.onNode("load it", "systemctl reload ssh");
        Advice declared = plain.loading(Service.SSHD.reload());

        assertThat(Stream.of(plain, declared, declared).distinct()).containsExactly(plain, declared);
        assertThat(Advice.of("or waive it")).isNotEqualTo(Advice.or("waive it"));
        assertThat(Advice.of(plain.toString())).isNotEqualTo(plain);
    }

    @Test
    void rewordingKeepsTheMeaning() {
        Advice step = Advice.or(Advice.holdfast("repair pve1", "fix -l pve1").loading(Service.SSHD.reload()))
                .reworded(text -> text.replace("pve1", "NODE"));
        assertThat(step.toString()).isEqualTo("or repair NODE: holdfast fix -l NODE");
        assertThat(step.role()).isEqualTo(Advice.Role.ALTERNATIVE);
        assertThat(step.action()).isEqualTo(new Advice.Holdfast("fix -l NODE"));
        assertThat(step.loads()).isEqualTo(Service.SSHD.reload());
    }

    @Test
    void policyCommandsAtTheEndOfAStepOfACheckFileAreEntries() {
        PolicyEntry entry = PolicyEntry.add(PolicyKeys.SSHD_BREAK_GLASS, "ann");
        for (String lead : List.of("", "add the user:\n", "first decide\n")) {
            Advice step = AdviceReader.ofCheckFile(lead + entry.command());
            assertThat(PolicyEntries.of(step)).containsExactly(entry);
            assertThat(step.toString()).isEqualTo(lead + entry.command());
        }
    }

    @Test
    void storedTextIsReadAsTheSameStep() {
        Advice step = Advice.or(Advice.of("set up the project", Advice.INIT));
        Advice stored = AdviceReader.ofStoredRun(step.toString());
        assertThat(stored.role()).isEqualTo(Advice.Role.ALTERNATIVE);
        assertThat(stored.runs(Advice.INIT)).isTrue();
        assertThat(stored.toString()).isEqualTo("or set up the project: holdfast init");
    }
}
