package holdfast.operation.grant;

import holdfast.inventory.Assignment;
import holdfast.remote.node.NodeException;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import holdfast.remote.session.Parallel;
import holdfast.remote.session.RootSession;
import holdfast.remote.session.Sessions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * One test on one node after a change.
 *
 * @param claim the expected state
 * @param probe reads what contradicts the claim; empty if it holds
 */
public record GrantVerification(Assignment node, String claim, Probe<Optional<String>> probe) {

    /** The contradiction, or why the test could not be run. */
    public record Result(String node, String claim, Reading<Optional<String>> problem) {}

    static <T> GrantVerification of(
            Assignment node, String claim, Probe<T> probe, java.util.function.Function<T, Optional<String>> problem) {
        return new GrantVerification(
                node, claim, Probe.both(probe, new Probe.Now(), (value, now) -> problem.apply(value)));
    }

    /** Runs the tests with one new connection for each node. */
    public static List<Result> run(List<GrantVerification> all, Sessions sessions, int forks)
            throws InterruptedException {
        List<List<GrantVerification>> byNode = List.copyOf(all.stream()
                .collect(Collectors.groupingBy(GrantVerification::name, LinkedHashMap::new, Collectors.toList()))
                .values());
        return Parallel.map(forks, byNode, tests -> run(tests, sessions)).stream()
                .flatMap(List::stream)
                .toList();
    }

    private static List<Result> run(List<GrantVerification> tests, Sessions sessions) {
        Reading<Source> source = read(tests, sessions);
        return tests.stream()
                .map(test -> new Result(test.name(), test.claim, source.then(test.probe::read)))
                .toList();
    }

    private static Reading<Source> read(List<GrantVerification> tests, Sessions sessions) {
        try (RootSession session = sessions.open(tests.getFirst().node.target())) {
            return Reading.known(session.read(tests.stream()
                    .flatMap(test -> test.probe.commands())
                    .distinct()
                    .toList()));
        } catch (NodeException e) {
            return new Reading.Unknown<>(e.why());
        }
    }

    private String name() {
        return node.target().name();
    }
}
