package holdfast.cli.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import holdfast.audit.check.Check;
import holdfast.audit.check.Evaluator;
import holdfast.audit.check.SkipReason;
import holdfast.audit.check.Verdict;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.probe.Reading;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.FactBench;
import holdfast.testkit.FakeSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Evaluates the checks of all frameworks on facts from genuine Proxmox VE nodes, before and after the CIS fixes. */
final class RecordedFactsTest {

    private static final List<String> SHELL = List.of("sh");

    @ParameterizedTest
    @FieldSource("holdfast.cli.replay.RecordedFacts#NAMES")
    void checksGiveTheReviewedResults(String name) throws IOException {
        RecordedFacts facts = RecordedFacts.named(name);
        FakeSource node = facts.node(RecordedFacts.COMMANDS);
        // Only a fix reads apt's sources, so it is refused here.
        node.unavailable("updates.apt", "not among the facts");
        assertThat(facts.probes())
                .as("facts that no check reads any longer: drop them with lab/record --carry-over")
                .isSubsetOf(
                        RecordedFacts.COMMANDS.stream().map(ProbeCommand::name).toList());
        List<String> marked = RecordedFacts.COMMANDS.stream()
                .filter(command -> !facts.isGenuine(command))
                .map(ProbeCommand::name)
                .toList();
        Map<String, String> results = new TreeMap<>();
        for (Check<?> check : RecordedFacts.CHECKS) {
            String result = result(Evaluator.node((Check.OfNode<?>) check, node, FactBench.POLICY));
            results.put(check.id(), result);
            // Marked output can lack a subject, and does not show the effect of a fix.
            boolean isGenuine =
                    check.probe(FactBench.POLICY).commands().noneMatch(command -> marked.contains(command.name()));
            // The nodes were containers, which have no kernel or disk of their own.
            if (isGenuine
                    && !check.definition().tags().contains("kernel")
                    && !check.id().equals("hse.disk-encryption")) {
                boolean wasFixed = name.endsWith("fixed") && check.id().startsWith("cis.");
                assertThat(result).as(check.id()).isNotIn("unknown", wasFixed ? "fixable" : "");
            }
        }
        String text = results.entrySet().stream()
                .filter(entry -> !entry.getValue().equals("pass"))
                .map(entry -> entry.getKey() + " " + entry.getValue() + "\n")
                .collect(Collectors.joining());
        if (Boolean.getBoolean("golden.write")) {
            Files.writeString(facts.file("not-passed.txt"), text);
        }
        assertThat(text).isEqualTo(Files.readString(facts.file("not-passed.txt")));
    }

    @Test
    void changedScriptFailsUntilItsOutputIsCarriedOver(@TempDir Path directory)
            throws IOException, InterruptedException {
        new RecordedFacts(directory).record(command("echo old"), "Proxmox VE 9", SHELL);
        RecordedFacts facts = new RecordedFacts(directory);
        List<ProbeCommand> changed = List.of(command("echo new"));

        assertThat(facts.isGenuine(command("# A comment.\necho old"))).isTrue();
        assertThatThrownBy(() -> facts.node(changed))
                .hasMessageContainingAll("has no output for [fact.test ", "lab/record --facts", "--carry-over");

        facts.carryOver(changed);

        assertThat(new RecordedFacts(directory).node(changed).output(changed.getFirst()))
                .isEqualTo(new Reading.Known<>(new Output(0, "old\n", "")));
        assertThat(facts.isGenuine(changed.getFirst())).isFalse();
        assertThat(facts.file("origins.txt"))
                .content()
                .matches("fact.test \\w{12} carried over from an earlier script on Proxmox VE 9\n");
    }

    @Test
    void outputOfARemovedProbeIsDeleted(@TempDir Path directory) throws IOException, InterruptedException {
        RecordedFacts facts = new RecordedFacts(directory);
        facts.record(command("echo old; echo warning >&2"), Recording.LAB, SHELL);

        facts.carryOver(List.of());

        assertThat(directory.toFile().list()).containsExactly("origins.txt");
        assertThat(facts.file("origins.txt")).isEmptyFile();
    }

    @Test
    void failedCommandKeepsTheOldOutput(@TempDir Path directory) throws IOException, InterruptedException {
        RecordedFacts facts = new RecordedFacts(directory);
        facts.record(command("echo old"), "Proxmox VE 9", SHELL);

        assertThatThrownBy(() -> facts.record(command("echo refused >&2; exit 1"), "Proxmox VE 9", SHELL))
                .hasMessageContaining("refused");

        assertThat(facts.file("fact.test.out")).hasContent("old");
        assertThat(facts.isGenuine(command("echo old"))).isTrue();
    }

    private static String result(Verdict verdict) {
        return switch (verdict) {
            case Verdict.Pass pass -> "pass";
            case Verdict.Unknown unknown -> "unknown";
            case Verdict.NotApplicable skip -> skip.reason() == SkipReason.DEVIATION ? "deviation" : "skip";
            case Verdict.Fail fail -> fail.remedy().orElse(null) instanceof Remedy.Steps ? "fixable" : "fail";
        };
    }

    private static ProbeCommand command(String text) {
        return new ProbeCommand("fact.test", text, Duration.ofSeconds(1));
    }
}
