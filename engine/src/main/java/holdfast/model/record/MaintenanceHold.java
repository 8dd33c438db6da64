package holdfast.model.record;

import holdfast.base.text.Clean;
import holdfast.base.text.TextSize;
import holdfast.remote.probe.Probe;
import holdfast.remote.probe.Reading;
import holdfast.remote.probe.Sections;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The lock that a maintenance holds on a cluster or a standalone node. All times are those of the node's clock.
 *
 * @param directory where the lock is stored
 * @param run the run that began the maintenance; empty if the lock has no valid holder
 * @param holder its operator and machine
 * @param since when the lock was taken
 * @param age how long the lock has been held
 * @param idle how long its progress has not changed
 * @param progress what the maintenance has recorded about the node that it works on, which is an empty text before the
 *     first node; absent if the file could not be read
 */
public record MaintenanceHold(
        String directory,
        Optional<String> run,
        String holder,
        Instant since,
        Duration age,
        Duration idle,
        Optional<String> progress) {

    /** The advice removes the directory, so its path is never taken from a node. */
    private static final String SHARED = "/etc/pve/priv/holdfast-maintenance";

    private static final String LOCAL = NodeWork.BASE + "/maintenance/lock";

    /** Unlike {@link NodeWork#maintenance}, it distinguishes a lock that could not be read from an absent one. */
    public static final Probe<Reading<Optional<MaintenanceHold>>> PROBE =
            Probe.attempt(NodeWork.CLUSTER_LOCKS).map(output -> output.then(MaintenanceHold::ifMounted));

    private static Reading<Optional<MaintenanceHold>> ifMounted(Sections sections) {
        return sections.section("unmounted").isEmpty()
                ? Reading.known(of(sections))
                : Reading.unknown(
                        "/etc/pve is not available, because pve-cluster is not running; the check cluster.filesystem shows its error and the repair");
    }

    /** Reads the sections of {@code cluster-locks.sh}. */
    static Optional<MaintenanceHold> of(Sections sections) {
        return sections.text("maintenance").toOptional().map(directory -> of(directory, sections));
    }

    private static MaintenanceHold of(String directory, Sections sections) {
        List<String> holder =
                sections.text("maintenance-holder").orElse("").lines().toList();
        Instant since = time(sections, "maintenance-times", 0);
        Instant now = time(sections, "now", 0);
        return new MaintenanceHold(
                directory.startsWith("/etc/pve/") ? SHARED : LOCAL,
                holder.stream().findFirst().filter(run -> run.matches("[\\w-]{1,64}")),
                Clean.line(holder.stream().skip(1).findFirst().orElse("?"), TextSize.VALUE),
                since,
                elapsed(since, now),
                elapsed(time(sections, "maintenance-times", 1), now),
                sections.text("maintenance-progress").toOptional());
    }

    /** The section's status does not matter, because stat prints one time even if the other file is missing. */
    private static Instant time(Sections sections, String name, int index) {
        return sections.section(name).stream()
                .flatMap(section -> section.text().lines())
                .filter(line -> line.matches("\\d{1,11}"))
                .skip(index)
                .map(seconds -> Instant.ofEpochSecond(Long.parseLong(seconds)))
                .findFirst()
                .orElse(Instant.EPOCH);
    }

    private static Duration elapsed(Instant start, Instant now) {
        return start.isAfter(now) ? Duration.ZERO : Duration.between(start, now);
    }

    public boolean isOf(String other) {
        return run.filter(other::equals).isPresent();
    }

    /** Names the run and its operator. */
    public String description() {
        return run.map(id -> "run %s by %s has held the maintenance lock since %s".formatted(id, holder, since))
                .orElse("the maintenance lock has no valid holder");
    }

    /** Returns the alternative steps that end the lock. */
    public List<String> steps() {
        return run.map(id -> List.of(
                        "wait for that run, or if it has paused or stopped, continue it on its machine: holdfast maintain --resume "
                                + id,
                        "or end it on that machine: holdfast maintain --abort " + id,
                        "or end it on another machine: holdfast maintain --abort %s --from-nodes".formatted(id)))
                .orElse(List.of("if no maintenance is running, remove the lock as root: rm -r " + directory));
    }

    /** Names the run and its operator, and says in the same line how the lock ends. */
    public String explanation() {
        String advice = run.map(
                        "wait for it, or end it with 'holdfast maintain --abort %s', adding --from-nodes on another machine"
                                ::formatted)
                .orElse("if no maintenance is running, remove " + directory);
        return description() + "; " + advice;
    }
}
