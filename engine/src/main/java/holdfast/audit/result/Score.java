package holdfast.audit.result;

import java.util.List;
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

    /** Counts each control once, with its worst status on any node. */
    public static Score ofWorst(List<Compliance.ControlResult> controls) {
        return of(controls.stream().map(control -> control.score().worst()));
    }

    /** The statuses that occur, worst first. */
    public List<ControlStatus> statuses() {
        return counts.keySet().stream().sorted().toList();
    }

    public ControlStatus worst() {
        return statuses().stream().findFirst().orElse(ControlStatus.NOT_APPLICABLE);
    }

    /** The controls that are not scored, waived or deviations. */
    public long other() {
        return count(ControlStatus.NOT_CHECKED)
                + count(ControlStatus.PARTIAL)
                + count(ControlStatus.MANUAL)
                + count(ControlStatus.NOT_CONFIGURED)
                + count(ControlStatus.NOTHING_TO_EXAMINE)
                + count(ControlStatus.NOT_APPLICABLE);
    }

    /** Returns "58%", "58% (partial)" or "none". */
    public String text(boolean partial) {
        return scored() == 0 ? "none" : percent().orElseThrow() + (partial ? "% (partial)" : "%");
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
