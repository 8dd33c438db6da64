package holdfast.operation.maintenance;

import holdfast.model.proxmox.StartupOrder;
import holdfast.model.quorum.Headroom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What happens to a running guest while its node is maintained.
 *
 * @param guest such as {@code vm:100}
 * @param managed whether HA manages it, and so chooses its destination
 * @param detail the destination, or why it cannot move
 * @param disks the bytes that each migration copies, by local storage
 */
public record GuestMove(
        String guest, Action action, boolean managed, String detail, StartupOrder startup, Map<String, Long> disks) {

    /** As Proxmox VE starts guests. Among equals, those that are shut down leave last and return first. */
    static final Comparator<GuestMove> START_ORDER = Comparator.<GuestMove>comparingLong(move -> move.startup.order())
            .thenComparing(move -> move.action != Action.SHUTDOWN)
            .thenComparingLong(move -> Job.id(move.guest));

    private static final String COPIES = "copies:";

    /** How a guest leaves its node. */
    public enum Action {
        MIGRATE,
        /** A container cannot be migrated while it runs. */
        RESTART,
        SHUTDOWN
    }

    GuestMove to(String target, Map<String, Long> copied) {
        return new GuestMove(
                guest, guest.startsWith("ct:") ? Action.RESTART : Action.MIGRATE, managed, target, startup, copied);
    }

    GuestMove staying(String obstacle) {
        return new GuestMove(guest, Action.SHUTDOWN, managed, obstacle, startup, Map.of());
    }

    /** Whether HA, and not holdfast, takes the guest away and returns it. */
    public boolean isMovedByHa() {
        return managed && action != Action.SHUTDOWN;
    }

    Job migration(String member, MaintenanceRequest request) {
        return new Job.Migrate(guest, member, interrupts() ? shutdownLimit(request) : Duration.ZERO);
    }

    String approval() {
        return MaintenanceRequest.label(action) + " " + guest;
    }

    /** How long the guest may take to shut down. */
    public Duration shutdownLimit(MaintenanceRequest request) {
        return Collections.max(List.of(startup.down(), request.shutdownLimit()));
    }

    /** Returns the moves in the order of the drain. */
    public static List<GuestMove> drainOrder(List<GuestMove> inStartOrder) {
        return DrainOrder.of(inStartOrder).all();
    }

    /** Whether the guest's users will notice. */
    public boolean interrupts() {
        return action != Action.MIGRATE;
    }

    /** Whether the guest is powered off if it ignores a shutdown. HA never powers off a container. */
    public boolean mayPowerOff(MaintenanceRequest request) {
        return request.unmovable() == MaintenanceRequest.Unmovable.STOP && (!managed || guest.startsWith("vm:"));
    }

    /** Returns why the request does not permit this move. */
    Optional<String> refusal(MaintenanceRequest request) {
        if (action == Action.RESTART && !request.restartContainers()) {
            return Optional.of(
                    "%s is a running container, which needs a restart migration; allow that with --restart-containers"
                            .formatted(guest));
        }
        String alternatives = (detail.startsWith(Headroom.HA_CHOICE) ? "prefer other members in an HA rule, " : "")
                + (guest.startsWith("vm:") && detail.contains("the disks in ") && !request.localDisks()
                        ? "add --local-disks, "
                        : "");
        if (action == Action.SHUTDOWN
                && managed
                && guest.startsWith("vm:")
                && request.unmovable() != MaintenanceRequest.Unmovable.STOP) {
            return Optional.of(
                    "%s cannot move: %s; %sshut it down, or use --unmovable stop, because HA powers off a VM that does not shut down in time"
                            .formatted(guest, detail, alternatives));
        }
        if (action == Action.SHUTDOWN && request.unmovable() == MaintenanceRequest.Unmovable.REFUSE) {
            return Optional.of("%s cannot move: %s; %sshut it down, or use --unmovable shutdown"
                    .formatted(guest, detail, alternatives));
        }
        return Optional.empty();
    }

    String text() {
        List<String> options = new ArrayList<>(List.of(managed ? "ha" : "-", startup.text()));
        new TreeMap<>(disks).forEach((storage, bytes) -> options.add(COPIES + storage + ":" + bytes));
        return String.join(" ", guest, MaintenanceRequest.label(action), String.join(",", options), detail);
    }

    static GuestMove parse(String text) {
        String[] words = text.split(" ", 4);
        List<String> options = List.of(words[2].split(","));
        return new GuestMove(
                words[0],
                MaintenanceRequest.constant(Action.class, words[1]),
                options.contains("ha"),
                words[3],
                StartupOrder.parse(words[2]),
                options.stream()
                        .filter(option -> option.startsWith(COPIES))
                        .map(option -> option.split(":"))
                        .collect(Collectors.toMap(parts -> parts[1], parts -> Long.parseLong(parts[2]))));
    }
}
