package holdfast.checks.storage;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * An imported ZFS pool.
 *
 * @param problem the first sentence of the condition for which {@code zpool status -x} lists it
 * @param scans the first line of each scrub or resilver that ZFS reports
 * @param devices the rows of its configuration, including the pool itself and its mirrors
 * @param dataErrors the line that counts the damaged files, if there are any
 * @param root empty if the root dataset cannot be read, as in a suspended pool
 */
record ZfsPool(
        String name,
        Optional<String> problem,
        List<String> scans,
        List<Device> devices,
        Optional<String> dataErrors,
        Optional<Dataset> root) {

    /**
     * A row of the configuration.
     *
     * @param errors the numbers of read, write and checksum errors; empty for a hot spare
     * @param isDisk whether it has no devices below it
     */
    record Device(String name, String state, List<String> errors, boolean isDisk) {

        boolean isSpare() {
            return errors.isEmpty();
        }

        boolean isAvailable() {
            return state.matches("ONLINE|AVAIL|INUSE");
        }

        boolean isFaulty() {
            return !isAvailable() || errors.stream().anyMatch(count -> !count.equals("0"));
        }
    }

    record Dataset(long percentUsed, Instant created) {}

    boolean isResilvering() {
        return scans.stream().anyMatch(scan -> scan.matches("resilver (?:\\S+ )?in progress .*"));
    }
}
