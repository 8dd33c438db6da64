package holdfast.audit.scan;

import holdfast.audit.check.Check;
import holdfast.audit.result.Finding;
import holdfast.model.policy.Waiver;
import holdfast.remote.probe.Memo;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Source;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Reuses the findings of earlier nodes with the same inputs, which is safe because evaluation is pure. If the output that
 * a group reads is new, a check that sees only a subset of it can still have the same inputs as on the previous node.
 */
final class SharedFindings {

    private static final int MAX_CAPACITY = 64;

    /** The latest findings of each group. All policies share a cache, which limits the output that it retains. */
    private final Map<CheckGroup.Reads, Memo<Inputs, Evaluated>> latest = new ConcurrentHashMap<>();

    private final int capacity;

    /**
     * What affects all of a node's findings.
     *
     * @param waivers those that name the node
     */
    record Traits(boolean lacksProxmox, List<Waiver> waivers, LocalDate today) {}

    /**
     * What determines the findings of a group, apart from the output.
     *
     * @param asOf when each of the node's cached outputs was collected, if the group reads it
     */
    private record Context(CheckGroup group, Map<String, Instant> asOf, Traits traits) {}

    private record Inputs(Context context, List<Reading<?>> readings) {}

    /** The findings of a group's checks, and the subsets that each saw. */
    private record Evaluated(List<Finding> findings, List<List<Reading<?>>> subsets) {}

    /**
     * Creates a cache.
     *
     * @param policies the number of distinct policies, whose nodes may alternate
     */
    SharedFindings(int policies) {
        this.capacity = Math.min(Memo.CAPACITY + policies, MAX_CAPACITY);
    }

    /**
     * Returns the findings of a group that reads only command output.
     *
     * @param asOf when each of the node's cached outputs was collected
     */
    List<Finding> of(
            CheckGroup group,
            Source source,
            Map<String, Instant> asOf,
            Traits traits,
            Function<Check.OfNode<?>, Finding> evaluate) {
        Map<String, Instant> read = new HashMap<>(asOf);
        read.keySet().retainAll(group.names);
        Context context = new Context(group, read, traits);
        Memo<Inputs, Evaluated> memo = latest.computeIfAbsent(group.reads, reads -> new Memo<>(capacity));
        return memo.get(
                        new Inputs(context, group.readings(source)),
                        () -> evaluate(
                                group,
                                source,
                                memo.latest(other -> other.context().equals(context)),
                                evaluate))
                .findings();
    }

    private static Evaluated evaluate(
            CheckGroup group,
            Source source,
            Optional<Evaluated> previous,
            Function<Check.OfNode<?>, Finding> evaluate) {
        List<Finding> findings = new ArrayList<>(group.entries.size());
        List<List<Reading<?>>> subsets = new ArrayList<>(group.entries.size());
        for (int i = 0; i < group.entries.size(); i++) {
            CheckGroup.Entry entry = group.entries.get(i);
            List<Reading<?>> seen = new ArrayList<>(entry.subsets().size());
            for (Probe<?> subset : entry.subsets()) {
                seen.add(subset.read(source));
            }
            boolean isSame = !seen.isEmpty()
                    && previous.isPresent()
                    // The timeout may have been that of another subject.
                    && !previous.get().findings().get(i).gap().timedOut()
                    && previous.get().subsets().get(i).equals(seen);
            findings.add(isSame ? previous.get().findings().get(i) : evaluate.apply(entry.check()));
            subsets.add(seen);
        }
        return new Evaluated(findings, subsets);
    }
}
