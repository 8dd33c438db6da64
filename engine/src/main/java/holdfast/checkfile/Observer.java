package holdfast.checkfile;

import holdfast.change.Remedy;
import holdfast.fact.Deviation;
import holdfast.fact.Observation;
import holdfast.probe.Reading;
import java.util.List;
import java.util.Optional;

/** Supplies the facts for requirements, from a node or from a test case. */
interface Observer {

    Reading<List<Observation>> observe(Requirement<?> requirement);

    /** Returns the fix of the requirement's kind of fact. */
    default Optional<Remedy> fix(Requirement<?> requirement, List<Deviation> deviations) {
        return Optional.empty();
    }
}
