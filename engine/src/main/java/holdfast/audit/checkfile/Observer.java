package holdfast.audit.checkfile;

import holdfast.model.fact.Observation;
import holdfast.remote.probe.Reading;
import java.util.List;
import java.util.Optional;

/** Supplies the facts for requirements, from a node or from a test case. */
interface Observer {

    Reading<List<Observation>> observe(Requirement<?> requirement);

    /** Returns the parsed output that the observations come from; empty for a test case. */
    default <S> Optional<S> state(Requirement<S> requirement) {
        return Optional.empty();
    }
}
