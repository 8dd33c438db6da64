package holdfast.output.report;

import holdfast.audit.drift.Difference;
import holdfast.audit.drift.Drift;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Looks up how each finding, node and cluster changed since an earlier run. */
final class DriftIndex {

    private record Key(boolean cluster, String subject, String check) {}

    private final Map<Key, Difference.Kind> kinds = new HashMap<>();

    DriftIndex(Optional<Drift> drift) {
        drift.ifPresent(known -> known.differences()
                .forEach(difference -> kinds.putIfAbsent(
                        new Key(
                                difference.cluster(),
                                difference.subject(),
                                difference.check().orElse("")),
                        difference.kind())));
    }

    /** Returns how a check's finding changed; empty if it is unchanged or there is no earlier run. */
    Optional<Difference.Kind> of(Scope subject, String check) {
        return Optional.ofNullable(kinds.get(new Key(subject.cluster(), subject.name(), check)));
    }

    /** Returns how the node or cluster itself changed, for example that it is new. */
    Optional<Difference.Kind> of(Scope subject) {
        return of(subject, "");
    }
}
