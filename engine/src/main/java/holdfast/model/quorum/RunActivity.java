package holdfast.model.quorum;

import holdfast.model.record.PendingChange;
import holdfast.remote.probe.Reading;
import java.util.List;
import java.util.Optional;

/**
 * What one run of holdfast is doing in a cluster.
 *
 * @param run its ID; empty if its lock names none
 * @param member the name of the member whose vote it puts at risk; empty if it risks none
 * @param description names the run and its operator
 * @param steps what ends the activity
 */
public record RunActivity(
        Optional<String> run, Reading<Optional<String>> member, String description, List<String> steps) {

    public RunActivity {
        steps = List.copyOf(steps);
    }

    /** Nothing acts on a change whose timer is no longer running, so it risks no vote. */
    static RunActivity of(PendingChange change) {
        boolean isActive = switch (change.state()) {
            case WAITING, ROLLING_BACK -> true;
            case STALLED, INVALID -> false;
        };
        boolean risksVote = isActive && change.reach().risksVote();
        return new RunActivity(
                Optional.of(change.run()),
                Reading.known(risksVote ? Optional.of(change.member()) : Optional.empty()),
                change.description(),
                List.of("wait until run %s has confirmed its change or rolled it back (--wait 15m)"
                        .formatted(change.run())));
    }
}
