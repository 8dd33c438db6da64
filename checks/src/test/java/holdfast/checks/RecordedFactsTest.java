package holdfast.checks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import holdfast.audit.check.Check;
import holdfast.audit.check.Evaluator;
import holdfast.audit.check.SkipReason;
import holdfast.audit.check.Verdict;
import holdfast.remote.probe.Output;
import holdfast.remote.probe.ProbeCommand;
import holdfast.remote.remedy.Remedy;
import holdfast.testkit.FactBench;
import holdfast.testkit.FakeSource;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Evaluates the checks of all frameworks on facts from genuine Proxmox VE nodes, before and after the CIS fixes. To
 * record one again, pass {@code -Dfacts.record=NAME} and a root shell such as {@code -Dfacts.shell='ssh root@pve1 sh'}.
 * The files are unedited output of standalone nodes with 8.4.21 and 9.2.11.
 */
final class RecordedFactsTest {

    private static final List<Check<?>> CHECKS =
            Library.read(Library.names(), Catalogue.registry())
                    .addTo(Catalogue.registry(), Library.names())
                    .all()
                    .stream()
                    .filter(check -> Library.familyOf(check.id()).isPresent())
                    .toList();

    private static final List<ProbeCommand> COMMANDS = ProbeCommand.merge(CHECKS.stream()
            .flatMap(check -> check.probe(FactBench.POLICY).commands())
            .toList());

    @ParameterizedTest
    @ValueSource(strings = {"pve8-installed", "pve8-fixed", "pve9-installed", "pve9-fixed"})
    void checksGiveTheReviewedResults(String name) throws IOException, InterruptedException {
        Path directory = Path.of("src/test/resources/facts", name);
        boolean records = name.equals(System.getProperty("facts.record"));
        FakeSource node = new FakeSource();
        for (ProbeCommand command : COMMANDS) {
            Path out = directory.resolve(command.name() + ".out");
            Path err = directory.resolve(command.name() + ".err");
            if (records) {
                record(command, out, err);
            }
            node.gives(
                    command.name(),
                    new Output(0, Files.readString(out), Files.exists(err) ? Files.readString(err) : ""));
        }
        Map<String, String> results = new TreeMap<>();
        for (Check<?> check : CHECKS) {
            String result = result(Evaluator.node((Check.OfNode<?>) check, node, FactBench.POLICY));
            results.put(check.id(), result);
            // The nodes were containers, which have no kernel or disk of their own.
            if (!check.definition().tags().contains("kernel") && !check.id().equals("hse.disk-encryption")) {
                assertThat(result).as(check.id()).isNotIn("unknown", name.endsWith("fixed") ? "fixable" : "");
            }
        }
        String text = results.entrySet().stream()
                .filter(entry -> !entry.getValue().equals("pass"))
                .map(entry -> entry.getKey() + " " + entry.getValue() + "\n")
                .collect(Collectors.joining());
        if (records || Boolean.getBoolean("golden.write")) {
            Files.writeString(directory.resolve("not-passed.txt"), text);
        }
        assertThat(text).isEqualTo(Files.readString(directory.resolve("not-passed.txt")));
    }

    private static String result(Verdict verdict) {
        return switch (verdict) {
            case Verdict.Pass pass -> "pass";
            case Verdict.Unknown unknown -> "unknown";
            case Verdict.NotApplicable skip -> skip.reason() == SkipReason.DEVIATION ? "deviation" : "skip";
            case Verdict.Fail fail -> fail.remedy().orElse(null) instanceof Remedy.Steps ? "fixable" : "fail";
        };
    }

    private static void record(ProbeCommand command, Path out, Path err) throws IOException, InterruptedException {
        Files.createDirectories(out.getParent());
        Process shell = new ProcessBuilder(System.getProperty("facts.shell").split(" "))
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try (OutputStream input = shell.getOutputStream()) {
            input.write(("export LC_ALL=C\n" + command.command()).getBytes(UTF_8));
        }
        assertThat(shell.waitFor()).as(command.name()).isZero();
        if (Files.size(err) == 0) {
            Files.delete(err);
        }
    }
}
