package holdfast.maintenance;

import holdfast.proxmox.HighAvailability;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What happens to a running guest while its node is maintained.
 *
 * @param guest such as {@code vm:100}
 * @param managed whether HA manages it, and so chooses its destination
 * @param detail the destination, or why it cannot move
 */
public record GuestMove(String guest, Action action, boolean managed, String detail) {

    /** How a guest leaves its node. */
    public enum Action {
        MIGRATE,
        /** A container cannot be migrated while it runs. */
        RESTART,
        SHUTDOWN
    }

    /** Decides for every running guest of a node. */
    static List<GuestMove> of(ClusterStatus cluster) {
        Set<String> managed = cluster.ha().services().stream()
                .map(HighAvailability.Service::id)
                .collect(Collectors.toSet());
        Map<String, GuestMove> moves = new TreeMap<>();
        cluster.targets()
                .forEach((guest, target) -> moves.put(
                        guest,
                        new GuestMove(
                                guest,
                                guest.startsWith("ct:") ? Action.RESTART : Action.MIGRATE,
                                managed.contains(guest),
                                target)));
        cluster.stranded()
                .forEach((guest, obstacle) ->
                        moves.put(guest, new GuestMove(guest, Action.SHUTDOWN, managed.contains(guest), obstacle)));
        return List.copyOf(moves.values());
    }

    /** Whether the guest's users will notice. */
    boolean interrupts() {
        return action != Action.MIGRATE;
    }

    /** Whether the guest is powered off if it ignores a shutdown. HA never powers off a container. */
    public boolean mayPowerOff(MaintenanceRequest request) {
        return request.unmovable() == MaintenanceRequest.Unmovable.STOP && (!managed || guest.startsWith("vm:"));
    }

    /** Names the guest and where the drain puts it. */
    String whereabouts() {
        return "%s (%s)"
                .formatted(
                        guest,
                        action == Action.SHUTDOWN ? "shutdown planned" : managed ? "moved by HA" : "on " + detail);
    }

    /** Returns why the request does not permit this move. */
    Optional<String> refusal(MaintenanceRequest request) {
        if (action == Action.RESTART && !request.restartContainers()) {
            return Optional.of(
                    "%s is a running container, which needs a restart migration; allow that with --restart-containers"
                            .formatted(guest));
        }
        if (action == Action.SHUTDOWN
                && managed
                && guest.startsWith("vm:")
                && request.unmovable() != MaintenanceRequest.Unmovable.STOP) {
            return Optional.of(
                    "%s cannot move: %s; HA powers off a VM that does not shut down in time, so shut it down, or use --unmovable stop"
                            .formatted(guest, detail));
        }
        if (action == Action.SHUTDOWN && request.unmovable() == MaintenanceRequest.Unmovable.REFUSE) {
            return Optional.of(
                    "%s cannot move: %s; shut it down, or use --unmovable shutdown".formatted(guest, detail));
        }
        return Optional.empty();
    }

    String text() {
        return String.join(" ", guest, MaintenanceRequest.label(action), managed ? "ha" : "-", detail);
    }

    static GuestMove parse(String text) {
        String[] words = text.split(" ", 4);
        return new GuestMove(
                words[0], MaintenanceRequest.constant(Action.class, words[1]), words[2].equals("ha"), words[3]);
    }
}
