package holdfast.cli.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import holdfast.audit.check.Check;
import holdfast.checks.Catalogue;
import holdfast.model.policy.Policies;
import holdfast.remote.probe.Output;
import holdfast.testkit.FakeSource;
import holdfast.testkit.Mutator;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs every check, or those whose id starts with {@code -Dchecks}, on mutations of the healthy recordings. */
@Tag("slow")
final class MutationTest {

    @ParameterizedTest
    @ValueSource(strings = {Replay.PVE8, Replay.PVE9})
    void noCheckPassesOnUnrecognizedInput(String name) {
        Recording recording = Recording.named(name);
        List<Check<?>> checks = Catalogue.ALL.stream()
                .filter(Check::runsByDefault)
                .filter(check -> check.id().startsWith(System.getProperty("checks", "")))
                .toList();

        Mutator.assertDetected(checks, sources(recording), Policies.builtIn().base());
    }

    @Test
    void checkThatPassesOnNoRecordingHasOwnMutationTest(@TempDir Path directory) {
        List<String> passed = Replay.of(Replay.PVE9, directory)
                .run("scan", "--format", "json")
                .with("pass");

        assertThat(Catalogue.ALL)
                .filteredOn(check -> passed.stream().noneMatch(result -> result.endsWith(" " + check.id())))
                .allSatisfy(check -> assertThat(Path.of(
                                "../checks/src/test/java",
                                check.getClass().getName().replace('.', '/') + "Test.java"))
                        .as(check.id())
                        .matches(
                                file -> read(file).contains(".detectsMutations()"),
                                "calls CheckBench.detectsMutations"));
    }

    private static String read(Path file) {
        return contentOf(file.toFile());
    }

    private static List<FakeSource> sources(Recording recording) {
        return recording.nodes().values().stream()
                .map(node -> {
                    FakeSource source = new FakeSource()
                            .now(recording.recordedAt())
                            .loginBy(node.user(), node.key())
                            .offered(node.offered());
                    for (Map.Entry<String, Recording.Output> probe :
                            node.probes().entrySet()) {
                        Recording.Output output = probe.getValue();
                        source.gives(
                                probe.getKey().split(" ")[0], new Output(output.status(), output.out(), output.err()));
                    }
                    return source;
                })
                .toList();
    }
}
