package holdfast.operation.maintenance;

import holdfast.audit.check.FaultEntry;
import holdfast.base.text.Plural;
import holdfast.base.text.Shell;
import holdfast.model.proxmox.HighAvailability;
import holdfast.model.proxmox.MemberLogins;
import holdfast.model.proxmox.MigrationTunnel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The reasons against taking a node down that need the operator, each in a method of its own.
 *
 * @param suspended the state of each paused VM
 * @param isBusy whether a task is running on the node
 */
public record Blockers(
        MaintainedNode node,
        MaintenanceRequest request,
        NodeStatus status,
        HighAvailability ha,
        GuestPlan guests,
        Map<String, String> suspended,
        boolean isBusy,
        List<OpenFinding> findings,
        Simulation simulation) {

    List<String> all() {
        if (request.inPlace()) {
            return Stream.of(haDisarmed(), nextStart(), simulation.refusals())
                    .flatMap(List::stream)
                    .toList();
        }
        return Stream.of(
                        controllerIsNode(),
                        controllerIsGuest(),
                        unpermittedMoves(),
                        lockedGuests(),
                        unknownDisks(),
                        suspended(guests.moves(), suspended),
                        haDisarmed(),
                        haErrors(),
                        memberLogins(),
                        nextStart(),
                        simulation.refusals())
                .flatMap(List::stream)
                .toList();
    }

    private List<String> nextStart() {
        if (!request.mayReboot() && simulation.changes().isEmpty()) {
            return List.of();
        }
        List<String> reasons = new ArrayList<>(
                request.mayReboot() ? Gate.bootObstacles(node, findings) : Gate.upgradeObstacles(node, findings));
        reasons.addAll(Gate.rejoinRefusals(node, findings));
        return reasons;
    }

    private List<String> controllerIsNode() {
        return status.isController()
                ? List.of(
                        "holdfast is running on this node; run it on a machine outside the cluster, or exclude the node with --limit")
                : List.of();
    }

    private boolean interruptsController(GuestMove move) {
        return move.interrupts() && status.controllerGuests().contains(move.guest());
    }

    private List<String> controllerIsGuest() {
        return guests.moves().stream()
                .filter(this::interruptsController)
                .map(move ->
                        "holdfast is running in %s, which would be shut down; run it on a machine outside the cluster"
                                .formatted(move.guest()))
                .toList();
    }

    private List<String> unpermittedMoves() {
        List<String> refusals = new ArrayList<>(guests.moves().stream()
                .filter(move -> !interruptsController(move))
                .flatMap(move -> move.refusal(request).stream())
                .toList());
        if (!refusals.isEmpty() && request.upgrade() && !request.mayReboot()) {
            refusals.add("or add --in-place, which upgrades the node while its guests keep running");
        }
        return refusals;
    }

    /** A locked guest can neither move nor shut down. The run waits for a task that holds a lock. */
    private List<String> lockedGuests() {
        return guests.locks().entrySet().stream()
                .filter(lock -> !isBusy)
                .map(lock -> "%s is locked (%s), but no task is running; if the lock is stale, remove it: %s unlock %d"
                        .formatted(
                                lock.getKey(),
                                lock.getValue(),
                                lock.getKey().startsWith("ct:") ? "pct" : "qm",
                                Job.id(lock.getKey())))
                .toList();
    }

    /** Proxmox VE does not list the local disks of a locked VM. */
    private List<String> unknownDisks() {
        return guests.moves().stream()
                .filter(move -> isBusy && request.localDisks() && move.action() == GuestMove.Action.SHUTDOWN)
                .filter(move -> move.guest().startsWith("vm:") && guests.locks().containsKey(move.guest()))
                .map(move -> "a task has locked %s, so its disks cannot be planned; try again when the task has ended"
                        .formatted(move.guest()))
                .toList();
    }

    /** Proxmox VE refuses to shut down a paused VM, or powers it off at once (qemu-server, API2/Qemu.pm). */
    public static List<String> suspended(List<GuestMove> moves, Map<String, String> states) {
        return moves.stream()
                .filter(move -> move.action() == GuestMove.Action.SHUTDOWN && states.containsKey(move.guest()))
                .map(move -> "%s cannot move, and cannot shut down while it is %s; stop it, or resume it: qm resume %d"
                        .formatted(move.guest(), states.get(move.guest()), Job.id(move.guest())))
                .toList();
    }

    private List<String> haDisarmed() {
        return ha.disarmed() && !ha.services().isEmpty()
                ? List.of(
                        "HA is disarmed, so it neither moves nor recovers guests; arm it first: ha-manager crm-command arm-ha")
                : List.of();
    }

    private List<String> haErrors() {
        return ha.on(node.member()).stream()
                .filter(service -> service.state().equals("error"))
                .map(service ->
                        "HA resource %s is in state error, so HA will not move it; disable it first: ha-manager set %s --state disabled"
                                .formatted(service.id(), Shell.word(service.id())))
                .toList();
    }

    private List<String> memberLogins() {
        List<String> reasons = new ArrayList<>();
        for (OpenFinding finding : findings) {
            if (!finding.check().equals(Gate.MEMBER_LOGIN)) {
                continue;
            }
            List<String> affected = guests.moves().stream()
                    .filter(move -> isAffected(move, finding))
                    .map(GuestMove::guest)
                    .toList();
            if (finding.faults().stream()
                    .anyMatch(fault -> !concernsOnlyMoves(fault) && !concernsOnlyConsoles(fault))) {
                reasons.add(finding.refusal(node, this::refuses));
            } else if (!affected.isEmpty()) {
                reasons.add("the plan moves %s, but %s"
                        .formatted(Plural.list(affected, 8), finding.refusal(node, this::refuses)));
            }
        }
        return reasons;
    }

    /** Whether a fault of the members' logins is a reason to refuse this node. */
    private boolean refuses(FaultEntry fault) {
        return concernsOnlyMoves(fault)
                ? guests.moves().stream().anyMatch(move -> prevents(fault, move))
                : !concernsOnlyConsoles(fault);
    }

    /** An unknown result has no faults, and does not say which connection is affected. */
    private boolean isAffected(GuestMove move, OpenFinding finding) {
        if (finding.faults().isEmpty()) {
            return move.target().isPresent();
        }
        return finding.faults().stream().anyMatch(fault -> concernsOnlyMoves(fault) && prevents(fault, move));
    }

    private static boolean concernsOnlyConsoles(FaultEntry fault) {
        return fault.key().equals(MemberLogins.CONSOLE_FAULT);
    }

    private static boolean concernsOnlyMoves(FaultEntry fault) {
        return fault.key().equals(MigrationTunnel.FAULT) || fault.key().equals(MemberLogins.NETWORK_FAULT);
    }

    /** A login through a migration network is needed to move any guest, and a tunnel only to move a VM. */
    private boolean prevents(FaultEntry fault, GuestMove move) {
        String from = fault.words().get(0);
        String to = fault.words().get(1);
        boolean needsIt = !fault.key().equals(MigrationTunnel.FAULT) || move.action() == GuestMove.Action.MIGRATE;
        boolean isDeparture = from.equals(node.member()) && targets(move).contains(to);
        boolean isReturn = to.equals(node.member()) && targets(move).contains(from) && move.returns();
        return needsIt && (isDeparture || isReturn);
    }

    /** Returns the members to which a guest may move. */
    private List<String> targets(GuestMove move) {
        if (!move.isMovedByHa()) {
            return move.target().stream().toList();
        }
        List<String> available = ha.nodes().keySet().stream()
                .filter(member -> !member.equals(node.member()) && !ha.inMaintenance(member))
                .toList();
        return guests.placement().choices(available, move.guest());
    }
}
