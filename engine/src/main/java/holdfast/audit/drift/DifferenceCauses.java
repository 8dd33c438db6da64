package holdfast.audit.drift;

import holdfast.audit.result.Causes;
import holdfast.audit.result.Finding;
import holdfast.audit.result.Run;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Relates the differences between two runs that have the same cause, so that it can be shown once. */
public final class DifferenceCauses {

    private final Map<String, List<String>> hosts = new HashMap<>();
    private final List<Difference> independent = new ArrayList<>();
    private final IdentityHashMap<Difference, List<Difference>> byCause = new IdentityHashMap<>();

    /** Relates the differences that lead to this run. */
    public DifferenceCauses(Drift drift, Run later) {
        later.clusters()
                .forEach(cluster -> hosts.computeIfAbsent(cluster.name(), name -> new ArrayList<>())
                        .addAll(cluster.members()));
        Map<String, Difference> lost = byNode(drift, Difference.Kind.LOST);
        Map<String, Difference> back = byNode(drift, Difference.Kind.BACK);
        Map<String, List<Difference>> bySubject =
                drift.differences().stream().collect(Collectors.groupingBy(Difference::where));
        for (Difference difference : drift.differences()) {
            Optional<Difference> cause = member(difference, difference.after(), lost)
                    .or(() ->
                            difference.kind() == Difference.Kind.FAILING || difference.kind() == Difference.Kind.UNTOLD
                                    ? Optional.empty()
                                    : member(difference, difference.before(), back))
                    .or(() -> check(difference, bySubject.getOrDefault(difference.where(), List.of())));
            cause.map(found -> byCause.computeIfAbsent(found, first -> new ArrayList<>()))
                    .orElse(independent)
                    .add(difference);
        }
    }

    /** The differences that no other one explains. */
    public List<Difference> independent() {
        return List.copyOf(independent);
    }

    /** The consequences of a difference, including indirect ones. */
    public Stream<Difference> of(Difference cause) {
        return byCause.getOrDefault(cause, List.of()).stream()
                .flatMap(next -> Stream.concat(Stream.of(next), of(next)));
    }

    private static Map<String, Difference> byNode(Drift drift, Difference.Kind kind) {
        return drift.differences().stream()
                .filter(difference -> difference.kind() == kind)
                .collect(Collectors.toMap(
                        Difference::subject, difference -> difference, (first, other) -> first, LinkedHashMap::new));
    }

    private Optional<Difference> member(
            Difference difference, Optional<Finding> finding, Map<String, Difference> nodes) {
        return finding.filter(found -> difference.cluster())
                .flatMap(found ->
                        Causes.absentMember(found, hosts.getOrDefault(difference.subject(), List.of()), nodes.keySet()))
                .map(nodes::get);
    }

    /** Failures that begin or end together have the same cause if one explains the other while both fail. */
    private static Optional<Difference> check(Difference difference, List<Difference> others) {
        return failure(difference)
                .flatMap(finding -> others.stream()
                        .filter(other -> other.kind() == difference.kind())
                        .filter(other -> Causes.causeOf(
                                        finding, failure(other).stream().toList())
                                .isPresent())
                        .findFirst());
    }

    private static Optional<Finding> failure(Difference difference) {
        return switch (difference.kind()) {
            case FAILING -> difference.after();
            case FIXED, ALLOWED, UNCHECKED -> difference.before();
            default -> Optional.empty();
        };
    }
}
