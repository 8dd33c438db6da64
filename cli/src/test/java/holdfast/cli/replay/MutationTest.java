package holdfast.cli.replay;

import holdfast.check.Check;
import holdfast.checks.Catalogue;
import holdfast.policy.Policies;
import holdfast.probe.Output;
import holdfast.testkit.FakeSource;
import holdfast.testkit.Mutator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs every check, or those whose id starts with {@code -Dchecks}, on mutations of the healthy recordings. */
final class MutationTest {

    @ParameterizedTest
    @ValueSource(strings = {Replay.PVE8, Replay.PVE9})
    void noCheckPassesOnUnrecognizedInput(String name) {
        Recording recording = Recording.named(name);
        List<Check<?>> checks = Catalogue.ALL.stream()
                .filter(check -> check.id().startsWith(System.getProperty("checks", "")))
                .toList();

        Mutator.assertDetected(checks, sources(recording), Policies.builtIn().base());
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
