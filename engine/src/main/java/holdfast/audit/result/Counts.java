package holdfast.audit.result;

import holdfast.audit.check.Severity;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The finding counts of a run.
 *
 * @param nodes the number of selected nodes
 * @param unreachable the number of unreachable nodes
 * @param byStatus node and cluster findings, with an entry for every status
 * @param bySeverity failures that are not waived, with an entry for every severity
 * @param expired failures with an expired waiver, which also count as failures
 */
public record Counts(
        int nodes,
        int unreachable,
        Map<Finding.Status, Integer> byStatus,
        Map<Severity, Integer> bySeverity,
        int expired) {

    public Counts {
        byStatus = complete(byStatus, Finding.Status.class);
        bySeverity = complete(bySeverity, Severity.class);
    }

    @SuppressWarnings("EnumOrdinal") // this runs for every finding of a fleet, and maps are slower
    static Counts of(Run run) {
        int[] byStatus = new int[Finding.Status.values().length];
        int[] bySeverity = new int[Severity.values().length];
        int[] expired = {0};
        run.findings().forEach(finding -> {
            byStatus[finding.status().ordinal()]++;
            if (finding.status() == Finding.Status.FAIL) {
                bySeverity[finding.severity().ordinal()]++;
                expired[0] += finding.waiverExpired() ? 1 : 0;
            }
        });
        return new Counts(
                run.nodes().size(),
                Math.toIntExact(run.count(NodeResult.State.UNREACHABLE)),
                byConstant(Finding.Status.values(), byStatus),
                byConstant(Severity.values(), bySeverity),
                expired[0]);
    }

    private static <K> Map<K, Integer> byConstant(K[] constants, int[] counts) {
        return IntStream.range(0, counts.length).boxed().collect(Collectors.toMap(i -> constants[i], i -> counts[i]));
    }

    /** Returns the number of findings with this status. */
    public int of(Finding.Status status) {
        return byStatus.getOrDefault(status, 0);
    }

    /** Returns the number of failures with this severity that are not waived. */
    public int of(Severity severity) {
        return bySeverity.getOrDefault(severity, 0);
    }

    /** Returns the number of failures, including waived ones. */
    public int beforeWaivers() {
        return of(Finding.Status.FAIL) + of(Finding.Status.WAIVED);
    }

    /** Returns the pass rate among passed, failed and waived findings, from 0 to 1; empty if there are none. */
    public OptionalDouble passRate() {
        int evaluated = of(Finding.Status.PASS) + beforeWaivers();
        return evaluated == 0
                ? OptionalDouble.empty()
                : OptionalDouble.of((double) of(Finding.Status.PASS) / evaluated);
    }

    private static <K extends Enum<K>> Map<K, Integer> complete(Map<K, Integer> counts, Class<K> type) {
        Map<K, Integer> all = new EnumMap<>(type);
        for (K key : type.getEnumConstants()) {
            all.put(key, counts.getOrDefault(key, 0));
        }
        return Collections.unmodifiableMap(all);
    }
}
