package holdfast.operation.maintenance;

import holdfast.base.text.Clean;
import holdfast.model.quorum.RunActivity;
import holdfast.model.record.MaintenanceHold;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import java.util.Optional;

/** Determines from the lock of a maintenance which member {@code holdfast quorum} counts as absent. */
public final class MaintenanceActivity {

    /** Names are compared with this one, so its limit is not one for display. */
    private static final int COMPARED_MEMBER_LENGTH = 100;

    private MaintenanceActivity() {}

    /** @param own a maintenance that does not count */
    public static Probe<Reading<Optional<RunActivity>>> probe(Optional<String> own) {
        return MaintenanceHold.PROBE.map(reading -> reading.map(
                lock -> lock.filter(hold -> own.filter(hold::isOf).isEmpty()).map(MaintenanceActivity::of)));
    }

    /** The lock does not show whether its run is alive. A run that has stopped can be resumed at any moment. */
    private static RunActivity of(MaintenanceHold hold) {
        // A run writes the empty progress before the holder.
        boolean hasNoNode =
                hold.progress().map(String::isEmpty).orElse(hold.run().isEmpty());
        if (hasNoNode) {
            return activity(hold, Reading.known(Optional.empty()), "");
        }
        Optional<LockProgress> progress = hold.progress().flatMap(LockProgress::parse);
        if (progress.isEmpty()) {
            return activity(hold, new Reading.Unknown<>(LockProgress.whyUnreadable(hold.progress())), "");
        }
        String member = Clean.line(progress.get().member(), COMPARED_MEMBER_LENGTH);
        Checkpoint state = progress.get().checkpoint();
        return activity(
                hold,
                Reading.known(state.step().holdsNode() ? Optional.of(member) : Optional.empty()),
                " (step %s on %s)".formatted(state.step().label(), member));
    }

    private static RunActivity activity(MaintenanceHold hold, Reading<Optional<String>> member, String step) {
        return new RunActivity(hold.run(), member, hold.description() + step, hold.steps());
    }
}
