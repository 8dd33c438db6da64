package holdfast.result;

import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The number of controls with each status. */
public record Score(Map<ControlStatus, Long> counts) {

    public Score {
        counts = Map.copyOf(counts);
    }

    public static Score of(Stream<ControlStatus> results) {
        return new Score(results.collect(Collectors.groupingBy(status -> status, Collectors.counting())));
    }

    public long count(ControlStatus status) {
        return counts.getOrDefault(status, 0L);
    }

    /** The controls that count for the score. An unknown result counts as not passed. */
    public long scored() {
        return count(ControlStatus.PASS) + count(ControlStatus.FAIL) + count(ControlStatus.UNKNOWN);
    }

    /** The share of the scored controls that passed, rounded down so that only a complete result is 100. */
    public OptionalInt percent() {
        return scored() == 0 ? OptionalInt.empty() : OptionalInt.of((int) (100 * count(ControlStatus.PASS) / scored()));
    }
}
