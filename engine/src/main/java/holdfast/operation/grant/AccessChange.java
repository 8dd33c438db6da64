package holdfast.operation.grant;

import holdfast.audit.query.AccessPoll;
import holdfast.remote.probe.Probe;
import holdfast.remote.session.Sessions;
import java.util.List;

/** A change to who has access. */
public interface AccessChange {

    /** What planning needs from each node in addition to the access files. */
    List<Probe<?>> probes();

    /** Plans the change. Changes nothing. */
    AccessPlan plan(AccessPoll.Result polled, Sessions sessions) throws InterruptedException;

    /** What the nodes record if the run has missed others, as words of {@code NodeRecord#changes}. */
    default List<String> unfinishedNote() {
        return List.of();
    }

    /** Whether a second plan, made after the change, shows what is left to do. */
    default boolean canBeRepeated() {
        return false;
    }
}
