package holdfast.model.record;

import holdfast.base.text.Clean;
import holdfast.remote.probe.Sections;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The lock that a maintenance holds on a cluster or a standalone node.
 *
 * @param directory where the lock is stored
 * @param run the run that began the maintenance; empty if the lock has no valid holder
 * @param holder its operator and machine
 * @param since when the lock was taken, by the node's clock
 * @param progress what the maintenance has recorded about the node that it works on; empty before the first node
 */
public record MaintenanceHold(String directory, Optional<String> run, String holder, Instant since, String progress) {

    /** Reads the sections of {@code cluster-locks.sh}. */
    static Optional<MaintenanceHold> of(Sections sections) {
        return sections.text("maintenance").toOptional().map(directory -> {
            List<String> holder =
                    sections.text("maintenance-holder").orElse("").lines().toList();
            Instant since = sections.section("maintenance-times").stream()
                    .flatMap(times -> times.text().lines().limit(1))
                    .filter(time -> time.matches("\\d{1,11}"))
                    .map(time -> Instant.ofEpochSecond(Long.parseLong(time)))
                    .findFirst()
                    .orElse(Instant.EPOCH);
            return new MaintenanceHold(
                    Clean.line(directory, 100),
                    holder.stream().findFirst().filter(run -> run.matches("[\\w-]{1,64}")),
                    Clean.line(holder.stream().skip(1).findFirst().orElse("?"), 200),
                    since,
                    sections.text("maintenance-progress").orElse(""));
        });
    }

    /** Names the run and its operator, and says how the lock ends. */
    public String explanation() {
        return run.map(id ->
                        "run %1$s by %2$s has held the maintenance lock since %3$s; wait for it, or end it with 'holdfast maintain --abort %1$s', adding --from-nodes on another machine"
                                .formatted(id, holder, since))
                .orElse("the maintenance lock has no valid holder; if no maintenance is running, remove " + directory);
    }
}
