package holdfast.model.quorum;

import java.util.List;

/**
 * The faults outside corosync with which a node would not return to its cluster after a reboot.
 *
 * @param reasons one clause for each fault
 * @param warnings the faults of services without which it would still return
 * @param unrecognized the lines of its configuration that could not be evaluated
 * @param isCertain false if the node may return in spite of the reasons
 */
public record HostObstacles(List<String> reasons, List<String> warnings, List<String> unrecognized, boolean isCertain) {

    public static final HostObstacles NONE = new HostObstacles(List.of(), List.of(), List.of(), false);

    public HostObstacles {
        reasons = List.copyOf(reasons);
        warnings = List.copyOf(warnings);
        unrecognized = List.copyOf(unrecognized);
    }
}
