package holdfast.model.quorum;

import java.util.List;

/**
 * The faults outside corosync with which a node would not return to its cluster after a reboot.
 *
 * @param reasons one clause for each fault
 * @param steps the repairs, to be done on that node
 * @param unrecognized the lines of its configuration that could not be evaluated
 */
public record HostObstacles(List<String> reasons, List<String> steps, List<String> unrecognized) {

    public static final HostObstacles NONE = new HostObstacles(List.of(), List.of(), List.of());

    public HostObstacles {
        reasons = List.copyOf(reasons);
        steps = List.copyOf(steps);
        unrecognized = List.copyOf(unrecognized);
    }
}
