package holdfast.operation.maintenance;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import holdfast.base.text.Shell;
import holdfast.model.proxmox.StartupOrder;
import holdfast.model.quorum.GuestNeed;
import holdfast.model.quorum.MoveObstacle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What happens to a running guest while its node is maintained.
 *
 * @param guest such as {@code vm:100}
 * @param managed whether HA manages it, and so chooses its destination
 */
public record GuestMove(String guest, boolean managed, StartupOrder startup, Course course) {
    /** Whether the guest leaves its node. */
    public sealed interface Course {}

    /**
     * It moves to a member.
     *
     * @param disks the bytes that each migration copies, by local storage
     */
    public record Moves(String member, Map<String, Long> disks, Return back) implements Course {}

    /** Whether a guest that moves comes back. */
    public enum Return {
        RETURNS,
        /** HA's failback is disabled for it. */
        NO_FAILBACK,
        /** Its node remains an {@link OlderMember}. */
        NODE_TOO_OLD
    }

    /** It cannot move, and is shut down. */
    public record Stays(MoveObstacle obstacle) implements Course {}

    /** As Proxmox VE starts guests. Among equals, those that are shut down leave last and return first. */
    public static final Comparator<GuestMove> START_ORDER = Comparator.<GuestMove>comparingLong(
                    move -> move.startup.order())
            .thenComparing(move -> move.action() != Action.SHUTDOWN)
            .thenComparingLong(move -> Job.id(move.guest));

    /** How a guest leaves its node. */
    public enum Action {
        MIGRATE,
        /** A container cannot be migrated while it runs. */
        RESTART,
        SHUTDOWN
    }

    public GuestMove to(String member, Map<String, Long> copied) {
        return new GuestMove(guest, managed, startup, new Moves(member, copied, Return.RETURNS));
    }

    public GuestMove stayingAway() {
        return stayingAway(Return.NO_FAILBACK);
    }

    GuestMove stayingAway(Return reason) {
        return course instanceof Moves moves
                ? new GuestMove(guest, managed, startup, new Moves(moves.member(), moves.disks(), reason))
                : this;
    }

    /** Whether the guest is to run on its node again after the maintenance. */
    public boolean returns() {
        return back() == Return.RETURNS;
    }

    public Return back() {
        return course instanceof Moves moves ? moves.back() : Return.RETURNS;
    }

    GuestMove staying(MoveObstacle obstacle) {
        return new GuestMove(guest, managed, startup, new Stays(obstacle));
    }

    public Action action() {
        if (course instanceof Stays) {
            return Action.SHUTDOWN;
        }
        return guest.startsWith("ct:") ? Action.RESTART : Action.MIGRATE;
    }

    /** Returns the member that it moves to, unless HA chooses another; empty if it stays. */
    public Optional<String> target() {
        return course instanceof Moves moves ? Optional.of(moves.member()) : Optional.empty();
    }

    /** Returns why it cannot move; empty if it moves. */
    public Optional<MoveObstacle> obstacle() {
        return course instanceof Stays(var obstacle) ? Optional.of(obstacle) : Optional.empty();
    }

    public Map<String, Long> disks() {
        return course instanceof Moves moves ? moves.disks() : Map.of();
    }

    /** Whether HA, and not holdfast, takes the guest away and returns it. */
    public boolean isMovedByHa() {
        return managed && action() != Action.SHUTDOWN;
    }

    public Job.Migrate migration(String member, MaintenanceRequest request) {
        return new Job.Migrate(guest, member, interrupts() ? shutdownLimit(request) : Duration.ZERO);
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
        return action() != Action.MIGRATE;
    }

    /** Whether the guest is powered off if it ignores a shutdown. HA never powers off a container. */
    public boolean mayPowerOff(MaintenanceRequest request) {
        return request.unmovable() == MaintenanceRequest.Unmovable.STOP && (!managed || guest.startsWith("vm:"));
    }

    /** Returns why the request does not permit this move. */
    public Optional<String> refusal(MaintenanceRequest request) {
        if (action() == Action.RESTART && !request.restartContainers()) {
            return Optional.of(
                    "%s is a running container, which needs a restart migration; allow that with --restart-containers"
                            .formatted(guest));
        }
        if (!(course instanceof Stays(var obstacle))) {
            return Optional.empty();
        }
        boolean isVm = guest.startsWith("vm:");
        StringBuilder refusal = new StringBuilder("%s cannot move: %s; ".formatted(guest, obstacle.text()));
        boolean needsStop = managed && isVm && request.unmovable() != MaintenanceRequest.Unmovable.STOP;
        if (!needsStop && request.unmovable() != MaintenanceRequest.Unmovable.REFUSE) {
            return Optional.empty();
        }
        String shutdown = needsStop
                ? "shut it down, or use --unmovable stop, because HA powers off a VM that does not shut down in time"
                : "shut it down, or use --unmovable shutdown";
        if (obstacle instanceof MoveObstacle.KeptApart(var rules)) {
            return Optional.of(refusal + suspension(rules) + "\notherwise, " + shutdown);
        }
        if (obstacle instanceof MoveObstacle.HaChoice) {
            refusal.append("prefer other members in an HA rule, ");
        }
        if (isVm && obstacle.lacks(GuestNeed.Kind.DISKS) && !request.localDisks()) {
            refusal.append("add --local-disks, ");
        }
        return Optional.of(refusal + shutdown);
    }

    /** holdfast edits no HA rule, because it cannot know whether the guests may share a member for one night. */
    private static String suspension(List<String> rules) {
        List<String> lines = new ArrayList<>(
                List.of("if these guests may share a member during the maintenance, disable the rule:"));
        rules.forEach(
                rule -> lines.add("ha-manager rules set resource-affinity %s --disable 1".formatted(Shell.word(rule))));
        lines.add("after the maintenance, enable the rule again:");
        rules.forEach(rule ->
                lines.add("ha-manager rules set resource-affinity %s --delete disable".formatted(Shell.word(rule))));
        return String.join("\n", lines);
    }

    /** The form in a journal. It has only the text of an obstacle, because no later decision depends on its kind. */
    record Stored(
            String guest,
            boolean managed,
            StartupOrder startup,
            Optional<String> target,
            Map<String, Long> disks,
            boolean returns,
            Optional<String> obstacle) {}

    @JsonValue
    Stored stored() {
        return new Stored(
                guest,
                managed,
                startup,
                target(),
                new TreeMap<>(disks()),
                returns(),
                obstacle().map(MoveObstacle::text));
    }

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static GuestMove of(Stored stored) {
        // Only a plan shows why a guest stays away, so a journal does not have the reason.
        Return staying = stored.managed() ? Return.NO_FAILBACK : Return.NODE_TOO_OLD;
        Course course = stored.target().isPresent()
                ? new Moves(stored.target().get(), stored.disks(), stored.returns() ? Return.RETURNS : staying)
                : new Stays(new MoveObstacle.Stated(stored.obstacle().orElseThrow()));
        return new GuestMove(stored.guest(), stored.managed(), stored.startup(), course);
    }
}
