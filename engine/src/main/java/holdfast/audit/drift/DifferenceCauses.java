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

    private final Map<String, List<String>> membersByCluster = new HashMap<>();
    private final Map<String, Difference> lostNodes;
    private final Map<String, Difference> returnedNodes;
    private final List<Difference> independent = new ArrayList<>();
    private final IdentityHashMap<Difference, List<Difference>> byCause = new IdentityHashMap<>();

    /** Relates the differences that lead to this run. */
    public DifferenceCauses(Drift drift, Run later) {
        later.clusters()
                .forEach(cluster -> membersByCluster
                        .computeIfAbsent(cluster.name(), name -> new ArrayList<>())
                        .addAll(cluster.members()));
        lostNodes = byNode(drift, Difference.Kind.LOST);
        returnedNodes = byNode(drift, Difference.Kind.BACK);
        Map<String, List<Difference>> bySubject =
                drift.differences().stream().collect(Collectors.groupingBy(Difference::where));
        for (Difference difference : drift.differences()) {
            Optional<Difference> cause = causeOf(difference, bySubject.getOrDefault(difference.where(), List.of()));
            if (cause.isPresent()) {
                byCause.computeIfAbsent(cause.get(), first -> new ArrayList<>()).add(difference);
            } else {
                independent.add(difference);
            }
        }
    }

    /** Looks for a member that became unreachable, then for one that returned, and then for another check. */
    private Optional<Difference> causeOf(Difference difference, List<Difference> ofSameSubject) {
        Optional<Difference> lostMember = absentMember(difference, difference.after(), lostNodes);
        if (lostMember.isPresent()) {
            return lostMember;
        }
        boolean isNewFailure = difference.kind() == Difference.Kind.FAILING;
        boolean isNowUnknown = difference.kind() == Difference.Kind.UNTOLD;
        // A member's return never explains a new problem.
        if (!isNewFailure && !isNowUnknown) {
            Optional<Difference> returnedMember = absentMember(difference, difference.before(), returnedNodes);
            if (returnedMember.isPresent()) {
                return returnedMember;
            }
        }
        return causingCheck(difference, ofSameSubject);
    }

    /** The differences that no other one explains. */
    public List<Difference> independent() {
        return List.copyOf(independent);
    }

    /** The consequences of a difference, including indirect ones. */
    public Stream<Difference> consequencesOf(Difference cause) {
        return byCause.getOrDefault(cause, List.of()).stream()
                .flatMap(next -> Stream.concat(Stream.of(next), consequencesOf(next)));
    }

    private static Map<String, Difference> byNode(Drift drift, Difference.Kind kind) {
        return drift.differences().stream()
                .filter(difference -> difference.kind() == kind)
                .collect(Collectors.toMap(
                        Difference::subject, difference -> difference, (first, other) -> first, LinkedHashMap::new));
    }

    /** Returns the difference of the node whose absence explains a finding of its cluster, if it is one of these nodes. */
    private Optional<Difference> absentMember(
            Difference difference, Optional<Finding> finding, Map<String, Difference> nodes) {
        if (!difference.cluster() || finding.isEmpty()) {
            return Optional.empty();
        }
        List<String> members = membersByCluster.getOrDefault(difference.subject(), List.of());
        return Causes.absentMember(finding.get(), members, nodes.keySet()).map(nodes::get);
    }

    /** Failures that begin or end together have the same cause if one explains the other while both fail. */
    private static Optional<Difference> causingCheck(Difference difference, List<Difference> others) {
        Optional<Finding> failure = failure(difference);
        if (failure.isEmpty()) {
            return Optional.empty();
        }
        for (Difference other : others) {
            List<Finding> otherFailure = failure(other).stream().toList();
            if (other.kind() == difference.kind()
                    && Causes.causeOf(failure.get(), otherFailure).isPresent()) {
                return Optional.of(other);
            }
        }
        return Optional.empty();
    }

    private static Optional<Finding> failure(Difference difference) {
        return switch (difference.kind()) {
            case FAILING -> difference.after();
            case FIXED, ALLOWED, UNCHECKED -> difference.before();
            default -> Optional.empty();
        };
    }
}
