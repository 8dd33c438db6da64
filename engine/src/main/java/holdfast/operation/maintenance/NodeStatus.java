package holdfast.operation.maintenance;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The current state of one node.
 *
 * @param system the output of {@code systemctl is-system-running}
 * @param guests its running guests
 * @param cephDaemons its running Ceph daemons
 * @param cephUnits the Ceph daemons whose service is active or starting
 * @param jobs holdfast's running jobs
 * @param stoppedHaServices the HA daemons that are enabled but not running
 * @param rebootRequested whether a package has created {@code /run/reboot-required}
 * @param quorumServer present if the node is a QDevice server
 * @param isController whether holdfast runs on this node
 * @param controllerGuests the guests that have one of the controller's MAC addresses
 */
public record NodeStatus(
        String bootId,
        String system,
        Set<String> failedUnits,
        Set<String> guests,
        Set<String> cephDaemons,
        Set<String> cephUnits,
        Set<String> jobs,
        Set<String> stoppedHaServices,
        boolean rebootRequested,
        Optional<QuorumServer> quorumServer,
        boolean isController,
        Set<String> controllerGuests) {

    /** Whether a Ceph daemon neither runs nor starts here. */
    public boolean isDead(String daemon) {
        return !cephDaemons.contains(daemon) && !cephUnits.contains(daemon);
    }

    /** Returns why another cluster needs this node now. */
    public List<String> neededElsewhere() {
        return quorumServer.map(QuorumServer::obstacles).orElse(List.of());
    }

    /** Returns why the node is not completely up. */
    public List<String> notUp() {
        return system.equals("running") || system.equals("degraded")
                ? List.of()
                : List.of("systemd reports '%s'".formatted(system));
    }
}
