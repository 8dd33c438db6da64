package holdfast.model.quorum;

import holdfast.model.record.NodeWork;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.util.Optional;

/**
 * What one member reports about the runs of holdfast in its cluster.
 *
 * @param changes the pending changes; empty if the caller does not count them
 * @param maintenance the maintenance that counts, if there is one
 */
public record MemberWork(Reading<Optional<NodeWork>> changes, Reading<Optional<RunActivity>> maintenance) {

    private static final Reading<Optional<RunActivity>> NO_MAINTENANCE = Reading.known(Optional.empty());

    /** For a query that takes no member down. */
    public static final Probe<MemberWork> IGNORED =
            Probe.constant(new MemberWork(Reading.known(Optional.empty()), NO_MAINTENANCE));

    /** For the run that holds the maintenance lock. */
    public static final Probe<MemberWork> ONLY_CHANGES = with(Probe.constant(NO_MAINTENANCE));

    /** Reads the pending changes, and the maintenance with this probe. */
    public static Probe<MemberWork> with(Probe<Reading<Optional<RunActivity>>> maintenance) {
        return Probe.both(Probe.attempt(NodeWork.PROBE.map(Optional::of)), maintenance, MemberWork::new);
    }

    /** The report of a member that could not be queried. */
    static MemberWork unknown(String why) {
        return new MemberWork(new Reading.Unknown<>(why), new Reading.Unknown<>(why));
    }
}
