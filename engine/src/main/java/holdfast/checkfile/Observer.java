package holdfast.checkfile;

import holdfast.fact.Observation;
import holdfast.probe.Reading;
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
